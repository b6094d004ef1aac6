import CarillonCoordination
import CarillonMembership
import CarillonPrimitives
import Wire

/// Keeps the `OutlineTable` current. Nodes that agree send nothing for it.
///
/// It needs no timer: gossip and leases bring further headers, and each one repeats a question that was lost.
final class OutlineExchange {
    private struct Verdict {
        let stateIndex: UInt64
        /// The members without an outline, and those of them that are down and so have no say.
        let unknown: [NodeID]
        let absent: [NodeID]
        let outliers: [NodeID: [String]]
        let ownGaps: [String]
    }

    private static let repeatMilliseconds: Int64 = 200

    private let membership: Membership
    private let log: ClusterLog
    private let peers: PeerSender
    private var table: OutlineTable { didSet { cached = nil } }
    private var cached: Verdict?
    private var askedAt: [NodeID: BootTime] = [:]

    init(_ own: SettingsOutline, _ me: NodeID, _ membership: Membership, _ log: ClusterLog, _ peers: PeerSender) {
        self.membership = membership
        self.log = log
        self.peers = peers
        table = OutlineTable(me: me, own: own)
    }

    var ownDigest: UInt32 { table.ownDigest }
    var outliers: [NodeID: [String]] { verdict.outliers }
    var ownGaps: [String] { verdict.ownGaps }

    func reload(_ outline: SettingsOutline) { table.reload(outline) }

    /// Compares the digest of a control message that a current process of this cluster has sent.
    func compare(_ header: MeshHeader, now: BootTime) {
        guard !table.isCurrent(header), isKnown(header.sender) else { return }
        if header.outlineDigest == ownDigest { return record(table.own, header) }
        askedAt = askedAt.filter { now - $0.value < Self.repeatMilliseconds }
        guard askedAt[header.sender] == nil else { return }
        askedAt[header.sender] = now
        peers.send(.coordination(.outline(table.own, wantsReply: true)), to: header.sender)
    }

    func receive(_ outline: SettingsOutline, wantsReply: Bool, _ header: MeshHeader) {
        record(outline, header)
        if wantsReply { peers.send(.coordination(.outline(table.own, wantsReply: false)), to: header.sender) }
    }

    private func record(_ outline: SettingsOutline, _ header: MeshHeader) {
        table.record(outline, of: header.sender, generation: header.generation)
        table.removePeers { !isKnown($0) }
    }

    private func isKnown(_ node: NodeID) -> Bool { log.isPresent(node) || membership.row(node) != nil }

    private func isDown(_ node: NodeID) -> Bool { ![.alive, .suspect].contains(membership.row(node)?.state) }

    private var verdict: Verdict {
        if let cached, cached.stateIndex == log.stateIndex, cached.absent == cached.unknown.filter(isDown) {
            return cached
        }
        let members: [NodeID] = log.state.present.map(\.member.id)
        let unknown: [NodeID] = members.filter { !table.knows($0) }
        let absent: [NodeID] = unknown.filter(isDown)
        let verdict = Verdict(
            stateIndex: log.stateIndex, unknown: unknown, absent: absent,
            outliers: table.outliers(among: members.filter { !absent.contains($0) }),
            ownGaps: table.ownGaps(to: members))
        cached = verdict
        return verdict
    }
}
