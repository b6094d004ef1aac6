internal import CarillonClient
internal import Codes
internal import LiveActivity
internal import Terminal
internal import Wire

/// `carillon activity forget` and `carillon channel forget`: delete the stored state of an unused name.
enum ForgetCommands {
    private static let options =
        [
            CommandOption.text("app", "APP", "Section [app.NAME] of the configuration.").variable("CARILLON_APP")
                .required(), .flag("yes", "Do it; without, only say what would be done."),
        ] + Program.askingOptions

    static let activity = Command(
        "activity forget", "Forget an activity: its newest event, tokens and starts.",
        details: """
            The cluster forgets an activity by itself 12 hours after its last event or registration. What is forgotten \
            is no longer protected by its end: a late event makes a new activity of the name.
            """,
        arguments: [CommandArgument("NAME", "The activity.")], options: options,
        examples: [CommandExample("carillon activity forget order/4711 --app cricket --yes", "Makes room for others.")])

    static let channel = Command(
        "channel forget", "Forget what was published to a channel; the channel itself stays.",
        details: """
            The next event begins afresh, also after an end. A channel that nobody needs any more is better deleted: \
            `carillon channel delete` forgets the name as well.
            """,
        arguments: [CommandArgument("NAME", "Name of the channel, for example match/7.")], options: options,
        examples: [CommandExample("carillon channel forget match/7 --app cricket --yes", "Empties it after a test.")])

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
            throw Fault(.badOptionValue, "app names have 1 to 128 bytes, names 1 to 200")
        }
        guard invocation.flag("yes") else {
            program.console.say("Would forget \(kind.name) \(Printable.text(name)). Add --yes to do it.")
            return .usage
        }
        let wasKnown = try program.ask(invocation) { client throws(Refusal) in try await client.forget(target) }
        program.console.say((wasKnown ? "Forgot " : "Nothing was known of ") + Printable.text(name) + ".")
        return .success
    }
}
