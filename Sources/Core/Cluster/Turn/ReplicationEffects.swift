import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Wire

/// Carries out the effects of `ShardSet`: writes, messages to replicas, commits, and shards that this node starts or
/// stops serving.
final class ReplicationEffects {
    private let owner: OwnerCore
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let directory: DataDirectory
    private let bridge: OwnerBridge
    private let loader: ShardLoadQueue
    private let failover: Failover

    init(
        _ owner: OwnerCore, _ shards: ShardSet, _ log: ClusterLog, _ outbox: Outbox, _ peers: PeerSender,
        _ directory: DataDirectory, _ bridge: OwnerBridge, _ loader: ShardLoadQueue, _ failover: Failover
    ) {
        self.owner = owner
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.directory = directory
        self.bridge = bridge
        self.loader = loader
        self.failover = failover
    }

    func settleShards(now: Moment) {
        let wanted = shards.takeEffects()
        var gone: [UInt16] = []
        for effect in wanted {
            switch effect {
            case .store(let writes): outbox.write(writes)
            // The responses would be ignored too. `ShardSet` repeats a request that got none.
            case .send where !directory.isConfirmed, .sendAfterStored where !directory.isConfirmed: break
            case .send(let message, let node): peers.replicate(message, to: node, isAfterStored: false)
            case .sendAfterStored(let message, let node):
                peers.replicate(message, to: node, isAfterStored: true)
            case .committed(let shard, let batch):
                owner.handle(.committed(shard: shard, upTo: batch), now: now)
            case .activated(let shard, _): loader.activate(shard)
            case .renewed(let shard):
                failover.noteRenewed(shard)
                owner.renew(
                    shard, epoch: log.state.placement[shard].epoch,
                    replicaCount: log.state.placement[shard].replicasNeeded)
            case .deactivated(let shard):
                gone.append(shard)
                loader.deactivate(shard)
            case .registryChanged(let rows, let isWhole):
                if gone.contains(Shard.registry) {
                    // Relinquish the registry first: `OwnerCore` ignores observed changes while it still owns it.
                    letGo(gone, now: now)
                    gone = []
                }
                owner.observe(registry: rows.map(\.content), isWhole: isWhole)
            case .progress(let progress): peers.tellCoordinator(.progress(progress))
            case .waiting(let items): peers.tellCoordinator(.waiting(items))
            case .notice(let notice): outbox.emit(.clusterNotice(notice))
            }
        }
        bridge.translateOwner(now: now)
        if !gone.isEmpty { letGo(gone, now: now) }
    }

    private func letGo(_ gone: [UInt16], now: Moment) {
        outbox.counters.letGo += UInt64(gone.count)
        outbox.emit(.clusterNotice(.letGo(shards: gone.count)))
        owner.handoff.relinquish(gone)
        if gone.contains(Shard.registry) { loader.revertRegistry() }
        bridge.translateOwner(now: now)
    }
}
