internal import CLinux
internal import CarillonAPNsSimulator
internal import CarillonConfiguration
internal import CarillonSimulatedAPNs
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// `carillon apns-simulator`: APNs and its devices on this machine.
enum SimulatorCommand {
    static let command = Command(
        "apns-simulator", "Run the APNs simulator, or control a running one.",
        details: """
            Without an action, runs until SIGTERM or SIGINT. The first start creates a certificate authority, a \
            server certificate and a provider key in simulator.credentials_dir. Four actions need a running \
            simulator: state prints what its phones show, add adds phones and prints their tokens, tokens waits for \
            activities started by push and prints their tokens, and control sends any command of Docs/Simulator.md. \
            With --user, add creates phones that run an app with the kit: they register with a running node, and the \
            console shows their Lock Screens. The actions token and certificate print credentials for curl or another \
            client.
            """,
        arguments: [
            CommandArgument(
                "ACTION", "state, add, tokens, control, token or certificate. Omit it to run the simulator.",
                optional: true, words: ["state", "add", "tokens", "control", "token", "certificate"]),
            CommandArgument("JSON", "With control: the command.", optional: true),
        ],
        options: [
            .path("schemas", "FILE", "Schema file (JSON) that simulated phones use to decode content states."),
            .integer(
                "devices", 0...Limits.devices,
                "Phones per app that subscribe to every new channel (default: simulator.followers). "
                    + "With add: the number of phones (default: 1)."),
            .flag("watch", "Print a line whenever the state on the phones changes."),
            .text("user", "USER", "With add: the phones run an app with the kit, and this user is signed in."),
            .text("topic", "TOPIC", "With add --user: a topic that the phones follow.").repeatable(),
            .flag("android", "With add --user: add Android phones instead of iPhones."),
            .text(
                "url", "URL",
                "With add --user: the node's HTTP API, if the simulator cannot find it in its configuration. "
                    + "Set CARILLON_TOKEN to a producer token."),
            .word(
                "tokens", ["activity", "start", "ordinary"],
                "With add: give each phone a token of this kind instead of subscribing it to channels."),
            .integer("ios", PhoneProfile.versions, "With add: the major iOS version of the phones (default: 18)."),
            .text("channel", "ID", "With add: subscribe the phones to this APNs channel ID."),
            .text(
                "attributes-type", "NAME",
                "The type in --schemas that new phones decode (default: the only type, if there is just "
                    + "one). With add --user or --tokens start: the type that the app starts."),
            .duration("within", "How long tokens waits for the first token, and add --user for the node.")
                .fallback("10s"),
            .word("environment", ["sandbox", "production"], "The environment to simulate.").fallback("sandbox"),
            .text("key-id", "ID", "With token: the key ID (default: the app's)."),
            .text("team-id", "ID", "With token: the team ID (default: the app's)."),
            .integer("age-s", -86_400...86_400, "How many seconds ago the token was issued.").fallback("0"),
            .text("app", "NAME", "The app (default: the first; with tokens: all)."),
            .word("sick", Illness.allCases.map(\.rawValue), "Fault to inject into sending connections."),
            .integer("sick-connections", 0...1_000_000, "Connections that get the fault; 0 means all.").fallback("1"),
            .integer("sick-after", 0...1_000_000_000, "Requests served before the fault starts.").fallback("0"),
            .integer("seed", 0...Int.max, "Random seed, for repeatable channel IDs and tokens."),
            .flag("container", "Serve a cluster of containers from a container of its own, with a node's variables."),
            .flag("end-with-parent", "Exit when the parent process exits."),
        ],
        examples: [
            CommandExample("carillon apns-simulator --config cluster.toml", "Runs the simulator."),
            CommandExample("carillon apns-simulator state", "Prints what phones show."),
            CommandExample("carillon apns-simulator add --user anna --topic team.red", "Adds a phone of anna."),
            CommandExample("carillon apns-simulator add --tokens activity", "Adds a phone, and prints its token."),
            CommandExample("carillon apns-simulator token", "Prints a provider token, for `authorization: bearer`."),
            CommandExample(
                "carillon apns-simulator certificate > client.pem", "Creates a certificate for `curl --cert`."),
        ])

    /// The options that each action reads; nil stands for running the simulator.
    private static let optionsByAction: [String?: [String]] = [
        nil: [
            "schemas", "devices", "attributes-type", "watch", "environment", "sick", "sick-connections", "sick-after",
            "seed", "container", "end-with-parent",
        ],
        "state": ["watch"],
        "add": ["devices", "tokens", "channel", "attributes-type", "app", "ios", "user"] + SimulatorAppPhones.options,
        "control": [],
        "tokens": ["within", "app"],
        "token": ["key-id", "team-id", "age-s", "app"],
        "certificate": ["environment", "app"],
    ]

    /// Refuses the options of other actions.
    static func checkOptions(_ invocation: Invocation) throws(Fault) {
        let action = invocation.argument("ACTION")
        guard let own = optionsByAction[action] else { return }
        guard action == "control" || invocation.argument("JSON") == nil else {
            throw Fault(.tooManyArguments, "only 'control' takes a second argument")
        }
        let list = own.isEmpty ? "a JSON command" : own.map { "--" + $0 }.joined(separator: ", ")
        try invocation.refuse(
            command.options.map(\.name).filter { !own.contains($0) },
            because: action.map { "'\($0)' takes only \(list)" } ?? "this option needs an action")
    }

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try checkOptions(invocation)
        if invocation.flag("container") { _ = try ContainerVolume(program).prepare(isTrial: false) }
        let settings = try program.settings()
        switch invocation.argument("ACTION") {
        case nil: return try serve(settings, program, invocation)
        case "state": return try SimulatorPhones.state(settings, program, isWatched: invocation.flag("watch"))
        case "add" where invocation.text("user") != nil:
            return try SimulatorAppPhones.add(settings, program, invocation)
        case "add": return try SimulatorPhones.add(settings, program, invocation)
        case "tokens": return try SimulatorPhones.tokens(settings, program, invocation)
        case "control": return try SimulatorPhones.control(settings, program, invocation)
        case "token": return try token(settings, program, invocation)
        case "certificate": return try certificate(settings, program, invocation)
        case let other:
            throw Fault(
                .noSuchCommand,
                "unknown action '\(Printable.text(other ?? ""))'; "
                    + "use one of: state, add, tokens, token, certificate, control")
        }
    }

    private static func serve(_ settings: Settings, _ program: Program, _ invocation: Invocation) throws(Fault)
        -> ExitStatus
    {
        var signals = Signals(SIGTERM, SIGINT)
        if invocation.flag("end-with-parent") { ParentWatch.start() }
        var own = SimulatorSettings(settings)
        if invocation.text("environment") == "production" { own.rules.environment = .production }
        if let seed = invocation.integer("seed") { own.seed = UInt64(clamping: seed) }
        if let path = invocation.text("schemas") {
            own.schemas = try SimulatorSettings.readSchemas(file: path)
        }
        let count = invocation.integer("devices") ?? settings.simulator.followers
        if count > 0 {
            own.devices = own.apps.map {
                DeviceGroup(bundleID: $0.bundleID, count: count, way: .newChannels, schema: schema(invocation))
            }
        }
        if let illness = invocation.text("sick").flatMap({ Illness(rawValue: $0) }) {
            own.faults.sick = SickConnections(
                illness, count: invocation.integer("sick-connections") ?? 1,
                after: invocation.integer("sick-after") ?? 0)
        }
        let stopsWithNodes: Bool = settings.simulator.startsWithNode || invocation.flag("container")
        let memory = stopsWithNodes ? ChannelMemory(directory: own.credentialsDirectory) : nil
        own.channels = memory?.read() ?? []
        let simulator = try APNsSimulator(own)
        // The control command `stop` ends the process like a signal does.
        simulator.start { kill(getpid(), SIGTERM) }
        program.console.say(
            "APNs simulator on \(own.host), send port \(simulator.sendPort), manage port \(simulator.managePort)")
        if invocation.flag("watch") { SimulatorPhones.follow(settings, program.console) }
        // Ctrl-C reaches the whole process group. A child ignores it, and its parent stops it when ready.
        while signals.next() == SIGINT, invocation.flag("end-with-parent") {}
        if let memory,
            let state = try? SimulatorControl(path: settings.simulator.controlSocket).state(channelsMax: 10_000)
        {
            memory.write(state)
        }
        simulator.stop()
        return .success
    }

    /// The app that is named, or the first of those that the simulator serves.
    static func app(_ settings: Settings, _ invocation: Invocation) throws(Fault) -> AppSettings {
        let name = invocation.text("app")
        let chosen = settings.apps.first { $0.environment == .simulator && (name == nil || $0.name == name) }
        guard let chosen else {
            throw Fault(.simulatorUnknown, "no app '\(Printable.text(name ?? ""))' for the simulator", at: "app")
        }
        return chosen
    }

    /// The type that new phones decode by: the one that is named, or the simulator's only one.
    static func schema(_ invocation: Invocation) -> String { invocation.text("attributes-type") ?? "*" }

    /// Creates any missing credentials and returns them.
    private static func credentials(_ own: SimulatorSettings) throws(Fault) -> SimulatorCredentials {
        let credentials = SimulatorCredentials(directory: own.credentialsDirectory, keyID: own.keyID)
        try credentials.prepare(serverNames: own.serverNames)
        return credentials
    }

    private static func token(
        _ settings: Settings, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        let own = SimulatorSettings(settings)
        let named = invocation.text("app") == nil ? nil : try app(settings, invocation)
        let keyID = invocation.text("key-id") ?? named?.keyID ?? own.keyID
        let signer = try SimulatorTokenSigner(file: try credentials(own).providerKeyPath(of: keyID))
        let token = try signer.token(
            keyID: keyID, teamID: invocation.text("team-id") ?? named?.teamID ?? own.teamID,
            ageSeconds: Int64(invocation.integer("age-s") ?? 0))
        let json: JSONValue = ["token": .string(token)]
        program.console.write((program.console.format == .json ? json.pretty : token) + "\n")
        return .success
    }

    private static func certificate(
        _ settings: Settings, _ program: Program, _ invocation: Invocation
    ) throws(Fault) -> ExitStatus {
        let own = SimulatorSettings(settings)
        let app = try app(settings, invocation)
        let pem = try credentials(own).clientCertificatePEM(
            for: SimulatedApp(bundleID: app.bundleID, teamID: app.teamID),
            in: invocation.text("environment") == "production" ? .production : .sandbox)
        let text = String(decoding: pem, as: UTF8.self)
        let json: JSONValue = ["pem": .string(text)]
        program.console.write(program.console.format == .json ? json.pretty + "\n" : text)
        return .success
    }
}

extension SimulatorSettings {
    /// The [simulator] section, with every app of the simulator environment.
    init(_ settings: Settings) {
        let own = settings.simulator
        let apps = settings.apps.filter { $0.environment == .simulator }
        self.init(
            credentialsDirectory: own.credentialsDirectory,
            apps: apps.map { SimulatedApp(bundleID: $0.bundleID, teamID: $0.teamID) },
            controlPath: own.controlSocket)
        host = own.host
        devicesMax = own.devices
        sendPort = UInt16(clamping: own.sendPort)
        managePort = UInt16(clamping: own.managePort)
        responseDelayMilliseconds = Int64(own.responseDelayMilliseconds)
        rules.readings.timestamps = TimestampReading(
            equalIsShown: own.timestampReading == .equal,
            ageSecondsMax: own.pastLimitSeconds == 0 ? nil : Int64(own.pastLimitSeconds))
        rules.phones.isRealistic = own.realisticPhones
        rules.phones.isStrict = own.strictPhones
        rules.phones.timeScale = own.timeScale
        rules.phones.lowPriorityDelaySeconds = own.lowPriorityDelaySeconds
        rules.phones.updateBudget = own.updateBudget
        rules.phones.reducedUpdateBudget = own.reducedUpdateBudget
        rules.phones.startBudget = own.startBudget
        rules.phones.budgetPeriodSeconds = own.budgetPeriodSeconds
        phoneApps = apps.map { PhoneApp($0, in: settings) }
        if let first = apps.first {
            teamID = first.teamID
            keyID = first.keyID
        }
    }
}
