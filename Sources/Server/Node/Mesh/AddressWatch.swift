internal import Wire

/// Finds addresses that do not lead to their node. Replies travel on connections of their own, so such a node is heard
/// but never answers. A run that has answered once is not reported: its address is right, and the network has failed.
///
/// Times are in milliseconds since boot.
struct AddressWatch {
    private struct Peer {
        let member: Member
        let firstPingAt: Int64
        /// The latest pings to its own address; nil once it has answered one.
        var unanswered: [UInt32]? = []
        var heardAt: Int64 = .min
        var hasAddressedUs: Bool = false
    }

    private static let pingsMin: Int = 3
    private static let pingsKept: Int = 16
    private static let patienceMilliseconds: Int64 = 5_000
    /// Longer than the pause between two messages to a member that counts as dead.
    private static let memoryMilliseconds: Int64 = 25_000
    /// Longer than a node with a new disk waits for its former identity to be declared dead.
    private static let ownPatienceMilliseconds: Int64 = 10_000

    private var peers: [NodeID: Peer] = [:]
    private var wasAddressed: Bool = false
    private var connectedSince: Int64?

    /// Records a ping to the address that `member` advertises.
    mutating func pinged(_ member: Member, sequence: UInt32, now: Int64) {
        if peers[member.id]?.member.incarnation.generation != member.incarnation.generation {
            peers = peers.filter { $0.value.member.name != member.name }
            peers[member.id] = Peer(member: member, firstPingAt: now)
        }
        guard let earlier = peers[member.id]?.unanswered else { return }
        peers[member.id]?.unanswered = earlier.suffix(Self.pingsKept) + [sequence]
    }

    /// Records a frame. `ack` is the number of the ping that it answers.
    mutating func noteReceived(_ header: MeshHeader, isForUs: Bool, ack: UInt32?, now: Int64) {
        if isForUs { wasAddressed = true }
        guard var peer = peers[header.sender], let unanswered = peer.unanswered,
            peer.member.incarnation.generation == header.generation
        else { return }
        peer.heardAt = now
        if isForUs { peer.hasAddressedUs = true }
        if let ack, unanswered.contains(ack) { peer.unanswered = nil }
        peers[header.sender] = peer
    }

    /// Forgets silent nodes that are no members any more. Call it every few seconds.
    mutating func sweep(isConnectedToSeed: Bool, now: Int64, isMember: (NodeID) -> Bool) {
        connectedSince = isConnectedToSeed ? connectedSince ?? now : nil
        peers = peers.filter { isMember($0.key) || $0.value.heardAt > now - Self.memoryMilliseconds }
    }

    /// Whether seeds accept this node's connections, but none has ever replied to it.
    func isOwnAddressWrong(now: Int64) -> Bool {
        !wasAddressed && now - (connectedSince ?? now) >= Self.ownPatienceMilliseconds
    }

    func misaddressedPeers(now: Int64, isConnected: (String) -> Bool) -> [Member] {
        peers.values.filter { peer in
            let isRunning: Bool =
                peer.heardAt >= max(peer.firstPingAt + Self.patienceMilliseconds, now - Self.memoryMilliseconds)
            // Otherwise the pings may arrive, and the answers go astray because this node's own address is wrong.
            let isToBlame: Bool = peer.hasAddressedUs || !isConnected(peer.member.name)
            return isRunning && isToBlame && peer.unanswered?.count ?? 0 >= Self.pingsMin
        }.map(\.member).sorted { $0.name < $1.name }
    }
}
