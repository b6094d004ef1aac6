internal import CLinux
internal import CarillonAPI
internal import CarillonConfiguration
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon status`: shows the health of the cluster or of one node.
enum StatusCommand {
    static let command = Command(
        "status", "Show the health of the cluster or of one node.",
        details: """
            Queries all nodes, and reports problems, their remedies and the nodes that are safe to stop. A \
            cluster is healthy when all nodes respond, all shards are served and fully replicated, all voters are \
            available, and no update has been pending for more than 15 s, except on a few failing devices. With three \
            voters and three replicas, a healthy cluster tolerates one node failure. To test APNs credentials before \
            sending events, use carillon doctor.

            Exits with status 0 if the cluster is healthy (even with warnings), 5 if it is unhealthy, or 69 if no node \
            responds. The same applies when --exit-when-healthy times out. With --node or --endpoint, shows that \
            node's problems, and exits with status 5 if it is unhealthy, starting or stopping.

            --may-stop and --may-stop-zone pass despite conditions that affect neither replicas nor votes, such as \
            memory-full, but do not stop a node that delivers while another cannot.
            """,
        options: [
            .flag("watch", "Show changes until Ctrl-C. With -o json, print one object per line."),
            .flag("exit-when-healthy", "Wait until the cluster is healthy."),
            .text("may-stop", "NAME", "Wait until that node is safe to stop."),
            .text("may-stop-zone", "ZONE", "Wait until all nodes of that zone are safe to stop together."),
            .duration("within", "Timeout for --exit-when-healthy, --may-stop and --may-stop-zone.").fallback("60s"),
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon status", "Shows the cluster's health and any problems."),
            CommandExample("carillon status --exit-when-healthy", "Waits up to a minute for a healthy cluster."),
            CommandExample("carillon status --may-stop n1", "Exits with status 0 once n1 is safe to stop."),
            CommandExample("carillon status --node n1 -o wide", "Shows the pipeline metrics of n1."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let toStop = invocation.text("may-stop")
        let zone = invocation.text("may-stop-zone")
        if zone != nil, toStop != nil {
            throw Fault(.badOptionValue, "cannot be combined with --may-stop", at: "--may-stop-zone")
        }
        // `--watch` uses a short timeout, so that a dead node shows within a second.
        let patience = invocation.flag("watch") ? StatusWatch.patienceMilliseconds : .max
        // One node's answer cannot tell whether the cluster is healthy.
        let judgesCluster = invocation.flag("watch") || invocation.flag("exit-when-healthy") || toStop ?? zone != nil
        let connections = try NodeConnections(program, invocation, patience: patience, asksAll: judgesCluster)
        defer { connections.close() }
        let inZone = toStop ?? zone == nil ? [] : try checkStopOptions(program, invocation, connections)
        if judgesCluster { return try StatusWatch(program, invocation, connections, inZone: inZone).run() }
        let responses = connections.askStatus()
        let documents = try responses.documents()
        if invocation.text("node") != nil || invocation.text("endpoint") != nil {
            return showNode(documents[0], program)
        }
        let text = ClusterText(responses)
        switch program.console.format {
        case .json: program.console.write(text.json.pretty + "\n")
        case .table, .wide:
            let isWide = program.console.format == .wide
            program.console.write(text.text(wide: isWide, painter: program.console.painter))
            if responses.count == 1 { showMetrics(documents[0], program.console) }
        }
        return text.health.isHealthy ? .success : .unhealthy
    }

    /// Checks that the node or zone to stop exists. Returns the nodes of the zone.
    private static func checkStopOptions(_ program: Program, _ invocation: Invocation, _ connections: NodeConnections)
        throws(Fault) -> [String]
    {
        let isRemote = try RemoteCluster(program, invocation) != nil
        var nodes: [(name: String, zone: String)] =
            isRemote ? [] : try program.settingsToAsk().nodes.map { ($0.name, $0.zone) }
        let responses = connections.ask(.status)
        if isRemote { _ = try responses.documents() }
        let roster = connections.roster
        for name in roster?.names ?? [] where !nodes.contains(where: { $0.name == name }) {
            nodes.append((name, roster?.zones[name] ?? ""))
        }
        let retired = roster?.retired ?? []
        if let name = invocation.text("may-stop"), !retired.contains(name), !nodes.contains(where: { $0.name == name })
        {
            let shown = Printable.text(name)
            if isRemote { throw Fault(.unknownMember, "\(shown) is not a member of the cluster", at: "--may-stop") }
            throw Fault(.unknownNode, "no section [node.\(shown)]", at: "--may-stop")
        }
        guard let zone = invocation.text("may-stop-zone") else { return [] }
        let inZone = nodes.filter { $0.zone == zone && !retired.contains($0.name) }.map(\.name)
        guard !zone.isEmpty, !inZone.isEmpty else {
            throw Fault(.badOptionValue, "no node is in zone '\(Printable.text(zone))'", at: "--may-stop-zone")
        }
        return inZone
    }

    private static func showNode(_ document: JSONValue, _ program: Program) -> ExitStatus {
        let status = StatusReport(json: document)
        if program.console.format == .json {
            program.console.write(document.pretty + "\n")
        } else {
            let conditions = ClusterText.lines(ClusterHealth.conditions(toldBy: status))
            program.console.write(head(status) + conditions.map { Printable.text($0) + "\n" }.joined())
            showMetrics(document, program.console)
        }
        return exitStatus(ofNode: status)
    }

    private static func showMetrics(_ document: JSONValue, _ console: Console) {
        if console.format == .wide { console.write("\n" + StatusText.table(document).text(wide: true)) }
    }

    /// A node is well when it runs and finds nothing unhealthy.
    static func exitStatus(ofNode status: StatusReport) -> ExitStatus {
        let isUnhealthy = ClusterHealth.conditions(toldBy: status).contains(where: \.code.isUnhealthy)
        return status.isRunning && !isUnhealthy ? .success : .unhealthy
    }

    static func head(_ status: StatusReport) -> String {
        let age: Int64? = status.configuration.sinceMilliseconds.map { Clock.wallMilliseconds() - $0 }
        let isRefused: Bool = status.configuration.refusedAtMilliseconds != nil
        let refusal = isRefused ? "; a newer file was rejected (run carillon reload --dry-run)" : ""
        return """
            \(Reported.text(status.node)) of \(Reported.text(status.cluster?.name)): \(Reported.text(status.phase)), \
            up \(Reported.duration(status.uptimeMilliseconds)), version \(Reported.text(status.version))
            \(status.note ?? "")
            configuration unchanged for \(Reported.duration(age))\(refusal)
            age of the newest unsent state: \(Reported.duration(status.metrics[.ageOfNewestUnsentMilliseconds]))

            """
    }
}

/// The status document as a table: one row a figure, grouped by stage. It reads the JSON itself, to show the
/// figures of newer nodes too.
enum StatusText {
    static func table(_ document: JSONValue) -> Table {
        var table = Table([.text("STAGE"), .text("METRIC"), .number("VALUE")])
        for stage in document["stages"]?.object ?? [] { append(&table, stage.name, stage.value) }
        append(&table, "store", document["store"])
        for app in document["apps"]?.array ?? [] {
            append(&table, "apns \(StatusReport.App(json: app).name)", app)
        }
        for app in document["android"]?.array ?? [] {
            append(&table, "fcm \(StatusReport.AndroidApp(json: app).name)", app)
        }
        append(&table, "process", document["process"])
        return table
    }

    private static func append(_ table: inout Table, _ group: String, _ metrics: JSONValue?) {
        for metric in metrics?.object ?? [] {
            guard let number = metric.value.integer else { continue }
            table.append([.init(group), .init(metric.name.replacing("_", with: " ")), .init("\(number)")])
        }
    }
}
