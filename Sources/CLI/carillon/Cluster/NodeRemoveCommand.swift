internal import CarillonAPI
internal import CarillonClient
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// `carillon node remove`: removes a dead node from the cluster permanently.
enum NodeRemoveCommand {
    static let command = Command(
        "node remove", "Remove a drained or permanently failed node from the cluster.",
        details: """
            The node loses its vote, and its replicas are rebuilt on other nodes immediately. Afterwards, delete its \
            section from cluster.toml and, if it was a voter, list another one. You do not need this command to \
            replace a node under the same name. To remove a running node without data loss, drain and stop it first.
            """,
        arguments: [CommandArgument("NAME", "Node name, as listed by carillon members.")],
        options: [
            .flag("accept-loss", "Remove the node even if it may hold the only current replicas of some shards."),
            .duration("within", "How long to wait for the removal.").fallback("30s"),
        ] + Program.askingOptions,
        examples: [CommandExample("carillon node remove n3", "Removes n3 and rebuilds its replicas.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let name = invocation.argument("NAME") ?? ""
        let acceptsLoss = invocation.flag("accept-loss")
        let deadline = Clock.bootMilliseconds() + (invocation.milliseconds("within") ?? 30_000)
        _ = try program.ask(invocation) { client throws(Refusal) in
            try await client.removeMember(named: name, acceptsLoss: acceptsLoss)
        }
        let connections = try NodeConnections(program, invocation, patience: 1000, asksAll: true)
        defer { connections.close() }
        while Clock.bootMilliseconds() < deadline {
            let statuses: [StatusReport] = connections.ask(.status).compactMap(\.status)
            let leader: StatusReport? = statuses.first { $0.node != nil && $0.cluster?.coordinator == $0.node }
            if let leader, leader.member(named: name) == nil {
                program.console.report(
                    "Removed \(name). Its replicas are being rebuilt on other nodes.", json: ["removed": .string(name)])
                if invocation.flag("accept-loss") {
                    program.console.say("Shards that needed it remain stuck. Run: carillon shard recover --all")
                }
                return .success
            }
            Waiting.pause(milliseconds: 200)
        }
        throw Fault(.noAnswer, "timed out waiting for the removal of \(Printable.text(name)); run the command again")
    }
}
