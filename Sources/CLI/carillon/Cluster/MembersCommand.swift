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
    static let alias: Command = Command(
        "node list", "The same as carillon members.", options: Program.askingOptions,
        examples: [CommandExample("carillon node list", "Lists all members with state, zone and shards.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let circle = try NodeCircle(program, invocation)
        defer { circle.close() }
        let responses = circle.ask(.status)
        let documents = try responses.documents()
        guard let document = documents.first(where: { $0["members"] != nil }) ?? documents.first else {
            return .unavailable
        }
        let flapping = MemberText.flapping(documents)
        program.console.show(
            MemberText.table(document, flapping: flapping), json: document["members"] ?? .array([]))
        for (name, left) in flapping.sorted(by: { $0.key < $1.key }) {
            program.console.say(Printable.text(MemberText.advice(name, left)))
        }
        for name in MemberText.cutOff(document) {
            program.console.say(Printable.text(MemberText.advice(cutOff: name)))
        }
        for name in MemberText.stranded(document) {
            program.console.say(Printable.text(MemberText.advice(stranded: name)))
        }
        for (name, disk) in MemberText.sickDisks(document) {
            program.console.say(Printable.text(MemberText.advice(name, disk: disk)))
        }
        return .success
    }
}

/// Members of a status document as a table.
enum MemberText {
    static func table(_ document: JSONValue, flapping: [String: Int64] = [:]) -> Table {
        var table = Table([
            .text("NAME"), .text("STATE"), .text("ROLE"), .text("ZONE"), .number("WEIGHT"), .number("OWNED"),
            .number("REPLICAS"), .number("CLOCK"), .number("GENERATION", wide: true), .text("ID", wide: true),
            .text("CONTROL", wide: true), .text("DATA", wide: true), .text("VERSION", wide: true),
            .text("MESH", wide: true),
        ])
        for member in document["members"]?.array ?? [] {
            table.append(row(member, document["cluster"], flapping))
        }
        return table
    }

    /// The remaining penalty of each flapping node in milliseconds, as the coordinator reports it. A node is given no
    /// shards during its penalty.
    static func flapping(_ documents: [JSONValue]) -> [String: Int64] {
        var flapping: [String: Int64] = [:]
        for member in documents.flatMap({ $0["members"]?.array ?? [] }) {
            guard let name = member["name"]?.string, let left = member["flap_penalty_ms"]?.integer else { continue }
            flapping[name] = max(flapping[name] ?? 0, left)
        }
        return flapping
    }

    /// Advice for a flapping node with `left` milliseconds of penalty.
    static func advice(_ name: String, _ left: Int64) -> String {
        "\(name) recently rejoined or lost its lease, and gets no shards for another "
            + "\(Humanised.duration(milliseconds: left)). If this recurs, check its host, disk and network for long "
            + "stalls."
    }

    /// The nodes that report that they cannot reach APNs.
    static func cutOff(_ document: JSONValue) -> [String] {
        (document["members"]?.array ?? []).filter { $0["is_cut_off"]?.bool == true }.compactMap { $0["name"]?.string }
    }

    /// The nodes that report that they cannot replicate their writes.
    static func stranded(_ document: JSONValue) -> [String] {
        (document["members"]?.array ?? []).filter { $0["is_stranded"]?.bool == true }.compactMap { $0["name"]?.string }
    }

    static func advice(stranded name: String) -> String {
        "\(name) is stranded. \(Code.nodeStranded.meaning) \(Code.nodeStranded.action)"
    }

    static func advice(cutOff name: String) -> String {
        "\(name) cannot connect to APNs. Its shards move to nodes that can. Run carillon status for the cause, or "
            + "carillon doctor on its host."
    }

    /// The nodes that report that they cannot write to disk, with the disk's state.
    static func sickDisks(_ document: JSONValue) -> [(name: String, disk: String)] {
        (document["members"]?.array ?? []).compactMap { member in
            guard let name = member["name"]?.string, let disk = member["disk"]?.string, disk != "ok" else { return nil }
            return (name, disk)
        }
    }

    static func advice(_ name: String, disk: String) -> String {
        "\(name) cannot write to its data directory (\(disk)). Its shards move to other nodes if possible. Check free "
            + "space, mount options and the kernel log; the node then recovers automatically."
    }

    /// The node's role in Raft.
    static func role(_ name: String, _ member: JSONValue?, _ cluster: JSONValue?) -> String {
        if cluster?["is_single"]?.bool == true { return "single" }
        if cluster?["coordinator"]?.string == name { return "coordinator" }
        let voters = cluster?["voters"]?.array?.compactMap(\.string) ?? []
        if member?["is_voter"]?.bool ?? voters.contains(name) { return "voter" }
        return member == nil ? "" : "learner"
    }

    private static func row(_ member: JSONValue, _ cluster: JSONValue?, _ flapping: [String: Int64]) -> [Table.Cell] {
        func text(_ name: String) -> String { member[name]?.string ?? "" }
        func number(_ name: String) -> Table.Cell { .init(member[name]?.integer.map(String.init) ?? "") }
        let state = text("state")
        let isDraining = member["is_draining"]?.bool == true
        let isDrained = member["is_drained"]?.bool == true
        let drain: String =
            isDrained && member["copies"]?.integer == 0 ? ", drained" : isDrained || isDraining ? ", draining" : ""
        let isCutOff = member["is_cut_off"]?.bool == true
        let disk = member["disk"]?.string ?? "ok"
        let flaps = flapping[text("name")] != nil
        let words =
            state + drain + (isCutOff ? ", no APNs" : "")
            + (member["is_stranded"]?.bool == true ? ", stranded" : "")
            + (disk == "ok" ? "" : ", disk \(disk)") + (flaps ? ", flapping" : "")
        let clock = member["clock_offset_ms"]?.integer.map { ($0 > 0 ? "+" : "") + "\($0) ms" } ?? ""
        return [
            .init(text("name")),
            .init(words, words == "alive" ? .green : .yellow),
            .init(role(text("name"), member, cluster)), .init(text("zone")), number("weight"), number("owned"),
            number("copies"), .init(clock), number("generation"), .init(text("id")), .init(text("control")),
            .init(text("data")), .init(text("version")), .init(text("mesh_protocol")),
        ]
    }
}
