/// The APNs environment that issued a token, which depends on how the app was signed.
public enum TokenEnvironment: String, Sendable, CaseIterable {
    /// Builds that Xcode installs.
    case sandbox
    /// TestFlight and App Store builds.
    case production

    /// Everything that `init(word:)` accepts.
    package static let words: [String] = ["sandbox", "production", "development"]
    package static let rule: String = "must be sandbox or production"

    /// Also accepts `development`, which is what the `aps-environment` entitlement calls the sandbox.
    public init?(word: String) { self.init(rawValue: word == "development" ? "sandbox" : word) }
}

extension HeaderReader {
    mutating func environment() throws(WireFault) -> TokenEnvironment? {
        let word: String = try text("environment")
        guard !word.isEmpty else { return nil }
        guard let environment = TokenEnvironment(word: word) else { throw fault("environment", TokenEnvironment.rule) }
        return environment
    }
}

extension LineField {
    func environment() throws(WireFault) -> TokenEnvironment {
        let word = String(decoding: try text(0...128), as: UTF8.self)
        guard let environment = TokenEnvironment(word: word) else { throw fault(TokenEnvironment.rule) }
        return environment
    }
}

extension LineCoder {
    mutating func environment(_ value: inout TokenEnvironment?) {
        var word: String = value?.rawValue ?? ""
        text("environment", &word)
        guard !word.isEmpty else { return }
        let read: TokenEnvironment? = TokenEnvironment(word: word)
        require(read != nil, "environment", TokenEnvironment.rule)
        value = read
    }
}
