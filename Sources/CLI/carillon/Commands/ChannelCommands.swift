internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon channel …`: broadcast channels by name.
enum ChannelCommands {
    private static let app: CommandOption = Program.appOption
    private static let name = CommandArgument("NAME", "Name of the channel, for example match/7.")

    static let create = Command(
        "channel create", "Create a broadcast channel, or return the existing one.",
        details: "Safe to repeat: each name has one channel. A permanent channel stays so until you delete it.",
        arguments: [name],
        options: [
            app,
            .word(
                "storage", ["none", "newest"],
                "What APNs stores for offline devices: nothing, or the newest message for 8 hours. Cannot be changed. "
                    + "Defaults to newest, or to the policy of an adopted channel."),
            .text("id", "ID", "Adopt the APNs channel with this base64 ID instead of creating one. Admins only."),
            .flag("permanent", "Never end or delete the channel automatically. Also works on an existing one."),
        ] + Program.askingOptions,
        examples: [
            CommandExample(
                "carillon channel create match/7 --app cricket", "Creates a channel that stores its newest message."),
            CommandExample(
                "carillon channel create match/7 --app cricket --id dHN0LXNyY2gtY2hubA== --permanent",
                "Adopts a channel whose ID is built into your app."),
        ])
    static let list = Command(
        "channel list", "List the channels of an app.", options: [app, AppCoverage.option] + Program.askingOptions,
        examples: [CommandExample("carillon channel list --app cricket -o json", "Lists the channels as JSON.")])
    static let show = Command(
        "channel show", "Show one channel.", arguments: [name], options: [app] + Program.askingOptions,
        examples: [CommandExample("carillon channel show match/7 --app cricket", "Prints its ID and state.")])
    static let delete = Command(
        "channel delete", "Permanently delete a channel at APNs.",
        details: """
            The ID cannot be reused and subscribers get no more updates, so end the channel first. The command and its \
            dry run warn if the channel has not ended, has an unsent end or serves a running activity.
            """,
        arguments: [name],
        options: [app] + Confirmation.options + Program.askingOptions,
        examples: [CommandExample("carillon channel delete match/7 --app cricket --yes", "Deletes a channel.")])
    static let restore = Command(
        "channel restore", "Restore a channel's previous ID.",
        details: """
            After a channel is replaced, devices may still subscribe to its previous ID. Nodes detect when that ID \
            still exists and send to both. This command makes it the ID that callers get; the replacement still \
            receives every event. channel reconcile lists previous IDs.
            """,
        arguments: [name],
        options: [app, .text("id", "ID", "The APNs channel ID, in base64.").required()] + Confirmation.options
            + Program.askingOptions,
        examples: [
            CommandExample(
                "carillon channel restore match/7 --app cricket --id dHN0LXNyY2gtY2hubA== --yes",
                "Assigns this ID to match/7.")
        ])

    static func create(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let storage = invocation.text("storage").flatMap(StoragePolicy.init(word:))
        let id = invocation.text("id")
        guard id != "" else { throw Fault(.badOptionValue, "the channel ID is empty", at: "--id") }
        let channels = try request(.create, storage: storage, id: id ?? "", program, invocation)
        print(one: channels, program)
        if let id, channels.first?.channelID != id {
            let detail = "the channel was replaced; use `channel restore`"
            throw Fault(.channelFailed, detail, at: "--id")
        }
        return .success
    }

    static func show(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        print(one: try request(.show, storage: nil, program, invocation), program)
        return .success
    }

    static func delete(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let name: String = invocation.argument("NAME") ?? ""
        let isDryRun: Bool = invocation.flag("dry-run")
        var warnings: [String] = []
        do throws(Fault) {
            let app: String = try program.app(invocation)
            if let channel = try find(name, in: app, program, invocation) {
                var use = ChannelUse(of: channel, in: app, program, invocation)
                use.isConfirmed = invocation.flag("yes") && !isDryRun
                warnings = use.warnings
            } else if isDryRun {
                program.console.report(
                    "The app has no channel \(name).", json: ["dry_run": true, "would": "do nothing"])
                return .success
            }
        } catch {
            // Only the dry run depends on the lookup. The deletion reports its own failure.
            if isDryRun { throw error }
        }
        for warning in warnings { program.console.say("Warning: " + Printable.text(warning)) }
        let field = JSONValue.Member("warnings", .array(warnings.map(JSONValue.string)))
        let change: String = "delete channel \(name) permanently"
        if let status = Confirmation.withhold(change, adding: [field], program, invocation) { return status }
        let deleted = try request(.delete, storage: nil, program, invocation)
        program.console.report(
            deleted.isEmpty ? "The app has no channel \(name)." : "Deleted \(name).",
            json: .object([.init("name", .string(name)), .init("deleted", .bool(!deleted.isEmpty)), field]))
        return .success
    }

    /// Nil if the app has no channel of this name.
    static func find(_ name: String, in app: String, _ program: Program, _ invocation: Invocation) throws(Fault)
        -> ChannelDescription?
    {
        let request = ChannelRequest(action: .show, app: app, channel: name)
        do {
            return try program.ask(invocation) { client throws(Refusal) in try await client.channel(request) }.channels
                .first
        } catch {
            guard error.code == .unknownChannel else { throw error }
            return nil
        }
    }

    static func restore(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let name = invocation.argument("NAME") ?? ""
        let id = invocation.text("id") ?? ""
        if let status = Confirmation.withhold("give \(name) the channel \(id)", program, invocation) { return status }
        print(try request(.restore, storage: nil, id: id, program, invocation), program)
        return .success
    }

    static func list(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let app: String = try program.app(invocation)
        print(try program.ask(invocation) { client throws(Refusal) in try await client.channels(app: app) }, program)
        return .success
    }

    private static func request(
        _ action: ChannelRequest.Action, storage: StoragePolicy?, id: String = "", _ program: Program,
        _ invocation: Invocation
    ) throws(Fault) -> [ChannelDescription] {
        var request = ChannelRequest(
            sequence: 0, action: action, app: try program.app(invocation), channel: invocation.argument("NAME") ?? "",
            channelID: id, storage: storage)
        request.isPermanent = action == .create && invocation.flag("permanent")
        return try program.ask(invocation) { [request] client throws(Refusal) in
            try await client.channel(request).channels
        }
    }

    private static func print(_ channels: [ChannelDescription], _ program: Program) {
        program.console.show(table(channels), json: json(channels))
        for channel in channels where !channel.reason.isEmpty {
            program.console.say("\(Printable.text(channel.channel)): \(Printable.text(channel.reason)).")
        }
    }

    private static func print(one channels: [ChannelDescription], _ program: Program) {
        print(channels, program)
        for channel in channels where channel.isPermanent {
            program.console.say("\(Printable.text(channel.channel)) is permanent.")
        }
    }

    private static func storage(of channel: ChannelDescription) -> String {
        channel.state == .unknown ? "" : channel.storage.word
    }

    private static func state(of channel: ChannelDescription) -> String {
        channel.state == .unknown && !channel.channel.isEmpty ? "former" : channel.state.rawValue
    }

    static func table(_ channels: [ChannelDescription]) -> Table {
        Table([.text("NAME"), .text("STATE"), .text("STORAGE"), .text("CHANNEL ID"), .text("KEPT AS", wide: true)])
            .with(
                channels.map {
                    [
                        .init($0.channel), .init(state(of: $0)), .init(storage(of: $0)), .init($0.channelID),
                        .init($0.isPermanent ? "permanent" : $0.isAdopted ? "adopted" : ""),
                    ]
                })
    }

    static func json(_ channels: [ChannelDescription]) -> JSONValue {
        .array(
            channels.map {
                [
                    "name": .string($0.channel), "state": .string(state(of: $0)),
                    "storage": .string(storage(of: $0)), "channel_id": .string($0.channelID),
                    "reason": .string($0.reason), "permanent": .bool($0.isPermanent), "adopted": .bool($0.isAdopted),
                ]
            })
    }
}
