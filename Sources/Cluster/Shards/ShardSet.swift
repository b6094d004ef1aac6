import Delivery
public import Wire

/// The shards of one node: their tables, and what the node is for each.
///
/// A shard is a map of rows in a total order of changes, led by the owner that the placement names (Docs/Cluster.md,
/// Replication). The node calls `handle`, `place`, `stored` and `write` as things happen and `endTurn` once at the end
/// of each turn; all rows of one turn belong to one batch.
public struct ShardSet: Sendable {
    /// A promise that is being written.
    struct PromiseUnderWay: Sendable {
        var batch: UInt64
        var shard: UInt16
        var epoch: UInt64
    }

    /// A change of a shard that is being written here.
    struct OwnChange: Sendable {
        var batch: UInt64
        var shard: UInt16
        var epoch: UInt64
        var count: UInt64
    }

    let settings: ShardSettings
    let me: NodeID
    /// The initial stream number. It is derived from the generation, so that acknowledgements meant for an earlier run
    /// do not match.
    private let firstStream: UInt64
    var shards = [HeldShard](repeating: HeldShard(), count: Int(Shard.registry) + 1)
    var peers: [ShardPeer] = []
    private var peerPlaces: [NodeID: Int] = [:]
    /// Stored rows that could not be read.
    private var spoilt: [(index: Int, kind: StoredKind, key: [UInt8])] = []
    /// Rows on their way here, by shard.
    var arrivals: [UInt16: RowsArrival] = [:]
    var stagedBytes = 0
    var promises = FIFO<PromiseUnderWay>()
    var ownChanges = FIFO<OwnChange>()
    var toCheck: [Int] = []
    var toEvaluate: [Int] = []
    var openProgress = Progress()
    /// A counter that supplies unique values for `sectionTurn`, `refusalTurn` and the serials of jobs.
    var serial: UInt64 = 0
    var retryAt: Int64 = .min
    var repeatAt: Int64 = .min
    var sweepAt: Int64 = .min
    /// The shard at which the sweep of tombstones resumes.
    var sweepPlace = 0
    var digestAt: Int64 = .min
    /// What happened since the start.
    public internal(set) var counters = ShardCounters()

    /// Makes the shards of a node, before what it has stored is restored. `generation` is the node's own: it tells the
    /// answers to this run from those to earlier ones.
    public init(settings: ShardSettings, me: NodeID, generation: UInt64) {
        self.settings = settings
        self.me = me
        firstStream = (generation & 0x7fff_ffff) << 32
    }

    // MARK: Start

    /// Loads a stored shard row or shard state, in any order. Returns false if the row is neither, or is corrupt.
    public mutating func restore(kind: StoredKind, key: [UInt8], value: [UInt8]) -> Bool {
        guard let (shard, rowKey) = StoredShard.split(key: key) else { return false }
        let index = Int(shard)
        if kind == .shardState {
            guard rowKey.isEmpty,
                let promised = StoredShard.readState(value, key: key, into: &shards[index].table)
            else {
                spoilt.append((index, kind, key))
                return false
            }
            shards[index].promised = promised
            return true
        }
        guard kind.rawValue < StoredKind.node.rawValue else { return false }
        guard let (version, value) = StoredShard.split(value: value, key: key) else {
            spoilt.append((index, kind, key))
            return false
        }
        shards[index].table.put(ShardTable.Name(kind: kind.rawValue, key: rowKey), version: version, value: value)
        shards[index].table.watermark = max(shards[index].table.watermark, version)
        return true
    }

    /// Ends loading and returns the writes that delete corrupt rows. A table that had such a row is not valid until
    /// another copy has replaced it.
    @discardableResult
    public mutating func finishRestore() -> [StoreWrite] {
        for index in shards.indices {
            shards[index].table.rebuildTombstones()
            if shards[index].table.validity == .fresh, shards[index].table.watermark != .zero {
                shards[index].table.validity = .invalid
            }
        }
        var writes: [StoreWrite] = []
        for (index, kind, key) in spoilt {
            // A corrupt state row means that the shard's promise is lost as well.
            let isWorse = kind == .shardState || shards[index].table.validity == .distrusted
            shards[index].table.validity = isWorse ? .distrusted : .spoilt
            writes.append(StoreWrite(kind: kind, key: key, value: nil))
        }
        for index in Set(spoilt.map(\.index)).sorted() { writes.append(stateRow(index)) }
        spoilt = []
        return writes
    }

    // MARK: Peers

    /// The index of a node in `peers`; adds the node if it is new.
    mutating func peer(_ node: NodeID) -> Int {
        if let place = peerPlaces[node] { return place }
        peers.append(ShardPeer(node: node, stream: firstStream))
        peerPlaces[node] = peers.count - 1
        return peers.count - 1
    }

    func knownPeer(_ node: NodeID) -> Int? { peerPlaces[node] }

    /// A peer has started again (a higher generation than before), or can be reached again: what it lacks is found out
    /// and sent. Lower generations than the known one are ignored.
    public mutating func peerChanged(_ node: NodeID, generation: UInt64, now: Int64) {
        let place = peer(node)
        guard generation >= peers[place].generation else { return }
        if generation > peers[place].generation {
            if peers[place].generation != 0 {
                forgetProgress(of: place)
                peers[place].restart(generation: generation)
            }
            peers[place].generation = generation
            peers[place].mayBeUnknown = true
        }
        peers[place].askDelay = 0
        peers[place].askAt = now
        retryAt = min(retryAt, now)
    }

    /// Forgets what a peer has acknowledged and drops its incoming transfers. The peer must report its watermarks
    /// again.
    mutating func forgetProgress(of place: Int) {
        for index in shards.indices where shards[index].stage != nil {
            guard let member = shards[index].members.place(of: place) else { continue }
            shards[index].members[member].state = .unknown
            shards[index].members[member].matched = 0
            shards[index].members[member].isReported = false
        }
        for (shard, arrival) in arrivals where arrival.peer == place { dropArrival(shard) }
    }

    mutating func dropArrival(_ shard: UInt16) {
        guard let arrival = arrivals.removeValue(forKey: shard) else { return }
        stagedBytes -= arrival.byteCount
    }

    // MARK: Rows of state

    /// The row that says what was promised and up to where the table is complete.
    func stateRow(_ index: Int) -> StoreWrite {
        let shard = UInt16(truncatingIfNeeded: index)
        let promised = settings.mutant == .promiseNotPersisted ? 0 : shards[index].promised
        let key = StoredShard.key(shard: shard, [])
        return StoreWrite(
            kind: .shardState, key: key,
            value: StoredShard.state(promised: promised, table: shards[index].table, key: key))
    }

    // MARK: End of a turn

    /// Opens epochs and sends the messages queued for each peer. Must be called at the end of each turn, with the batch
    /// that the turn's rows belong to.
    public mutating func endTurn(batch: UInt64, now: Int64, into effects: inout [ShardEffect]) {
        evaluateAll(batch: batch, now: now, into: &effects)
        checkAll(into: &effects)
        for place in peers.indices {
            flushCopies(place, now: now, into: &effects)
            flushAnswers(place, into: &effects)
            flushQuestions(place, now: now, into: &effects)
            pump(place, now: now, into: &effects)
        }
        checkAll(into: &effects)
        flushProgress(into: &effects)
    }
}
