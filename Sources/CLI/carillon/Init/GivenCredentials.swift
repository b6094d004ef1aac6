import CarillonConfiguration
import Codes

/// The callers' credentials as a container's variables and files give them at one moment.
struct GivenCredentials {
    private(set) var first: [ContainerCredential: String] = [:]
    /// The second values of a rotation.
    private(set) var second: [ContainerCredential: String] = [:]

    /// Those of the node's start. A reload adds none.
    private let credentials: [ContainerCredential]

    init(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) {
        first = try FurtherCredentials(settings, variables).given
        credentials = ContainerCredential.all + first.keys
        for credential in ContainerCredential.all { first[credential] = try credential.given(in: variables) }
        for credential in credentials { second[credential] = try credential.next(in: variables) }
        try checkDistinct()
    }

    /// Reads the files again. A credential whose file is gone stays until the next start.
    func reread(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) -> GivenCredentials {
        let described = Set<String>(settings.furtherSecrets.map(\.variable))
        var current: GivenCredentials = self
        for credential in credentials {
            // Unlike a producer, an admin has rights without its section.
            if case .httpToken(.admin, _, _) = credential.kind, !described.contains(credential.variable) {
                current.first[credential] = nil
                current.second[credential] = nil
                continue
            }
            current.second[credential] = try credential.next(in: variables)
            guard !Self.lacksFile(credential, variables) else { continue }
            current.first[credential] = try credential.given(in: variables)
        }
        try current.checkDistinct()
        return current
    }

    func missingFiles(_ variables: ContainerVariables) -> [Fault] {
        first.keys.filter { Self.lacksFile($0, variables) }.map(\.variable).sorted().map {
            Fault(variable: $0 + "_FILE", "the file is gone, and its value stays valid; write a new one to revoke it")
        }
    }

    private static func lacksFile(_ credential: ContainerCredential, _ variables: ContainerVariables) -> Bool {
        variables[credential.variable + "_FILE"].map { !VolumeFile($0).exists } ?? false
    }

    /// The variables of the files whose values differ from `former`.
    func changes(since former: GivenCredentials) -> [String] {
        let names: [String] =
            credentials.filter { first[$0] != former.first[$0] }.map(\.variable)
            + credentials.filter { second[$0] != former.second[$0] }.map { $0.variable + NextCredentials.suffix }
        return names.map { $0 + "_FILE" }.sorted()
    }

    /// Otherwise one caller would have another's rights.
    private func checkDistinct() throws(Fault) {
        var holders: [String: ContainerCredential] = [:]
        for (values, suffix) in [(first, ""), (second, NextCredentials.suffix)] {
            for (credential, text) in values.sorted(by: { $0.key.variable < $1.key.variable }) {
                guard let twin = holders.updateValue(credential, forKey: text), twin != credential else { continue }
                throw Fault(variable: credential.variable + suffix, "must differ from \(twin.variable)")
            }
        }
    }
}
