public import Wire

/// The state of consensus, for diagnostics.
public struct ConsensusDump: Hashable, Sendable {
    /// What the leader knows of another member.
    public struct Peer: Hashable, Sendable {
        /// The member's ID.
        public var node: NodeID
        /// The index up to which the member has stored the log durably.
        public var matched: UInt64
        /// The index of the next entry to send.
        public var next: UInt64
        /// Whether entries are sent without waiting for each answer.
        public var isStreaming: Bool
        /// The progress of its snapshot transfer; nil when it needs none.
        public var snapshot: Snapshot?
        /// The age of the last heartbeat that it answered, in milliseconds; nil if it answered none in this term.
        public var silentMilliseconds: Int64?
    }

    /// How far a snapshot has come.
    public struct Snapshot: Hashable, Sendable {
        /// Bytes that have arrived.
        public var taken: Int
        /// Bytes in all.
        public var bytes: Int
    }

    /// This node's role.
    public var role: ConsensusRole
    /// The current term.
    public var term: UInt64
    /// The leader, if one is known.
    public var leader: NodeID?
    /// Whether this node is certainly the only leader.
    public var hasQuorum: Bool
    /// Index up to which the log is committed.
    public var committed: UInt64
    /// Index of the last entry.
    public var lastIndex: UInt64
    /// Index of the snapshot; 0: none.
    public var snapshotIndex: UInt64
    /// Payload bytes that are not in the snapshot.
    public var logBytes: Int
    /// Voters and learners.
    public var voters: VoterSet
    /// Whether that set is committed.
    public var votersAreCommitted: Bool
    /// Whether it gives no vote because its log was damaged.
    public var isDamaged: Bool
    /// The other members, sorted; empty unless it leads.
    public var peers: [Peer]
    /// Event counts since the process started.
    public var counters: ConsensusCounters
}

extension Consensus {
    /// The state at `now`, for diagnostics.
    public func dump(now: Int64) -> ConsensusDump {
        ConsensusDump(
            role: role, term: ballot.term, leader: leader, hasQuorum: hasQuorum(now: now), committed: committed,
            lastIndex: log.lastIndex, snapshotIndex: snapshot?.index ?? 0, logBytes: logBytes, voters: configuration,
            votersAreCommitted: votersAreCommitted, isDamaged: isDamaged,
            peers: peers.sorted { $0.key < $1.key }.map { Self.describe($0.key, $0.value, now) }, counters: counters)
    }

    private static func describe(_ node: NodeID, _ peer: ConsensusPeer, _ now: Int64) -> ConsensusDump.Peer {
        ConsensusDump.Peer(
            node: node, matched: peer.matched, next: peer.next, isStreaming: peer.mode == .streaming,
            snapshot: peer.snapshot.map { .init(taken: peer.snapshotOffset, bytes: $0.state.count) },
            silentMilliseconds: peer.heardAt.map { now - $0 })
    }
}
