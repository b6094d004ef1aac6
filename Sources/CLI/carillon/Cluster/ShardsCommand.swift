internal import CarillonAPI
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon shards`: shows the owners and replicas of shards.
enum ShardsCommand {
    static let command = Command(
        "shards", "Show shard ownership, or find the shard of a channel or activity.",
        details: """
            Prints a summary for each node by default. ACTIVE shards are being served, OPENING shards are being \
            acquired, and CLOSED shards are waiting for a new epoch. BEHIND counts replicas that are not in sync. \
            Stuck shards, which have too few replicas online, are reported with the cause and the next step.
            """,
        options: [
            .text("key", "APP/KIND/NAME", "Show the shard of this key, for example cricket/channel/match/7."),
            .flag("all", "List every shard."),
            .flag("stuck", "List stuck shards and the cause."),
        ] + Naming.nameOptions + Program.askingOptions,
        examples: [
            CommandExample("carillon shards", "Shows a summary for each node."),
            CommandExample("carillon shards --channel match/7", "Shows which node owns a channel."),
            CommandExample("carillon shards --stuck", "Lists stuck shards."),
            CommandExample("carillon shards --all -o json", "Prints the placement of all shards."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var target: Target? = try Naming.selection(program, invocation)
        if let text = invocation.text("key") { target = try key(text) }
        // Only the coordinator knows what is stuck, whichever node was named.
        let connections = try NodeConnections(program, invocation, asksAll: invocation.flag("stuck"))
        defer { connections.close() }
        let responses = connections.ask(.shards(of: target))
        let documents = try responses.documents()
        guard let placement = ShardView(responses, documents) else {
            throw Fault(.malformed, "the nodes run a version that does not report shard placement")
        }
        if target != nil {
            guard let row = placement.key else { throw Fault(.clusterNotMade, "shards have not been assigned yet") }
            program.console.show(placement.table(of: [row]), json: placement.object(row))
        } else if invocation.flag("stuck") {
            guard let stuck = placement.stuck else {
                throw Fault(.noCoordinator, "listing stuck shards requires a coordinator")
            }
            program.console.show(StuckShards.table(stuck), json: StuckShards.json(stuck))
        } else if invocation.flag("all") {
            program.console.show(
                placement.table(of: placement.rows), json: .array(placement.rows.map(placement.object)))
        } else {
            program.console.show(placement.summary, json: placement.summaryJSON)
        }
        if let advice = StuckShards.advice(placement.stuck ?? []) { program.console.say(Printable.text(advice)) }
        return .success
    }

    /// Reads `cricket/channel/match/7`; the name may have slashes of its own.
    static func key(_ text: String) throws(Fault) -> Target {
        let parts = text.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false).map(String.init)
        let kinds = [Key.Kind.channel, .activity]
        guard parts.count == 3, let kind = kinds.first(where: { $0.name == parts[1] }),
            let target = Target(app: parts[0], kind: kind, name: parts[2])
        else {
            throw Fault(.badOptionValue, "expected APP/channel/NAME or APP/activity/NAME", at: "--key")
        }
        return target
    }
}
