import CarillonConfiguration
import Codes

/// The callers' credentials as a container's variables and files give them at one moment.
struct GivenCredentials {
    private(set) var first: [ContainerCredential: String] = [:]
    /// The second values of a rotation.
    private(set) var second: [ContainerCredential: String] = [:]

    init(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) {
        first = try FurtherCredentials(settings, variables).given
        let credentials: [ContainerCredential] = ContainerCredential.all + first.keys
        for credential in ContainerCredential.all { first[credential] = try credential.given(in: variables) }
        for credential in credentials { second[credential] = try credential.next(in: variables) }
        try checkDistinct()
    }

    /// Reads the files again. Credentials of a removed section, or whose file is gone, stay until the next start.
    func reread(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) -> GivenCredentials {
        let described = Set<String>(settings.furtherSecrets.map(\.variable))
        var current: GivenCredentials = self
        for credential in ContainerCredential.all + first.keys.filter({ described.contains($0.variable) }) {
            current.second[credential] = try credential.next(in: variables)
            guard let path = variables[credential.variable + "_FILE"], VolumeFile(path).exists else { continue }
            current.first[credential] = try credential.given(in: variables)
        }
        try current.checkDistinct()
        return current
    }

    /// The variables of the files whose values differ from `former`.
    func changes(since former: GivenCredentials) -> [String] {
        let seconds: [ContainerCredential] = Set(second.keys).union(former.second.keys).filter {
            second[$0] != former.second[$0]
        }
        let names: [String] =
            first.filter { former.first[$0.key] != $0.value }.map(\.key.variable)
            + seconds.map { $0.variable + NextCredentials.suffix }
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
