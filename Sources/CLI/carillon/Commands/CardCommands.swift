internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon card restart` and `end`.
enum CardCommands {
    private static let holder: [CommandOption] = [
        Program.appOption, .text("user", "ID", "Your ID for the user."),
        .text("device", "ID", "Your ID for the device. Defaults to all devices of the user."),
        .integer("instance", 1...Int(UInt32.max), "Instance number. Defaults to the latest."),
    ]

    static let restart = Command(
        "card restart", "Start the card of one user or device again, without an alert.",
        details: "Also brings back a card that was swiped away or ended. The app needs `identify_cards`.",
        arguments: [CommandArgument("NAME", "Activity name.")], options: holder + Program.askingOptions,
        examples: [
            CommandExample("carillon card restart match/7 --user u1", "Restarts it on all devices of the user."),
            CommandExample("carillon card restart match/7 --user u1 --device d1", "Restarts it on one phone."),
        ])
    static let end = Command(
        "card end", "End the card of one user or device.",
        details: "It stays away until `card restart`. A card on a channel goes when the app next runs.",
        arguments: [CommandArgument("NAME", "Activity name.")], options: holder + Program.askingOptions,
        examples: [
            CommandExample("carillon card end match/7 --user u1", "Ends it on all devices of the user."),
            CommandExample("carillon card end match/7 --user u1 --device d1", "Ends it on one phone."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let user: String = invocation.text("user") ?? ""
        let device: String? = invocation.text("device")
        guard !user.isEmpty || device != nil else { throw Fault(.argumentMissing, "specify --user, --device or both") }
        let target: Target = try program.target(.activity, instance: invocation.integer("instance"), invocation)
        let count: Int = try program.ask(invocation) { client throws(Refusal) in
            invocation.command == end.name
                ? try await client.endCards(activity: target, user: user, device: device)
                : try await client.restartCards(activity: target, user: user, device: device)
        }
        program.console.show(
            Table([.number("DEVICES")]).with([[Table.Cell("\(count)")]]), json: ["devices": .count(count)])
        if count == 0 { program.console.say("No card has changed: the activity's audience has no such device.") }
        return .success
    }
}
