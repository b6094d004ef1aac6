package import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// Replicates a node's shards: it keeps their tables and this node's role for each.
///
/// A shard is a map of rows in a total order of changes, led by the owner that the placement names
/// (Docs/Internals/Cluster.md, Replication).
/// The node calls `handle`, `place`, `stored` and `write` as things happen and `endTurn` once at the end
/// of each turn; all rows of one turn belong to one batch. `takeEffects` says what is to be done.
///
/// Invariants, where W is a shard's write quorum:
/// - Only the owner of an epoch assigns versions in it, consecutively from 1.
/// - A replica applies a streamed change only if it directly follows the replica's watermark. It acknowledges changes
///   and promises only once they are durable.
/// - A change is reported as committed only when W replicas have it on disk. Learners and former replicas never count.
/// - Before a new owner opens its epoch, it reads enough replicas to overlap every write quorum, and takes the table
///   with the highest watermark. It therefore has every committed change, unless an operator has accepted a loss.
package final class ShardSet {
    /// A pending write of `HeldShard.promised` for a shard that this node is taking over. The other replicas are
    /// contacted once `batch` is durable.
    struct PromiseUnderWay: Sendable {
        var batch: UInt64
        var shard: UInt16
        var epoch: UInt64
    }

    /// A change that this node made as a shard's owner, while the batch that stores it is not durable yet.
    struct OwnChange: Sendable {
        var batch: UInt64
        var shard: UInt16
        var epoch: UInt64
        var count: UInt64
        var madeAt: BootTime
    }

    let settings: ShardSettings
    let me: NodeID
    /// The number from which the replication messages to each peer are counted (`ShardPeer.stream`). It is derived from
    /// the generation, so that acknowledgments meant for an earlier run do not match.
    private let firstStream: UInt64
    let shards: [HeldShard]
    let sizes: ReplicaSizes
    var sharing: (any RowSharing)?
    var sharingSweep = SharingSweep()
    /// The shards that this run has ever owned, sorted by number. Periodic work for owners looks only at these.
    var led: [HeldShard] = []
    /// The owned shards that stay in service across a change of their placement (see ShardSet+Renewal.swift).
    var renewing: [HeldShard] = []
    var peers: [ShardPeer] = []
    private var peersByNode: [NodeID: ShardPeer] = [:]
    /// The members that the cluster has removed for good.
    package var removed: Set<NodeID> = []
    /// The effects that `takeEffects` has not returned yet.
    package internal(set) var effects: [ShardEffect] = []
    /// Stored rows that could not be read.
    private var spoilt: [(shard: HeldShard, kind: StoredKind, key: [UInt8])]
    /// The incoming row transfers that are in progress, by shard number.
    var arrivals: [UInt16: RowsArrival] = [:]
    var stagedBytes = 0
    var merges: [RowsMerge] = []
    var registryCopy = RegistryCopy()
    var promises = FIFO<PromiseUnderWay>()
    var ownChanges = FIFO<OwnChange>()
    var toCheck: [HeldShard] = []
    var toEvaluate: [HeldShard] = []
    var openProgress = Progress()
    /// A counter that supplies unique values for `sectionTurn`, `refusalTurn` and the serials of jobs.
    var serial: UInt64 = 0
    var retryAt: BootTime = .distantPast
    var repeatAt: BootTime = .distantPast
    var sweepAt: BootTime = .distantPast
    /// The shard at which the sweep of tombstones resumes.
    var sweepPlace = 0
    var digestAt: BootTime = .distantPast
    /// Event counts since the node started.
    package internal(set) var counters = ShardCounters()

    /// Creates a node's shards from its stored rows. `generation` is the node's own, and distinguishes responses to
    /// this run from those to earlier ones.
    package init(settings: ShardSettings, me: NodeID, generation: UInt64, loaded: LoadedShards = LoadedShards()) {
        shards = loaded.shards
        sizes = loaded.sizes
        spoilt = loaded.spoilt
        self.settings = settings
        self.me = me
        firstStream = (generation & 0x7fff_ffff) << 32
    }

    // MARK: Start

    /// Ends loading and returns the writes that delete corrupt rows. A table that had such a row is not valid until
    /// a transfer from another replica has replaced it.
    @discardableResult
    package func finishRestore() -> [StoreWrite] {
        for shard in shards {
            shard.table.finishLoading()
            if shard.table.validity == .fresh, shard.table.watermark != .zero {
                shard.table.validity = .invalid
            }
        }
        var writes: [StoreWrite] = []
        for (shard, kind, key) in spoilt {
            // With a corrupt state row, `promised` is lost too, so this node no longer knows which owners to refuse.
            let isWorse = kind == .shardState || shard.table.validity == .distrusted
            shard.table.validity = isWorse ? .distrusted : .spoilt
            writes.append(StoreWrite(kind: kind, key: key, value: nil))
        }
        for number in Set(spoilt.map(\.shard.number)).sorted() { writes.append(stateRow(shards[Int(number)])) }
        spoilt = []
        return writes
    }

    // MARK: Peers

    /// The replication state for `node`, which is created on first use.
    func peer(_ node: NodeID) -> ShardPeer {
        if let known = peersByNode[node] { return known }
        let peer = ShardPeer(node: node, stream: firstStream)
        peers.append(peer)
        peersByNode[node] = peer
        return peer
    }

    /// Drops the state of peers that the cluster has removed. A peer that a placement entry still names is kept: this
    /// node may yet own that shard, and would then reuse the peer's stream numbers.
    func dropRemovedPeers() {
        for peer in peers where removed.contains(peer.node) {
            guard !shards.contains(where: { $0.entry.names(peer.node) }) else { continue }
            forgetProgress(of: peer)
            peers.removeAll { $0 === peer }
            peersByNode[peer.node] = nil
        }
    }

    /// Notes that a peer has restarted (with a higher generation) or can be reached again, and sends it the changes
    /// that it lacks. Generations below the known one are ignored.
    package func peerChanged(_ node: NodeID, generation: UInt64, now: BootTime) {
        let peer = peer(node)
        guard generation >= peer.generation else { return }
        if generation > peer.generation {
            if peer.generation != 0 {
                forgetProgress(of: peer)
                peer.restart(generation: generation)
            }
            peer.generation = generation
            peer.mayBeUnknown = true
        }
        peer.askDelay = 0
        peer.askAt = now
        retryAt = min(retryAt, now)
    }

    /// Forgets what a peer has acknowledged and drops its incoming transfers. The peer must report its watermarks
    /// again.
    func forgetProgress(of peer: ShardPeer) {
        for shard in led where shard.stage != nil {
            guard let member = shard.member(peer) else { continue }
            member.state = .unknown
            member.matched = 0
            member.isReported = false
        }
        for merge in merges where merge.peer === peer { finishMerge(of: merge.last.shard) }
        for (number, arrival) in arrivals where arrival.peer === peer { dropArrival(number) }
    }

    func dropArrival(_ number: UInt16) {
        guard let arrival = arrivals.removeValue(forKey: number) else { return }
        stagedBytes -= arrival.byteCount
    }

    // MARK: State rows

    /// The write that stores a shard's state row: `HeldShard.promised`, and its table's versions and validity.
    func stateRow(_ shard: HeldShard) -> StoreWrite {
        let promised = settings.mutant.injectsBug(.promiseNotPersisted) ? 0 : shard.promised
        let key = StoredShard.key(shard: shard.number)
        return StoreWrite(
            kind: .shardState, key: key,
            value: StoredShard.state(promised: promised, table: shard.table, key: key))
    }

    // MARK: End of a turn

    /// Advances the failovers and sends each peer the messages that are due. Must be called at the end of each turn,
    /// with the batch that the turn's rows belong to.
    package func endTurn(batch: UInt64, now: BootTime) {
        evaluateAll(batch: batch, now: now)
        checkAll()
        for peer in peers {
            if peer.mustSendSections(now: now) || now >= ownDiskIsLateAt { flushSections(peer, now: now) }
            flushResponses(peer)
            flushQuestions(peer, now: now)
            pump(peer, now: now)
        }
        checkAll()
        flushProgress()
        submitRegistryCopy(in: batch)
    }

    /// Returns the pending effects in order, and clears them.
    package func takeEffects() -> [ShardEffect] {
        defer { effects = [] }
        return effects
    }
}
