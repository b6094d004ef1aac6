internal import CarillonConfiguration
internal import CarillonWeb
internal import Codes
internal import Loops
internal import Messaging

/// The credentials on a container's volume. A variable comes first, then what the volume has of its own, and then the
/// cluster secret.
struct VolumeCredentials {
    /// The ending of a file beside a credential's own.
    enum Marker: String {
        case unconfirmed
        /// Identifies the second secret whose value the peers have not confirmed.
        case nextUnconfirmed = "next-unconfirmed"
        /// Holds the random placeholder that replaced a value which the peers refused.
        case revoked
    }

    /// Lists the credentials that follow the cluster secret. Only the volume of a cluster's node has it.
    static let recordFile: String = "data/derived-credentials"
    /// A token lasts as long as its variable, because a platform may offer no other way to renew it. This is 2100.
    private static let lastingTokenEnd: Int64 = 4_102_444_800_000

    private let place: InitPlace
    private let keys: KeySettings

    init(_ place: InitPlace, _ keys: KeySettings) {
        self.place = place
        self.keys = keys
    }

    /// The value that the node accepts, as far as the volume has it.
    func value(of credential: ContainerCredential) throws(Fault) -> String? {
        let text: String? = try acceptedText(of: credential)
        let stored: String? = try storedText(of: credential)
        guard try isPlaceholder(text ?? stored, for: credential) else { return text }
        let detail: String = "is revoked; run the container with the \(credential.variable) of the other nodes"
        throw Fault(.inputUnreadable, detail, at: credential.file)
    }

    private func isPlaceholder(_ text: String?, for credential: ContainerCredential) throws(Fault) -> Bool {
        guard let text else { return false }
        return try marker(.revoked, of: credential).read() == text
    }

    private func acceptedText(of credential: ContainerCredential) throws(Fault) -> String? {
        switch credential.kind {
        case .phoneSecret: return try storedText(of: credential)
        case .producerKey:
            guard hasProducerKey, producerSecret.exists else { return nil }
            return try Certificate.read(producerSecret.path, secret: true).secretText()
        case .httpToken(let role, let owner, _):
            guard let token = try storedText(of: credential) else { return nil }
            guard AccessToken.isAccepted(token, of: owner, directory: keys.directory(of: role)) else {
                let detail: String = "is revoked or expired; run the container with a new \(credential.variable)"
                throw Fault(.inputUnreadable, detail, at: credential.file)
            }
            return token
        }
    }

    /// Stores what has changed, and returns notes for the log. `hasNewKeys` says that the key directory was empty.
    func update(given: [ContainerCredential: String], secret: ClusterSecret?, hasNewKeys: Bool) throws(Fault)
        -> [String]
    {
        var own: [ContainerCredential] = ContainerCredential.all.filter { given[$0] == nil }
        var notes: [String] = []
        if let secret {
            let derived: [ContainerCredential] = try recordDerived(among: own)
            own.removeAll(where: derived.contains)
            notes = try derive(derived, from: secret, hasNewKeys: hasNewKeys) + self.notes(onKept: own)
        }
        try replace(given)
        for credential in own where hasNewKeys {
            guard let text = try storedText(of: credential) ?? credential.generated() else { continue }
            try store(text, as: credential, until: Clock.expiry(afterMilliseconds: InitPlace.tokenMilliseconds))
        }
        return notes
    }

    func replace(_ given: [ContainerCredential: String]) throws(Fault) {
        for (credential, text) in given { try store(text, as: credential, until: Self.lastingTokenEnd) }
    }

    /// The files that replacing or revoking these credentials would change.
    func snapshot(of credentials: some Sequence<ContainerCredential>) throws(Fault) -> VolumeSnapshot {
        try VolumeSnapshot(of: credentials.flatMap(files))
    }

    private func files(of credential: ContainerCredential) -> [(path: String, mode: UInt32)] {
        let own: (path: String, mode: UInt32) = (place.path(credential.file), 0o600)
        switch credential.kind {
        case .httpToken(let role, let owner, _): return [own, (tokenFile(role, owner).path, 0o644)]
        case .phoneSecret: return [own]
        case .producerKey:
            let owner: String = credential.keyOwner
            return [own, (keys.secretFile(.producer, owner), 0o600), (keys.publicFile(.producer, owner), 0o644)]
        }
    }

    /// The credentials that follow the cluster secret.
    func derived() throws(Fault) -> [ContainerCredential] {
        let listed: [Substring] = try record.read()?.split(separator: "\n") ?? []
        return ContainerCredential.all.filter { listed.contains($0.variable[...]) }
    }

    /// Those that an empty volume has derived, and on which the peers have given no verdict yet.
    func unconfirmed() throws(Fault) -> [ContainerCredential] {
        try derived().filter { marker(.unconfirmed, of: $0).exists }
    }

    /// Stores the peers' verdict. Files that the operator has supplied in the meantime stay.
    func settle(_ credential: ContainerCredential, derivedAs text: String, isConfirmed: Bool) throws(Fault) {
        if !isConfirmed {
            for file in try keyFiles(accepting: text, as: credential) { try file.remove() }
            if try storedText(of: credential) == text {
                // Without this file, the next start would derive the credential again.
                let unknown: Substring = InitPlace.newSecret().prefix(40)
                try marker(.revoked, of: credential).store(String(unknown), mode: 0o600)
                try VolumeFile(place.path(credential.file)).store(unknown + "\n", mode: 0o600)
            }
            try store(derived: derived().filter { $0 != credential })
        }
        try marker(.unconfirmed, of: credential).remove()
    }

    /// Stops deriving what the operator has revoked or replaced in the key directory. A rotation of the secret would
    /// overwrite the replacement, and accept the revoked value as the second one.
    func detachRevoked() throws(Fault) {
        for credential in try derived() where credential.kind != .phoneSecret {
            guard let text = try storedText(of: credential), try keyFiles(accepting: text, as: credential).isEmpty
            else { continue }
            try store(derived: derived().filter { $0 != credential })
        }
    }

    private func keyFiles(accepting text: String, as credential: ContainerCredential) throws(Fault) -> [VolumeFile] {
        switch credential.kind {
        case .phoneSecret: return []
        case .httpToken(let role, let owner, _):
            return [tokenFile(role, owner)].filter { AccessToken.isStored(text, at: $0.path) }
        case .producerKey:
            let path: String = keys.publicFile(.producer, NewCluster.producer)
            let stored: PublicKey? = try? Certificate.read(path, secret: false).publicKey
            return try credential.certificate(text).publicKey == stored ? [VolumeFile(path), producerSecret] : []
        }
    }

    func marker(_ marker: Marker, of credential: ContainerCredential) -> VolumeFile {
        VolumeFile(place.path("\(credential.file).\(marker.rawValue)"))
    }

    private var record: VolumeFile { VolumeFile(place.path(Self.recordFile)) }
    private var producerSecret: VolumeFile { VolumeFile(keys.secretFile(.producer, NewCluster.producer)) }
    private var hasProducerKey: Bool { VolumeFile(keys.publicFile(.producer, NewCluster.producer)).exists }

    func storedText(of credential: ContainerCredential) throws(Fault) -> String? {
        try VolumeFile(place.path(credential.file)).read()?.filter { !$0.isWhitespace }
    }

    private func has(_ credential: ContainerCredential) -> Bool {
        if VolumeFile(place.path(credential.file)).exists { return true }
        switch credential.kind {
        case .httpToken(let role, let owner, _): return tokenFile(role, owner).exists
        case .phoneSecret: return false
        case .producerKey: return hasProducerKey
        }
    }

    private func tokenFile(_ role: KeySettings.Role, _ owner: String) -> VolumeFile {
        VolumeFile("\(keys.directory(of: role))/\(owner).token")
    }

    /// Those of `candidates` that the volume lacks, or that came from the secret.
    private func recordDerived(among candidates: [ContainerCredential]) throws(Fault) -> [ContainerCredential] {
        let listed: [ContainerCredential] = try derived()
        let current: [ContainerCredential] = candidates.filter { listed.contains($0) || !has($0) }
        try store(derived: current)
        return current
    }

    private func store(derived: [ContainerCredential]) throws(Fault) {
        try record.store(derived.map { $0.variable + "\n" }.joined(), mode: 0o644)
    }

    private func derive(_ credentials: [ContainerCredential], from secret: ClusterSecret, hasNewKeys: Bool)
        throws(Fault)
        -> [String]
    {
        try store(secret.nodeKey(keys), .node)
        var notes: [String] = []
        for credential in credentials {
            let former: String? = try storedText(of: credential)
            let text: String = try credential.derived(from: secret)
            // An unchanged one is left alone, so that a restart does not undo its revocation or rotation.
            guard former != text || hasNewKeys else { continue }
            if former == nil, hasNewKeys { try marker(.unconfirmed, of: credential).store("", mode: 0o644) }
            try store(text, as: credential, until: Self.lastingTokenEnd)
            guard let former, former != text else { continue }
            notes.append(
                "\(credential.file) has changed with the secret. To keep the old one, set \(credential.variable).")
        }
        return notes
    }

    private func notes(onKept own: [ContainerCredential]) throws(Fault) -> [String] {
        var credentials: [ContainerCredential] = []
        for credential in own where try !isPlaceholder(storedText(of: credential), for: credential) {
            credentials.append(credential)
        }
        guard !credentials.isEmpty else { return [] }
        return [
            "This volume keeps its own \(credentials.map(\.variable).joined(separator: ", ")). Every node needs the "
                + "same: carillon keys export --env writes them for docker run --env-file."
        ]
    }

    private func store(_ text: String, as credential: ContainerCredential, until end: Int64) throws(Fault) {
        switch credential.kind {
        case .httpToken(let role, let owner, _):
            try tokenFile(role, owner).store(
                AccessToken.file(for: text, of: owner, expiresAtMilliseconds: end), mode: 0o644)
        case .producerKey: try store(credential.certificate(text), .producer)
        case .phoneSecret: break
        }
        try VolumeFile(place.path(credential.file)).store(text + "\n", mode: 0o600)
    }

    private func store(_ certificate: Certificate, _ role: KeySettings.Role) throws(Fault) {
        let texts: (public: String, secret: String) = try certificate.fileTexts()
        try VolumeFile(keys.secretFile(role, certificate.name)).store(texts.secret, mode: 0o600)
        try VolumeFile(keys.publicFile(role, certificate.name)).store(texts.public, mode: 0o644)
    }
}
