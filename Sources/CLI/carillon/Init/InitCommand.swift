internal import CLinux
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon init`: writes the configuration, keys and tokens for a cluster of one.
enum InitCommand {
    static let command = Command(
        "init", "Create a single-node cluster, ready to run.",
        details: """
            Writes the configuration, keys and an HTTP token, and prints the next steps. In a terminal, it prompts \
            for your app's details unless an option gives one. The default is the APNs simulator, which needs no \
            Apple account. Existing files are never overwritten. Secrets, including a copy of your APNs key, go into \
            files that only you can read.
            """,
        options: [
            .text("bundle-id", "ID", "Your app's bundle ID. The simulator defaults to com.example.cricket."),
            .path("key-file", "FILE", "Your APNs key (.p8). Omit it to use the simulator."),
            .text("key-id", "ID", "The key's ID. Defaults to the ID in the file name AuthKey_ID.p8."),
            .text("team-id", "ID", "Your Apple Developer team ID."),
            .word(
                "environment", PushEnvironment.allCases.map(\.rawValue),
                "sandbox for apps that Xcode installs, production for TestFlight and the App Store."),
            .text("app", "NAME", "The app's name in Carillon. Defaults to the last part of its bundle ID."),
            .flag("phones", "Also set up the phone listener, with a secret for the JWTs that your backend signs."),
        ],
        examples: [
            CommandExample("carillon init", "Prompts for the details."),
            CommandExample("carillon init --phones", "Also lets apps with CarillonKit register directly."),
            CommandExample(
                "carillon init --bundle-id com.example.ride --team-id ABCDE12345 --key-file AuthKey_ABC123DEFG.p8",
                "Sets up delivery to real phones."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        var wishes = Wishes(invocation)
        let isAsked = isatty(0) == 1 && program.console.diagnosticsAreTerminal
        let place = InitPlace(configuration: program.configPath)
        try place.checkThatNothingIsThere(phones: wishes.phones)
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
        let table = Table([.text("FILE"), .text("PURPOSE")]).with(files.map { [.init($0.path), .init($0.meaning)] })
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
    let phones: Bool

    init(_ invocation: Invocation) {
        bundleID = invocation.text("bundle-id")
        keyFile = invocation.text("key-file")
        keyID = invocation.text("key-id")
        teamID = invocation.text("team-id")
        environment = invocation.text("environment").flatMap(PushEnvironment.init(rawValue:))
        app = invocation.text("app")
        phones = invocation.flag("phones")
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
        bundleID = answer("Bundle ID of your app (leave empty for the simulator, which needs no Apple account):")
        guard bundleID != nil else { return }
        keyFile = answer("Path of the APNs key, AuthKey_….p8 (leave empty for the simulator):").map(Self.typed)
        guard let keyFile else { return }
        keyID = NewCluster.keyID(ofFile: keyFile) ?? answer("Key ID:")
        teamID = answer("Team ID:")
        let isPublic = answer("Is the app installed from TestFlight or the App Store, rather than Xcode? [y/N]")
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
        var cluster = NewCluster(listensToPhones: phones)
        if let bundleID {
            cluster.bundleID = bundleID
            cluster.app = NewCluster.appName(ofBundle: bundleID)
        }
        cluster.app = app ?? cluster.app
        let isReal = keyFile != nil || keyID != nil || teamID != nil || environment ?? .simulator != .simulator
        guard isReal else { return cluster }
        guard environment != .simulator else {
            throw Fault(
                .badOptionValue, "the simulator creates its own key; use sandbox or production with yours",
                at: "--environment")
        }
        func need(_ value: String?, _ option: String) throws(Fault) -> String {
            guard let value else { throw Fault(.argumentMissing, "required for sandbox and production", at: option) }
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
