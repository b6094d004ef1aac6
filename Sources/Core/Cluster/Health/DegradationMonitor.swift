import CarillonActivityTypes
import CarillonConsensus
import CarillonCoreTypes
import CarillonDelivery
import CarillonMembership
import CarillonPrimitives
import CarillonReplication
import Wire

/// Follows the results of writes and the connections to APNs, and tells the cluster when this node cannot serve.
final class DegradationMonitor {
    private let settings: NodeCoreSettings
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let lease: LeaseKeeper
    private let links: LinkProber
    private let bridge: OwnerBridge

    private(set) var reachWatch: ReachWatch
    private(set) var diskWatch: DiskWatch

    init(
        _ settings: NodeCoreSettings, _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog, _ outbox: Outbox,
        _ lease: LeaseKeeper, _ links: LinkProber, _ bridge: OwnerBridge
    ) {
        self.settings = settings
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.lease = lease
        self.links = links
        self.bridge = bridge
        reachWatch = ReachWatch(lost: settings.cutOffMilliseconds, found: settings.foundMilliseconds)
        diskWatch = DiskWatch(sick: settings.degradedAfterMilliseconds, well: settings.foundMilliseconds)
    }

    /// Whether the node is alive but cannot serve its shards, which should then move to other nodes if possible.
    var isDegraded: Bool { reachWatch.isCutOff || diskWatch.state != .well || links.isStranded }

    /// The disk state reported to peers and when the problem began; nil while the disk counts as healthy.
    var diskProblem: (state: DiskState, since: BootTime)? {
        guard diskWatch.state != .well, let since = diskWatch.since else { return nil }
        return (diskWatch.state, since)
    }

    func recordReach(_ reach: Reach, now: BootTime) { reachWatch.record(reach, now: now) }

    /// Announces whether this node reaches APNs. The coordinator decides whether to move its shards.
    func watchReach(now: Moment) {
        guard reachWatch.advance(now: now.boot) else { return }
        let isCutOff = reachWatch.isCutOff
        lease.hurry()
        membership.describe({ $0.isCutOff = isCutOff }, now: now)
        outbox.emit(.clusterNotice(.cutOff(isCutOff)))
    }

    func stored(upTo batch: UInt64, now: Moment) {
        let hadProblem = outbox.disk.hasProblem
        guard outbox.stored(upTo: batch, now: now.boot) else { return }
        if hadProblem, !outbox.disk.hasProblem {
            diskWatch.recover(now: now.boot)
            log.consensus?.canCampaign = true
            bridge.tellOwner(.storeRecovered, now: now)
        }
        shards.stored(upTo: outbox.disk.durableBatch, now: now.boot)
        if let mark = outbox.takeDurableMark() {
            log.consensus?.saved(mark: mark, now: now.boot)
        }
    }

    func storeFailed(_ batch: UInt64, _ cause: DiskState, now: Moment) {
        guard outbox.failed(batch, now: now.boot) else { return }
        noteProblem(cause, batch: batch, since: now.boot, now: now)
    }

    /// Checks for hanging writes and announces changes of the disk's state. The coordinator decides whether to move
    /// shards.
    func watchDisk(now: Moment) {
        if outbox.detectHang(now: now.boot) {
            let since = now.boot - outbox.disk.waited
            noteProblem(.hanging, batch: outbox.disk.durableBatch + 1, since: since, now: now)
        }
        guard diskWatch.advance(now: now.boot), !settings.mutant.injectsBug(.sickDiskHidden) else { return }
        let state = diskWatch.state
        lease.hurry()
        membership.describe({ $0.disk = state }, now: now)
        outbox.emit(.clusterNotice(.disk(state)))
    }

    private func noteProblem(_ cause: DiskState, batch: UInt64, since: BootTime, now: Moment) {
        diskWatch.fail(cause, since: since, now: now.boot)
        // The node must not stand for election, because it could not store its own vote.
        log.consensus?.canCampaign = false
        bridge.tellOwner(.storeFailed(batch: batch), now: now)
    }
}
