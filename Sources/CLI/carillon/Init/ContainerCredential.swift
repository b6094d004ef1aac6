internal import CarillonConfiguration
internal import Codes
internal import Messaging

/// A secret of a container that callers use, and that a variable can give.
struct ContainerCredential: Hashable {
    enum Kind: Hashable {
        case httpToken(KeySettings.Role, owner: String, lengthMin: Int)
        case phoneSecret
        /// The backend's CURVE key for ZeroMQ.
        case producerKey
    }

    static let all: [ContainerCredential] = [
        ContainerCredential(
            variable: "CARILLON_PRODUCER_TOKEN", file: NewCluster.tokenFile,
            kind: .httpToken(.producer, owner: NewCluster.producer, lengthMin: 32)),
        ContainerCredential(
            variable: "CARILLON_CONSOLE_PASSWORD", file: NewCluster.passwordFile,
            kind: .httpToken(.reader, owner: NewCluster.reader, lengthMin: 16)),
        ContainerCredential(variable: "CARILLON_PHONE_SECRET", file: NewCluster.phoneSecretFile, kind: .phoneSecret),
        ContainerCredential(variable: "CARILLON_PRODUCER_KEY", file: "data/producer-key", kind: .producerKey),
    ]

    /// The variables of `all`, and their siblings for a rotation.
    static let variables: [String] = all.flatMap { [$0.variable, $0.variable + NextCredentials.suffix] }

    let variable: String
    let file: String
    let kind: Kind
    /// Whose key a `producerKey` is.
    var keyOwner: String = NewCluster.producer

    /// The value that its variable or its file gives, or nil.
    func given(in variables: ContainerVariables) throws(Fault) -> String? {
        if let text = variables[variable] { return try checked(text, of: variable, variables) }
        guard let text = try variables.secret(inFileOf: variable + "_FILE") else { return nil }
        // An empty file must not leave an earlier or a derived value in force unnoticed.
        guard !text.isEmpty else { throw Fault(variable: variable + "_FILE", "the secret is empty") }
        return try checked(text, of: variable + "_FILE", variables)
    }

    /// The second value of a rotation, or nil.
    func next(in variables: ContainerVariables) throws(Fault) -> String? {
        let name: String = variable + NextCredentials.suffix
        if let text = variables[name] { return try checked(text, of: name, variables) }
        guard let text = try variables.secondSecret(inFileOf: name + "_FILE") else { return nil }
        return try checked(text, of: name + "_FILE", variables)
    }

    private func checked(_ text: String, of variable: String, _ variables: ContainerVariables) throws(Fault) -> String {
        switch kind {
        case .httpToken(_, _, let lengthMin):
            try ContainerVariables.check(secret: text, lengthMin: lengthMin, of: variable)
        case .phoneSecret: try ContainerVariables.check(secret: text, lengthMin: 32, of: variable)
        case .producerKey:
            guard (try? certificate(text)) != nil else {
                throw Fault(variable: variable, "must have 40 letters and digits; create it with openssl rand -hex 20")
                    .naming(StrayText(inArgument: text))
            }
        }
        if let twin = Self.all.first(where: { $0 != self && variables[$0.variable] == text }) {
            throw Fault(variable: variable, "must differ from \(twin.variable)")
        }
        return text
    }

    func derived(from secret: ClusterSecret) throws(Fault) -> String {
        switch kind {
        case .httpToken: try "crl_" + secret.digits(for: variable)
        case .phoneSecret: try secret.digits(for: variable)
        case .producerKey: try secret.curveKey(for: variable)
        }
    }

    /// A random value for a single node. Its ZeroMQ key is left to `keys export` or `keys new`.
    func generated() -> String? {
        switch kind {
        case .httpToken: "crl_" + InitPlace.newSecret()
        case .phoneSecret: InitPlace.newSecret()
        case .producerKey: nil
        }
    }

    /// The key pair for a value of `producerKey`.
    func certificate(_ text: String) throws(Fault) -> Certificate {
        try Certificate(name: keyOwner, role: .producer, secretText: text, from: variable)
    }
}
