internal import CarillonConfiguration
internal import Codes

/// What a container's variables ask of its volume. The app's keys stay in their variables, which override the file.
struct ContainerPlan {
    /// A secret that a variable can give.
    struct Slot: Hashable {
        let variable: String
        let file: String
        let lengthMin: Int
        /// The role and name of the caller that it lets in; empty for the phones' secret.
        var caller: [String] = []
    }

    static let slots: [Slot] = [
        Slot(
            variable: "CARILLON_PRODUCER_TOKEN", file: NewCluster.tokenFile, lengthMin: 32,
            caller: ["producer", NewCluster.producer]),
        Slot(
            variable: "CARILLON_CONSOLE_PASSWORD", file: NewCluster.passwordFile, lengthMin: 16,
            caller: ["reader", NewCluster.reader]),
        Slot(variable: "CARILLON_PHONE_SECRET", file: NewCluster.phoneSecretFile, lengthMin: 32),
    ]

    private let variables: [String: String]

    /// Empty variables count as unset, as platforms show them for fields that were left blank.
    init(_ environment: [String: String]) {
        let secrets: [String: String] = environment.filter { Self.slots.map(\.variable).contains($0.key) }
        variables = environment.mapValues(Quotes.removed).merging(secrets) { $1 }
            .mapValues { $0.filter { !$0.isNewline } }.filter { !$0.value.isEmpty }
    }

    /// The secret that the slot's variable gives, or nil.
    func secret(_ slot: Slot) throws(Fault) -> String? {
        guard let text = variables[slot.variable] else { return nil }
        guard text.utf8.count >= slot.lengthMin, text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            let form: String = "at least \(slot.lengthMin) ASCII characters without spaces"
            throw Self.fault("must have \(form); create one with openssl rand -hex 32", slot.variable)
        }
        if let twin = Self.slots.first(where: { $0 != slot && variables[$0.variable] == text }) {
            throw Self.fault("must differ from \(twin.variable)", slot.variable)
        }
        return text
    }

    var warnings: [Fault] {
        Self.slots.map(\.variable).filter { name in
            ["\"", "'"].contains { variables[name]?.first == $0 && variables[name]?.last == $0 }
        }.map { Self.fault("the quotes around the value are part of the secret; remove them unless intended", $0) }
    }

    /// The cluster to configure, or nil if the volume's `apps` stay. A simulator gives way to Apple or Google.
    func cluster(replacing apps: [AppSettings]) throws(Fault) -> NewCluster? {
        var cluster: NewCluster = NewCluster(listensToPhones: true)
        cluster.app = try appName(apps.map(\.name))
        guard apps.count <= 1, apps.allSatisfy({ $0.environment == .simulator }) else { return nil }
        let prefix: String = Self.prefix(cluster.app)
        func hasKey(_ key: String) -> Bool {
            variables[prefix + key] != nil || variables[prefix + key + "_FILE"]?.contains("data/simulator/") == false
        }
        // The variable itself is checked with the configuration. This only keeps the file well-formed.
        func need(_ setting: String) throws(Fault) -> String {
            guard let text = variables[prefix + setting] else {
                throw Self.fault("is required with Apple's key", prefix + setting)
            }
            return text.filter { $0.isASCII && ($0.isLetter || $0.isNumber || ".-".contains($0)) }
        }
        let environment: PushEnvironment? = variables[prefix + "ENVIRONMENT"].flatMap(PushEnvironment.init(rawValue:))
        cluster.environment = environment ?? (hasKey("KEY") ? .sandbox : .simulator)
        guard hasKey("KEY") == (cluster.environment != .simulator) else {
            let rule: String = "must be sandbox or production if \(prefix)KEY has Apple's key, and unset otherwise"
            throw Self.fault(rule, prefix + "ENVIRONMENT")
        }
        if hasKey("KEY") {
            (cluster.bundleID, cluster.teamID) = (try need("BUNDLE_ID"), try need("TEAM_ID"))
            cluster.keyID = try need("KEY_ID")
            return cluster
        }
        cluster.isAndroidOnly = hasKey("FCM_KEY")
        return apps.isEmpty || cluster.isAndroidOnly && !apps[0].fcmToGoogle ? cluster : nil
    }

    /// Moves the listeners that `init` puts on loopback to every interface, where a container's ports arrive.
    static func openingListeners(in configuration: String) -> String {
        [("http", 7781), ("phones", 7771)].reduce(configuration) { text, listener in
            let (key, port): (String, Int) = listener
            guard !text.contains("\n\(key)_unencrypted_for_everyone") else { return text }
            return text.replacing(
                "\n\(key) = \"tcp://127.0.0.1:\(port)\"",
                with: "\n\(key)_unencrypted_for_everyone = true\n\(key) = \"tcp://*:\(port)\"")
        }
    }

    private func appName(_ stored: [String]) throws(Fault) -> String {
        let name: String = variables["CARILLON_APP"] ?? stored.first ?? NewCluster().app
        guard name.allSatisfy({ $0.isASCII && ($0.isLowercase || $0.isNumber || "-_".contains($0)) }) else {
            throw Self.fault("may have only lowercase letters, digits, - and _", "CARILLON_APP")
        }
        guard stored.isEmpty || stored.contains(name) else {
            throw Self.fault("the volume holds the app \(stored[0]); use that name, or a new volume", "CARILLON_APP")
        }
        let strays: [String] = variables.keys.filter {
            $0.hasPrefix("CARILLON_APP_") && !$0.hasPrefix(Self.prefix(name))
        }
        guard stored.isEmpty, let stray = strays.min() else { return name }
        throw Self.fault("is not for the app \(name); set CARILLON_APP to your app's name", stray)
    }

    private static func prefix(_ app: String) -> String {
        "CARILLON_APP_\(app.uppercased())_".replacing("-", with: "_")
    }

    private static func fault(_ detail: String, _ variable: String) -> Fault {
        Fault(.badOptionValue, detail, at: "environment variable \(variable)")
    }
}
