internal import CarillonAPI
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon members`: lists the cluster's members as seen by the first node that answers.
enum MembersCommand {
    static let command = Command(
        "members", "List the nodes of the cluster.",
        details: """
            Shows one node's view of the cluster. Use --node to compare views. OWNED is the number of shards that a \
            node owns, REPLICAS the number that it stores, and CLOCK its offset from the median clock.
            """,
        options: Program.askingOptions,
        examples: [
            CommandExample("carillon members", "Lists all members with state, zone and shards."),
            CommandExample("carillon members --node n2 -o wide", "Lists them as n2 sees them, with addresses."),
        ])
    static let alias = Command(
        "node list", "The same as carillon members.", options: Program.askingOptions,
        examples: [CommandExample("carillon node list", "Lists all members with state, zone and shards.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        let responses = connections.ask(.status)
        let documents = try responses.documents()
        guard let document = documents.first else { return .unavailable }
        let status = StatusReport(json: document)
        let flapping = MemberText.flapping(responses.compactMap(\.status))
        program.console.show(
            MemberText.table(status, flapping: flapping), json: document["members"] ?? .array([]))
        for (name, left) in flapping.sorted(by: { $0.key < $1.key }) {
            program.console.say(Printable.text(MemberText.advice(name, left)))
        }
        for name in MemberText.cutOff(status) {
            program.console.say(Printable.text(MemberText.advice(cutOff: name)))
        }
        for name in MemberText.stranded(status) {
            program.console.say(Printable.text(MemberText.advice(stranded: name)))
        }
        for (name, disk) in MemberText.sickDisks(status) {
            program.console.say(Printable.text(MemberText.advice(name, disk: disk)))
        }
        return .success
    }
}

/// Members of a status document as a table.
enum MemberText {
    static func table(_ status: StatusReport, flapping: [String: Int64] = [:]) -> Table {
        var table = Table([
            .text("NAME"), .text("STATE"), .text("ROLE"), .text("ZONE"), .number("WEIGHT"), .number("OWNED"),
            .number("REPLICAS"), .number("CLOCK"), .number("GENERATION", wide: true), .text("ID", wide: true),
            .text("CONTROL", wide: true), .text("DATA", wide: true), .text("VERSION", wide: true),
            .text("MESH", wide: true),
        ])
        for member in status.members {
            table.append(row(member, status.cluster, flapping))
        }
        for name in status.unheardVoters { table.append([.init(name), .init("missing", .red), .init("voter")]) }
        return table
    }

    /// The remaining penalty of each flapping node in milliseconds, as the coordinator reports it. A node is given no
    /// shards during its penalty.
    static func flapping(_ statuses: [StatusReport]) -> [String: Int64] {
        var flapping: [String: Int64] = [:]
        for member in statuses.flatMap(\.members) {
            guard let left = member.flapPenaltyMilliseconds else { continue }
            flapping[member.name] = max(flapping[member.name] ?? 0, left)
        }
        return flapping
    }

    /// Advice for a flapping node with `left` milliseconds of penalty.
    static func advice(_ name: String, _ left: Int64) -> String {
        "\(name) recently rejoined or lost its lease, and gets no shards for another "
            + "\(Humanized.duration(milliseconds: left)). If this recurs, check its host, disk and network for long "
            + "stalls."
    }

    /// The nodes that report that they cannot reach APNs.
    static func cutOff(_ status: StatusReport) -> [String] {
        status.members.filter(\.isCutOff).map(\.name)
    }

    /// The nodes that report that they cannot replicate their writes.
    static func stranded(_ status: StatusReport) -> [String] {
        status.members.filter(\.isStranded).map(\.name)
    }

    static func advice(stranded name: String) -> String {
        "\(name) is stranded. \(Code.nodeStranded.meaning) \(Code.nodeStranded.action)"
    }

    static func advice(cutOff name: String) -> String {
        "\(name) cannot connect to APNs. Its shards move to nodes that can. Run carillon status for the cause, or "
            + "carillon doctor on its host."
    }

    /// The nodes that report that they cannot write to disk, with the disk's state.
    static func sickDisks(_ status: StatusReport) -> [(name: String, disk: String)] {
        status.members.compactMap { member in member.diskProblem.map { (member.name, $0) } }
    }

    static func advice(_ name: String, disk: String) -> String {
        "\(name) cannot write to its data directory (\(disk)). Its shards move to other nodes if possible. Check free "
            + "space, mount options and the kernel log; the node then recovers automatically."
    }

    /// The node's role in Raft.
    static func role(_ name: String, _ member: StatusReport.Member?, _ cluster: StatusReport.Cluster?) -> String {
        if cluster?.isSingle == true { return "single" }
        if cluster?.coordinator == name { return "coordinator" }
        let voters = cluster?.voters ?? []
        if member?.isVoter ?? voters.contains(name) { return "voter" }
        return member == nil ? "" : "learner"
    }

    private static func row(
        _ member: StatusReport.Member, _ cluster: StatusReport.Cluster?, _ flapping: [String: Int64]
    ) -> [Table.Cell] {
        func text(_ value: String?) -> Table.Cell { .init(Reported.text(value)) }
        func number(_ value: Int64?) -> Table.Cell { .init(Reported.number(value)) }
        let words: String = state(of: member, flaps: flapping[member.name] != nil)
        let clock: String = member.clockOffsetMilliseconds.map { ($0 > 0 ? "+" : "") + "\($0) ms" } ?? ""
        return [
            text(member.name), .init(words, words == "alive" ? .green : .yellow),
            text(role(member.name, member, cluster)), text(member.zone), number(member.weight), number(member.owned),
            number(member.replicas), text(clock), number(member.generation), text(member.id), text(member.control),
            text(member.data), text(member.version), text(member.meshProtocol),
        ]
    }

    private static func state(of member: StatusReport.Member, flaps: Bool) -> String {
        var words: [String] = [Reported.text(member.state)]
        if member.isDrained, member.replicas == 0 {
            words.append("drained")
        } else if member.isDrained || member.isDraining {
            words.append("draining")
        }
        if member.isCutOff { words.append("no APNs") }
        if member.isStranded { words.append("stranded") }
        if let problem = member.diskProblem { words.append("disk \(problem)") }
        if flaps { words.append("flapping") }
        return words.joined(separator: ", ")
    }
}
