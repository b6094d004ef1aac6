internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon activity forget` and `carillon channel forget`: delete the stored state of an unused name.
enum ForgetCommands {
    private static let options =
        [
            CommandOption.text("app", "APP", "App name, as in [app.NAME].").variable("CARILLON_APP")
                .required(), .flag("yes", "Confirm the deletion. Without this flag, only show what would be deleted."),
        ] + Program.askingOptions

    static let activity = Command(
        "activity forget", "Delete an activity's stored event, tokens and starts.",
        details: """
            By default, an activity is deleted 12 hours after its last event or registration. Deletion also removes \
            the record that it has ended, so a late event creates a new activity with the same name.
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

    static func activity(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try forget(.activity, program, invocation)
    }

    static func channel(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try forget(.channel, program, invocation)
    }

    private static func forget(
        _ kind: Key.Kind, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        let name = invocation.argument("NAME") ?? ""
        guard let target = Target(app: invocation.text("app") ?? "", kind: kind, name: name) else {
            throw Fault(
                .badOptionValue, "the app name must be 1 to 128 bytes, and the \(kind.name) name 1 to 200 bytes")
        }
        guard invocation.flag("yes") else {
            program.console.say(
                "Would delete the stored data of \(kind.name) \(Printable.text(name)). Add --yes to confirm.")
            return .usage
        }
        let wasKnown = try program.ask(invocation) { client throws(Refusal) in try await client.forget(target) }
        program.console.say(
            (wasKnown ? "Deleted the stored data of " : "No data is stored for ") + Printable.text(name) + ".")
        return .success
    }
}
