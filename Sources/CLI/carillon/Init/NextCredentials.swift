internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonOverview
internal import CarillonWeb
internal import Codes
internal import Messaging

/// The second values that `…_NEXT` variables give during a rotation. They stay in memory, so each ends with its
/// variable.
struct NextCredentials {
    static let suffix: String = "_NEXT"

    let secret: ClusterSecret?
    private var given: [ContainerCredential: String] = [:]
    private let keys: KeySettings
    private let volume: VolumeCredentials

    init(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) {
        (keys, volume) = (settings.keys, VolumeCredentials(InitPlace(configuration: settings.file), settings.keys))
        secret = keys.sharedNodeKey.isEmpty ? nil : try ClusterSecret.next(variables)
        var taken: [ContainerCredential: String] = try FurtherCredentials(settings, variables).given
        let credentials: [ContainerCredential] = ContainerCredential.all + taken.keys
        for credential in ContainerCredential.all { taken[credential] = variables[credential.variable] }
        for credential in credentials {
            guard let text = try credential.next(in: variables) else { continue }
            if let twin = credentials.first(where: { $0 != credential && [taken[$0], given[$0]].contains(text) }) {
                throw Fault(variable: credential.variable + Self.suffix, "must differ from \(twin.variable)")
            }
            given[credential] = text
        }
    }

    /// The ZeroMQ key that a producer is to use from now on; nil unless it is being rotated.
    func key(of producer: String) throws(Fault) -> Certificate? {
        guard
            let (credential, text) = given.first(where: { $0.key.kind == .producerKey && $0.key.keyOwner == producer })
        else { return nil }
        return try credential.certificate(text)
    }

    /// What the node needs besides the files of its prepared volume.
    func forNode() throws(Fault) -> NodeCredentials {
        var (tokens, certificates): ([CallerCredential], [Certificate]) = ([], [])
        var phoneKeys: [CredentialDigest: [PhoneKey]] = [:]
        if let secret { certificates.append(try secret.nodeKey(keys)) }
        for (credential, text) in try values() {
            switch credential.kind {
            case .httpToken(let role, let owner, _):
                tokens.append(CallerCredential(role: role.rawValue, name: owner, digest: CredentialDigest(of: text)))
            case .producerKey: certificates.append(try credential.certificate(text))
            case .phoneSecret:
                guard let current = try volume.storedText(of: credential) else { continue }
                phoneKeys[CredentialDigest(of: current), default: []].append(try PhoneKey(secret: text))
            }
        }
        return NodeCredentials(
            gate: CredentialGate(nextTokens: tokens, nextPhoneKeys: phoneKeys), nextKeys: certificates,
            unconfirmed: try volume.unconfirmed().map(question) + volume.derived().map(questionOnNext).compactMap { $0 }
        )
    }

    /// Those of the variables, and those of the next secret for the credentials that follow the secret.
    func values() throws(Fault) -> [(ContainerCredential, String)] {
        var values: [(ContainerCredential, String)] = given.map { ($0.key, $0.value) }
        guard let secret else { return values }
        for credential in try volume.derived() { values.append((credential, try credential.derived(from: secret))) }
        return values
    }

    private func question(about credential: ContainerCredential) throws(Fault) -> NodeCredentials.Unconfirmed {
        let text: String = try volume.storedText(of: credential) ?? ""
        return NodeCredentials.Unconfirmed(
            advice: "The other nodes refuse the derived \(credential.variable). Set it to the value in use.",
            kind: credential.reportedKind, digest: try credential.digest(text)
        ) { [volume] isConfirmed throws(Fault) in
            try volume.settle(credential, derivedAs: text, isConfirmed: isConfirmed)
        }
    }

    /// A new volume may be given a second secret that the cluster has dropped. So every start asks about its
    /// credentials, until the peers confirm them or the secret is another.
    private func questionOnNext(of credential: ContainerCredential) throws(Fault) -> NodeCredentials.Unconfirmed? {
        guard let secret else { return nil }
        let marker: VolumeFile = volume.marker(.nextUnconfirmed, of: credential)
        let fingerprint: String = try secret.digits(for: "fingerprint")
        if volume.marker(.unconfirmed, of: credential).exists { try marker.store(fingerprint, mode: 0o600) }
        guard try marker.read() == fingerprint else { return nil }
        return NodeCredentials.Unconfirmed(
            advice: "The other nodes refuse the \(credential.variable) that CARILLON_SECRET_NEXT derives. "
                + "If the rotation is over, unset that secret.",
            kind: credential.reportedKind, digest: try credential.digest(credential.derived(from: secret))
        ) { isConfirmed throws(Fault) in
            if isConfirmed { try marker.remove() }
        }
    }
}

extension ContainerCredential {
    fileprivate var reportedKind: CredentialReport.Kind {
        switch kind {
        case .httpToken: .token
        case .phoneSecret: .phoneKey
        case .producerKey: .curveKey
        }
    }

    fileprivate func digest(_ text: String) throws(Fault) -> CredentialDigest {
        kind == .producerKey ? try certificate(text).digest : CredentialDigest(of: text)
    }
}

extension Program {
    /// The public keys with which a node may be listening. There are two during a rotation.
    func serverKeys(of node: String, _ settings: Settings) throws(Fault) -> [PublicKey] {
        let stored: [PublicKey] = try CertificateFiles(settings, .node, node).publicKeys()
        guard peers != nil, let next = try ClusterSecret.next(ContainerVariables(environment)) else { return stored }
        return stored + [try next.nodeKey(settings.keys).publicKey].filter { !stored.contains($0) }
    }
}
