internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon user erase`.
enum UserEraseCommand {
    static let command = Command(
        "user erase", "Permanently erase a user's data.",
        details: """
            Removes the user's devices, tokens and start records, and the activities that were for that user alone. \
            The user's cards leave the screen, except those on a channel. The nodes also delete the databases that \
            they have set aside. With default settings, the bytes are gone from the nodes' files within 15 minutes, or \
            35 while a node is down. Docs/Security.md lists what is not covered.
            """,
        arguments: [CommandArgument("USER", "Your ID for the user.")],
        options: [Program.appOption] + Confirmation.optional + Program.askingOptions,
        examples: [
            CommandExample("carillon user erase u1", "Erases a user of the cluster's only app."),
            CommandExample("carillon user erase u1 --dry-run", "Lists the devices that would be erased."),
            CommandExample("carillon user erase u1 --app cricket -o json", "Prints the counts as JSON."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let user: String = invocation.argument("USER") ?? ""
        if invocation.flag("dry-run") {
            program.console.say("Besides these devices, the user's cards, starts and activities would go.")
            return try DeviceCommands.preview(user: user, device: nil, program, invocation)
        }
        let app: String = try program.app(invocation)
        let removed = try program.ask(invocation) { client throws(Refusal) in
            try await client.erase(user: user, app: app)
        }
        DeviceCommands.show(removed, program.console)
        program.console.say("The erasure is recorded. Cards, update tokens, starts and activities follow shortly.")
        return .success
    }
}
