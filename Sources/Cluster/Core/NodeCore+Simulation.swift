public import Delivery
public import Wire

/// Exposes internal state, so that the simulation can check a node without relying on its messages. Nothing else uses
/// it.
extension NodeCore {
    // MARK: The coordinator's log

    /// Whether this node leads the log.
    public var isLeader: Bool { consensus?.role == .leader }

    /// The entry of the log at an index, committed or not; nil outside of what is kept in memory.
    public func logEntry(at index: UInt64) -> LogEntry? { consensus?.log.entry(at: index) }

    /// The term of the entry at an index, that of the newest snapshot's last one included; nil when it is not known.
    public func logTerm(at index: UInt64) -> UInt64? { consensus?.log.term(at: index) }

    /// Index of the last entry, committed or not.
    public var lastLogIndex: UInt64 { consensus?.lastIndex ?? 0 }

    /// The newest committed set of voters and all later ones, with their log indices. Any of them may be in force after
    /// a change of leader.
    public var possibleVoters: [(index: UInt64, voters: [NodeID])] {
        guard let consensus else { return [] }
        let first = consensus.configurations.lastIndex { $0.index <= consensus.committed } ?? 0
        return consensus.configurations[first...].map { ($0.index, $0.set.voters) }
    }

    // MARK: Lease

    /// Whether this node has a lease by what its clocks show.
    public func hasLease(now: Moment) -> Bool { maySend(now: now) }

    // MARK: Placement

    /// The members that this node's plan counts on for copies; empty on a node that does not coordinate.
    public var placementCandidates: [NodeID] { coordinator?.candidates.map(\.id) ?? [] }

    /// Whether this node coordinates and found nothing to do when it last looked at all shards.
    public var isPlacementAtRest: Bool { coordinator?.scanned != nil }

    // MARK: Shards

    /// The version up to which this node's copy of a shard is complete.
    public func watermark(of shard: UInt16) -> ShardVersion { shards?.watermark(shard) ?? .zero }

    /// The epoch that this node opened for a shard, and the last version before it; nil unless the shard is open here.
    public func opened(_ shard: UInt16) -> (epoch: UInt64, base: ShardVersion)? { shards?.opened(shard) }

    /// The epoch below which this node refuses a shard's copies.
    public func promised(of shard: UInt16) -> UInt64 { shards?.shards[Int(shard)].promised ?? 0 }

    /// Whether this node keeps the shard while it opens the next epoch.
    public func isRenewing(_ shard: UInt16) -> Bool { shards?.isRenewing(shard) ?? false }

    /// The version up to which this node has dropped a shard's tombstones.
    public func purged(of shard: UInt16) -> ShardVersion { shards?.purged(shard) ?? .zero }

    /// The newest version of an owned shard that this node considers committed; zero when there is none.
    public func committed(of shard: UInt16) -> ShardVersion { shards?.committed(shard) ?? .zero }
}

extension NodeCore {
    /// The offers that wait for a commit of the shard before they go to their lanes.
    public func heldOffers(of shard: UInt16) -> [(item: PushItem, destinations: [Destination])] {
        owner.gate.effects(of: shard).compactMap { if case .offer(let item, let to) = $0 { (item, to) } else { nil } }
    }

    /// The token that this node would use for a device.
    public func deviceToken(of name: DeviceName, _ kind: Destination.Kind, attributesType: [UInt8]) -> Destination? {
        owner.deviceTable.token(of: name, kind, attributesType)?.destination
    }
}

extension StoredLog {
    /// Which entry a row of the log holds, or a snapshot ends with: its index and term; nil for rows of other kinds and
    /// damaged ones. Does not look at the checksum.
    public static func place(kind: StoredKind, key: [UInt8], value: [UInt8]) -> (index: UInt64, term: UInt64)? {
        guard kind == .logEntry || kind == .logSnapshot else { return nil }
        var index = ConsensusRows.index(ofKey: key)
        var term: UInt64 = 0
        let isRead = Coder.decode(value) { coder in
            coder.version(ConsensusRows.layoutVersion)
            if kind == .logSnapshot { index = coder.read() as UInt64 }
            coder.field(&term)
            coder.skipRest()
        }
        return isRead ? index.map { ($0, term) } : nil
    }
}

extension NodeCore {
    /// How many shards have rows of a kind that this program cannot keep.
    public var shardsTooNew: Int { shards?.tooNewCount ?? 0 }
}
