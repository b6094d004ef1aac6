internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonOverview
internal import CarillonWeb
internal import Codes
import Loops
internal import Messaging

/// The second values that `…_NEXT` variables give during a rotation. They stay in memory, so each ends with its
/// variable.
struct NextCredentials {
    static let suffix: String = "_NEXT"

    let secret: ClusterSecret?
    private var given: GivenCredentials
    /// Those whose files a rejected reload could not put back. The next reload stores them, changed or not.
    private var unsettled: Set<ContainerCredential> = []
    private let variables: ContainerVariables
    private let keys: KeySettings
    private let volume: VolumeCredentials

    init(_ settings: Settings, _ variables: ContainerVariables) throws(Fault) {
        keys = settings.keys
        volume = VolumeCredentials(InitPlace(configuration: settings.file), settings.keys)
        secret = keys.sharedNodeKey.isEmpty ? nil : try ClusterSecret.next(variables)
        given = try GivenCredentials(settings, variables)
        self.variables = variables
    }

    /// The ZeroMQ key that a producer is to use from now on; nil unless it is being rotated.
    static func key(of producer: String, _ settings: Settings, _ variables: ContainerVariables) throws(Fault)
        -> Certificate?
    {
        let all: [ContainerCredential] =
            try ContainerCredential.all + settings.furtherSecrets.map(ContainerCredential.init)
        guard let credential = all.first(where: { $0.kind == .producerKey && $0.keyOwner == producer }),
            let text = try credential.next(in: variables)
        else { return nil }
        return try credential.certificate(text)
    }

    /// What the node needs besides the files of its prepared volume.
    func forNode() throws(Fault) -> NodeCredentials {
        let running = Lock(self)
        let unconfirmed: [NodeCredentials.Unconfirmed] =
            try volume.unconfirmed().map(question) + volume.derived().map(questionOnNext).compactMap { $0 }
        let admins = Set<String>(given.first.keys.compactMap(\.admin))
        return NodeCredentials(seconds: try seconds(values()), unconfirmed: unconfirmed, sharedAdmins: admins) {
            settings, node, confirm throws(Fault) in
            try running.withLock { own in
                Result { () throws(Fault) in try own.reread(settings, for: node, confirm) }
            }.get()
        }
    }

    /// Stores only what has changed, so that a reload does not undo a revocation on the volume.
    private mutating func reread(
        _ settings: Settings, for node: NodeCredentials?, _ confirm: () throws(Fault) -> Void
    ) throws(Fault) -> NodeCredentials.Changes {
        let current: GivenCredentials = try given.reread(settings, variables)
        let warnings: [Fault] = current.missingFiles(variables) + SetupMistakes(variables).fileWarnings
        let changes: NodeCredentials.Changes = (current.changes(since: given), warnings)
        guard let node, !changes.variables.isEmpty || !unsettled.isEmpty else { return changes }
        let changed: Set<ContainerCredential> = unsettled.union(
            [given, current].flatMap(\.first.keys).filter { given.first[$0] != current.first[$0] })
        let former: GivenCredentials = given
        let formerSeconds: NodeCredentials.Seconds = try seconds(values())
        let snapshot: VolumeSnapshot = try volume.snapshot(of: changed)
        do throws(Fault) {
            try apply(current, storing: changed, to: node)
            try confirm()
        } catch {
            // A rejected reload changes nothing.
            given = former
            if !snapshot.restore() { unsettled = changed }
            try node.use(formerSeconds)
            throw error
        }
        unsettled = []
        return changes
    }

    private mutating func apply(
        _ current: GivenCredentials, storing changed: Set<ContainerCredential>, to node: NodeCredentials
    ) throws(Fault) {
        // A value that moves between first and second must be accepted at every moment.
        try node.use(seconds(values() + current.second.map { ($0.key, $0.value) }))
        try volume.replace(current.first.filter { changed.contains($0.key) })
        for credential in changed where current.first[credential] == nil {
            try FurtherCredentials.revoke(credential, keys)
        }
        given = current
        try node.use(seconds(values()))
    }

    private func seconds(_ values: [(ContainerCredential, String)]) throws(Fault) -> NodeCredentials.Seconds {
        var seconds = NodeCredentials.Seconds()
        if let secret { seconds.keys.append(try secret.nodeKey(keys)) }
        for (credential, text) in values {
            switch credential.kind {
            case .httpToken(let role, let owner, _):
                seconds.tokens.append(
                    CallerCredential(role: role.rawValue, name: owner, digest: CredentialDigest(of: text)))
            case .producerKey: seconds.keys.append(try credential.certificate(text))
            case .phoneSecret:
                guard let current = try volume.storedText(of: credential) else { continue }
                seconds.phoneKeys[CredentialDigest(of: current), default: []].append(try PhoneKey(secret: text))
            }
        }
        return seconds
    }

    /// Those of the variables, and those of the next secret for the credentials that follow the secret.
    func values() throws(Fault) -> [(ContainerCredential, String)] {
        var values: [(ContainerCredential, String)] = given.second.map { ($0.key, $0.value) }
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
    fileprivate var admin: String? {
        guard case .httpToken(.admin, let owner, _) = kind else { return nil }
        return owner
    }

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
        // The file may have changed since the node read it, which must not keep a command from its own node.
        guard peers != nil, let next = try? ClusterSecret.next(ContainerVariables(environment)) else { return stored }
        return stored + [try next.nodeKey(settings.keys).publicKey].filter { !stored.contains($0) }
    }
}
