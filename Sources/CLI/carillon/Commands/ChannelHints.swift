import CarillonClient
import CarillonTerminal
import Codes
import LiveActivity
import Wire

/// Points from `activity end` and `activity reset` to the channels that they do not reach. A lookup that fails gives no
/// hint, so that it cannot change the command's result.
struct ChannelHints {
    let app: String
    let operation: ActivityOperation
    let program: Program
    let invocation: Invocation

    func forName(_ name: String) -> String? {
        guard (try? ChannelCommands.find(name, in: app, program, invocation)) != nil else { return nil }
        return "It has a channel of that name: run `\(command) \(ShellWord.argument(name))`"
    }

    func forPrefix(_ prefix: String) -> String? {
        let selection = ActivitySelection(app: app, prefix: prefix, scope: .channels)
        let found: ActivityList? = try? program.ask(invocation) { client throws(Refusal) in
            try await selection.read(with: client)
        }
        let names: [String] = (found?.activities ?? []).filter { ChannelIncidentCommands.applies(operation, to: $0) }
            .map(\.activity).sorted()
        guard !names.isEmpty else { return nil }
        return "This leaves out \(ChannelIncidentCommands.count(names.count)) with that prefix (\(names.sample)). "
            + "Run `\(command) --prefix \(ShellWord.quoted(prefix))` too."
    }

    /// It lacks `--yes`, so that it first shows what it would do.
    private var command: String {
        let target: String = "--app \(ShellWord.quoted(app))"
        guard case .endActivity(let removes) = operation else { return "carillon channel reset \(target)" }
        return "carillon channel end \(removes ? "--remove " : "")\(target)"
    }
}
