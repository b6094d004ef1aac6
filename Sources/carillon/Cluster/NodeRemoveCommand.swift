internal import CarillonClient
internal import Codes
internal import LiveActivity
internal import Loops
internal import Overview
internal import Terminal
internal import Wire

/// `carillon node remove`: removes a dead node from the cluster permanently.
enum NodeRemoveCommand {
    static let command = Command(
        "node remove", "Remove a node that does not come back.",
        details: """
            For a dead machine: it votes no more, its copies are made on others at once, and nobody waits for it. One \
            that is replaced under its own name needs no such word. One that lives leaves with SIGUSR1 instead, which \
            loses nothing. Take its section out of the configuration too, and name another voter if it was one.
            """,
        arguments: [CommandArgument("NAME", "Name of the node; see carillon members.")],
        options: [
            .flag("accept-loss", "Remove it also when shards wait for copies that only it may have."),
            .duration("within", "How long to wait until it is removed.").fallback("30s"),
        ] + Program.askingOptions,
        examples: [CommandExample("carillon node remove n3", "Goes on without n3.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let name = invocation.argument("NAME") ?? ""
        let acceptsLoss = invocation.flag("accept-loss")
        let deadline = Clock.bootMilliseconds() + (invocation.milliseconds("within") ?? 30_000)
        _ = try program.ask(invocation) { client throws(Refusal) in
            try await client.removeMember(named: name, acceptsLoss: acceptsLoss)
        }
        let circle = try NodeCircle(program, invocation, patience: 1000, asksAll: true)
        defer { circle.close() }
        while Clock.bootMilliseconds() < deadline {
            let documents = circle.ask(.status).compactMap(\.document)
            let leader = documents.first {
                $0["cluster"]?["coordinator"]?.string != nil && $0["cluster"]?["coordinator"] == $0["node"]
            }
            if let members = leader?["members"]?.array, !members.contains(where: { $0["name"]?.string == name }) {
                program.console.say(Printable.text("\(name) is removed; its copies are made on the others now."))
                if invocation.flag("accept-loss") {
                    program.console.say("Shards that waited for it stay stuck until: carillon shard recover --all")
                }
                return .success
            }
            Waiting.pause(milliseconds: 200)
        }
        throw Fault(.noAnswer, "\(Printable.text(name)) is still a member; say it again")
    }
}
