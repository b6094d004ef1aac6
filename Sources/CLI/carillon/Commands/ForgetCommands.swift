internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon activity forget` and `carillon channel forget`: delete the stored state of an unused name.
enum ForgetCommands {
    private static let options: [CommandOption] = [Program.appOption] + Confirmation.options + Program.askingOptions

    static let activity = Command(
        "activity forget", "Delete an activity's stored event, tokens and starts.",
        details: """
            By default, an activity is deleted 12 hours after its last event or registration. Deletion also removes \
            the record that it has ended, so a late event creates a new activity with the same name. It leaves the \
            cards running on the phones, so end them first with carillon activity end.
            """,
        arguments: [CommandArgument("NAME", "Activity name.")], options: options,
        examples: [
            CommandExample("carillon activity forget order/4711 --app cricket --yes", "Deletes its stored data.")
        ])

    static let channel = Command(
        "channel forget", "Delete a channel's stored events, but keep the channel.",
        details: """
            The channel then accepts new events, even if it had ended. To delete the channel as well, use carillon \
            channel delete.
            """,
        arguments: [CommandArgument("NAME", "Name of the channel, for example match/7.")], options: options,
        examples: [CommandExample("carillon channel forget match/7 --app cricket --yes", "Resets it after a test.")])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let kind: Key.Kind = invocation.command == channel.name ? .channel : .activity
        let name = invocation.argument("NAME") ?? ""
        let target: Target = try program.target(kind, invocation)
        let change: String =
            "delete the stored data of \(kind.name) \(name)"
            + (kind == .activity ? ", and leave its cards running (carillon activity end ends them)" : "")
        if let status = Confirmation.withhold(change, program, invocation) { return status }
        let wasKnown = try program.ask(invocation) { client throws(Refusal) in try await client.forget(target) }
        program.console.report(
            (wasKnown ? "Deleted the stored data of " : "No data is stored for ") + name + ".",
            json: ["name": .string(name), "deleted": .bool(wasKnown)])
        return .success
    }
}
