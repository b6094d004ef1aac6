import CarillonActivityTypes
import CarillonCoordination
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import Wire

/// Carries a message of one owner, such as that of a split activity to a partition, to the owner of a shard.
final class PartitionTransport {
    private let me: NodeID
    private let owner: OwnerCore
    private let membership: Membership
    private let log: ClusterLog
    private let peers: PeerSender

    /// The owners, and the log index at which they were listed.
    private var listed: (index: UInt64, owners: OwnerDirectory)?

    init(_ me: NodeID, _ owner: OwnerCore, _ membership: Membership, _ log: ClusterLog, _ peers: PeerSender) {
        self.me = me
        self.owner = owner
        self.membership = membership
        self.log = log
        self.peers = peers
        owner.shardsByOwner = { [unowned log] in
            let placed: [UInt16] = (0..<Shard.count).filter { log.state.placement.owner(of: $0) != nil }
            return Dictionary(grouping: placed) { log.state.placement.owner(of: $0) ?? .none }
                .sorted { $0.key < $1.key }.map(\.value)
        }
        owner.findOwners { [weak self] in self?.owners() ?? OwnerDirectory() }
    }

    private func owners() -> OwnerDirectory {
        if let listed, listed.index == log.stateIndex { return listed.owners }
        var all: [OwnerAddress] = []
        for shard in 0..<Shard.count {
            guard let node = log.state.placement.owner(of: shard), !all.contains(where: { $0.node == node }) else {
                continue
            }
            all.append(OwnerAddress(node: node, shard: shard))
        }
        let owners = OwnerDirectory(own: all.first { $0.node == me }, others: all.filter { $0.node != me })
        listed = (log.stateIndex, owners)
        return owners
    }

    func send(_ body: [UInt8], to shard: UInt16, isRelayed: Bool, now: Moment) {
        guard let target = log.state.placement.owner(of: shard) else { return }
        guard target != me else { return owner.handle(.partitionMessage(body), now: now) }
        let relay: NodeID? = isRelayed ? third(besides: target, now: now) : nil
        peers.replicate(
            .partition(shard: shard, wantsRelay: relay != nil, body: body), to: relay ?? target, isAfterStored: false)
    }

    func receive(_ body: [UInt8], for shard: UInt16, wantsRelay: Bool, now: Moment) {
        guard wantsRelay else { return owner.handle(.partitionMessage(body), now: now) }
        send(body, to: shard, isRelayed: false, now: now)
    }

    /// Picks a living node other than this one and `target` to relay through; nil if there is none. The coordinator is
    /// preferred, because it reaches every owner that has a lease.
    private func third(besides target: NodeID, now: Moment) -> NodeID? {
        let others: [NodeID] = log.state.present.map(\.member.id).filter {
            $0 != me && $0 != target && membership.row($0)?.state == .alive
        }
        guard !others.isEmpty else { return nil }
        return others.first { $0 == log.coordinatorID }
            ?? others[Int(now.boot.milliseconds.magnitude / 1_000) % others.count]
    }
}
