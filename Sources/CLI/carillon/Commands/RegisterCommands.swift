internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon register` and `unregister`: tokens that follow an activity, and tokens of devices.
enum RegisterCommands {
    private static let token = CommandArgument(
        "TOKEN", "The push token, hexadecimal; - reads it from standard input.", optional: true)
    private static let options: [CommandOption] =
        [
            Program.appOption,
            .word("kind", Registration.TokenKind.allCases.map(\.rawValue), "The kind of token.")
                .fallback("update"),
            .text("activity", "NAME", "For an update token: the activity."),
            .integer("instance", 1...Int(UInt32.max), "For an update token: the instance; the latest by default."),
            .text("attributes-type", "NAME", "For a push-to-start token: the ActivityAttributes type that it starts."),
            .text("user", "ID", "Your ID for the user.").fallback(""),
            .text("device", "ID", "Your ID for the device; start and ordinary tokens need one.").fallback(""),
        ]

    static let environment: CommandOption = .word(
        "environment", TokenEnvironment.words, "The APNs environment of the build. Defaults to the app's.")

    static let register = Command(
        "register", "Register an update token, a push-to-start token or a notification token.",
        details: """
            A new token of the same user and device replaces the old one. An update token gets the current state at \
            once. Registering a quarantined token again ends its quarantine.
            """,
        arguments: [token],
        options: options + [
            environment,
            .text("run", "ID", "For an update token: the `run` of `put` that its card belongs to."),
            .path("file", "FILE", "Instead of TOKEN: NDJSON with an update token, user and device per line."),
        ] + Program.askingOptions,
        examples: [
            CommandExample(
                "carillon register 80c1e4d0 --app cricket --activity order/4711 --device phone-9",
                "Subscribes a device's update token to an activity."),
            CommandExample(
                "carillon register 99aa --kind start --attributes-type Score --app cricket --user u17 --device phone-9",
                "Registers a device's push-to-start token."),
            CommandExample(
                "carillon register 77bb --kind ordinary --app cricket --user u17 --device phone-9",
                "Registers the token for ordinary notifications, for a fallback."),
        ])
    static let unregister = Command(
        "unregister", "Remove a token from its activity or device.",
        details: "Without TOKEN, removes the tokens of --user or --device.",
        arguments: [token],
        options: options + [
            .word(
                "reason", Registration.Reason.allCases.map(\.rawValue),
                "The state that the app reports. A dismissed activity is not started on that device again.")
        ] + Program.askingOptions,
        examples: [
            CommandExample("carillon unregister 80c1e4d0 --app cricket --activity order/4711", "Removes a token."),
            CommandExample(
                "carillon unregister 80c1 --app cricket --activity order/4711 --device phone-9 --reason dismissed",
                "Records that the user dismissed the activity."),
        ])

    static func register(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        if let path = invocation.text("file") {
            guard invocation.argument("TOKEN") == nil, try kind(invocation) == .update else {
                throw Fault(.badOptionValue, "only for update tokens, and not with TOKEN", at: "--file")
            }
            try invocation.refuse(["user", "device", "environment", "run"], because: "cannot be used with --file")
            let target = try activity(program, invocation)
            return try FileUpload(path: path, app: target.name.app) { .tokens(target, $0) }.run(program, invocation)
        }
        guard invocation.argument("TOKEN") != nil else { throw Fault(.argumentMissing, "specify TOKEN or --file") }
        var asked: Registration = try registration(program, invocation)
        asked.environment = invocation.text("environment").flatMap(TokenEnvironment.init(word:))
        if asked.kind != .update { try invocation.refuse(["run"], because: "only with --kind update") }
        guard invocation.text("run") != "" else { throw Fault(.badOptionValue, "must not be empty", at: "--run") }
        asked.run = invocation.text("run") ?? ""
        let registration: Registration = asked
        show(try program.ask(invocation) { client throws(Refusal) in try await client.register(registration) }, program)
        return .success
    }

    static func unregister(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        guard invocation.argument("TOKEN") != nil else { return try unregisterByOwner(program, invocation) }
        var asked = try registration(program, invocation)
        asked.reason = invocation.text("reason").flatMap(Registration.Reason.init(rawValue:))
        let registration = asked
        show(
            try program.ask(invocation) { client throws(Refusal) in try await client.unregister(registration) }, program
        )
        return .success
    }

    private static func unregisterByOwner(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let kind = try kind(invocation)
        let user = invocation.text("user") ?? ""
        let device = invocation.origin("device") == .fallback ? nil : invocation.text("device")
        guard !user.isEmpty || device != nil else { throw Fault(.argumentMissing, "specify TOKEN, --user or --device") }
        if kind == .update {
            let target = try activity(program, invocation)
            let reason = invocation.text("reason").flatMap(Registration.Reason.init(rawValue:))
            let result = try program.ask(invocation) { client throws(Refusal) in
                try await client.removeTokens(activity: target, user: user, device: device, reason: reason)
            }
            show(result, program)
        } else {
            let app = try program.app(invocation)
            let type = invocation.text("attributes-type") ?? ""
            let result = try program.ask(invocation) { client throws(Refusal) in
                try await client.removeTokens(kind, app: app, user: user, device: device, attributesType: type)
            }
            DeviceCommands.show(result, program.console)
        }
        return .success
    }

    /// The kind of token. Refuses the options of other kinds.
    private static func kind(_ invocation: Invocation) throws(Fault) -> Registration.TokenKind {
        let kind = invocation.text("kind").flatMap(Registration.TokenKind.init(rawValue:)) ?? .update
        if kind != .start { try invocation.refuse(["attributes-type"], because: "only with --kind start") }
        if kind != .update {
            let reason = invocation.command == unregister.name ? ["reason"] : []
            try invocation.refuse(["activity", "instance"] + reason, because: "only with --kind update")
        }
        return kind
    }

    private static func registration(_ program: Program, _ invocation: Invocation) throws(Fault) -> Registration {
        let kind = try kind(invocation)
        var text = invocation.argument("TOKEN") ?? ""
        if text == "-" { text = try digits(ofInput: try CommandFiles.read("-", bytesMax: 4096).get()) }
        guard let token = PushToken(text) else {
            throw Fault(.badOptionValue, "expected an even number of hexadecimal digits, at most 512", at: "TOKEN")
        }
        let user = invocation.text("user") ?? ""
        let device = invocation.text("device") ?? ""
        guard kind == .update || !device.isEmpty else {
            throw Fault(.argumentMissing, "required for start and ordinary tokens", at: "--device")
        }
        switch kind {
        case .update: break
        case .start:
            guard let type = invocation.text("attributes-type"), !type.isEmpty else {
                throw Fault(.argumentMissing, "required for a push-to-start token", at: "--attributes-type")
            }
            let app: String = try program.app(invocation)
            return Registration(app: app, startToken: token, attributesType: type, user: user, device: device)
        case .ordinary:
            return Registration(app: try program.app(invocation), ordinaryToken: token, user: user, device: device)
        }
        return Registration(target: try activity(program, invocation), token: token, user: user, device: device)
    }

    private static func activity(_ program: Program, _ invocation: Invocation) throws(Fault) -> Target {
        guard let activity = invocation.text("activity") else {
            throw Fault(.argumentMissing, "required for an update token", at: "--activity")
        }
        return try program.target(.activity, named: activity, instance: invocation.integer("instance"), invocation)
    }

    /// The one token of standard input. Apple prints tokens in groups of eight digits; longer words, or several lines,
    /// are several tokens, which joined would pass for one that no device has.
    static func digits(ofInput bytes: [UInt8]) throws(Fault) -> String {
        let bytes = Array(SavedText(bytes).plain.utf8)
        let lines = bytes.split { $0 == 0x0A || $0 == 0x0D }.filter { line in line.contains { $0 > 0x20 } }
        let words = bytes.split { $0 <= 0x20 }
        guard words.count <= 1 || (lines.count == 1 && words.allSatisfy { $0.count <= 8 }) else {
            throw Fault(.tooManyArguments, "more than one token; run the command once for each", at: "standard input")
        }
        return String(decoding: bytes.filter { $0 > 0x20 }, as: UTF8.self)
    }

    private static func show(_ registered: Registered, _ program: Program) {
        var members: [JSONValue.Member] = [
            .init("instance", .count(registered.instance)), .init("tokens", .count(registered.tokens)),
            .init("changed", .bool(registered.changed)),
        ]
        for code in registered.warnings.compactMap({ Code.named($0.rule) }) { program.console.warn(Fault(code)) }
        if registered.ended {
            members.append(.init("ended", true))
            let detail: String =
                registered.instance == 0
                ? "the token is of an earlier run or instance, so its card is removed"
                : "the token joined instance \(registered.instance), and its card gets that end"
            program.console.warn(Fault(.ended, detail))
        }
        if registered.awaitsRun { members.append(.init("awaits_run", true)) }
        program.console.show(
            Table([.number("INSTANCE"), .number("TOKENS"), .text("CHANGED")]).with([
                [
                    .init(registered.awaitsRun ? "waiting" : "\(registered.instance)"), .init("\(registered.tokens)"),
                    .init(registered.changed ? "yes" : "no"),
                ]
            ]),
            json: .object(members))
    }
}
