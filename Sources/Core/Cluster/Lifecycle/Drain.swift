import CarillonConsensus
import CarillonCoordination
import CarillonCoreTypes
import CarillonMembership
import CarillonOwner
import CarillonPrimitives
import Wire

/// Drains a node before it stops: announces the drain, waits for `Handoff` to move the shards, and leaves the cluster.
final class Drain {
    private let settings: NodeCoreSettings
    private let me: NodeID
    private let owner: OwnerCore
    private let membership: Membership
    private let log: ClusterLog
    private let outbox: Outbox
    private let removal: Removal
    private let lease: LeaseKeeper
    private let bridge: OwnerBridge
    private let leadership: Leadership
    private let handoff: Handoff
    private let loop: EffectLoop

    /// The kind and deadlines of a drain in progress.
    private struct Plan {
        /// Whether the node leaves permanently. It then also waits until its replicas are rebuilt elsewhere.
        let isFinal: Bool
        /// A drain releases no shard until the coordinator knows of the drain or this time has passed.
        let announceUntil: BootTime
        let giveUpAt: BootTime
    }

    /// The drain in progress; nil until one begins.
    private var plan: Plan?
    /// The shards with unfinished starts or alerts that are still here when the drain ends, and when to stop waiting
    /// for them.
    private var kept: (shards: [UInt16], until: BootTime)?
    /// When to stop waiting for the rows of the alerts that those shards pass on; nil until they begin to.
    private var passesOnUntil: BootTime?
    private var isDone: Bool = false

    init(
        _ settings: NodeCoreSettings, _ me: NodeID, _ owner: OwnerCore, _ membership: Membership, _ log: ClusterLog,
        _ outbox: Outbox, _ removal: Removal, _ lease: LeaseKeeper, _ bridge: OwnerBridge, _ leadership: Leadership,
        _ handoff: Handoff, _ loop: EffectLoop
    ) {
        self.settings = settings
        self.me = me
        self.owner = owner
        self.membership = membership
        self.log = log
        self.outbox = outbox
        self.removal = removal
        self.lease = lease
        self.bridge = bridge
        self.leadership = leadership
        self.handoff = handoff
        self.loop = loop
    }

    func beginDrain(isFinal: Bool, now: Moment) {
        if plan == nil {
            let boot = now.boot
            let giveUpAt = boot + (isFinal ? settings.leaveMilliseconds : 10 * settings.drainMilliseconds)
            plan = Plan(isFinal: isFinal, announceUntil: boot + settings.drainMilliseconds, giveUpAt: giveUpAt)
            handoff.beginDrain(giveUpAt: giveUpAt, now: boot)
            removal.noteDrain()
        }
        owner.prepareToStop()
        lease.hurry()
        // A node with a configured weight of 0 cannot announce a drain, but an admin's weight may have given it shards.
        // It therefore first takes on that weight.
        let assigned = log.state.members[me]?.override.weight ?? 0
        if !isFinal, assigned > 0, membership.me.weight == 0, !membership.me.isLeaving {
            membership.describe({ $0.weight = assigned }, now: now)
        }
        membership.describe({ $0.drain(forGood: isFinal) }, now: now)
    }

    /// Returns whether `Handoff` may release shards now. A draining node first gives the coordinator time to learn of
    /// the drain. Ends the drain if no other node can take over.
    func beginRound(now: Moment) -> Bool {
        guard let plan else { return true }
        guard hasSomeoneElse else {
            endDrain(now: now)
            return false
        }
        return isKnownToDrain || now.boot >= plan.announceUntil
    }

    /// Ends a drain when it is complete, times out, or no other node can take over.
    func endRound(now: Moment) {
        guard let plan else { return }
        let hasMore = log.state.placement.entries.contains {
            $0.owner == me && (plan.isFinal || handoff.hasSuccessor($0))
        }
        let hasHanded = !hasMore && handoff.shardsInTransit == 0 && !(plan.isFinal && holdsReplicas)
        if hasHanded, plan.isFinal { resign(now: now) }
        let isOut = hasHanded && (!plan.isFinal || removal.hasLeft)
        let isOver = isOut || now.boot >= plan.giveUpAt || !hasSomeoneElse
        if isOver { endDrain(now: now) }
    }

    /// Transfers leadership, because a node that leaves for good must be removed by another coordinator. Repeated calls
    /// during the transfer have no effect.
    private func resign(now: Moment) {
        guard leadership.coordinatesTerm != nil else { return }
        log.consensus?.transfer(to: nil, now: now.boot)
        loop.settle(now: now)
    }

    /// Whether another member is alive and could take over.
    private var hasSomeoneElse: Bool {
        log.state.present.contains { $0.member.id != me && membership.row($0.member.id)?.state == .alive }
    }

    /// Whether this node is still a replica or former replica of any shard.
    private var holdsReplicas: Bool {
        guard log.state.members[me]?.isRemoved == false else { return false }
        return log.state.placement.entries.contains { $0.replicas.contains(me) || $0.former.contains(me) }
    }

    /// Whether the Raft log already shows that this node is draining or takes no shards.
    private var isKnownToDrain: Bool {
        log.state.members[me].map { $0.member.isDraining || !$0.takesShards } ?? false
    }

    /// Hands the remaining shards' unsent starts and alerts to the node's next run, as `Handoff` does to another node.
    /// Returns whether that is done or has timed out.
    private func putUnsentBack(now: Moment) -> Bool {
        let kept = self.kept ?? (owner.handoff.shardsWithStartsOrAlerts, now.boot + settings.drainMilliseconds)
        if self.kept == nil {
            self.kept = kept
            for shard in kept.shards { owner.handoff.pause(shard) }
            bridge.translateOwner(now: now)
        }
        let isOver: Bool = kept.shards.allSatisfy {
            handoff.hasWaited(for: $0, until: kept.until, now: now) || handoff.isQuiet($0)
        }
        guard isOver else { return false }
        if passesOnUntil == nil {
            let passingCount: Int = kept.shards.count { owner.handoff.passOnAlerts(of: $0) }
            passesOnUntil = now.boot + (passingCount > 0 ? settings.passOnMilliseconds : 0)
            bridge.translateOwner(now: now)
        }
        return now.boot >= passesOnUntil ?? .distantPast
    }

    private func endDrain(now: Moment) {
        guard !isDone, putUnsentBack(now: now) else { return }
        isDone = true
        handoff.endDrain()
        log.consensus?.transfer(to: nil, now: now.boot)
        loop.settle(now: now)
        membership.leave(now: now)
        loop.settle(now: now)
        outbox.emit(.drained)
    }
}
