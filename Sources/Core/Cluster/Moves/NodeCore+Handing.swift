import Activities
import Consensus
import Coordination
import CoreTypes
import Delivery
import Membership
import Replication
import Wire

/// Hands shards over to other nodes, at the coordinator's request or during a drain.
extension NodeCore {
    /// Queues the shards that the coordinator wants released, if this node owns them at the given epochs. A draining
    /// node ignores the request, since it releases all its shards anyway.
    func hand(_ items: [Progress.ShardEpoch], now: Moment) {
        guard !handing.isDraining else { return }
        for item in items where isMine(item) { handing.want(item.shard, epoch: item.epoch, now: now.bootMilliseconds) }
    }

    private func isMine(_ item: Progress.ShardEpoch) -> Bool {
        state.placement[item.shard].owner == identity?.id && state.placement[item.shard].epoch == item.epoch
    }

    /// Handles a new owner's confirmation that it serves shards that this node handed over.
    func hearServed(_ items: [Progress.ShardEpoch], now: Moment) {
        for item in items where item.epoch >= state.placement[item.shard].epoch {
            if state.placement[item.shard].owner != identity?.id {
                handing.moveOn(item.shard, now: now.bootMilliseconds)
            }
            handing.noteServed(item.shard)
        }
    }

    func beginDrain(isFinal: Bool, now: Moment) {
        let patience = isFinal ? settings.leaveMilliseconds : 10 * settings.drainMilliseconds
        handing.drain(
            isFinal: isFinal, announceUntil: now.bootMilliseconds + settings.drainMilliseconds,
            giveUpAt: now.bootMilliseconds + patience, now: now.bootMilliseconds)
        owner.prepareToStop()
        lease?.hurry()
        membership?.describe({ $0.drain(forGood: isFinal) }, now: now)
    }

    /// Releases quiet shards and reports them to the coordinator. Ends a drain when it is complete, times out, or no
    /// other node can take over.
    func watchHanding(now: Moment) {
        guard handing.beginLook(now: now.bootMilliseconds), let identity else { return }
        if handing.isDraining {
            guard hasSomeoneElse else { return endDrain(now: now) }
            guard isKnownToDrain || now.bootMilliseconds >= handing.announceUntil else { return }
        }
        beginHanding(now: now)
        var released: [Progress.ShardEpoch] = []
        var gone: [UInt16] = []
        for (shard, item) in handing.shards.sorted(by: { $0.key < $1.key }) {
            guard state.placement[shard].owner == identity.id else {
                handing.moveOn(shard, now: now.bootMilliseconds)
                continue
            }
            guard mayGo(shard, item, now: now) else { continue }
            // Release a shard that is still being taken over too, or it would become active later.
            gone.append(shard)
            released.append(Progress.ShardEpoch(shard: shard, epoch: state.placement[shard].epoch))
        }
        if !gone.isEmpty {
            shards?.release(gone)
            settle(now: now)
        }
        if let leader = consensus?.leader, !released.isEmpty {
            send(.coordination(.progress(Progress(released: released))), to: leader)
        }
        guard handing.isDraining else { return }
        let hasMore = state.placement.entries.contains {
            $0.owner == identity.id && (handing.isFinal || hasSuccessor($0))
        }
        let hasHanded = !hasMore && handing.count == 0 && !(handing.isFinal && holdsCopies)
        if hasHanded, handing.isFinal { resign(now: now) }
        let isOut = hasHanded && (!handing.isFinal || handing.isRemoved)
        let isOver = isOut || now.bootMilliseconds >= handing.giveUpAt || !hasSomeoneElse
        if isOver { endDrain(now: now) }
    }

    /// Whether a paused shard is let go now. Its alerts are passed on at the last moment, because a recall holds up the
    /// phones that this node could still reach.
    private func mayGo(_ shard: UInt16, _ item: Handing.Item, now: Moment) -> Bool {
        let isQuiet = isQuiet(shard)
        guard isQuiet || now.bootMilliseconds >= item.until else { return false }
        if item.passesOnUntil == nil {
            let passesOn = !isHindered && owner.passOnAlerts(of: shard)
            handing.notePassingOn(shard, until: passesOn ? now.bootMilliseconds + settings.passOnMilliseconds : .min)
            if passesOn {
                translateOwner(now: now)
                return false
            }
        }
        return isQuiet
            || now.bootMilliseconds >= item.passesOnUntil ?? .min && hasWaited(for: shard, until: item.until, now: now)
    }

    /// Whether the shard can be let go without losing anything. The writes of a renewal are not in its table yet.
    private func isQuiet(_ shard: UInt16) -> Bool { owner.isQuiet(shard) && !isRenewing(shard) }

    /// Whether a paused shard's time is up. A node that cannot serve grants no more time for recalled records.
    private func hasWaited(for shard: UInt16, until: Int64, now: Moment) -> Bool {
        let overdue = now.bootMilliseconds - until
        return overdue >= 0
            && (overdue >= settings.recallMilliseconds || isHindered || !owner.awaitsRecalled(in: shard))
    }

    /// Transfers leadership, because a node that leaves for good must be removed by another coordinator. Repeated calls
    /// during the transfer have no effect.
    private func resign(now: Moment) {
        guard coordinatesTerm != nil else { return }
        consensus?.transfer(to: nil, now: now.bootMilliseconds)
        settle(now: now)
    }

    /// Starts handing over as many shards as the limits allow.
    private func beginHanding(now: Moment) {
        guard handing.isDraining else {
            for (shard, request) in handing.wanted.sorted(by: { $0.key < $1.key }) {
                guard hasRoom(now: now) else { return }
                guard !lingers(shard, since: request.since, now: now) else { continue }
                handing.removeRequest(shard)
                if isMine(Progress.ShardEpoch(shard: shard, epoch: request.epoch)) { begin(shard, now: now) }
            }
            return
        }
        for shard in 0...Shard.registry where state.placement[shard].owner == identity?.id && !handing.contains(shard) {
            guard hasRoom(now: now) else { return }
            guard hasSuccessor(state.placement[shard]), !lingers(shard, since: handing.drainsSince, now: now)
            else { continue }
            begin(shard, now: now)
        }
    }

    /// Whether a shard waits for a better moment. Unlike a wait after its pause, this keeps no name from being served.
    private func lingers(_ shard: UInt16, since: Int64, now: Moment) -> Bool {
        now.bootMilliseconds - since < settings.lingerMilliseconds && !isHindered && maySend(now: now)
            && owner.isSendingFragile(in: shard)
    }

    /// The limits do not apply to a hindered node, whose shards are not being served anyway, nor to the last seconds of
    /// a drain: a shard that is left over is not served until the lease lapses.
    private func hasRoom(now: Moment) -> Bool {
        isHindered || handing.count < settings.handedShardsMax && handing.names < settings.handedNamesMax
            || now.bootMilliseconds >= handing.giveUpAt - settings.drainMilliseconds - settings.recallMilliseconds
    }

    /// Pauses a shard for its hand-over. A node that is cut off from APNs has no answers to wait for, only the
    /// records that its lanes give back.
    private func begin(_ shard: UInt16, now: Moment) {
        let awaitsRecalled = owner.pause(shard)
        translateOwner(now: now)
        let patience = reachWatch.isCutOff && !awaitsRecalled ? 0 : settings.drainMilliseconds
        handing.add(shard, names: owner.nameCount(of: shard), until: now.bootMilliseconds + patience)
    }

    /// Whether a live replica that is not draining can take the shard. Without this check, nodes that all drain at once
    /// would pass it back and forth until they time out.
    private func hasSuccessor(_ entry: ShardEntry) -> Bool {
        entry.replicas.contains { node in
            guard node != identity?.id, let row = membership?.row(node) else { return false }
            return row.state == .alive && !row.member.isDraining
        }
    }

    /// Whether the cluster has removed this node, so that nothing counts on its data directory any more.
    package var hasLeft: Bool { isRemoved || handing.isRemoved }

    /// Whether this node is still a replica or former replica of any shard.
    private var holdsCopies: Bool {
        guard let me = identity?.id, state.members[me]?.isRemoved == false else { return false }
        return state.placement.entries.contains { $0.replicas.contains(me) || $0.former.contains(me) }
    }

    /// Whether the log shows that this node takes no more shards.
    private var isKnownToDrain: Bool {
        identity.flatMap { state.members[$0.id] }.map { $0.member.isDraining || !$0.takesShards } ?? false
    }

    /// Whether anybody is there who could take over.
    private var hasSomeoneElse: Bool {
        state.present.contains { $0.member.id != identity?.id && membership?.row($0.member.id)?.state == .alive }
    }

    /// Pauses the shards that nobody has taken over and whose starts APNs has put off, so that the next run sends those
    /// starts. Returns whether that is done or has taken too long.
    private func putStartsBack(now: Moment) -> Bool {
        let kept = handing.kept ?? (owner.shardsWithStarts, now.bootMilliseconds + settings.drainMilliseconds)
        if handing.kept == nil {
            handing.kept = kept
            for shard in kept.shards { owner.pause(shard) }
            translateOwner(now: now)
        }
        return kept.shards.allSatisfy { hasWaited(for: $0, until: kept.until, now: now) || isQuiet($0) }
    }

    private func endDrain(now: Moment) {
        guard !handing.isDone, putStartsBack(now: now) else { return }
        handing.finish()
        consensus?.transfer(to: nil, now: now.bootMilliseconds)
        settle(now: now)
        membership?.leave(now: now)
        settle(now: now)
        effects.append(.drained)
    }
}
