import CarillonConsensus
import CarillonCoordination
package import CarillonCoreTypes
package import Codes
import Wire

/// Recovers a cluster from one node's disk after most voters are permanently lost. This node becomes the only voter,
/// and the others rejoin it.
///
/// The log restarts with a snapshot whose term and index are far beyond its old end. An earlier coordinator steps down
/// when it sees that term, and nodes with entries that this node lacks replace them with the snapshot. No shard is
/// served until an operator has accepted its loss, so that no stale state is sent again.
///
/// Recovering two nodes of one cluster by mistake creates two live logs. The size of each jump depends on the node's
/// unique member number, so one log is ahead in terms, indexes and epochs alike, and replaces the other as soon as the
/// nodes meet.
package struct ClusterRecovery: Sendable {
    /// The unit in which a recovery skips Raft terms. The node's member number decides how many units it skips, and the
    /// same number applies to `entriesSkipped` and `epochsSkipped`.
    static let termsSkipped: UInt64 = 1_000
    static let entriesSkipped: UInt64 = 1_000_000
    static let epochsSkipped: UInt64 = Placement.recoveryEpochs
    /// The most units of `epochsSkipped` that a recovery skips, which keeps the jump within `Placement.epochLeapMax`.
    private static let leapsMax: UInt64 = 1_000

    /// A summary of the stored log, and the writes that recover the cluster from it.
    package struct Plan: Hashable, Sendable {
        /// The cluster's name.
        package var cluster: String
        /// The term of the last entry in the stored Raft log. Of several nodes' disks, the one with the highest term,
        /// then index, is the most up to date.
        package var term: UInt64
        /// The index of the last entry in the stored Raft log.
        package var index: UInt64
        /// Names of the voters before the recovery.
        package var voters: [String]
        /// Names of all members.
        package var members: [String]
        /// The number of shards of which this node is a replica.
        package var replicaCount: Int
        /// Rows that make this node the only voter.
        package var writes: [StoreWrite]
    }

    private var record: NodeIdentity?
    private var bootstrapConfig: BootstrapConfiguration?
    private var log = StoredLog()
    /// Why recovery must be refused: a stored row has a format that this release cannot read. Nil if there is none.
    private var obstacle: Fault?

    /// Creates a recovery that has read no rows yet.
    package init() {}

    /// Reads one stored row. Rows may come in any order.
    package mutating func restore(kind: UInt8, key: [UInt8], value: [UInt8]) {
        guard let known = StoredKind(rawValue: kind) else {
            obstacle = StoredLayout.unknown("kind \(kind)")
            return
        }
        var isRead = true
        switch known {
        case .node:
            record = NodeIdentity(row: value)
            isRead = record != nil
        case .charter:
            bootstrapConfig = try? BootstrapConfiguration.decode(value).get()
            isRead = bootstrapConfig != nil
        case .consensus, .logEntry, .logSnapshot: isRead = log.restore(kind: known, key: key, value: value)
        default: return
        }
        obstacle = obstacle ?? StoredLayout.obstacle(known, key: key, value: value, isRead: isRead)
    }

    /// Plans the recovery. Throws when the disk holds no usable cluster state, or data that this version cannot read.
    package func plan() throws(Fault) -> Plan {
        if let obstacle { throw obstacle }
        guard var record, let bootstrapConfig else { throw Fault(.nothingToRecover, "the node never joined a cluster") }
        let found = log.found()
        var voters = found.snapshot?.voters ?? VoterSet(voters: bootstrapConfig.voters.map(\.id))
        var state = ClusterState()
        if let snapshot = found.snapshot {
            guard let read = ClusterState(bytes: snapshot.state) else {
                throw Fault(.nothingToRecover, "the node's Raft snapshot is unreadable")
            }
            state = read
        }
        // Apply all entries: they may have been committed without this node knowing.
        for entry in found.log.slice(from: found.log.baseIndex + 1, countMax: .max, bytesMax: .max) {
            if entry.kind == .command { _ = state.apply(entry.payload) }
            if entry.kind == .voters, case .success(let set) = VoterSet.decode(entry.payload) { voters = set }
        }
        guard state.members[record.id]?.isRemoved == false, state.placement.version > 0 else {
            throw Fault(.nothingToRecover, "the node's Raft log does not list it as a member")
        }
        func name(_ id: NodeID) -> String {
            state.members[id]?.member.name ?? bootstrapConfig.voters.first { $0.id == id }?.name ?? "\(id)"
        }
        var writes = Self.writes(found, state, record.id)
        // The operator has chosen this directory, so trust it even if it was marked as an old copy.
        if record.kept.generation == 0 {
            record.keep()
            writes.append(record.write)
        }
        return Plan(
            cluster: bootstrapConfig.name, term: found.log.lastTerm, index: found.log.lastIndex,
            voters: voters.voters.map(name), members: state.present.map(\.member.name),
            replicaCount: state.placement.replicated(on: record.id).count, writes: writes)
    }

    private static func writes(_ found: StoredLog.Found, _ state: ClusterState, _ me: NodeID) -> [StoreWrite] {
        var state = state
        let leap = UInt64(state.members[me]?.number ?? 0) % leapsMax + 1
        state.awaitLostReplicas(skipping: leap * epochsSkipped)
        let others = state.present.map(\.member.id).filter { $0 != me }
        return found.replacement(
            skippingTerms: leap * termsSkipped, entries: leap * entriesSkipped,
            voters: VoterSet(voters: [me], learners: others), state: state.encode())
    }
}
