internal import CarillonConfiguration
internal import Codes

/// What a container's variables ask of its volume. The app's keys stay in their variables, which override the file.
struct ContainerPlan {
    private let variables: ContainerVariables

    init(_ variables: ContainerVariables) { self.variables = variables }

    /// The cluster to configure, or nil if the volume's `apps` stay. A simulator gives way to Apple or Google.
    func cluster(replacing apps: [AppSettings]) throws(Fault) -> NewCluster? {
        var cluster = NewCluster(listensToPhones: true)
        cluster.app = try appName(apps.map(\.name))
        guard apps.count <= 1, apps.allSatisfy({ $0.environment == .simulator }) else { return nil }
        let prefix: String = ContainerVariables.prefix("app", cluster.app)
        // Only variables replace an existing volume's configuration.
        let variables: ContainerVariables =
            apps.isEmpty ? try self.variables.addingAppleSettings(of: cluster.app) : self.variables
        func hasKey(_ key: String) -> Bool { variables.hasRealKey(prefix + key) }
        // The variable itself is checked with the configuration. This only keeps the file well-formed.
        func need(_ setting: String) throws(Fault) -> String {
            guard let text = variables[prefix + setting] else {
                throw Fault(variable: prefix + setting, "is required with Apple's key")
            }
            return text.filter { $0.isASCII && ($0.isLetter || $0.isNumber || ".-".contains($0)) }
        }
        let environment: PushEnvironment? = variables[prefix + "ENVIRONMENT"].flatMap(PushEnvironment.init(rawValue:))
        cluster.environment = environment ?? (hasKey("KEY") ? .sandbox : .simulator)
        guard hasKey("KEY") == (cluster.environment != .simulator) else {
            let rule: String = "must be sandbox or production if \(prefix)KEY has Apple's key, and unset otherwise"
            throw Fault(variable: prefix + "ENVIRONMENT", rule)
        }
        if hasKey("KEY") {
            cluster.bundleID = try need("BUNDLE_ID")
            cluster.teamID = try need("TEAM_ID")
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
            throw Fault(variable: "CARILLON_APP", "may have only lowercase letters, digits, - and _")
        }
        guard stored.isEmpty || stored.contains(name) else {
            throw Fault(
                variable: "CARILLON_APP", "the volume holds the app \(stored[0]); use that name, or a new volume")
        }
        let strays: [String] = try variables.names(meantFor: name).filter {
            !$0.hasPrefix(ContainerVariables.prefix("app", name))
        }
        guard stored.isEmpty, let stray = strays.min() else { return name }
        let advice: String = "set CARILLON_APP to your app's name, or add a further app to CARILLON_EXTRA_CONFIG"
        throw Fault(variable: stray, "is not for the app \(name); \(advice)")
    }
}
