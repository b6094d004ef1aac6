internal import Codes

/// A container's variables. Empty ones count as unset, as platforms show them for fields that were left blank.
struct ContainerVariables {
    /// The variables that are not settings.
    static let own: [String] =
        Credential.all.map(\.variable) + [ClusterSecret.variable, ClusterSecret.fileVariable, ContainerPeers.variable]

    private let values: [String: String]

    init(_ environment: [String: String]) {
        let secrets: [String: String] = environment.filter { Credential.all.map(\.variable).contains($0.key) }
        values = environment.mapValues(Quotes.removed).merging(secrets) { $1 }
            .mapValues { $0.filter { !$0.isNewline } }.filter { !$0.value.isEmpty }
    }

    subscript(name: String) -> String? { values[name] }

    func names(withPrefix prefix: String) -> [String] { values.keys.filter { $0.hasPrefix(prefix) }.sorted() }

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
        throw Fault(variable: variable, "must have \(form); create one with openssl rand -hex 32")
    }
}

extension Fault {
    init(variable: String, _ detail: String) {
        self.init(.badOptionValue, detail, at: "environment variable \(variable)")
    }
}
