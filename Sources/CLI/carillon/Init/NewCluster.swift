internal import CarillonConfiguration

/// The cluster of one that `carillon init` makes. A plain value: it says what belongs into which file.
struct NewCluster {
    static let node = "n1"
    /// The producer whose token the user's backend gets.
    static let producer = "server"
    /// The reader whose token is the console's password.
    static let reader = "eyes"
    static let admin = "ops"
    /// The address of the HTTP interface and the console.
    static let address = "http://127.0.0.1:7781"

    var node: String = NewCluster.node
    var producers: String = "tcp://127.0.0.1:7701"
    var app = "cricket"
    var bundleID = "com.example.cricket"
    var environment = PushEnvironment.simulator
    var teamID = "SIMTEAM001"
    var keyID = "SIMKEY0001"
    var listensToPhones: Bool = false
    /// Whether Android messages go to Google, while the simulator stands in for Apple.
    var isAndroidOnly: Bool = false

    /// Below the directory of the configuration.
    var keyFile: String {
        environment == .simulator ? "data/simulator/AuthKey_\(keyID).p8" : "data/keys/AuthKey_\(keyID).p8"
    }
    /// The simulator creates its own service account.
    private var android: String {
        let own: String = "fcm_key_file = \"data/keys/service-account.json\""
        if isAndroidOnly { return own + "\nfcm_to_google = true" }
        return environment == .simulator
            ? "fcm_key_file = \"data/simulator/service-account.json\"   # Android, while the simulator is used"
            : "# \(own)   # also send to Android (Docs/Android.md)"
    }
    static let tokenFile = "data/token"
    static let passwordFile = "data/console-password"
    static let phoneSecretFile: String = "data/phone-secret"

    /// Derives a valid app name from the last part of a bundle ID.
    static func appName(ofBundle bundleID: String) -> String {
        let last = bundleID.split(separator: ".").last ?? ""
        let name = last.lowercased().filter { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }
        return name.first?.isLetter == true ? String(name.prefix(32)) : "app"
    }

    /// Apple's own file names say which key is in them: AuthKey_ABC123DEFG.p8.
    static func keyID(ofFile path: String) -> String? {
        let name = path.split(separator: "/").last ?? ""
        guard name.hasPrefix("AuthKey_"), name.hasSuffix(".p8") else { return nil }
        // Browsers and file managers add suffixes such as " (1)" and " - Copy".
        return String(name.dropFirst(8).prefix { $0.isLetter || $0.isNumber })
    }

    /// The text of cluster.toml, kept short to be readable; `carillon config default` has every key.
    var configuration: String {
        let hint = environment == .sandbox ? "  # TestFlight and App Store: production" : ""
        let listener: String = listensToPhones ? Self.phoneListener : ""
        let phoneKeys: String = listensToPhones ? Self.phoneKeys : ""
        return """
            # Carillon: one node on this machine. `carillon config default` prints every setting, and
            # `carillon config check` validates this file.
            config_version = 1

            [cluster]
            voters = ["\(node)"]   # list three once you have three nodes; further nodes need not vote

            [node.\(node)]
            producers = "\(producers)"   # ZeroMQ producers and the CLI
            http = "tcp://127.0.0.1:7781"        # HTTP API and console\(listener)
            probes = "tcp://127.0.0.1:7791"      # health checks and metrics
            data_dir = "data/\(node)"

            [app.\(app)]
            bundle_id = "\(bundleID)"
            environment = "\(environment.rawValue)"\(hint)
            team_id = "\(teamID)"
            key_id = "\(keyID)"
            key_file = "\(keyFile)"\(phoneKeys)
            \(android)

            # Your backend. Its HTTP token is in \(Self.tokenFile).
            [producer.\(Self.producer)]
            apps = ["\(app)"]
            prefixes = [""]          # may publish to any channel or activity
            devices = [""]           # may register devices for any user
            starts = [""]            # may start activities for any user
            makes_channels = true    # the first event creates a channel

            # Read-only access to the console. The password is in \(Self.passwordFile).
            [reader.\(Self.reader)]
            payloads = true

            [admin.\(Self.admin)]

            """ + (environment == .simulator ? Self.simulator : "")
    }

    private static let phoneListener: String =
        "\nphones = \"tcp://127.0.0.1:7771\"      # apps register here with a JWT"
    private static let phoneKeys: String =
        "\nphone_keys = [\"HS256=\(phoneSecretFile)\"]   # your backend signs the JWTs with this secret"

    private static let simulator = """

        # `carillon node` starts the APNs simulator, with one phone subscribed to every channel.
        [simulator]
        starts_with_node = true
        followers = 1

        """

    /// What to do next. `directory` is that of the configuration, `option` what commands need to find it.
    func next(in directory: String, option: String) -> String {
        let place = directory == "." ? "" : directory + "/"
        let isSimulated: Bool = environment == .simulator
        let phone: String = isSimulated ? "carillon apns-simulator add --user anna\(option)\n    " : ""
        var notes: [String] = [
            isSimulated
                ? "The card appears at \(Self.address)/console/phones."
                : "Sign in to your app as anna first, and use the type, attributes and state that it declares.",
            "The console is at \(Self.address)/ (any user name, password in \(place)\(Self.passwordFile)).",
        ]
        if listensToPhones {
            notes.append(
                "Apps register at http://127.0.0.1:7771. Sign their JWTs with \(place)\(Self.phoneSecretFile) (HS256).")
        }
        let check: String = """
            Next, check the key and the connection to APNs:

                carillon doctor --skip cluster\(option)

            Docs/FirstPhone.md has the checklist for your Apple account and app. Then start the node:
            """
        return """
            \(isSimulated ? "Next, start the node:" : check)

                carillon node\(option)

            and then start a card from another terminal:

                \(phone)TOKEN=$(cat \(place)\(Self.tokenFile))
                curl -X PUT -H "Authorization: Bearer $TOKEN" \\
                     --json '{"users":["anna"],"attributes_type":"Match","attributes":{"title":"Reds v Blues"},
                              "state":{"home":1,"away":0},"priority":10,
                              "alert":{"title":"Hello","body":"Your first card","sound":"default"}}' \\
                     '\(Self.address)/v1/apps/\(app)/activities/hello'

            Repeat that call with another state to update the card.

            \(notes.joined(separator: "\n"))
            """
    }
}
