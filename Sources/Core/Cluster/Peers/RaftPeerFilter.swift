import CarillonConsensus
import CarillonPrimitives
import Wire

/// Decides whose consensus messages a node accepts. A follower at once appends and commits what the leader of a higher
/// term sends, so only nodes that may lead are trusted. Otherwise any node's key would control the whole cluster.
/// Docs/Security.md describes what a voter's key can still do.
struct RaftPeerFilter: Sendable {
    /// What this node knows about the sender of a message.
    struct RaftPeer: Sendable {
        var node: NodeID
        /// The name in the sender's certificate.
        var name: String?
        /// The log says that it was removed for good.
        var isRemoved: Bool
    }

    /// How long a node with a non-empty log goes without a leader before it accepts any member as one. Its log may be
    /// too old to name any current voter, and votes are not signed, so it cannot tell voters from other members.
    static let timeoutMilliseconds: Int64 = 30_000
    /// How long a node with an empty log goes without a leader before it accepts any member as one. It is shorter than
    /// `timeoutMilliseconds`, because such a node has nothing to lose.
    static let newcomerMilliseconds: Int64 = 3_000
    /// The minimum interval at which a non-voter may report a later term than the leader's. A former voter may really
    /// know such a term, and the leader then has to move above it.
    static let laterTermMilliseconds: Int64 = 60_000

    /// The configured voters, trusted whatever the local log says. They are matched by name because a voter gets a new
    /// ID when its disk is replaced.
    private let names: Set<String>
    /// When this node last knew of a leader.
    private(set) var ledAt: BootTime
    private var laterTermAt: [NodeID: BootTime] = [:]

    init(names: [String], now: BootTime) {
        self.names = Set(names)
        ledAt = now
    }

    /// Records that there is a leader, possibly this node. Call it before a consensus tick can time the leader out.
    mutating func noteLeader(now: BootTime) { ledAt = now }

    /// Whether to accept a message. `isRecovered` means that an operator made this node the only voter. It then listens
    /// to non-voters, so that it can yield to another node that was also recovered.
    mutating func accepts(
        _ message: ConsensusMessage, from raftPeer: RaftPeer, consensus: Consensus, isRecovered: Bool, now: BootTime
    ) -> Bool {
        guard !raftPeer.isRemoved else { return false }
        if mayLead(raftPeer, consensus: consensus, now: now) { return true }
        switch message {
        case .append, .snapshot, .voteRequest, .transfer:
            return isRecovered && consensus.voters.voters == [consensus.me]
        // Consensus itself ignores votes from non-voters.
        case .vote: return true
        case .appended(let term, _, _, _, _), .snapshotTaken(let term, _, _):
            return term <= consensus.term || allowLaterTerm(from: raftPeer.node, now: now)
        }
    }

    /// Whether the sender could be a legitimate leader, as far as this node can tell.
    func mayLead(_ raftPeer: RaftPeer, consensus: Consensus, now: BootTime) -> Bool {
        guard !raftPeer.isRemoved else { return false }
        if consensus.leader == raftPeer.node || consensus.mayVote(raftPeer.node) { return true }
        if let name = raftPeer.name, names.contains(name) { return true }
        let timeout = consensus.lastIndex == 0 ? Self.newcomerMilliseconds : Self.timeoutMilliseconds
        return consensus.leader == nil && now - ledAt >= timeout
    }

    /// Whether to accept a non-voter's report of a later term, which each node may make once in
    /// `laterTermMilliseconds`. Records the report if so.
    private mutating func allowLaterTerm(from node: NodeID, now: BootTime) -> Bool {
        if let last = laterTermAt[node], now - last < Self.laterTermMilliseconds { return false }
        laterTermAt = laterTermAt.filter { now - $0.value < Self.laterTermMilliseconds }
        laterTermAt[node] = now
        return true
    }
}
