internal import CLinux
internal import CarillonAPNsSimulator
internal import CarillonConfiguration
internal import CarillonNode
internal import CarillonTerminal
internal import Codes
internal import Loops

/// `carillon node --container`: brings a volume in line with the variables, and writes only what differs.
struct ContainerVolume {
    /// Where the image expects the volume of a node.
    static let configPath: String = "/var/lib/carillon/single/cluster.toml"

    private let program: Program
    private let place: InitPlace
    private let variables: ContainerVariables
    private let peers: ContainerPeers?

    init(_ program: Program) throws(Fault) {
        self.program = program
        place = InitPlace(configuration: program.configPath)
        variables = ContainerVariables(program.environment)
        peers = try ContainerPeers(program.environment)
    }

    private var node: String { peers?.own.name ?? NewCluster.node }

    /// Checks the variables and the volume before it writes anything. A trial writes nothing. Returns whether the
    /// volume was set up already.
    func prepare(isTrial: Bool) throws(Fault) -> Bool {
        try checkAccess()
        var given: [ContainerCredential: String] = [:]
        for credential in ContainerCredential.all {
            given[credential] = try credential.given(in: variables)
        }
        let secret: ClusterSecret? = try clusterSecret()
        let file = VolumeFile(place.configuration)
        let former: String? = try file.read()
        let cluster: NewCluster? = try newCluster(replacing: former.map(storedSettings))
        let text: String = ContainerPlan.openingListeners(in: cluster?.configuration ?? former ?? "")
        let settings: Settings = try program.settings(Array(text.utf8))
        try SuppliedKey.check(settings)
        let further = try FurtherCredentials(settings, variables)
        given.merge(further.given) { own, _ in own }
        let next: ClusterSecret? = try NextCredentials(settings, variables).secret
        let isNew: Bool = former == nil || access(settings.keys.directory(of: .node), F_OK) != 0
        let isGrowing: Bool = secret != nil && !belongsToCluster
        if isTrial, former == nil { try preview(settings) }
        guard !isTrial else { return !isNew && !isGrowing && cluster == nil }
        try further.revokeFormer(in: place)
        if next != nil, !isNew { try VolumeCredentials(place, settings.keys).detachRevoked() }
        try writeKeys(settings, given: given, secret: secret, isNew: isNew)
        if let secret { try writeSimulatorKeys(settings, secret: secret, next: next) }
        if let former, cluster != nil {
            try VolumeFile(file.path + ".old").store(former, mode: 0o644)
            program.console.say("Replaced the simulator's configuration, which is kept as \(place.configuration).old.")
        }
        // The configuration comes last, so that the next start completes an interrupted setup.
        try file.store(text, mode: 0o644)
        if former == nil { program.console.say("Set up a node. Its secrets are in \(place.path("data")).") }
        return former != nil
    }

    /// The simulator's values fill what the variables leave out, so this says what the apps would be.
    private func preview(_ settings: Settings) throws(Fault) {
        _ = try AppSchemas(settings)
        for app in settings.apps where program.console.format != .json {
            program.console.say(
                "App \(app.name): \(app.bundleID), \(app.environment.rawValue), team \(app.teamID), key \(app.keyID)")
        }
    }

    private var belongsToCluster: Bool { VolumeFile(place.path(VolumeCredentials.recordFile)).exists }

    /// Nil for a single node. One that was meant for a cluster must not start alone, where it would create its own.
    private func clusterSecret() throws(Fault) -> ClusterSecret? {
        guard peers == nil else { return try ClusterSecret(variables) }
        if belongsToCluster {
            throw Fault(variable: ContainerPeers.variable, "is required, because this volume belongs to a cluster")
        }
        for name in [ClusterSecret.variable, ClusterSecret.fileVariable] where variables[name] != nil {
            throw Fault(variable: ContainerPeers.variable, "is required with \(name); a single node needs neither")
        }
        return nil
    }

    private func storedSettings(_ text: String) throws(Fault) -> Settings {
        switch Settings.parse(Array(text.utf8), file: place.configuration, environment: [:]) {
        case .success(let loaded): return loaded.settings
        case .failure(let problems):
            guard let readable = problems.readable, !readable.apps.isEmpty else { throw problems.faults[0] }
            return readable
        }
    }

    /// The configuration to write, or nil if the volume's stays.
    private func newCluster(replacing stored: Settings?) throws(Fault) -> NewCluster? {
        let kept: NodeSettings? = stored?.node(node)
        if peers != nil, kept == nil, let other = stored?.nodes.first {
            let detail: String =
                "the volume holds the node \(other.name); use that name, or a new volume. If two hosts have each "
                + "other's names, swap their addresses in \(ContainerPeers.variable) instead"
            throw Fault(variable: "CARILLON_NAME", detail)
        }
        guard var cluster = try ContainerPlan(variables).cluster(replacing: stored?.apps ?? []) else { return nil }
        cluster.node = node
        cluster.producers = kept?.producers ?? "tcp://*:7701"
        return cluster
    }

    private func writeKeys(
        _ settings: Settings, given: [ContainerCredential: String], secret: ClusterSecret?, isNew: Bool
    )
        throws(Fault)
    {
        let keys: KeySettings = settings.keys
        let nodeKey: String = keys.nodeKeyName(node)
        if isNew { try place.writeKeys(in: keys.directory, node: nodeKey) }
        for note in try VolumeCredentials(place, keys).update(given: given, secret: secret, hasNewKeys: isNew) {
            program.console.say(note)
        }
        try makePrivate(keys.secretFile(.node, nodeKey))
        try makePrivate(keys.secretFile(.admin, NewCluster.admin))
        // The node does not need this one, so a failure is left for `keys export` to report.
        try? makePrivate(keys.secretFile(.producer, NewCluster.producer))
        // The key of a former single node would stay valid between nodes.
        if secret != nil, nodeKey != node {
            for path in [keys.publicFile(.node, node), keys.secretFile(.node, node)] { try? VolumeFile(path).remove() }
        }
    }

    private func writeSimulatorKeys(_ settings: Settings, secret: ClusterSecret, next: ClusterSecret?) throws(Fault) {
        guard settings.apps.contains(where: { $0.environment == .simulator }) else { return }
        let simulation = SimulatorSettings(settings)
        let files = SimulatorCredentials(
            directory: simulation.credentialsDirectory, keyID: simulation.keyID)
        try files.derive(serverNames: simulation.serverNames, seed: secret.bytes)
        try files.trust(seed: next?.bytes)
    }

    private func checkAccess() throws(Fault) {
        var status = stat()
        var root = stat()
        let user: uid_t = geteuid()
        for path in [place.directory] + ["data", "data/\(node)", "data/\(node)/node.sqlite"].map(place.path)
        where stat(path, &status) == 0 && access(path, R_OK | W_OK) != 0 {
            guard crl_errno() != EROFS, status.st_uid != user else {
                throw Fault(.outputUnwritable, "is read-only; mount a writable volume at \(place.directory)", at: path)
            }
            let detail: String =
                "belongs to user \(status.st_uid), but the node runs as user \(user); run the container as the owner "
                + "(docker run --user \(status.st_uid), or your platform's setting), or chown -R \(user) the volume"
            throw Fault(.outputUnwritable, detail, at: path)
        }
        guard stat(place.directory, &status) == 0, stat("/", &root) == 0, status.st_dev == root.st_dev else { return }
        program.console.say("warning: \(place.directory) is not a volume, so its data is lost with the container.")
    }

    /// Some platforms widen the modes of all files whenever they mount a volume.
    private func makePrivate(_ path: String) throws(Fault) {
        var status = stat()
        func isOpen() -> Bool {
            stat(path, &status) == 0
                && !SecretFile.isPrivate(mode: status.st_mode, owner: status.st_uid, group: status.st_gid)
        }
        guard isOpen(), chmod(path, 0o600) != 0 || isOpen() else { return }
        let detail: String =
            "this secret key has mode \(String(status.st_mode & 0o777, radix: 8)), and chmod has no effect on the "
            + "volume; set CARILLON_KEYS_DIRECTORY=/tmp/keys to keep the keys outside it"
        throw Fault(.outputUnwritable, detail, at: path)
    }
}
