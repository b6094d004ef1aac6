internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon device add`, `list` and `remove`, and `carillon topic show`.
enum DeviceCommands {
    private static let identity: [CommandOption] = [
        .text("user", "ID", "Your ID for the user."),
        .text("device", "ID", "Your ID for the device. Without --user, a device that has no user."),
    ]
    private static let profile: [CommandOption] = DeviceTraits.fields.map(\.option) + topicsAndTokens
    private static let topicsAndTokens: [CommandOption] = [
        .text("topic", "NAME", "A topic to follow.").repeatable(),
        .text("remove-topic", "NAME", "A topic to stop following.").repeatable(),
        .text("end-topic", "NAME", "A topic to stop following, and whose cards end.").repeatable(),
        .text("mute-topic", "NAME", "A topic whose cards update without alerts.").repeatable(),
        .text("unmute-topic", "NAME", "A topic that alerts again.").repeatable(),
        .flag("replace-topics", "Stop following all topics that --topic does not name."),
        .text("start-token", "TOKEN", "The push-to-start token, hexadecimal."),
        .text("attributes-type", "NAME", "The type that the push-to-start token starts. Defaults to all types."),
        .text("ordinary-token", "TOKEN", "The token for ordinary notifications, hexadecimal."),
        .text("fcm-token", "TOKEN", "An Android device's FCM token or Firebase installation ID."),
        RegisterCommands.environment,
    ]
    private static let file: CommandOption = .path(
        "file", "FILE", "NDJSON with one device per line; - is standard input.")
    private static let paging: [CommandOption] = [
        .text("topic", "NAME", "Only devices that follow this topic."),
        .integer("limit", 1...1_000_000, "The most devices to list.").fallback("100"),
        .text("cursor", "CURSOR", "Continue a previous listing."),
    ]
    private static let end: CommandOption = .flag(
        "end", "Remove the cards from the screen, which is the default. --end=false keeps them.")
    private static let channelNote: String =
        "Only the app can end an activity that uses a channel: call Activity.end when the user signs out."

    static let add = Command(
        "device add", "Register or change a device, or load many from a file.",
        details: """
            Only the given fields change. A file has the fields of POST devices. Its valid lines are kept; if any line \
            is refused, the command names it and exits with status 65. A device that has APNs tokens ignores \
            --fcm-token, unless you add --os-version Android.
            """,
        options: [[Program.appOption], identity, profile, [file], Program.askingOptions].flatMap { $0 },
        examples: [
            CommandExample(
                "carillon device add --app cricket --user u1 --device d1 --os-version 18.2 --topic team.red",
                "Makes a device follow a topic."),
            CommandExample("carillon device add --app cricket --file devices.ndjson", "Loads a file of any size."),
        ])
    static let list = Command(
        "device list", "List devices by user or topic.",
        options: [[Program.appOption, AppCoverage.option], identity, paging, Program.askingOptions].flatMap { $0 },
        examples: [
            CommandExample("carillon device list --app cricket --user u1", "Lists a user's devices."),
            CommandExample("carillon device list --app cricket --topic team.red -o json", "Lists a topic's devices."),
        ])
    static let remove = Command(
        "device remove", "Sign out a device, or all devices of a user.",
        details: "Removes the profile, topics, tokens and cards. " + channelNote,
        options: [[Program.appOption], identity, [end], Confirmation.optional, Program.askingOptions].flatMap { $0 },
        examples: [
            CommandExample("carillon device remove --app cricket --user u1 --device d1", "Signs out one phone."),
            CommandExample("carillon device remove --app cricket --user u1", "Removes all devices of a user."),
        ])
    static let topic = Command(
        "topic show", "Show how many devices follow a topic.", arguments: [CommandArgument("TOPIC", "The topic.")],
        options: [Program.appOption, AppCoverage.option] + Program.askingOptions,
        examples: [
            CommandExample("carillon topic show team.red --app cricket", "Shows the topic's size."),
            CommandExample("carillon topic show team.red --app cricket -o json", "Prints it as JSON."),
        ])

    static func add(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        if let path = invocation.text("file") {
            try invocation.refuse((identity + profile).map(\.name), because: "cannot be used with --file")
            return try FileUpload(path: path, app: program.app(invocation)) { .update($0) }.run(program, invocation)
        }
        guard let name = invocation.text("device") else { throw Fault(.argumentMissing, "specify --device or --file") }
        let topics = invocation.all("topic")
        let replaces = invocation.flag("replace-topics")
        var device = DeviceRegistration(
            user: invocation.text("user") ?? "", device: name, topics: replaces ? topics : nil,
            addTopics: replaces ? [] : topics,
            removeTopics: invocation.all("remove-topic"), startToken: try token("start-token", invocation),
            attributesType: invocation.text("attributes-type") ?? "",
            ordinaryToken: try token("ordinary-token", invocation),
            environment: invocation.text("environment").flatMap(TokenEnvironment.init(word:)))
        device.muteTopics = invocation.all("mute-topic")
        device.unmuteTopics = invocation.all("unmute-topic")
        device.endTopics = invocation.all("end-topic")
        device.fcmToken = try fcmToken(invocation)
        for field in DeviceTraits.fields { device.traits[field] = field.value(in: invocation) }
        let app: String = try program.app(invocation)
        let result = try program.ask(invocation) { [device] client throws(Refusal) in
            try await client.register(devices: [device], app: app)
        }
        if let error = result.errors.first { throw error.fault }
        FileUpload.show(result, program.console)
        return .success
    }

    private static func token(_ option: String, _ invocation: Invocation) throws(Fault) -> PushToken? {
        guard let text = invocation.text(option) else { return nil }
        guard let token = PushToken(text) else {
            throw Fault(
                .badOptionValue, "expected an even number of hexadecimal digits, at most 512", at: "--" + option)
        }
        return token
    }

    static func fcmToken(_ invocation: Invocation) throws(Fault) -> FCMToken? {
        guard let text = invocation.text("fcm-token") else { return nil }
        try invocation.refuse(
            ["start-token", "attributes-type", "ordinary-token", "environment"],
            because: "cannot be used with --fcm-token")
        guard let token = FCMToken(text) else { throw Fault(.badOptionValue, FCMToken.rule, at: "--fcm-token") }
        guard !token.resemblesAPNsToken else {
            let detail: String = "the value \(FCMToken.apnsRule); use --start-token or --ordinary-token"
            throw Fault(.badOptionValue, detail, at: "--fcm-token")
        }
        return token
    }

    private static func pages(
        _ user: String, _ device: String, topic: String = "", after start: String? = nil, limit: Int,
        _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> [DeviceList] {
        let app: String = try program.app(invocation)
        return try program.ask(invocation) { client throws(Refusal) in
            var pages: [DeviceList] = []
            var left: Int = limit
            var cursor: String? = start
            repeat {
                let page = try await client.devices(
                    app: app, user: user, device: device, topic: topic, cursor: cursor,
                    limit: min(left, DeviceRequest.pageMax))
                pages.append(page)
                left = left - page.devices.count
                cursor = page.next
            } while left > 0 && cursor != nil
            return pages
        }
    }

    static func list(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let pages: [DeviceList] = try pages(
            invocation.text("user") ?? "", invocation.text("device") ?? "", topic: invocation.text("topic") ?? "",
            after: invocation.text("cursor"), limit: invocation.integer("limit") ?? 100, program, invocation)
        let total = pages.last?.total ?? 0
        let next = pages.last?.next
        let entries: [JSONValue] = pages.flatMap { $0.json["devices"]?.array ?? [] }
        program.console.show(
            table(pages.flatMap(\.devices)),
            json: [
                "devices": .array(entries), "total": .count(total),
                "next": next.map(JSONValue.string) ?? JSONValue.null,
            ])
        if let next, program.console.format != .json {
            program.console.say("\(entries.count) of \(total) devices. For more, add --cursor \(Printable.text(next)).")
        }
        return .success
    }

    /// The platform is shown only if an Android device is listed.
    static func table(_ devices: [DeviceList.Entry]) -> Table {
        let shown: [DeviceTraits.Field] = DeviceTraits.fields.filter { $0.help.column != nil }
        let hasAndroid: Bool = devices.contains { $0.platform == "android" }
        let headings: [String] =
            (hasAndroid ? ["PLATFORM"] : [])
            + shown.compactMap { hasAndroid && $0 == .osVersion ? "OS" : $0.help.column }
        var table = Table(
            (["USER", "DEVICE"] + headings + ["TOPICS", "TOKENS", "MUTED"]).map { Table.Column.text($0) })
        for device in devices {
            let tokens = device.tokens.map { token -> String in
                let notes: [String] = [token.environment?.rawValue ?? "", token.quarantine].filter { !$0.isEmpty }
                return "\(token.kind) \(token.token)" + (notes.isEmpty ? "" : " (\(notes.joined(separator: ", ")))")
            }
            let muted: [String] = device.muted ? ["all"] : device.mutedTopics
            let lists: [String] = [device.topics, tokens, muted].map { $0.joined(separator: ", ") }
            let traits: [String] = shown.map { device.traits[$0]?.string ?? "" }
            let platform: [String] = hasAndroid ? [device.platform] : []
            let texts: [String] = [device.user, device.device] + platform + traits + lists
            table.append(texts.map { Table.Cell($0.isEmpty ? "-" : Printable.text($0)) })
        }
        return table
    }

    static func remove(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let user = invocation.text("user") ?? ""
        let device = invocation.text("device")
        guard !user.isEmpty || device != nil else { throw Fault(.argumentMissing, "specify --user, --device or both") }
        if invocation.flag("dry-run") { return try preview(user: user, device: device, program, invocation) }
        let app: String = try program.app(invocation)
        let keepsCards: Bool = invocation.text("end") == "false"
        let removed = try program.ask(invocation) { client throws(Refusal) in
            try await client.removeDevices(app: app, user: user, device: device, end: !keepsCards)
        }
        show(removed, program.console)
        if removed.devices == 0, user.isEmpty { program.console.say("If the device has a user, add --user.") }
        program.console.say(channelNote)
        return .success
    }

    /// Lists the devices that a removal or an erasure would take.
    static func preview(
        user: String, device: String?, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        guard !(device ?? user).isEmpty else { throw Fault(.badOptionValue, "the ID of the user or device is empty") }
        let found: [DeviceList.Entry] = try pages(user, device ?? "", limit: .max, program, invocation)
            .flatMap(\.devices).filter { $0.user == user }
        let tokens: Int = found.reduce(0) { $0 + $1.tokens.count }
        program.console.show(
            table(found), json: ["dry_run": true, "devices": .count(found.count), "tokens_removed": .count(tokens)])
        program.console.say("Dry run: nothing was changed. Devices that would be removed: \(found.count).")
        return .success
    }

    static func show(_ removed: RemovedDevices, _ console: Console) {
        let cells: [Table.Cell] = [Table.Cell("\(removed.devices)"), Table.Cell("\(removed.tokens)")]
        console.show(Table([.number("DEVICES"), .number("TOKENS REMOVED")]).with([cells]), json: removed.json)
    }

    static func topic(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let topic: String = invocation.argument("TOPIC") ?? ""
        let app: String = try program.app(invocation)
        let size = try program.ask(invocation) { client throws(Refusal) in
            try await client.topicSize(topic, app: app)
        }
        program.console.show(
            Table([.text("TOPIC"), .number("DEVICES")]).with([
                [Table.Cell(Printable.text(topic)), Table.Cell("\(size)")]
            ]),
            json: ["topic": .string(topic), "size": .count(size)])
        return .success
    }
}

extension DeviceTraits.Field {
    /// The field's option of `device add`.
    fileprivate var option: CommandOption {
        let spelling: String = name.description.split(separator: "_").joined(separator: "-")
        switch kind {
        case .text(let format, _): return .text(spelling, format.rawValue, help.option)
        case .flag: return .word(spelling, ["true", "false"], help.option)
        }
    }

    fileprivate func value(in invocation: Invocation) -> DeviceTraits.Value? {
        guard let text = invocation.text(option.name) else { return nil }
        switch kind {
        case .text: return .text(Array(text.utf8))
        case .flag: return .flag(text == "true")
        }
    }
}
