import CarillonTerminal
import Codes
import Wire

/// `carillon node drain`, `node resume`, `node weight` and `rebalance`.
enum PlacementCommands {
    private static let names = CommandArgument(
        "NAME", "Node names, as listed by carillon members.", repeated: true)
    private static let ignoreUnknown: CommandOption = .flag("ignore-unknown", "Skip names that are not members.")

    /// `waits`: what the command does without `--wait` and `--no-wait`.
    private static func common(waits: Bool) -> [CommandOption] {
        [
            .flag("wait", "Wait for the moves, and show the progress." + (waits ? " This is the default." : "")),
            .flag("no-wait", "Return as soon as the change is stored." + (waits ? "" : " This is the default.")),
            .flag("dry-run", "Show the resulting moves without changing anything."),
            .duration("within", "How long to wait for the moves.").fallback("30m"),
        ] + Program.askingOptions
    }

    static let drain = Command(
        "node drain", "Move all shards off nodes, and wait until they are empty.",
        details: """
            A drained node still accepts requests and keeps its vote. It stays drained across restarts until you run \
            carillon node resume. Unless it is a voter, you can stop it and the cluster stays healthy. The drain is \
            refused if the other nodes cannot hold all replicas. It continues after Ctrl-C, and after a timeout, \
            which exits with status 75.
            """,
        arguments: [names],
        options: [.flag("all-except", "Drain all members except the named ones."), ignoreUnknown]
            + common(waits: true),
        examples: [
            CommandExample("carillon node drain n4 n5", "Empties two nodes before a scale-down."),
            CommandExample("carillon node drain n4 --dry-run", "Shows how many shards would move."),
        ])

    static let resume = Command(
        "node resume", "Let drained nodes take shards again.",
        details: "Also cancels a drain in progress. A stopped node gets its shards once it is back.",
        arguments: [names], options: [ignoreUnknown] + common(waits: false),
        examples: [CommandExample("carillon node resume n4 --wait", "Resumes n4 and waits for its shards.")])

    static let weight = Command(
        "node weight", "Set a node's share of the shards, and wait for the moves.",
        details: "The weight is stored in the cluster and overrides `weight` in the node's configuration.",
        arguments: [
            CommandArgument("NAME", "Node name, as listed by carillon members."),
            CommandArgument("WEIGHT", "0 to 1000, or default for the configured weight."),
        ], options: common(waits: true),
        examples: [CommandExample("carillon node weight n4 200", "Gives n4 twice the usual share.")])

    static let rebalance = Command(
        "rebalance", "Show, pause or resume the movement of shards.",
        details: """
            The cluster rebalances automatically when nodes or weights change. A pause stops those moves and drains. \
            Failover, the handoff of a stopping node and the rebuilding of lost replicas continue.
            """,
        arguments: [
            CommandArgument(
                "ACTION", "One of status (the default), pause and resume.", optional: true,
                words: ["status", "pause", "resume"])
        ],
        options: common(waits: false),
        examples: [
            CommandExample("carillon rebalance", "Shows each node's shards, its target and the remaining moves."),
            CommandExample("carillon rebalance pause", "Stops planned moves, for example during peak traffic."),
            CommandExample("carillon rebalance resume --dry-run", "Shows what would move after the pause."),
        ])

    static func drain(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let session = try PlacementSession(program, invocation)
        var names = try selection(session, invocation)
        if invocation.flag("all-except") {
            let members = try session.status().nodes
            let others = members.filter { !names.contains($0.name) }
            // A misspelled name would drain a node that is meant to stay.
            let unknown = names.first { name in !members.contains { $0.name == name } }
            if let unknown, others.contains(where: { !$0.isDrained }) {
                throw Fault(.unknownMember, "\(unknown) is not a member; correct the name or pass --ignore-unknown")
            }
            names = others.map(\.name)
        }
        let goal: PlacementSession.Goal? = invocation.flag("no-wait") ? nil : .drained(names)
        let result = try session.run(names.isEmpty ? .status : .drain, nodes: names, until: goal)
        for node in result.nodes where node.isVoter && names.contains(node.name) {
            let advice = "Before you stop it for good, replace it in [cluster] voters."
            program.console.say(Printable.text("\(node.name) is a voter. \(advice)"))
        }
        return .success
    }

    static func resume(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let session = try PlacementSession(program, invocation)
        let names = try selection(session, invocation)
        try session.run(
            names.isEmpty ? .status : .resume, nodes: names, until: invocation.flag("wait") ? .balanced : nil)
        return .success
    }

    static func weight(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let text = invocation.argument("WEIGHT") ?? ""
        let weight = UInt16(text)
        guard weight.map({ PlacementRequest.weights.contains(Int64($0)) }) ?? (text == "default") else {
            throw Fault(.badOptionValue, "expected 0 to 1000 or default, not '\(text)'", at: "WEIGHT")
        }
        try PlacementSession(program, invocation).run(
            weight == nil ? .resetWeight : .weight, nodes: invocation.arguments("NAME"), weight: weight,
            until: invocation.flag("no-wait") ? nil : .idle)
        return .success
    }

    static func rebalance(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let actions: [String: PlacementRequest.Action] = [
            "status": .status, "pause": .pauseRebalancing, "resume": .resumeRebalancing,
        ]
        let word = invocation.argument("ACTION") ?? "status"
        guard let action = actions[word] else {
            throw Fault(.badOptionValue, "expected status, pause or resume, not '\(word)'", at: "ACTION")
        }
        if action == .pauseRebalancing { try invocation.refuse(["wait"], because: "nothing moves during a pause") }
        try PlacementSession(program, invocation).run(action, until: invocation.flag("wait") ? .balanced : nil)
        return .success
    }

    private static func selection(_ session: PlacementSession, _ invocation: Invocation) throws(Fault) -> [String] {
        let names = invocation.arguments("NAME")
        return invocation.flag("ignore-unknown") ? try session.status().nodes.map(\.name).filter(names.contains) : names
    }
}
