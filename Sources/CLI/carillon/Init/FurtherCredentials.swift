internal import CLinux
internal import CarillonConfiguration
internal import Codes

/// The credentials of the extra configuration's callers and apps. They are never generated, and last only as
/// long as their variables, so an old volume accepts the same callers as a new one.
struct FurtherCredentials {
    /// Lists the files that were written for them.
    private static let recordFile: String = "data/further/files"

    private(set) var given: [ContainerCredential: String] = [:]
    private let keys: KeySettings

    init(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) {
        keys = settings.keys
        var holders: [String: String] = [:]
        for name in ContainerVariables.own { holders[variables[name] ?? ""] = name }
        for secret in settings.furtherSecrets {
            let credential = try ContainerCredential(secret)
            guard let text = try credential.given(in: variables) else {
                throw Fault(variable: credential.variable, "the secret is empty")
            }
            if let twin = holders.updateValue(credential.variable, forKey: text) {
                throw Fault(variable: credential.variable, "must differ from \(twin)")
            }
            given[credential] = text
        }
    }

    /// For a trial: leaves out the phone secrets that only a start writes.
    static func omitUnwritten(from settings: inout Settings) {
        let place = InitPlace(configuration: settings.file)
        for secret in settings.furtherSecrets where !VolumeFile(place.path(secret.file)).exists {
            for index in settings.apps.indices { settings.apps[index].phoneKeys.removeAll { $0 == secret.phoneKey } }
        }
    }

    /// Revokes those of an earlier start whose variable or section is gone. Call it before `given` is stored.
    func revokeFormer(in place: InitPlace) throws(Fault) {
        let record = VolumeFile(place.path(Self.recordFile))
        guard record.exists || !given.isEmpty else { return }
        let current: [String] = given.keys.flatMap { [place.path($0.file)] + Self.keyFiles(of: $0, keys) }.sorted()
        let former: [String] = try record.read()?.split(separator: "\n").map(String.init) ?? []
        try Self.delete(Set(former).subtracting(current))
        try record.store(current.map { $0 + "\n" }.joined(), mode: 0o644)
    }

    static func revoke(_ credential: ContainerCredential, _ keys: KeySettings) throws(Fault) {
        try delete(keyFiles(of: credential, keys))
    }

    private static func delete(_ paths: some Sequence<String>) throws(Fault) {
        for path in paths { try VolumeFile(path).remove() }
    }

    private static func keyFiles(of credential: ContainerCredential, _ keys: KeySettings) -> [String] {
        switch credential.kind {
        case .httpToken(let role, let owner, _): ["\(keys.directory(of: role))/\(owner).token"]
        case .producerKey:
            [keys.publicFile(.producer, credential.keyOwner), keys.secretFile(.producer, credential.keyOwner)]
        case .phoneSecret: []
        }
    }

}

extension ContainerCredential {
    /// Throws for the container's own producer and reader, which have variables already.
    init(_ secret: FurtherSecret) throws(Fault) {
        let kind: Kind =
            switch secret.kind {
            case .producerToken: .httpToken(.producer, owner: secret.owner, lengthMin: 32)
            case .readerToken: .httpToken(.reader, owner: secret.owner, lengthMin: 16)
            case .adminToken: .httpToken(.admin, owner: secret.owner, lengthMin: 32)
            case .producerKey: .producerKey
            case .phoneSecret: .phoneSecret
            }
        let keyOwner: String = kind == .producerKey ? secret.owner : NewCluster.producer
        if kind != .phoneSecret, let own = Self.all.first(where: { $0.kind == kind && $0.keyOwner == keyOwner }) {
            throw Fault(variable: secret.variable, "use \(own.variable) for \(secret.owner)")
        }
        self.init(variable: secret.variable, file: secret.file, kind: kind, keyOwner: keyOwner)
    }
}
