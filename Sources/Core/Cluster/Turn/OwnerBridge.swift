import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import LiveActivity
import Wire

/// Connects `OwnerCore`, which knows nothing of the cluster, to replication, peers and the outbox.
final class OwnerBridge {
    private let settings: NodeCoreSettings
    private let owner: OwnerCore
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let transport: PartitionTransport

    /// A reused buffer for the owner's effects.
    private var ownerEffects: [OwnerEffect] = []

    init(
        _ settings: NodeCoreSettings, _ owner: OwnerCore, _ shards: ShardSet, _ log: ClusterLog, _ outbox: Outbox,
        _ peers: PeerSender, _ transport: PartitionTransport
    ) {
        self.transport = transport
        self.settings = settings
        self.owner = owner
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.peers = peers
    }

    /// Passes an input to `OwnerCore` and carries out its effects.
    func tellOwner(_ input: OwnerInput, now: Moment) {
        owner.handle(input, now: now)
        translateOwner(now: now)
    }

    func refuseMoved(_ origin: UInt64, now: Moment) {
        owner.refuseMoved(origin)
        translateOwner(now: now)
    }

    /// Gives `OwnerCore` and `Disk` the same open batch number, so that changes name the batch that stores their rows.
    func alignBatches() {
        let batch = max(outbox.disk.openBatch, owner.batchNumber)
        outbox.open(batch: batch)
        owner.raiseBatchNumber(to: batch)
    }

    /// Carries out the effects of `OwnerCore`. Its writes go to `ShardSet`, which versions, stores and replicates them.
    func translateOwner(now: Moment) {
        guard !owner.effects.isEmpty else { return }
        var wanted: [OwnerEffect] = []
        swap(&wanted, &ownerEffects)
        owner.takeEffects(into: &wanted)
        defer { ownerEffects = wanted }
        wanted.drain { effect in
            switch effect {
            case .write(let writes, let batch):
                assert(writes.isEmpty || !log.isBelowFloor, "the owner writes rows below the floor")
                shards.write(writes, batch: batch, now: now.boot)
            case .reply(let origin, let reply): outbox.emit(.reply(origin: origin, reply))
            case .receipt(let receipt): outbox.emit(.receipt(receipt))
            case .offer(let item, let destinations): outbox.emit(.offer(item, destinations))
            case .withdraw where settings.mutant.injectsBug(.lanesKeepMovedShards): break
            case .withdraw(let keyHandles): outbox.emit(.withdraw(keyHandles: keyHandles))
            case .notice(let notice): outbox.emit(.notice(notice))
            case .stage(let id, let stage): outbox.emit(.stage(id, stage))
            case .partitionMessage(let body, let shard, let isRelayed):
                transport.send(body, to: shard, isRelayed: isRelayed, now: now)
            case .channelLost(let key): peers.tellCoordinator(.channelLost(name: Array(key.nameBytes)))
            case .channelOver(let key): peers.tellCoordinator(.channelOver(name: Array(key.nameBytes)))
            case .channelWanted(let key, let policy, let producer):
                peers.tellCoordinator(
                    .channelWanted(
                        name: Array(key.nameBytes), storesMessage: policy == .mostRecent, producer: producer.name,
                        channelsMax: UInt32(clamping: producer.channelsMax), rank: producer.rank))
            case .channelUnwanted(let key): peers.tellCoordinator(.channelUnwanted(name: Array(key.nameBytes)))
            case .channelSender(let key, let sender):
                peers.tellCoordinator(.channelSender(name: Array(key.nameBytes), sender))
            case .deviceTokenRefused(let destination, let fault):
                tellRegistry(of: destination) {
                    .tokenRefused(kind: $0, app: $1, address: $2, fault: fault?.rawValue ?? 0)
                }
            case .deviceTokenUsed(let destination):
                tellRegistry(of: destination) { .tokenUsed(kind: $0, app: $1, address: $2) }
            }
        }
    }

    private func tellRegistry(
        of destination: Destination,
        _ message: (UInt8, String, [UInt8]) -> CoordinationMessage
    ) {
        let apps = owner.settings.apps
        guard let keeper = log.state.placement[Shard.registry].owner, Int(destination.app) < apps.count else { return }
        let app = apps[Int(destination.app)]
        peers.send(
            .coordination(message(destination.kind.rawValue, app, destination.address)), to: keeper)
    }
}

extension TokenSharing: RowSharing {}
