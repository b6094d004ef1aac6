import CarillonConsensus
import CarillonCoordination
import CarillonMembership
import CarillonPrimitives
import CarillonReplication
import Wire

/// Runs the timers of the cluster's parts in a fixed order, and lists their deadlines.
final class NodeTimers {
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let outbox: Outbox
    private let trust: PeerTrust
    private let lease: LeaseKeeper
    private let directory: DataDirectory
    private let links: LinkProber
    private let health: DegradationMonitor
    private let channels: ChannelService
    private let leadership: Leadership
    private let handoff: Handoff
    private let loop: EffectLoop
    private let bootstrap: Bootstrap

    init(
        _ membership: Membership, _ shards: ShardSet, _ log: ClusterLog, _ outbox: Outbox, _ trust: PeerTrust,
        _ lease: LeaseKeeper, _ directory: DataDirectory, _ links: LinkProber, _ health: DegradationMonitor,
        _ channels: ChannelService, _ leadership: Leadership, _ handoff: Handoff, _ loop: EffectLoop,
        _ bootstrap: Bootstrap
    ) {
        self.membership = membership
        self.shards = shards
        self.log = log
        self.outbox = outbox
        self.trust = trust
        self.lease = lease
        self.directory = directory
        self.links = links
        self.health = health
        self.channels = channels
        self.leadership = leadership
        self.handoff = handoff
        self.loop = loop
        self.bootstrap = bootstrap
    }

    func advance(now: Moment) {
        let boot = now.boot
        health.watchReach(now: now)
        // Membership starts only once this run's generation is durable. Its messages would be dropped before that, and
        // it would take a second to repeat them.
        if outbox.disk.durableBatch > 0 { membership.tick(now: lease.clock.uncorrected(now)) }
        bootstrap.tryBootstrap(now: now)
        directory.watchDirectory(now: now)
        trust.watchLeader(now: boot)
        guard directory.takesPart else { return loop.settle(now: now) }
        log.consensus?.tick(now: boot)
        shards.tick(batch: outbox.disk.openBatch, now: boot)
        links.watchLinks(now: now)
        loop.settle(now: now)
        if leadership.coordinatesTerm != nil {
            leadership.coordinate(now: now)
            loop.settle(now: now)
        }
        if lease.nextDeadline <= boot, directory.mayAskForLease {
            lease.askForLease(now: now)
            loop.settle(now: now)
        }
        channels.advance(now: now)
    }

    func forEachDeadline(_ consider: (StaticString, BootTime?) -> Void) {
        consider("coordinator", leadership.coordinator?.nextDeadline)
        consider("channels", channels.nextDeadline)
        consider("channel replies", channels.repliesDeadline)
        consider("early events", channels.earlyEventsDeadline)
        consider("disk", outbox.disk.nextDeadline)
        consider("disk watch", health.diskWatch.nextDeadline)
        consider("hand-over", handoff.nextDeadline)
        consider("reach watch", health.reachWatch.nextDeadline)
        let isOnDisk = outbox.disk.durableBatch > 0
        if isOnDisk {
            consider("membership", membership.nextDeadline)
            consider("directory", directory.nextCheckDeadline)
        }
        guard directory.takesPart else { return }
        consider("consensus", log.consensus?.nextDeadline)
        consider("shards", shards.nextDeadline)
        if isOnDisk { consider("mark", directory.markAt) }
        if directory.mayAskForLease { consider("lease", lease.nextDeadline) }
        if isOnDisk, log.bootstrapConfig != nil { consider("link watch", links.nextDeadline) }
    }
}
