import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonPrimitives
import Wire

/// Decides which peers may lead the log, give the coordinator's orders or judge this node's data directory.
final class PeerTrust {
    private let membership: Membership
    private let log: ClusterLog

    private var peerFilter = RaftPeerFilter(names: [], now: .zero)

    init(_ membership: Membership, _ log: ClusterLog) {
        self.membership = membership
        self.log = log
    }

    /// When a leader was last known.
    var ledAt: BootTime { peerFilter.ledAt }

    /// Sets the names of the configured voters, when the node joins its cluster.
    func begin(voters: [String], now: BootTime) { peerFilter = RaftPeerFilter(names: voters, now: now) }

    /// Updates `ledAt` to `now` if this node knows a Raft leader.
    func watchLeader(now: BootTime) {
        if log.consensus?.leader != nil { peerFilter.noteLeader(now: now) }
    }

    /// Whether to accept a consensus message from this sender.
    func accepts(_ message: ConsensusMessage, from node: NodeID, now: BootTime) -> Bool {
        guard let consensus = log.consensus else { return false }
        let raftPeer = raftPeer(node)
        let isRecovered = isRecovered
        return peerFilter.accepts(message, from: raftPeer, consensus: consensus, isRecovered: isRecovered, now: now)
    }

    /// Whether to accept a node as the coordinator: it is the known leader or, if there is none, it could lead.
    func mayCoordinate(_ node: NodeID, _ now: Moment) -> Bool {
        log.consensus?.leader.map { $0 == node } ?? speaksForLog(node, now: now.boot)
    }

    /// Whether to trust a peer's report on this node's data directory. With a single voter, any node that was not
    /// removed is trusted, since only non-voters can check that voter.
    func knowsDirectories(_ node: NodeID, now: BootTime) -> Bool {
        speaksForLog(node, now: now) || log.voters.count == 1 && log.state.members[node]?.isRemoved != true
    }

    /// Whether the message is from a superseded run of the sender, or from a duplicate process that is kept waiting.
    func isOutdated(_ header: MeshHeader) -> Bool {
        guard let known = membership.row(header.sender)?.member.incarnation.generation else {
            return false
        }
        return header.generation < known || membership.isWaiting(header.sender, generation: header.generation)
    }

    /// A node's name, taken from the log or the bootstrap configuration if possible and otherwise from gossip.
    func knownName(of id: NodeID) -> String? {
        log.state.members[id]?.member.name ?? log.bootstrapConfig?.voters.first { $0.id == id }?.name
            ?? membership.row(id)?.member.name
    }

    /// Whether a node could legitimately lead the coordinator's log.
    private func speaksForLog(_ node: NodeID, now: BootTime) -> Bool {
        guard let consensus = log.consensus else { return false }
        return peerFilter.mayLead(raftPeer(node), consensus: consensus, now: now)
    }

    private func raftPeer(_ node: NodeID) -> RaftPeerFilter.RaftPeer {
        RaftPeerFilter.RaftPeer(
            node: node, name: knownName(of: node), isRemoved: log.state.members[node]?.isRemoved == true)
    }

    private var isRecovered: Bool { log.state.members[ShardEntry.lost] != nil }
}
