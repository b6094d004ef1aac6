import CarillonMembership
import CarillonPrimitives
import Wire

/// Bounds the age of the peers' data messages without trusting their clocks.
///
/// A probe's number is the time at which it was sent. The response travels in the same stream as the peer's other
/// messages, so any message that arrives after the response was sent after that time. Nothing else is proof: even a
/// newly connected peer may have sent its messages long before.
struct MessageAges: Sendable {
    private struct Peer {
        /// The generation of the peer's run that last responded to a probe; 0 if none has.
        var generation: UInt64 = 0
        /// A time before which no message that now arrives from that `generation`, or a later one, can have been sent.
        var sentAfter: BootTime
        var probeAt = BootTime.distantPast
    }

    /// The age above which a forwarded request may be outdated, in milliseconds. Its caller may retry through another
    /// node after 3 s (Docs/Protocol/Producer.md, section 7).
    private static let outdatedMilliseconds: Int64 = 2_500
    private static let probeMilliseconds: Int64 = 20

    /// When this run began. Requests are addressed to a run, so none is older.
    private let startedAt: BootTime
    private var peers: [NodeID: Peer] = [:]

    init(startedAt: BootTime) { self.startedAt = startedAt }

    /// Whether a message that arrives now may be older than `outdatedMilliseconds`, or comes from a superseded run.
    func mayBeOutdated(_ header: MeshHeader, now: BootTime) -> Bool {
        age(header, now: now) > Self.outdatedMilliseconds
    }

    /// The most that a message which arrives now can have been on its way. One of a superseded run counts as outdated.
    func age(_ header: MeshHeader, now: BootTime) -> Int64 {
        let peer: Peer = peers[header.sender] ?? Peer(sentAfter: startedAt)
        return header.generation < peer.generation ? Self.outdatedMilliseconds + 1 : now - peer.sentAfter
    }

    /// A time such that all messages which `node` sent before it have arrived or are lost; nil until `node` has
    /// responded to a probe.
    private func heardUntil(_ node: NodeID) -> BootTime? {
        peers[node].flatMap { $0.generation > 0 ? $0.sentAfter : nil }
    }

    mutating func answered(_ number: UInt64, header: MeshHeader, now: BootTime) {
        guard number <= now.milliseconds else { return }
        let known = heardUntil(header.sender) ?? startedAt
        peers[header.sender] = Peer(
            generation: header.generation, sentAfter: max(known, BootTime(milliseconds: Int64(number))))
    }

    /// Returns true if the sender should be probed at once, because its messages may be outdated. That lets a peer that
    /// has just returned prove its requests recent. It returns true at most once per `probeMilliseconds` for a peer.
    mutating func claimProbe(_ header: MeshHeader, now: BootTime) -> Bool {
        guard mayBeOutdated(header, now: now), now >= peers[header.sender]?.probeAt ?? .distantPast else {
            return false
        }
        peers[header.sender, default: Peer(sentAfter: startedAt)].probeAt = now + Self.probeMilliseconds
        return true
    }

    /// Forgets the peers that are not in `members` and have answered no probe within `outdatedMilliseconds`.
    mutating func keep(_ members: Set<NodeID>, now: BootTime) {
        peers = peers.filter { members.contains($0.key) || now - $0.value.sentAfter <= Self.outdatedMilliseconds }
    }
}
