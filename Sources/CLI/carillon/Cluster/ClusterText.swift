internal import CarillonAPI
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// Formats the cluster's status as text and as JSON.
struct ClusterText {
    let responses: [NodeResponse]
    let health: ClusterHealth

    init(_ responses: [NodeResponse]) {
        self.responses = responses
        health = ClusterHealth(responses)
    }

    private var statuses: [StatusReport] { responses.compactMap(\.status) }

    /// One line with the health, the coordinator, and the counts of answering nodes and served shards.
    var headline: String {
        let known = statuses.first { $0.cluster?.coordinator != nil } ?? statuses.first
        let cluster = known?.cluster
        let name = cluster?.name ?? "carillon"
        var parts = [health.isHealthy ? "healthy" : "NOT HEALTHY"]
        if let coordinator = cluster?.coordinator {
            parts.append("coordinator \(coordinator) (term \(Reported.number(cluster?.metrics[.term])))")
        }
        parts.append("\(statuses.count) of \(responses.count) nodes responding")
        if let total = statuses.compactMap({ $0.shards[.total] }).max() {
            let active: String = Reported.number(statuses.map { $0.shards[.active] }.total)
            // An owner that lacks copies still counts its shard as active, although it acknowledges nothing.
            let isStuck = health.conditions.contains { $0.code == .shardsStuck }
            parts.append("\(active) of \(total) shards \(isStuck ? "owned" : "served")")
        }
        if let note = health.rebalance.summary { parts.append(note) }
        return "\(name): " + parts.joined(separator: ", ")
    }

    /// The newest view of the cluster that has a feature level. Nodes of 0.10 report none.
    private var levelView: StatusReport.Cluster? {
        statuses.compactMap(\.cluster).filter { $0.featureLevel != nil }.max { $0.recency < $1.recency }
    }

    private var isLevelHeld: Bool { levelView?.levelHolders?.isEmpty == false }

    /// A line with the feature level and the members that hold it back; empty if no node reports a level.
    private var levelLines: [String] {
        guard let view = levelView, let level = view.featureLevel else { return [] }
        let holders: String = (view.levelHolders ?? []).sorted().joined(separator: ", ")
        guard !holders.isEmpty else { return ["Feature level: \(level)."] }
        let remedy: String = #"Upgrade them, without mesh_protocol = "previous"."#
        return ["Feature level: \(level), held back by \(holders). \(remedy)"]
    }

    /// The headline, what is wrong and what to do, and who may be stopped.
    var summary: [String] { summary(toStop: []) }

    /// The summary for an operator who wants to stop these nodes. It calls no node safe while they must wait.
    func summary(toStop nodes: [String]) -> [String] {
        let lines = [headline] + Self.lines(health.conditions) + (isLevelHeld ? levelLines : [])
        let mustWait: Bool = !nodes.isEmpty && !obstacles(toStop: nodes).isEmpty
        return responses.count > 1 && !isSingle && !mustWait ? lines + [health.stops.text] : lines
    }

    /// Whether `--may-stop` passes.
    func mayStop(_ name: String) -> Bool {
        obstacles(toStop: [name]).isEmpty && (health.stops.safe + health.rebalance.spare).contains(name)
    }

    /// Whether `--may-stop-zone` passes for a zone that the operator expects to consist of `nodes`.
    func mayStop(zone: String, of nodes: [String]) -> Bool {
        obstacles(toStop: nodes).isEmpty && health.stops.safeZones[zone] == Set(nodes)
    }

    private func obstacles(toStop nodes: [String]) -> [Code] { health.obstacles(toStop: nodes, among: responses) }

    /// Whether the cluster consists of one node.
    var isSingle: Bool { statuses.contains { $0.cluster?.isSingle == true } }

    /// Why `--may-stop-zone` refuses, and what to do.
    func refusal(toStopZone zone: String, of nodes: [String]) -> String {
        if let refusal = commonRefusal(toStop: nodes, called: "Zone \(zone)") { return refusal }
        guard let why = health.stops.notSafeZones[zone] else {
            return
                "Cannot determine whether zone \(zone) is safe to stop. Check carillon members for nodes with an older "
                + "version or a zone that differs from cluster.toml, and restart them one at a time."
        }
        let advice =
            if case .votes = why {
                "List nodes from three zones in [cluster] voters."
            } else {
                "This requires three replicas in three zones. If a zone is still catching up, increase --within."
            }
        return "Zone \(zone) is not safe to stop: \(why.text). \(advice)"
    }

    /// Why `--may-stop` refuses a node, and what to do.
    func refusal(toStop name: String) -> String {
        if let refusal = commonRefusal(toStop: [name], called: name) { return refusal }
        let why: SafeStops.Why = health.stops.notSafe.first { $0.node == name }?.why ?? .unknown
        return "\(name) is not safe to stop: \(why.text). Stopping a node requires three voters and three replicas."
    }

    private func commonRefusal(toStop nodes: [String], called name: String) -> String? {
        guard !isSingle else {
            return
                "\(name) is the only node, so stopping it interrupts service. If that is acceptable, stop it without "
                + "this check: acknowledged events are on its disk."
        }
        let slugs: String = obstacles(toStop: nodes).map(\.slug).joined(separator: ", ")
        return slugs.isEmpty ? nil : "\(name) is not safe to stop until these health conditions clear: \(slugs)."
    }

    /// Conditions of one kind that have more different remedies than this get their general advice.
    private static let remediesMax: Int = 3

    /// What is wrong and what to do, warnings last. Health conditions of one kind stand together and share their
    /// advice.
    static func lines(_ conditions: [HealthCondition]) -> [String] {
        var codes: [Code] = []
        for condition in conditions where !codes.contains(condition.code) { codes.append(condition.code) }
        let warnings: [Code] = codes.filter { !$0.isUnhealthy }
        let sorted: [Code] = codes.filter { $0.isUnhealthy } + warnings
        var lines: [String] = []
        for code in sorted {
            let mark: String = code.isUnhealthy ? "  - " : "  - warning: "
            let alike: [HealthCondition] = conditions.filter { $0.code == code }
            for sentence in sentences(alike) { lines.append(mark + sentence) }
            let remedies: [String] = Set(alike.map(\.advice)).sorted()
            lines += (remedies.count > remediesMax ? [code.action] : remedies).map { "    " + $0 }
        }
        return lines
    }

    /// The texts of health conditions. Those that differ only in the name they begin with become one sentence.
    private static func sentences(_ conditions: [HealthCondition]) -> [String] {
        var groups: [(names: [String], rest: String)] = []
        for condition in conditions {
            let name = String(condition.text.prefix { $0 != " " })
            let rest = String(condition.text.dropFirst(name.count))
            if name != condition.about {
                groups.append((names: [], rest: condition.text))
            } else if let index = groups.firstIndex(where: { $0.rest == rest }) {
                groups[index].names.append(name)
            } else {
                groups.append((names: [name], rest: rest))
            }
        }
        return groups.map { group -> String in
            let names: String = group.names.joined(separator: ", ")
            return group.names.count > 1 ? "\(names): each\(group.rest)" : names + group.rest
        }
    }

    /// The summary, and a table of nodes.
    func text(wide: Bool, painter: Painter) -> String {
        head(wide: wide).map { $0 + "\n" }.joined() + "\n" + table.text(wide: wide, painter: painter)
    }

    /// The same for a live view, which cuts off what exceeds `width`.
    func lines(fitting width: Int, wide: Bool, painter: Painter) -> [String] {
        let expendable: [String] = ["CONFIGURATION", "LEASE", "UP", "ZONE", "REPLICAS", "BEHIND", "OWNED"]
        return head(wide: wide).flatMap { TextWidth.wrapped($0, to: width) } + [""]
            + table.lines(fitting: width, expendable: expendable, wide: wide, painter: painter)
    }

    private func head(wide: Bool) -> [String] {
        var lines = summary
        if wide, !isLevelHeld { lines += levelLines }
        if let note = statuses.first(where: { $0.nodeCount == 1 })?.note { lines.append(note) }
        return lines.map { Printable.text($0) }
    }

    private var table: Table {
        var table = Table([
            .text("NODE"), .text("STATE"), .text("ROLE"), .text("ZONE"), .number("OWNED"), .number("ACTIVE"),
            .number("REPLICAS"), .number("BEHIND"), .number("UNSENT"), .number("LEASE", wide: true), .text("UP"),
            .text("CONFIGURATION", wide: true),
        ])
        let founders = Founders(responses)
        for response in responses {
            let isWaiting: Bool = founders.waiting.contains(response.name)
            table.append(isWaiting ? [.init(response.name), .init("waiting", .yellow)] : row(response))
        }
        for name in founders.missing.subtracting(responses.map(\.name)).sorted() {
            table.append([.init(name), .init("missing", .red)])
        }
        return table
    }

    private func row(_ response: NodeResponse) -> [Table.Cell] {
        guard let status = response.status else {
            return [.init(response.name), .init("no response", .red)]
        }
        let cluster = status.cluster
        // After the loss of its disk, a node also lists its former identity.
        let namesakes: [StatusReport.Member] = status.members.filter { $0.name == response.name }
        let own: StatusReport.Member? = namesakes.first { $0.id == cluster?.node.id } ?? namesakes.first
        func count(_ value: Int64?) -> Table.Cell { .init(Reported.text(value.map { Humanized.count($0) })) }
        func time(_ value: Int64?) -> Table.Cell { .init(Reported.duration(value)) }
        var phase: String = Reported.text(status.phase)
        if status.isRunning { phase = health.rebalance.drainState(of: response.name) ?? phase }
        return [
            .init(response.name), .init(phase, phase == "running" ? .green : .yellow),
            .init(MemberText.role(response.name, own, cluster)),
            .init(own?.zone ?? cluster?.node.zone ?? ""), count(status.shards[.owned]), count(status.shards[.active]),
            count(own?.replicas), count(status.shards[.behind]), time(status.metrics[.ageOfNewestUnsentMilliseconds]),
            time(cluster?.lease[.remainingMilliseconds]), time(status.uptimeMilliseconds),
            .init(Self.configuration(status.configuration)),
        ]
    }

    /// The age of a node's configuration, and whether a newer file was refused.
    private static func configuration(_ state: StatusReport.Configuration) -> String {
        guard let since = state.sinceMilliseconds else { return Reported.unknown }
        let age = Humanized.duration(milliseconds: max(0, Clock.wallMilliseconds() - since))
        return state.refusedAtMilliseconds == nil ? "loaded \(age) ago" : "loaded \(age) ago, newer file rejected"
    }

    /// Everything for programs: `format` 1, members are only ever added.
    var json: JSONValue {
        let nodes = responses.map { response -> JSONValue in
            switch response.result {
            case .success(let document):
                ["name": .string(response.name), "answered": true, "status": document]
            case .failure(let fault):
                ["name": .string(response.name), "answered": false, "code": .string(fault.code.id)]
            }
        }
        return [
            "format": 1, "healthy": .bool(health.isHealthy), "reasons": .array(health.reasons.map { .string($0) }),
            "warnings": .array(health.warnings.map { .string($0) }),
            "troubles": .array(
                health.conditions.map { condition in
                    [
                        "code": .string(condition.code.id), "slug": .string(condition.code.slug),
                        "about": .string(condition.about), "text": .string(condition.text),
                        "action": .string(condition.advice), "unhealthy": .bool(condition.code.isUnhealthy),
                    ]
                }),
            "safe_to_stop": health.stops.json, "nodes": .array(nodes),
        ]
    }
}
