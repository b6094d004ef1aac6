import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonRandomness
import Wire

/// Makes the node a member of a cluster: the stored one, one whose bootstrap configuration a peer sends, or a new one.
final class Bootstrap {
    private let settings: NodeCoreSettings
    private let description: NodeDescription
    private let me: NodeID
    private let owner: OwnerCore
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let trust: PeerTrust
    private let directory: DataDirectory
    private let leadership: Leadership

    private var random: SplitMix64
    /// Random bytes for the cluster's ID and shard seed, in case this node bootstraps it.
    private var seedBytes: [UInt8] = []
    /// The cluster ID in the latest message from each node.
    private var clusterOf: [NodeID: NodeID] = [:]

    init(
        _ settings: NodeCoreSettings, _ description: NodeDescription, _ me: NodeID, _ owner: OwnerCore,
        _ membership: Membership, _ log: ClusterLog, _ outbox: Outbox, _ peers: PeerSender, _ trust: PeerTrust,
        _ directory: DataDirectory, _ leadership: Leadership, random: SplitMix64
    ) {
        self.settings = settings
        self.description = description
        self.me = me
        self.owner = owner
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.trust = trust
        self.directory = directory
        self.leadership = leadership
        self.random = random
    }

    /// Rejoins the cluster whose bootstrap configuration is stored. If there is none, a sole voter without named seeds
    /// creates a cluster at once, and any other node waits.
    func start(bootstrapConfig: BootstrapConfiguration?, stored: StoredLog, randomBytes: [UInt8], now: Moment) {
        if let bootstrapConfig {
            begin(bootstrapConfig, stored, now: now)
        } else if settings.voters == [description.name], !settings.seeds.contains(where: \.isNamed) {
            bootstrapCluster([BootstrapConfiguration.Voter(id: me, name: description.name)], randomBytes, now: now)
        } else {
            seedBytes = randomBytes
        }
    }

    /// Creates the cluster if this node is the first configured voter, all voters are alive, and no live node already
    /// belongs to a cluster.
    ///
    /// A sole voter may have lost its disk while the cluster survives on other nodes, and has no other voter to ask. It
    /// therefore waits until every seed has reported that it belongs to no cluster.
    func tryBootstrap(now: Moment) {
        guard log.bootstrapConfig == nil, settings.voters.first == description.name, outbox.disk.durableBatch > 0,
            !meetsCluster
        else {
            return
        }
        if settings.voters.count == 1 {
            guard settings.seeds.allSatisfy({ !$0.isNamed || newcomer(named: $0.name) != nil }) else { return }
        }
        let voters = settings.voters.compactMap { name in
            newcomer(named: name).map { BootstrapConfiguration.Voter(id: $0, name: name) }
        }
        guard voters.count == settings.voters.count else { return }
        bootstrapCluster(voters, seedBytes, now: now)
    }

    func noteCluster(of header: MeshHeader) {
        guard clusterOf[header.sender] != nil || clusterOf.count < settings.membership.membersMax else { return }
        clusterOf[header.sender] = header.cluster
    }

    /// Sends the bootstrap configuration to a node that is configured with this cluster's name but has not joined yet.
    func greet(_ header: MeshHeader, now: Moment) {
        guard let bootstrapConfig = log.bootstrapConfig, header.cluster == .none, membership.row(header.sender) != nil
        else { return }
        // The cluster may have been renamed since it was created.
        let known = BootstrapConfiguration(
            cluster: bootstrapConfig.cluster, name: settings.clusterName, shardSeed: bootstrapConfig.shardSeed,
            voters: bootstrapConfig.voters)
        peers.send(.coordination(.bootstrapConfig(known)), to: header.sender)
    }

    /// Joins the cluster of this bootstrap configuration. Only wiping the data directory undoes that.
    func adopt(_ bootstrapConfig: BootstrapConfiguration, now: Moment) {
        guard log.bootstrapConfig == nil else { return }
        outbox.write([StoreWrite(kind: .charter, key: [], value: bootstrapConfig.encoded())])
        begin(bootstrapConfig, StoredLog(), now: now)
    }

    /// Whether a live node already belongs to a cluster of this name. That node will send its bootstrap configuration
    /// shortly.
    private var meetsCluster: Bool {
        membership.rows.contains { row in
            row.state == .alive && clusterOf[row.member.id].map { $0 != NodeID.none } ?? false
        }
    }

    /// The ID of the living node with this name; nil unless there is exactly one and it belongs to no cluster.
    private func newcomer(named name: String) -> NodeID? {
        let found = membership.rows.filter { $0.member.name == name && $0.state == .alive }
        guard found.count == 1, let node = found.first?.member.id else { return nil }
        return node == me || clusterOf[node] == NodeID.none ? node : nil
    }

    private func bootstrapCluster(_ voters: [BootstrapConfiguration.Voter], _ randomBytes: [UInt8], now: Moment) {
        guard randomBytes.count >= 48, let cluster = NodeID(bytes: randomBytes[16..<32]) else { return }
        var seed: [UInt64] = []
        guard Coder.decode(Array(randomBytes[32..<48]), { seed = [$0.read(), $0.read()] }) else { return }
        let bootstrapConfig = BootstrapConfiguration(
            cluster: cluster, name: settings.clusterName, shardSeed: seed, voters: voters)
        outbox.emit(.clusterNotice(.bootstrapped(cluster: cluster, voters: voters.count)))
        adopt(bootstrapConfig, now: now)
    }

    private func begin(_ bootstrapConfig: BootstrapConfiguration, _ stored: StoredLog, now: Moment) {
        membership.setCluster(bootstrapConfig.cluster)
        owner.setShardSeed((bootstrapConfig.shardSeed[0], bootstrapConfig.shardSeed[1]))
        let consensus = Consensus(
            settings: settings.consensus, me: me, voters: VoterSet(voters: bootstrapConfig.voters.map(\.id)),
            stored: stored, random: random.next(), now: now.boot)
        if settings.isRestored { consensus.beginAgain() }
        consensus.start()
        log.join(bootstrapConfig, consensus: consensus)
        owner.featureLevel = log.featureLevel
        owner.setPauses(log.state.appPauses)
        let voters = settings.voters.isEmpty ? bootstrapConfig.voters.map(\.name) : settings.voters
        trust.begin(voters: voters, now: now.boot)
        var coordination = settings.coordinator
        coordination.voters = settings.voters
        leadership.join(
            Coordinator(
                settings: coordination, me: me, shardSeed: (bootstrapConfig.shardSeed[0], bootstrapConfig.shardSeed[1]))
        )
        directory.beginDirectoryCheck(among: consensus.voters, now: now.boot)
    }
}
