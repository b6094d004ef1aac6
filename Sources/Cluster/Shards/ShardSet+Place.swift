import Delivery
import Wire

/// Applies changes of the placement: this node becomes, or stops being, a shard's owner, replica or learner.
extension ShardSet {
    /// Applies a shard's placement entry. Also called for every shard at the start; entries of lower epochs than the
    /// known one are ignored. `batch` is the open batch.
    public mutating func place(
        _ shard: UInt16, _ entry: ShardEntry, batch: UInt64, now: Int64, into effects: inout [ShardEffect]
    ) {
        guard shard <= Shard.registry else { return counters.unknownShards += 1 }
        let index = Int(shard)
        guard entry.epoch >= shards[index].epoch, entry != shards[index].entry else { return }
        if entry.epoch == shards[index].epoch { return amend(index, entry, now: now, into: &effects) }
        // Several replicas shrink to this node alone, without it being in `former`, only if an operator accepted the
        // loss of the others.
        let isPartial =
            entry.replicas == [me] && !entry.former.contains(me) && shards[index].entry.replicas.count > 1
        leave(index, stage: nil, into: &effects)
        shards[index].entry = entry
        shards[index].trustFreshTable(me: me)
        if entry.owner == me {
            take(index, batch: batch, now: now)
            shards[index].isPartial = isPartial
        } else {
            forgetIfUnneeded(index, into: &effects)
        }
        if let write = openWrite(index, entry) { effects.append(.store([write])) }
    }

    private func openWrite(_ index: Int, _ entry: ShardEntry) -> StoreWrite? {
        entry.owner == me && shards[index].stage != .closed ? stateRow(index) : nil
    }

    /// Applies a change within the same epoch: the learners changed, or the former replicas were cleared.
    private mutating func amend(
        _ index: Int, _ entry: ShardEntry, now: Int64, into effects: inout [ShardEffect]
    ) {
        guard entry.replicas == shards[index].entry.replicas else { return }
        shards[index].entry = entry
        shards[index].trustFreshTable(me: me)
        guard shards[index].isLeading else {
            if entry.owner != me { forgetIfUnneeded(index, into: &effects) }
            return
        }
        let known = shards[index].members
        shards[index].members = members(of: entry).map { member in
            guard var old = known.first(where: { $0.peer == member.peer }) else { return member }
            old.isLearner = member.isLearner
            old.isReplica = member.isReplica
            old.isFormer = member.isFormer
            return old
        }
        if shards[index].stage != .promising { ask(index) }
        scheduleCheck(index)
        evaluate(index)
    }

    mutating func members(of entry: ShardEntry) -> [ShardMember] {
        var members: [ShardMember] = []
        func add(_ place: Int, _ mark: (inout ShardMember) -> Void) {
            if let known = members.firstIndex(where: { $0.peer == place }) { return mark(&members[known]) }
            members.append(ShardMember(peer: place))
            mark(&members[members.count - 1])
        }
        for node in entry.replicas where node != me { add(peer(node)) { $0.isReplica = true } }
        for node in entry.former where node != me { add(peer(node)) { $0.isFormer = true } }
        for node in entry.learners where node != me && !entry.replicas.contains(node) {
            add(peer(node)) { $0.isLearner = true }
        }
        return members
    }

    /// Begins the take-over of a shard that was placed on this node.
    private mutating func take(_ index: Int, batch: UInt64, now: Int64) {
        let epoch = shards[index].epoch
        shards[index].trustOnlyCopy(me: me)
        let used = max(shards[index].promised, shards[index].table.watermark.epoch)
        if settings.mutant == .countReusedAfterRestart, shards[index].table.watermark.epoch == epoch {
            return reuseEpoch(index)
        }
        // The disk may have lost a promise or versions of this very epoch, so the epoch is not safe to use.
        guard shards[index].table.validity != .distrusted else { return shards[index].stage = .closed }
        // An epoch must not be used twice: it was promised to another node, or an earlier run of this node gave out
        // versions in it that may be lost. The coordinator notices a restart and assigns a new epoch unasked, but it
        // may not know of the promise, so that case is reported.
        guard epoch > used else {
            shards[index].stage = .closed
            if shards[index].table.watermark.epoch < epoch { giveUp(index) }
            return
        }
        dropArrival(UInt16(truncatingIfNeeded: index))
        shards[index].promised = epoch
        shards[index].members = members(of: shards[index].entry)
        shards[index].stage = .promising
        promises.append(PromiseUnderWay(batch: batch, shard: UInt16(truncatingIfNeeded: index), epoch: epoch))
        // An owner with no other replica to read opens the epoch in the same batch as its promise.
        evaluate(index)
    }

    /// The fault `countReusedAfterRestart`.
    private mutating func reuseEpoch(_ index: Int) {
        shards[index].stage = .opening
        shards[index].members = members(of: shards[index].entry)
        shards[index].ownDurable = shards[index].table.watermark.count
        shards[index].note(count: shards[index].table.watermark.count, batch: 0, limit: 1)
        ask(index)
        scheduleCheck(index)
    }

    /// Stops acting as the shard's owner.
    mutating func leave(_ index: Int, stage: ShardStage?, into effects: inout [ShardEffect]) {
        let wasActive = shards[index].stage == .active
        if index == Int(Shard.registry), shards[index].isLeading, !wasActive {
            // Registry rows that arrived during the unfinished take-over have not been announced yet.
            effects.append(.registryChanged(shards[index].table.rows.map(\.travelling)))
        }
        shards[index].stepDown(to: stage)
        if wasActive { effects.append(.deactivated(shard: UInt16(truncatingIfNeeded: index))) }
    }

    /// Stops serving or taking over these shards ahead of the placement, because another replica is about to get them.
    public mutating func release(_ numbers: [UInt16], into effects: inout [ShardEffect]) {
        for shard in numbers where shard <= Shard.registry && shards[Int(shard)].isLeading {
            leave(Int(shard), stage: .closed, into: &effects)
        }
    }

    /// Closes a shard that this node leads, because a higher epoch was promised.
    mutating func fence(_ index: Int, into effects: inout [ShardEffect]) {
        guard shards[index].isLeading else { return }
        counters.fenced += 1
        leave(index, stage: .closed, into: &effects)
        giveUp(index)
    }

    /// Tells the coordinator that this node cannot serve the shard in this epoch, so that it places the shard anew.
    /// Otherwise one forged promise would close the shard for good.
    mutating func giveUp(_ index: Int) {
        shards[index].isGivenUp = true
        openProgress.released.append(
            Progress.ShardEpoch(shard: UInt16(truncatingIfNeeded: index), epoch: shards[index].epoch))
    }

    /// Drops a shard's rows once this node is neither replica nor learner and no former replicas need to be read. The
    /// promise is kept.
    private mutating func forgetIfUnneeded(_ index: Int, into effects: inout [ShardEffect]) {
        let entry = shards[index].entry
        guard !entry.replicas.isEmpty, entry.former.isEmpty, !entry.replicas.contains(me),
            !entry.learners.contains(me), entry.epoch >= shards[index].promised,
            entry.epoch >= shards[index].table.watermark.epoch, shards[index].table.validity != .fresh
        else { return }
        let shard = UInt16(truncatingIfNeeded: index)
        dropArrival(shard)
        var writes = shards[index].table.rows.map {
            StoreWrite(
                kind: StoredKind(rawValue: $0.name.kind) ?? .record, key: StoredShard.key(shard: shard, $0.name.key),
                value: nil)
        }
        shards[index].table = ShardTable()
        writes.append(stateRow(index))
        effects.append(.store(writes))
    }
}
