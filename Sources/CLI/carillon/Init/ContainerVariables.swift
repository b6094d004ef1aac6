internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes

/// A container's variables. Empty ones count as unset, as platforms show them for fields that were left blank.
struct ContainerVariables {
    /// The variables that are not settings.
    static let own: [String] =
        (ContainerCredential.variables + [ClusterSecret.variable, ClusterSecret.nextVariable]).flatMap {
            [$0, $0 + "_FILE"]
        }
        + [ContainerPeers.variable]

    private let values: [String: String]
    private let environment: [String: String]

    init(_ environment: [String: String]) {
        self.environment = environment
        let secrets: [String: String] = environment.filter { ContainerCredential.variables.contains($0.key) }
        values = environment.mapValues(Quotes.removed).merging(secrets) { $1 }
            .mapValues { $0.filter { !$0.isNewline } }.filter { !$0.value.isEmpty }
    }

    subscript(name: String) -> String? { values[name] }

    func names(withPrefix prefix: String) -> [String] { values.keys.filter { $0.hasPrefix(prefix) }.sorted() }

    /// The names that begin with `CARILLON_APP_`, except those of further apps in the extra configuration.
    func names(meantFor app: String) throws(Fault) -> [String] {
        let own: String = Self.prefix("app", app)
        let prefixes: [String] = try ExtraConfiguration(environment).names(of: "app").map { Self.prefix("app", $0) }
        return names(withPrefix: "CARILLON_APP_").filter { name in
            let longest: String? = (prefixes + [own]).filter(name.hasPrefix).max { $0.count < $1.count }
            return longest == nil || longest == own
        }
    }

    /// The secret in the file that `variable` names. As in a variable, line breaks are not part of it.
    func secret(inFileOf variable: String) throws(Fault) -> String? {
        guard let path = values[variable] else { return nil }
        // The path is not shown, because the secret may have been written in its place.
        let bytes: [UInt8]
        do throws(Fault) { bytes = try CommandFiles.read(path, bytesMax: 65_536).get() } catch {
            throw Fault(variable: variable, "does not name a file that the node can read: \(error.detail)")
        }
        let lines: [Substring] = SavedText(bytes).string.split(whereSeparator: \.isNewline)
        let words: [String] = lines.map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
        return words.joined()
    }

    /// Between rotations, the file of a second value is empty or absent. Its directory must exist.
    func secondSecret(inFileOf variable: String) throws(Fault) -> String? {
        guard let path = values[variable] else { return nil }
        let isInDirectory: Bool =
            path.contains("/") && VolumeFile(InitPlace(configuration: path).directory + "/.").exists
        if isInDirectory, !VolumeFile(path).exists { return nil }
        return try secret(inFileOf: variable).flatMap { $0.isEmpty ? nil : $0 }
    }

    /// These with Apple's key and IDs from the app's extra section, if that is complete and no app needs the simulator.
    func addingAppleSettings(of app: String) throws(Fault) -> ContainerVariables {
        let extra = try ExtraConfiguration(environment)
        if extra.names(of: "app").contains(where: { extra.strings(ofApp: $0)["environment"] == "simulator" }) {
            return self
        }
        var all: [String: String] = environment
        for setting in ["environment", "bundle_id", "team_id", "key_id", "key_file"] {
            let name: String = Self.prefix("app", app) + setting.uppercased()
            guard let text = values[name] ?? extra.strings(ofApp: app)[setting], text != "simulator" else {
                return self
            }
            all[name] = text
        }
        return ContainerVariables(all)
    }

    /// Whether the variable `name`, or `name_FILE`, gives a key that is not the simulator's.
    func hasRealKey(_ name: String) -> Bool {
        values[name] != nil || values[name + "_FILE"]?.contains("data/simulator/") == false
    }

    /// The prefix of the variables for `[section.name]`.
    static func prefix(_ section: String, _ name: String) -> String {
        "CARILLON_\(section)_\(name)_".uppercased().replacing("-", with: "_")
    }

    static func check(secret text: String, lengthMin: Int, of variable: String) throws(Fault) {
        guard text.utf8.count < lengthMin || !text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else { return }
        let form: String = "at least \(lengthMin) ASCII characters without spaces"
        throw Fault(variable: variable, "must have \(form); \(advice(onRefused: text))")
    }

    private static func advice(onRefused secret: String) -> String {
        if let stray = StrayText(in: secret) { return stray.rawValue }
        if let lookalike = SavedText(secret.utf8).lookalike() { return "it \(lookalike.advice)" }
        if let flaw = SecretFlaw(secret), flaw != .guessable { return "it \(flaw.rawValue)" }
        return "create one with openssl rand -hex 32"
    }
}

extension Fault {
    init(variable: String, _ detail: String) {
        self.init(.badOptionValue, detail, at: "environment variable \(variable)")
    }
}
