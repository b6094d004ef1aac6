internal import CLinux
internal import Codes
internal import Configuration
internal import LiveActivity
internal import Loops
internal import Overview
internal import Terminal
internal import Wire

/// `carillon status`: shows the health of the cluster or of one node.
enum StatusCommand {
    static let command = Command(
        "status", "Show how the cluster is, or one node: stages, disk, APNs.",
        details: """
            Asks every node of the configuration. A cluster is healthy when every node answers, every shard is \
            served and has all its copies, the voters are whole, and no device has lacked its newest state for more \
            than 15 s for a reason that is not its own; from three nodes on the next loss of one is survived then. It \
            says what is wrong and what to do, and which nodes are safe to stop. Ends with 0 when it is healthy, also \
            with warnings, with 5 when it is not, and with 69 when nobody answers; so does --exit-when-healthy when \
            its time is over. A node that is named with --node or --endpoint shows what it finds wrong and its six \
            stages, and ends with 5 when it is starting or stopping or that is unhealthy.
            """,
        options: [
            .flag("watch", "Show every change until Ctrl-C; with -o json one object a line."),
            .flag("exit-when-healthy", "Wait until the cluster is healthy."),
            .text("may-stop", "NAME", "Wait until the cluster is healthy and that node is safe to stop."),
            .text("may-stop-zone", "ZONE", "The same for all nodes of that zone together."),
            .duration("within", "How long to wait for that.").fallback("60s"),
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon status", "Says whether the cluster is healthy, and why not."),
            CommandExample("carillon status --exit-when-healthy", "Waits up to a minute for a healthy cluster."),
            CommandExample("carillon status --may-stop n1", "Ends with 0 as soon as n1 can be spared."),
            CommandExample("carillon status --node n1", "Prints the six stages of n1 and what they did."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let toStop = invocation.text("may-stop")
        if let toStop, try program.settingsToAsk().node(toStop) == nil {
            throw Fault(.unknownNode, "no section [node.\(Printable.text(toStop))]", at: "--may-stop")
        }
        let zone = invocation.text("may-stop-zone")
        let inZone = zone == nil ? [] : try program.settingsToAsk().nodes.filter { $0.zone == zone }.map(\.name)
        if let zone, zone.isEmpty || inZone.isEmpty {
            throw Fault(.badOptionValue, "no node has the zone '\(Printable.text(zone))'", at: "--may-stop-zone")
        }
        if zone != nil, toStop != nil {
            throw Fault(.badOptionValue, "ask for a node or for a zone, and stop one at a time", at: "--may-stop-zone")
        }
        // `--watch` uses a short timeout, so that a dead node shows within a second.
        let patience = invocation.flag("watch") ? StatusWatch.patienceMilliseconds : .max
        // One node's answer cannot tell whether the cluster is healthy.
        let judgesCluster = invocation.flag("watch") || invocation.flag("exit-when-healthy") || toStop ?? zone != nil
        let circle = try NodeCircle(program, invocation, patience: patience, asksAll: judgesCluster)
        defer { circle.close() }
        if judgesCluster { return try StatusWatch(program, invocation, circle, inZone: inZone).run() }
        let answers = circle.askStatus()
        let documents = try answers.documents()
        if invocation.text("node") != nil || invocation.text("endpoint") != nil {
            return showNode(documents[0], program)
        }
        let text = ClusterText(answers)
        switch program.console.format {
        case .json: program.console.write(text.json.pretty + "\n")
        case .table, .wide:
            let isWide = program.console.format == .wide
            program.console.write(text.text(wide: isWide, painter: program.console.painter))
            // For a cluster of one, also show the node's stages.
            if answers.count == 1 { program.console.write("\n" + StatusText.table(documents[0]).text(wide: isWide)) }
        }
        return text.health.isHealthy ? .success : .unhealthy
    }

    private static func showNode(_ document: JSONValue, _ program: Program) -> ExitStatus {
        if program.console.format == .json {
            program.console.write(document.pretty + "\n")
        } else {
            let troubles = ClusterText.lines(ClusterHealth.troubles(toldBy: document))
            program.console.write(
                head(document) + troubles.map { Printable.text($0) + "\n" }.joined() + "\n"
                    + StatusText.table(document).text(wide: program.console.format == .wide))
        }
        return exitStatus(ofNode: document)
    }

    /// A node is well when it runs and finds nothing unhealthy.
    static func exitStatus(ofNode document: JSONValue) -> ExitStatus {
        let isUnhealthy = ClusterHealth.troubles(toldBy: document).contains(where: \.code.isUnhealthy)
        return document["phase"]?.string == "running" && !isUnhealthy ? .success : .unhealthy
    }

    private static func head(_ document: JSONValue) -> String {
        func text(_ name: String) -> String { document[name]?.string ?? "" }
        func time(_ name: String) -> String { Humanised.duration(milliseconds: document[name]?.integer ?? 0) }
        let cluster = document["cluster"]?["name"]?.string ?? text("cluster")
        let since = Clock.wallMilliseconds() - (document["configuration"]?["since_ms"]?.integer ?? 0)
        let isRefused = document["configuration"]?["refused_at_ms"] != nil
        let refusal = isRefused ? ", and its file was refused since then: carillon reload --check" : ""
        return """
            \(text("node")) of \(cluster): \(text("phase")), up \(time("uptime_ms")), version \(text("version"))
            \(text("note"))
            configuration unchanged for \(Humanised.duration(milliseconds: since))\(refusal)
            age of the newest unsent state: \(time("age_of_newest_unsent_ms"))

            """
    }
}

/// Asks again and again, shows what changed, and ends when the cluster is healthy or the time is over.
private final class StatusWatch {
    private static let pauseMilliseconds: Int32 = 200
    /// How long a node may take to answer while it is watched.
    static let patienceMilliseconds: Int64 = 700

    private let console: Console
    private let circle: NodeCircle
    private let watches: Bool
    private let endsWhenHealthy: Bool
    private let toStop: String?
    private let zone: String?
    /// The nodes that the configuration has in `zone`. The operator will stop these, whatever zone they run with.
    private let inZone: [String]
    private let withinMilliseconds: Int64
    private let screen: Screen
    private var shown = ""
    /// Consecutive healthy polls required, because a cluster looks healthy briefly between two rebalancing steps.
    private static let looksMin = 5
    private var looks = 0

    init(_ program: Program, _ invocation: Invocation, _ circle: NodeCircle, inZone: [String]) {
        self.inZone = inZone
        console = program.console
        self.circle = circle
        watches = invocation.flag("watch")
        toStop = invocation.text("may-stop")
        zone = invocation.text("may-stop-zone")
        endsWhenHealthy = invocation.flag("exit-when-healthy") || toStop ?? zone != nil
        withinMilliseconds = invocation.milliseconds("within") ?? 60_000
        screen = Screen(plain: console.format == .json, environment: program.environment)
    }

    func run() throws(Fault) -> ExitStatus {
        defer { screen.close() }
        let deadline = Clock.bootMilliseconds() + withinMilliseconds
        while true {
            // The first sign of trouble is shown without waiting for a second opinion.
            let answers = looks > 0 ? circle.ask(.status) : circle.askStatus()
            let text = ClusterText(answers)
            let isWell =
                text.health.isHealthy && toStop.map(text.health.stops.safe.contains) ?? true
                && zone.map { text.health.stops.safeZones[$0] == Set(inZone) } ?? true
            looks = isWell ? looks + 1 : 0
            // No waiting makes the only node safe to stop.
            let givesUp = toStop ?? zone != nil && text.isSingle || Clock.bootMilliseconds() >= deadline
            let isOver = endsWhenHealthy && (looks >= Self.looksMin || givesUp)
            if watches || isOver { show(text) }
            if isOver {
                _ = try answers.documents()
                if let toStop, !isWell { console.say(Printable.text(text.refusal(toStop: toStop))) }
                if let zone, !isWell { console.say(Printable.text(text.refusal(toStopZone: zone))) }
                if zone != nil, isWell { console.say("Safe to stop together: \(inZone.joined(separator: ", ")).") }
                return isWell ? .success : .unhealthy
            }
            Waiting.pause(milliseconds: Self.pauseMilliseconds)
        }
    }

    /// On a terminal the picture is drawn anew, elsewhere only changes are printed.
    private func show(_ text: ClusterText) {
        if console.format == .json {
            console.write(text.json.compact + "\n")
        } else if screen.isLive && watches {
            let picture = text.text(wide: console.format == .wide, painter: console.painter)
            screen.draw(picture.split(separator: "\n", omittingEmptySubsequences: false).map(String.init))
        } else {
            let picture = text.summary.joined(separator: "\n")
            guard picture != shown else { return }
            shown = picture
            console.write(Printable.lines(picture) + "\n")
        }
    }
}

/// The status document as a table: one row a figure, grouped by stage.
enum StatusText {
    static func table(_ document: JSONValue) -> Table {
        var table = Table([.text("STAGE"), .text("WHAT"), .number("VALUE")])
        for (group, figures) in document["stages"]?.members ?? [] {
            append(&table, group, figures)
        }
        append(&table, "store", document["store"])
        for app in document["apps"]?.array ?? [] {
            append(&table, "apns \(app["app"]?.string ?? "")", app)
        }
        append(&table, "process", document["process"])
        return table
    }

    private static func append(_ table: inout Table, _ group: String, _ figures: JSONValue?) {
        for (name, value) in figures?.members ?? [] {
            guard let number = value.integer else { continue }
            table.append([.init(group), .init(name.replacingUnderscores), .init("\(number)")])
        }
    }
}

extension Printable {
    /// Several lines, each safe for a terminal.
    fileprivate static func lines(_ text: String) -> String {
        text.split(separator: "\n").map { Self.text(String($0)) }.joined(separator: "\n")
    }
}

extension JSONValue {
    /// Names and values of an object, in order.
    fileprivate var members: [(String, JSONValue)] {
        guard case .object(let members) = self else { return [] }
        return members.map { ($0.name, $0.value) }
    }

    /// On one line.
    fileprivate var compact: String {
        var json = JSONWriter()
        json.value(self)
        return String(decoding: json.bytes, as: UTF8.self)
    }
}

extension String {
    fileprivate var replacingUnderscores: String { String(map { $0 == "_" ? " " : $0 }) }
}
