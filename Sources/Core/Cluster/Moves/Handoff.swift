import CarillonActivityTypes
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import CarillonReplication
import Wire

/// Hands off shards to other nodes, at the coordinator's request or during a drain.
final class Handoff {
    private let settings: NodeCoreSettings
    private let me: NodeID
    private let owner: OwnerCore
    private let membership: Membership
    private let shards: ShardSet
    private let log: ClusterLog
    private let lease: LeaseKeeper
    private let health: DegradationMonitor
    private let bridge: OwnerBridge

    let cleanReleases: CleanReleases
    private var tracker = HandoffTracker()
    private var moves = PlannedMoves()

    init(
        _ settings: NodeCoreSettings, _ me: NodeID, _ owner: OwnerCore, _ membership: Membership, _ shards: ShardSet,
        _ log: ClusterLog, _ lease: LeaseKeeper, _ health: DegradationMonitor, _ bridge: OwnerBridge,
        _ peers: PeerSender
    ) {
        self.settings = settings
        self.me = me
        self.owner = owner
        self.membership = membership
        self.shards = shards
        self.log = log
        self.lease = lease
        self.health = health
        self.bridge = bridge
        cleanReleases = CleanReleases(owner, log, peers, doubtMilliseconds: settings.core.reassertMilliseconds)
    }

    var nextDeadline: BootTime? { tracker.nextDeadline }
    var shardsInTransit: Int { tracker.count }
    var keysInTransit: Int { tracker.keyCount }

    /// Whether the shard is paused for its handoff.
    func contains(_ shard: UInt16) -> Bool { tracker.contains(shard) }

    /// Whether the shard is being handed off, or was moved between healthy nodes in the last 10 s (`PlannedMoves`).
    func isMoving(_ shard: UInt16, now: BootTime) -> Bool { tracker.contains(shard) || moves.contains(shard, now: now) }

    func notePlaced(_ shard: UInt16, before: ShardEntry, now: BootTime) {
        let isOrderly = before.replicas.allSatisfy { node in
            membership.row(node).map { $0.state == .alive && !$0.member.isDraining } ?? false
        }
        moves.record(shard, from: before, to: log.state.placement[shard], isOrderly: isOrderly, now: now)
    }

    func cancel(_ shard: UInt16) { tracker.forget(shard) }

    /// Starts handing off every shard. The limits on concurrent handoffs are lifted shortly before `giveUpAt`.
    func beginDrain(giveUpAt: BootTime, now: BootTime) { tracker.drain(giveUpAt: giveUpAt, now: now) }

    func endDrain() { tracker.finish() }

    /// Queues the shards that the coordinator wants released, if this node owns them at the given epochs. A draining
    /// node ignores the request, since it releases all its shards anyway.
    func hand(_ items: [Progress.ShardEpoch], now: Moment) {
        guard !tracker.isDraining else { return }
        for item in items where isMine(item) { tracker.want(item.shard, epoch: item.epoch, now: now.boot) }
    }

    /// Handles a new owner's confirmation that it serves shards that this node handed off.
    func receiveServed(_ items: [Progress.ShardEpoch], now: Moment) {
        for item in items where item.epoch >= log.state.placement[item.shard].epoch {
            if log.state.placement[item.shard].owner != me {
                tracker.moveOn(item.shard, now: now.boot)
            }
            tracker.noteServed(item.shard)
        }
    }

    /// Returns true if it is time to start and check handoffs again, and then schedules the next such check.
    func beginRound(now: BootTime) -> Bool { tracker.beginPoll(now: now) }

    /// Pauses more shards for handoff, and releases the paused ones that have nothing in flight or have waited long
    /// enough. Returns the released shards, to be reported to the coordinator.
    func releaseQuietShards(now: Moment) -> [Progress.ShardEpoch] {
        beginHandoff(now: now)
        var released: [Progress.ShardEpoch] = []
        for (shard, item) in tracker.shards.sorted(by: { $0.key < $1.key }) {
            guard log.state.placement[shard].owner == me else {
                tracker.moveOn(shard, now: now.boot)
                continue
            }
            guard mayGo(shard, item, now: now) else { continue }
            // Release a shard that is still being taken over too, or it would become active later.
            released.append(Progress.ShardEpoch(shard: shard, epoch: log.state.placement[shard].epoch))
        }
        if !health.isDegraded {
            cleanReleases.announce(released.filter { isQuiet($0.shard) }, now: now.boot)
        }
        if !released.isEmpty { shards.release(released.map(\.shard)) }
        return released
    }

    /// Whether the shard can be released without losing anything: `OwnerCore` has nothing in flight for it, and it is
    /// not changing its epoch, during which its writes wait outside the table.
    func isQuiet(_ shard: UInt16) -> Bool { owner.handoff.isQuiet(shard) && !shards.isRenewing(shard) }

    /// Whether a paused shard has waited long enough for its pushes in flight. Past `until`, it gets up to
    /// `recallMilliseconds` more while the lanes have yet to return recalled pushes, unless this node cannot serve.
    func hasWaited(for shard: UInt16, until: BootTime, now: Moment) -> Bool {
        let overdue = now.boot - until
        return overdue >= 0
            && (overdue >= settings.recallMilliseconds || health.isDegraded || !owner.handoff.awaitsRecalled(in: shard))
    }

    /// Whether the shard has another replica that is alive and not draining. Without this check, nodes that all drain
    /// at once would pass the shard back and forth until they time out.
    func hasSuccessor(_ entry: ShardEntry) -> Bool {
        entry.replicas.contains { node in
            guard node != me, let row = membership.row(node) else { return false }
            return row.state == .alive && !row.member.isDraining
        }
    }

    private func isMine(_ item: Progress.ShardEpoch) -> Bool {
        log.state.placement[item.shard].owner == me && log.state.placement[item.shard].epoch == item.epoch
    }

    /// Whether to release a paused shard now. Its unsent alerts are recalled for the next owner only at the last
    /// moment, because a recall delays phones that this node could still reach.
    private func mayGo(_ shard: UInt16, _ item: HandoffTracker.Item, now: Moment) -> Bool {
        let isQuiet = isQuiet(shard)
        guard isQuiet || now.boot >= item.until else { return false }
        if item.passesOnUntil == nil {
            let passesOn = !health.isDegraded && owner.handoff.passOnAlerts(of: shard)
            tracker.notePassingOn(shard, until: passesOn ? now.boot + settings.passOnMilliseconds : .distantPast)
            if passesOn {
                bridge.translateOwner(now: now)
                return false
            }
        }
        return isQuiet
            || now.boot >= item.passesOnUntil ?? .distantPast && hasWaited(for: shard, until: item.until, now: now)
    }

    /// Starts as many handoffs as the limits allow.
    private func beginHandoff(now: Moment) {
        guard tracker.isDraining else {
            for (shard, request) in tracker.wanted.sorted(by: { $0.key < $1.key }) {
                guard hasRoom(now: now) else { return }
                guard !lingers(shard, since: request.since, now: now) else { continue }
                tracker.removeRequest(shard)
                if isMine(Progress.ShardEpoch(shard: shard, epoch: request.epoch)) { begin(shard, now: now) }
            }
            return
        }
        for shard in 0...Shard.registry where log.state.placement[shard].owner == me && !tracker.contains(shard) {
            guard hasRoom(now: now) else { return }
            guard hasSuccessor(log.state.placement[shard]), !lingers(shard, since: tracker.drainsSince, now: now)
            else { continue }
            begin(shard, now: now)
        }
    }

    /// Whether to postpone a handoff while the shard sends alerts or important events. Its keys are still served
    /// meanwhile, which they would not be once it is paused.
    private func lingers(_ shard: UInt16, since: BootTime, now: Moment) -> Bool {
        now.boot - since < settings.lingerMilliseconds && !health.isDegraded && lease.maySend(now: now)
            && owner.handoff.isSendingFragile(in: shard)
    }

    /// Whether another handoff may start under `handedShardsMax` and `keysInTransitMax`. These limits do not apply to a
    /// node that cannot serve anyway, nor to the last seconds of a drain, because a shard that is left over goes
    /// unserved until the lease expires.
    private func hasRoom(now: Moment) -> Bool {
        health.isDegraded || shardsInTransit < settings.handedShardsMax && keysInTransit < settings.keysInTransitMax
            || now.boot >= tracker.giveUpAt - settings.drainMilliseconds - settings.recallMilliseconds
    }

    /// Pauses a shard for its handoff, and gives its pushes in flight `drainMilliseconds` to finish. A node that is cut
    /// off from APNs expects no responses, so it waits only if its lanes have recalled pushes to return.
    private func begin(_ shard: UInt16, now: Moment) {
        let awaitsRecalled = owner.handoff.pause(shard)
        bridge.translateOwner(now: now)
        let timeout = health.reachWatch.isCutOff && !awaitsRecalled ? 0 : settings.drainMilliseconds
        tracker.add(shard, keyCount: owner.keyCount(of: shard), until: now.boot + timeout)
    }
}
