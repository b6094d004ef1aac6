import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Wire

/// Puts the shards that this node has taken over into service, and reports that to their former owners.
final class Failover {
    private let settings: NodeCoreSettings
    private let owner: OwnerCore
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let peers: PeerSender
    private let lease: LeaseKeeper
    private let bridge: OwnerBridge
    private let loader: ShardLoadQueue
    private let intake: RequestIntake
    private let cleanReleases: CleanReleases

    /// A summary of what `OwnerCore` found in all the shards that it has loaded since the node started.
    private(set) var adopted = RecoverySummary()
    /// How many shards `OwnerCore` has adopted since the last `failoverCompleted` notice, and the longest failover.
    private var unreportedFailovers: (shards: Int, milliseconds: Int64) = (0, 0)
    /// The previous owner of each shard that this node is taking over from another node.
    private var taken: [UInt16: NodeID] = [:]
    /// When each shard that is not loaded yet was given to this node, for the duration in `failoverCompleted`.
    private var placedAt: [UInt16: BootTime] = [:]

    init(
        _ settings: NodeCoreSettings, _ owner: OwnerCore, _ membership: Membership, _ shards: ShardSet,
        _ log: ClusterLog, _ outbox: Outbox, _ peers: PeerSender, _ lease: LeaseKeeper, _ bridge: OwnerBridge,
        _ loader: ShardLoadQueue, _ intake: RequestIntake, _ cleanReleases: CleanReleases
    ) {
        self.settings = settings
        self.owner = owner
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.peers = peers
        self.lease = lease
        self.bridge = bridge
        self.loader = loader
        self.intake = intake
        self.cleanReleases = cleanReleases
    }

    /// Whether the next turn has rows to load.
    var hasWork: Bool { !loader.activated.isEmpty && mayAdopt || loader.isReading }

    /// Whether `OwnerCore` may load (adopt) shards. Loading decides irreversibly which events are due and which come
    /// from a backup, so it waits until the coordinator has accepted the node's clock. The mutant
    /// `countReusedAfterRestart` skips the wait, or it could never write. Loading may write rows, so it also
    /// waits for the floor.
    private var mayAdopt: Bool {
        !log.isBelowFloor && (lease.clock.isProven || settings.shards.mutant.injectsBug(.countReusedAfterRestart))
    }

    /// Records that the placement has given this node a shard. `former` is its previous owner, if that was another
    /// node.
    func notePlaced(_ shard: UInt16, from former: NodeID?, now: BootTime) {
        if let former { taken[shard] = former }
        placedAt[shard] = now
    }

    /// Records that this node kept serving the shard while its placement changed, so there is no failover to time.
    func noteRenewed(_ shard: UInt16) { placedAt[shard] = nil }

    /// Passes shards whose failover is done to `OwnerCore`. A turn does about 10 ms of this work, so that the node
    /// keeps responding to pings.
    func adoptActivated(now: Moment) {
        loader.readRegistry()
        loader.readAudience()
        guard !loader.activated.isEmpty, mayAdopt else { return }
        var adoptions: [Adoption] = []
        var formers: [NodeID: [Progress.ShardEpoch]] = [:]
        var waiting: [OwnerInput] = []
        var rowCount = 0
        while rowCount + waiting.count < settings.adoptedRowsPerTurn, let step = loader.nextStep() {
            if let request = step.request { waiting.append(request) }
            for shard in step.shards where shards.isActive(shard) {
                guard let rows = loader.takeRows(of: shard, now: now) else {
                    rowCount += settings.adoptedRowsPerTurn
                    continue
                }
                rowCount += rows.count
                let epoch = log.state.placement[shard].epoch
                let former = taken.removeValue(forKey: shard)
                if let former { formers[former, default: []].append(Progress.ShardEpoch(shard: shard, epoch: epoch)) }
                adoptions.append(
                    Adoption(
                        shard: shard, epoch: epoch, replicaCount: log.state.placement[shard].replicasNeeded, rows: rows,
                        isReassertion: former != nil && !cleanReleases.precedes(shard, epoch: epoch),
                        isPartial: log.state.placement[shard].isAfterLoss,
                        isIncremental: shard == Shard.registry))
                shards.noteAdopted(shard)
                if let since = placedAt.removeValue(forKey: shard) {
                    unreportedFailovers.milliseconds = max(
                        unreportedFailovers.milliseconds, now.boot - since)
                }
            }
        }
        if !adoptions.isEmpty {
            outbox.counters.failovers += UInt64(adoptions.count)
            unreportedFailovers.shards += adoptions.count
            let summary = owner.loader.adopt(adoptions, now: now)
            adopted.add(summary)
            outbox.counters.alertsCutShort += UInt64(summary.quieted)
            bridge.translateOwner(now: now)
            tellFormerOwners(formers)
        }
        for request in waiting { intake.resume(request, now: now) }
        guard loader.activated.isEmpty, unreportedFailovers.shards > 0 else { return }
        outbox.emit(
            .clusterNotice(
                .failoverCompleted(shards: unreportedFailovers.shards, milliseconds: unreportedFailovers.milliseconds)))
        unreportedFailovers = (0, 0)
    }

    /// Tells former owners which shards are served now. They pace their handoffs by these confirmations.
    private func tellFormerOwners(_ formers: [NodeID: [Progress.ShardEpoch]]) {
        for (node, shards) in formers.sorted(by: { $0.key < $1.key })
        where membership.row(node)?.state == .alive {
            peers.send(.coordination(.served(shards)), to: node)
        }
    }
}
