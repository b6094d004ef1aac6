package import Wire

/// The state of consensus, for diagnostics.
package struct ConsensusDump: Hashable, Sendable {
    /// What the leader knows of another member.
    package struct Peer: Hashable, Sendable {
        /// The member's ID.
        package var node: NodeID
        /// The index up to which the member has stored the log durably.
        package var matched: UInt64
        /// The index of the next entry to send.
        package var next: UInt64
        /// Whether entries are sent without waiting for each answer.
        package var isStreaming: Bool
        /// The progress of its snapshot transfer; nil when it needs none.
        package var snapshot: Snapshot?
        /// The age of the last heartbeat that it answered, in milliseconds; nil if it answered none in this term.
        package var silentMilliseconds: Int64?
    }

    /// How far a snapshot has come.
    package struct Snapshot: Hashable, Sendable {
        /// Bytes that have arrived.
        package var taken: Int
        /// Bytes in all.
        package var bytes: Int
    }

    /// This node's role.
    package var role: ConsensusRole
    /// The current term.
    package var term: UInt64
    /// The leader, if one is known.
    package var leader: NodeID?
    /// Whether this node is certainly the only leader.
    package var hasQuorum: Bool
    /// Index up to which the log is committed.
    package var committed: UInt64
    /// Index of the last entry.
    package var lastIndex: UInt64
    /// Index of the snapshot; 0: none.
    package var snapshotIndex: UInt64
    /// Payload bytes that are not in the snapshot.
    package var logBytes: Int
    /// Voters and learners.
    package var voters: VoterSet
    /// Whether that set is committed.
    package var votersAreCommitted: Bool
    /// Whether it gives no vote because its log was damaged.
    package var isDamaged: Bool
    /// The other members, sorted; empty unless it leads.
    package var peers: [Peer]
    /// Event counts since the process started.
    package var counters: ConsensusCounters
}

extension Consensus {
    /// The state at `now`, for diagnostics.
    package func dump(now: Int64) -> ConsensusDump {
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
