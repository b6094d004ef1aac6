import CarillonActivityTypes
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Wire

/// Orders the work at the end of a turn, and knows when the next turn is due.
final class TurnScheduler {
    private let owner: OwnerCore
    private let shards: ShardSet
    private let outbox: Outbox
    private let peers: PeerSender
    private let lease: LeaseKeeper
    private let links: LinkProber
    private let bridge: OwnerBridge
    private let health: DegradationMonitor
    private let channels: ChannelService
    private let handoff: Handoff
    private let failover: Failover
    private let applier: LogApplier
    private let loop: EffectLoop
    private let drain: Drain
    private let timers: NodeTimers

    init(
        _ owner: OwnerCore, _ shards: ShardSet, _ outbox: Outbox, _ peers: PeerSender, _ lease: LeaseKeeper,
        _ links: LinkProber, _ bridge: OwnerBridge, _ health: DegradationMonitor, _ channels: ChannelService,
        _ handoff: Handoff, _ failover: Failover, _ applier: LogApplier, _ loop: EffectLoop, _ drain: Drain,
        _ timers: NodeTimers
    ) {
        self.owner = owner
        self.shards = shards
        self.outbox = outbox
        self.peers = peers
        self.lease = lease
        self.links = links
        self.bridge = bridge
        self.health = health
        self.channels = channels
        self.handoff = handoff
        self.failover = failover
        self.applier = applier
        self.loop = loop
        self.drain = drain
        self.timers = timers
        owner.confirmRegistryRows { [weak links] in links?.committedRegistryRow(named: $0) }
    }

    /// Ends a turn: runs the timers, releases the keys that are due, sends changes to replicas and closes the turn's
    /// batch. Call it after the inputs of every turn, and when `nextDeadline` passes.
    func endTurn(now: Moment) {
        var now: Moment = lease.check(at: now)
        outbox.retryWrites(now: now.boot)
        health.watchDisk(now: now)
        timers.advance(now: now)
        loop.settle(now: now)
        lease.pausedApps = owner.pauses.pausedApps
        if lease.announce(now: now) { applier.noteMembers() }
        // A lease in this turn may have accepted a jump of the clock. Shards must not be served by the time before it.
        now = lease.clock.corrected(now)
        failover.adoptActivated(now: now)
        channels.respondToOverdue(now: now)
        serve(now: now)
        loop.settle(now: now)
        shards.endTurn(batch: outbox.disk.openBatch, now: now.boot)
        loop.settle(now: now)
        outbox.closeBatch()
        bridge.alignBatches()
    }

    func forEachDeadline(_ consider: (StaticString, BootTime?) -> Void) {
        guard !failover.hasWork else { return consider("adoption", .distantPast) }
        consider("owner", owner.nextDeadline)
        timers.forEachDeadline(consider)
    }

    /// Lets `OwnerCore` release the keys that are due, and passes its changes of this turn to `ShardSet`.
    private func serve(now: Moment) {
        owner.maySend = lease.maySend(now: now)
        owner.knowsDevices = owner.owns(Shard.registry) || shards.isValid(Shard.registry)
        owner.devicesKnownUntil = links.registryKnownUntil(now: now)
        owner.endTurn(now: now)
        bridge.translateOwner(now: now)
        watchHandoffs(now: now)
    }

    /// Runs a round of handoffs if one is due: releases the paused shards that are ready, and reports them to the
    /// coordinator. Ends a drain when it is complete, times out, or no other node can take over.
    func watchHandoffs(now: Moment) {
        guard handoff.beginRound(now: now.boot), drain.beginRound(now: now) else { return }
        let released = handoff.releaseQuietShards(now: now)
        if !released.isEmpty {
            loop.settle(now: now)
            peers.tellCoordinator(.progress(Progress(released: released)))
        }
        drain.endRound(now: now)
    }
}
