import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Wire

/// This node's replica of the consensus log, and the cluster state built from it. It is empty until the node joins.
final class ClusterLog {
    private enum Phase {
        case joining
        case member(Joined)
    }

    /// What the node has once it has joined a cluster. It is a class, so that reading one field does not copy the
    /// bootstrap configuration.
    private final class Joined {
        let bootstrapConfig: BootstrapConfiguration
        let consensus: Consensus

        init(bootstrapConfig: BootstrapConfiguration, consensus: Consensus) {
            self.bootstrapConfig = bootstrapConfig
            self.consensus = consensus
        }
    }

    private let entriesKept: Int
    let floor: FeatureLevel
    private var phase: Phase = .joining
    /// The members, placement and channels that result from the log entries applied so far.
    private(set) var state = ClusterState()
    /// Whether the coordinator sent a snapshot or entry that needs a newer release. The node then stops taking part.
    private(set) var isLeftBehind: Bool = false
    /// When another node's log replaced this node's because `cluster recover` was run on both; nil if that has not
    /// happened.
    private(set) var gaveWayAt: BootTime?
    /// The Raft log indexes at which the log found on disk at startup first needs each feature level above the oldest.
    /// With these, `featureLevel` is right even before those entries are applied again.
    private var storedUpgrades: [(index: UInt64, term: UInt64, level: FeatureLevel)] = []
    /// The names of the voters in the log found on disk, apart from the founders. Its entries are applied again only
    /// once there is a coordinator, and the operator needs to know which nodes to start before that.
    private(set) var storedVoterNames: [NodeID: String] = [:]
    /// The members that the log found on disk replaces by another of their name.
    private(set) var storedPredecessors: Set<NodeID> = []
    private(set) var losses = ShardLosses()

    init(entriesKept: Int, floor: FeatureLevel = .floor) {
        self.entriesKept = entriesKept
        self.floor = floor
    }

    private var joined: Joined? { if case .member(let joined) = phase { joined } else { nil } }
    var bootstrapConfig: BootstrapConfiguration? { joined?.bootstrapConfig }
    var consensus: Consensus? { joined?.consensus }

    /// The cluster's feature level. After a restart, an `upgrade` entry in the stored log counts even before it is
    /// applied again, unless a leader removes it.
    var featureLevel: FeatureLevel {
        guard state.featureLevel < .newest else { return state.featureLevel }
        // Every turn asks, and such an entry can hold a whole placement, so it is not decoded again.
        let kept: [FeatureLevel] = storedUpgrades.filter { consensus?.log.entry(at: $0.index)?.term == $0.term }
            .map(\.level)
        return kept.reduce(state.featureLevel, max)
    }

    /// Whether the cluster has yet to reach `FeatureLevel.floor`, as far as this node knows. This is the one gate for
    /// all features up to the floor: until then the node serves no request and writes no row of its own.
    var isBelowFloor: Bool { state.featureLevel < floor && featureLevel < floor }

    /// Whether an older release has placed shards below the floor. A new cluster reaches the floor before it has any.
    var hasShardsBelowFloor: Bool { isBelowFloor && state.placement.version > 0 }

    /// The members that vote.
    var voters: [NodeID] { consensus?.voters.voters ?? [] }

    /// The index of the last Raft log entry that is applied on this node.
    var stateIndex: UInt64 { consensus?.applied ?? 0 }

    /// The coordinator, as far as this node knows.
    var coordinatorID: NodeID? { isContradicted ? nil : consensus?.leader }

    /// Whether the coordinator's log conflicts with entries that this node holds as committed. The other nodes must
    /// then have restarted from old copies of their directories. This node's rows must not be mixed with theirs, and
    /// may be the only good ones, so it stays out for the rest of its run and an operator decides.
    var isContradicted: Bool { consensus?.isContradicted == true }

    /// Whether the node is enrolled and has not been removed.
    func isPresent(_ node: NodeID) -> Bool { state.members[node]?.isRemoved == false }

    /// Whether this node leads the Raft log and is certain that no other does. Only then does it grant leases.
    func hasQuorum(now: Moment) -> Bool { consensus?.hasQuorum(now: now.boot) ?? false }

    /// The shard of a key; nil while the node belongs to no cluster.
    func shard(of key: Key) -> UInt16? {
        guard let seed = joined?.bootstrapConfig.shardSeed, seed.count == 2 else { return nil }
        return Wire.shard(of: key, seed: (seed[0], seed[1]))
    }

    // MARK: Changes

    func join(_ bootstrapConfig: BootstrapConfiguration, consensus: Consensus) {
        phase = .member(Joined(bootstrapConfig: bootstrapConfig, consensus: consensus))
        let stored = consensus.log.slice(from: consensus.log.baseIndex + 1, countMax: .max, bytesMax: .max)
        storedUpgrades = FeatureLevel.allCases.dropFirst().compactMap { level in
            stored.first { ClusterCommand.level(of: $0) == level }.map { ($0.index, $0.term, level) }
        }
        let later: Set<NodeID> = Set(consensus.voters.voters).subtracting(bootstrapConfig.voters.map(\.id))
        for entry in stored where entry.kind == .command {
            let commands: [ClusterCommand] = ClusterCommand.decode(entry.payload) ?? []
            for case .enroll(let member) in commands {
                if later.contains(member.id) { storedVoterNames[member.id] = member.name }
                // A replacement is a removal and an enrollment in one entry.
                for case .remove(let former) in commands { storedPredecessors.insert(former) }
            }
        }
    }

    /// Applies the commands of a committed entry.
    func apply(_ payload: [UInt8]) -> [ClusterChange] { state.apply(payload) }

    /// Replaces the state with a snapshot. Returns true if `cluster recover` was run on both this node and another, and
    /// the snapshot comes from the other's recovery.
    func install(_ snapshot: ClusterState, now: BootTime) -> Bool {
        let givesWay = snapshot.wasRecovered(besides: state)
        state = snapshot
        if givesWay { gaveWayAt = now }
        return givesWay
    }

    /// Records that what is being applied takes a shard from this node, or may have done so.
    func noteLoss(of shard: UInt16) { losses.record(shard, at: stateIndex) }

    /// Records that an entry or snapshot needs newer software.
    func noteUnreadable() { isLeftBehind = true }

    /// Takes a snapshot at `index` if the log has more than `entriesKept` entries. It waits until `index` is the last
    /// committed entry, so that applying many entries at once makes one snapshot instead of one for each.
    func compactLog(upTo index: UInt64) {
        guard let consensus, index == consensus.applied, consensus.logEntries > entriesKept
        else { return }
        consensus.compact(upTo: index, state: state.encode())
    }

    // MARK: Directory marks

    func appliedMark(of node: NodeID) -> Incarnation {
        state.members[node]?.mark ?? Incarnation(generation: 0)
    }

    /// The newest mark of `node`'s data directory in the log entries that are not applied yet. A *mark* is a counter
    /// that exposes old copies of the directory (see `DirectoryCheck`). Uncommitted entries count too, because a node
    /// announces only marks that it has stored durably.
    func laterMark(of node: NodeID) -> Incarnation {
        var newest = Incarnation(generation: 0)
        guard let consensus else { return newest }
        var index = consensus.applied + 1
        while let entry = consensus.log.entry(at: index) {
            index += 1
            guard entry.kind == .command else { continue }
            for command in ClusterCommand.decode(entry.payload) ?? [] {
                switch command {
                case .enroll(let member) where member.id == node, .describe(let member) where member.id == node:
                    newest = max(newest, member.directoryMark)
                case .generation(node, let generation): newest = max(newest, Incarnation(generation: generation))
                default: break
                }
            }
        }
        return newest
    }
}
