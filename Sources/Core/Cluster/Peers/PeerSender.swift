import CarillonConsensus
import CarillonCoreTypes
import CarillonMembership
import Wire

/// Addresses messages to other nodes, and queues those that this node sends to itself.
final class PeerSender {
    private let me: NodeID
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox

    /// The control messages that this node has sent to itself and not handled yet.
    private var loopback: [ControlMessage] = []

    init(_ me: NodeID, _ membership: Membership, _ log: ClusterLog, _ outbox: Outbox) {
        self.me = me
        self.membership = membership
        self.log = log
        self.outbox = outbox
    }

    var hasLoopback: Bool { !loopback.isEmpty }

    func takeLoopback() -> [ControlMessage] {
        defer { loopback = [] }
        return loopback
    }

    /// Sends on the control plane, or through `loopback` to this node itself. Nothing leaves the node before its
    /// generation is durable.
    func send(_ message: ControlMessage, to node: NodeID) {
        if let effect = outgoing(message, to: node) { outbox.emit(effect) }
    }

    func sendAfterStored(_ message: ControlMessage, to node: NodeID) {
        if let effect = outgoing(message, to: node) { outbox.emitWhenDurable(effect) }
    }

    func tellCoordinator(_ message: CoordinationMessage) {
        guard let leader = log.consensus?.leader else { return }
        send(.coordination(message), to: leader)
    }

    func replicate(_ message: ReplicationMessage, to node: NodeID, isAfterStored: Bool) {
        guard outbox.disk.durableBatch > 0 else { return }
        guard let member = membership.row(node)?.member else { return outbox.counters.unaddressable += 1 }
        guard !isTooOld(member) else { return }
        let effect = NodeEffect.sendReplication(message, to: member)
        if isAfterStored { outbox.emitWhenDurable(effect) } else { outbox.emit(effect) }
    }

    private func outgoing(_ message: ControlMessage, to node: NodeID) -> NodeEffect? {
        if node == me {
            loopback.append(message)
            return nil
        }
        guard outbox.disk.durableBatch > 0 else { return nil }
        guard let member = membership.row(node)?.member else {
            outbox.counters.unaddressable += 1
            return nil
        }
        return isTooOld(member) ? nil : .sendControl(message, to: .member(member))
    }

    /// Whether this node refuses the member's frames, and knows it only from gossip. It must not hear from this node
    /// either: as a coordinator it would grant leases that never arrive, and leave shards here that nobody serves.
    private func isTooOld(_ member: Member) -> Bool {
        member.minor < MeshHeader.previousMinor && FeatureLevel(meshMinor: member.minor) < log.floor
    }
}
