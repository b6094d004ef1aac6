internal import CLinux
internal import Codes
internal import Configuration
internal import LiveActivity
internal import Node
internal import Terminal

/// `carillon init`: writes the configuration, keys and tokens for a cluster of one.
enum InitCommand {
    static let command = Command(
        "init", "Make a cluster of one, ready to run.",
        details: """
            Writes the configuration, keys, and a token for HTTP, and says what to do next. Without options it asks \
            for your app when it is run in a terminal, and takes the APNs simulator when it is not, or when you answer \
            nothing: that needs no Apple account. Nothing that is there is overwritten. Secrets are in files that only \
            you can read; the key that Apple gave you is copied.
            """,
        options: [
            .text("bundle-id", "ID", "Of your app; com.example.cricket for the simulator."),
            .path("key-file", "FILE", "The key for APNs (.p8) that Apple gave you; none: use the simulator."),
            .text("key-id", "ID", "Of that key; Apple's file name says it."),
            .text("team-id", "ID", "Of your team at Apple."),
            .word(
                "environment", PushEnvironment.allCases.map(\.rawValue),
                "sandbox for apps that Xcode installs, production for TestFlight and the App Store."),
            .text("app", "NAME", "What the app is called here; the last part of its bundle ID unless given."),
        ],
        examples: [
            CommandExample("carillon init", "Asks what it has to know."),
            CommandExample(
                "carillon init --bundle-id com.example.ride --team-id ABCDE12345 --key-file AuthKey_ABC123DEFG.p8",
                "For phones that run your app."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var wishes = Wishes(invocation)
        let isAsked = isatty(0) == 1 && program.console.diagnosticsAreTerminal
        let place = InitPlace(configuration: program.configPath)
        try place.checkThatNothingIsThere()
        if wishes.isEmpty, isAsked { wishes.ask(program.console) }
        let cluster = try wishes.cluster()
        let key = try wishes.readKey()
        // Parse the configuration as a node would before writing any file.
        let text = Array(cluster.configuration.utf8)
        switch Settings.parse(text, file: program.configPath, environment: [:]) {
        case .success: break
        case .failure(let problems): throw problems.faults[0]
        }
        let files = try place.write(cluster, key: key)
        let table = Table([.text("FILE"), .text("WHAT")]).with(files.map { [.init($0.path), .init($0.meaning)] })
        program.console.show(
            table,
            json: .array(files.map { ["file": .string($0.path), "what": .string($0.meaning)] }))
        let isUsual = program.configPath == "cluster.toml"
        program.console.say(
            "\n" + cluster.next(in: place.directory, option: isUsual ? "" : " --config \(program.configPath)"))
        return .success
    }
}

/// The details of the user's app, from options or from prompts.
struct Wishes {
    var bundleID: String?
    var keyFile: String?
    var keyID: String?
    var teamID: String?
    var environment: PushEnvironment?
    var app: String?

    init(_ invocation: Invocation) {
        bundleID = invocation.text("bundle-id")
        keyFile = invocation.text("key-file")
        keyID = invocation.text("key-id")
        teamID = invocation.text("team-id")
        environment = invocation.text("environment").flatMap(PushEnvironment.init(rawValue:))
        app = invocation.text("app")
    }

    var isEmpty: Bool {
        [bundleID, keyFile, keyID, teamID, app].allSatisfy { $0 == nil } && environment == nil
    }

    /// Prompts on the terminal; an empty bundle ID or key path selects the simulator.
    mutating func ask(_ console: Console) {
        func answer(_ question: String) -> String? {
            console.say(question)
            let line = (readLine() ?? "").split(separator: " ").joined(separator: " ")
            return line.isEmpty ? nil : line
        }
        bundleID = answer("Bundle ID of your app (nothing: the APNs simulator, which needs no Apple account):")
        guard bundleID != nil else { return }
        keyFile = answer("Path of the key for APNs, AuthKey_….p8 (nothing: the simulator):").map(Self.typed)
        guard let keyFile else { return }
        keyID = NewCluster.keyID(ofFile: keyFile) ?? answer("ID of that key:")
        teamID = answer("Team ID:")
        let isPublic = answer("Do phones have the app from TestFlight or the App Store? (y, nothing: from Xcode)")
        environment = isPublic?.lowercased().hasPrefix("y") == true ? .production : .sandbox
    }

    /// Removes quotes and expands `~/` in a typed or dragged path, since no shell has processed it.
    static func typed(_ path: String) -> String {
        var path = path[...]
        for quote in ["'", "\""] where path.count > 1 && path.hasPrefix(quote) && path.hasSuffix(quote) {
            path = path.dropFirst().dropLast()
        }
        guard path.hasPrefix("~/"), let home = getenv("HOME") else { return String(path) }
        return String(cString: home) + path.dropFirst()
    }

    /// The cluster for these details; throws when a value that APNs requires is missing.
    func cluster() throws(Fault) -> NewCluster {
        let answers: String = [bundleID, keyFile, keyID, teamID].compactMap { $0 }.joined(separator: "\n")
        if let kind = SecretKind(in: answers) { throw kind.misplaced(at: "carillon init") }
        var cluster = NewCluster()
        if let bundleID { (cluster.bundleID, cluster.app) = (bundleID, NewCluster.appName(ofBundle: bundleID)) }
        cluster.app = app ?? cluster.app
        let isReal = keyFile != nil || keyID != nil || teamID != nil || environment ?? .simulator != .simulator
        guard isReal else { return cluster }
        guard environment != .simulator else {
            throw Fault(.badOptionValue, "the simulator makes its own keys", at: "--environment")
        }
        func need(_ value: String?, _ option: String) throws(Fault) -> String {
            guard let value else { throw Fault(.argumentMissing, "for phones APNs wants to know it", at: option) }
            return value
        }
        cluster.environment = environment ?? .sandbox
        cluster.bundleID = try need(bundleID, "--bundle-id")
        let file = try need(keyFile, "--key-file")
        cluster.keyID = try need(keyID ?? NewCluster.keyID(ofFile: file), "--key-id")
        cluster.teamID = try need(teamID, "--team-id")
        return cluster
    }

    /// The bytes of the key; nil for the simulator.
    func readKey() throws(Fault) -> [UInt8]? {
        guard let keyFile else { return nil }
        let bytes = try CommandFiles.read(keyFile, bytesMax: 16_384).get()
        return try SuppliedKey.pem(bytes, place: keyFile)
    }
}
