package import CarillonCoreTypes
package import CarillonPrimitives
import Wire

/// Applies changes of the placement: this node becomes, or stops being, a shard's owner, replica or learner.
extension ShardSet {
    /// Applies a shard's placement entry, unless its epoch is below the known one. At startup it is also called for the
    /// entries replayed from the Raft log.
    ///
    /// `batch` is the open batch. `keepsServing` says that `OwnerCore` is serving the shard and can continue into the
    /// new epoch without reloading it. `isReplayed` says that the Raft log has not recorded this node's latest start
    /// yet, so the entry may be outdated.
    package func place(
        _ number: UInt16, entry: ShardEntry, keepsServing: Bool = false, isReplayed: Bool = false, batch: UInt64,
        now: BootTime
    ) {
        guard number <= Shard.registry else { return counters.unknownShards += 1 }
        let shard = shards[Int(number)]
        guard entry.epoch >= shard.epoch, entry != shard.entry else { return }
        finishMerge(of: number)
        if entry.epoch == shard.epoch { return amend(shard, entry: entry, now: now) }
        if keepsServing, mayRenew(shard, into: entry) {
            beginRenewal(shard, now: now)
        } else {
            leave(shard, stage: nil)
        }
        shard.entry = entry
        shard.trustFreshTable(me: me)
        if entry.owner == me {
            // A replayed entry may be outdated. If the shard has gained other replicas since, trusting a damaged table
            // would overwrite theirs.
            if !isReplayed { shard.trustOnlyReplica(me: me) }
            beginFailover(shard, batch: batch, now: now)
            if shard.stage == .closed { abandonRenewal(shard) }
        } else {
            forgetIfUnneeded(shard)
        }
        if let write = openWrite(shard, entry) { effects.append(.store([write])) }
    }

    private func openWrite(_ shard: HeldShard, _ entry: ShardEntry) -> StoreWrite? {
        entry.owner == me && shard.stage != .closed ? stateRow(shard) : nil
    }

    /// Applies a placement entry whose epoch is unchanged, as when its former replicas have been cleared.
    private func amend(_ shard: HeldShard, entry: ShardEntry, now: BootTime) {
        guard entry.replicas == shard.entry.replicas else { return }
        shard.entry = entry
        shard.trustFreshTable(me: me)
        guard shard.isLeading else {
            if entry.owner != me { forgetIfUnneeded(shard) }
            return
        }
        shard.members = members(of: entry, known: shard.members)
        if shard.stage != .promising { shard.askMembers() }
        scheduleCheck(shard)
        evaluate(shard)
    }

    /// A `ShardMember` for each other node in `entry`. Those in `known` are reused, and so keep their progress.
    private func members(of entry: ShardEntry, known: [ShardMember] = []) -> [ShardMember] {
        var members: [ShardMember] = []
        for node in entry.replicas + entry.formerNodes + entry.learners where node != me {
            guard !members.contains(where: { $0.peer.node == node }) else { continue }
            let member = known.first { $0.peer.node == node } ?? ShardMember(peer(node))
            member.isReplica = entry.replicas.contains(node)
            member.isFormer = entry.former.contains(node)
            member.isLearner = entry.learners.contains(node) && !member.isReplica
            members.append(member)
        }
        return members
    }

    /// Begins the failover of a shard that was placed on this node.
    private func beginFailover(_ shard: HeldShard, batch: UInt64, now: BootTime) {
        let epoch = shard.epoch
        if !shard.wasLed {
            shard.wasLed = true
            led.insert(shard, at: led.lastIndex { $0.number < shard.number }.map { $0 + 1 } ?? 0)
        }
        let used = max(shard.promised, shard.table.watermark.epoch)
        if settings.mutant.injectsBug(.countReusedAfterRestart), shard.table.watermark.epoch == epoch {
            return reuseEpoch(shard)
        }
        // The disk may have lost a promise or versions of this very epoch, so the epoch is not safe to use.
        guard shard.table.validity != .distrusted else { return shard.stage = .closed }
        // An epoch must not be used twice: it was promised to another node, or an earlier run of this node gave out
        // versions in it that may be lost. The coordinator notices a restart and assigns a new epoch unasked, but it
        // may not know of the promise, so that case is reported.
        guard epoch > used else {
            shard.stage = .closed
            if shard.table.watermark.epoch < epoch { giveUp(shard) }
            return
        }
        dropArrival(shard.number)
        shard.promised = epoch
        shard.members = members(of: shard.entry)
        shard.stage = .promising
        promises.append(PromiseUnderWay(batch: batch, shard: shard.number, epoch: epoch))
        // An owner without other members makes its first change in the same batch that stores `promised`.
        evaluate(shard)
    }

    /// Implements the simulation's mutant `countReusedAfterRestart`.
    private func reuseEpoch(_ shard: HeldShard) {
        shard.stage = .opening
        shard.members = members(of: shard.entry)
        shard.ownDurable = shard.table.watermark.count
        shard.uncommitted.add(count: shard.table.watermark.count, batch: 0, limit: 1)
        shard.askMembers()
        scheduleCheck(shard)
    }

    /// Stops acting as the shard's owner and sets its `stage`. If the shard was being served, emits `deactivated`.
    func leave(_ shard: HeldShard, stage: ShardStage?) {
        if shard.stage == .active, shard.renewal == nil { effects.append(.deactivated(shard: shard.number)) }
        abandonRenewal(shard)
        shard.stepDown(to: stage)
    }

    /// Closes these shards for a handoff: this node stops serving or taking them over before the placement changes.
    package func release(_ numbers: [UInt16]) {
        for number in numbers where number <= Shard.registry && shards[Int(number)].isLeading {
            leave(shards[Int(number)], stage: .closed)
        }
        // The successor may be a replica whose changes are still being held back for batching.
        for peer in peers { peer.hurrySections() }
    }

    /// Stops serving or taking over the shard, because a peer knows a later placement (a higher epoch) of it.
    func fence(_ shard: HeldShard) {
        guard shard.isLeading else { return }
        counters.fenced += 1
        leave(shard, stage: .closed)
        giveUp(shard)
    }

    /// Tells the coordinator that this node cannot serve the shard in this epoch, so that it places the shard anew.
    /// Otherwise one forged `PromiseRequest` would close the shard for good.
    func giveUp(_ shard: HeldShard) {
        shard.isGivenUp = true
        openProgress.released.append(
            shard.placed)
    }

    /// Drops a shard's rows once this node is neither replica nor learner and no former replicas need to be read.
    /// `HeldShard.promised` is kept, so that earlier owners stay fenced off.
    private func forgetIfUnneeded(_ shard: HeldShard) {
        let entry = shard.entry
        guard !entry.replicas.isEmpty, entry.former.isEmpty, !entry.replicas.contains(me),
            !entry.learners.contains(me), entry.epoch >= shard.promised,
            entry.epoch >= shard.table.watermark.epoch, shard.table.validity != .fresh
        else { return }
        dropArrival(shard.number)
        var writes: [StoreWrite] = []
        discardReplica(shard, writes: &writes)
        shard.table = ShardTable()
        writes.append(stateRow(shard))
        effects.append(.store(writes))
    }
}
