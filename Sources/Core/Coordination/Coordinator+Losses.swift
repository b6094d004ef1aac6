package import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// An operator's acceptance that the missing replicas of one shard are lost.
struct AcceptedLoss: Hashable, Sendable {
    /// When the acceptance expires.
    let until: BootTime
    /// The shard's epoch when the loss was accepted.
    let epoch: UInt64
    /// The shard's `StuckShard.missing` nodes when the loss was accepted. The acceptance covers only these.
    let missing: [NodeID]
}

/// Finds stuck shards, and reopens them when an operator accepts the loss of their missing replicas.
extension Coordinator {
    /// How long an operator's acceptance of data loss stays in effect, in milliseconds.
    static let acceptedMilliseconds: Int64 = 60_000

    /// The shards that no node can serve now, in ascending order. Many are stuck for a few seconds while nodes start or
    /// take over. Empty while this node is not the coordinator or has not computed a `PlacementPlan` yet.
    ///
    /// If `shards` is not nil, only those are examined.
    package func stuckShards(
        among shards: Set<UInt16>? = nil, state: ClusterState, view: [MemberRow], now: Moment
    ) -> [StuckShard] {
        guard isActive, let plan else { return [] }
        let situation = situation(state, view: view, now: now.boot)
        var judge = ShardJudge(situation: situation, settings: settings, replicas: planReplicas, owned: [:])
        // Status requests call this every second, so reuse the last scan if it is current and found no closed shard.
        let mayBeClosed = closedShards > 0 || scanned != scanKey(situation)
        return state.placement.entries.enumerated().compactMap { index, entry in
            let shard = UInt16(index)
            if let shards, !shards.contains(shard) { return nil }
            let facts = facts.rows[index]
            let isStuck =
                mayBeClosed && judge.step(shard, entry, facts, goal: plan[shard]) == .closed
                || judge.isUnread(entry, facts)
            return isStuck ? judge.stuck(shard, entry, facts) : nil
        }
    }

    /// Whether `node` is down, and every shard has an owner that serves it and enough other replicas to write.
    package func servesEveryShard(without node: NodeID, state: ClusterState, view: [MemberRow], now: Moment) -> Bool {
        let situation = situation(state, view: view, now: now.boot)
        guard isActive, !situation.isAlive(node) else { return false }
        let judge = ShardJudge(situation: situation, settings: settings, replicas: planReplicas, owned: [:])
        return (0...Shard.registry).allSatisfy { shard in
            settings.placedOnly?.contains(shard) == false
                || judge.isServed(state.placement[shard], facts.rows[Int(shard)])
        }
    }

    /// Accepts the loss of the missing replicas of `shards`, or of all stuck shards when nil. Returns the shards
    /// affected; the others are served, or about to be.
    ///
    /// The acceptance lasts a minute and covers only the nodes that are missing now. The operator must repeat it if the
    /// coordinator changes before it has placed the shards.
    package func acceptLoss(
        of shards: Set<UInt16>?, state: ClusterState, view: [MemberRow], now: Moment
    ) -> [StuckShard] {
        let stuck = stuckShards(among: shards, state: state, view: view, now: now)
        for item in stuck {
            accepted[item.shard] = AcceptedLoss(
                until: now.boot + Self.acceptedMilliseconds, epoch: state.placement[item.shard].epoch,
                missing: item.missing)
        }
        if !stuck.isEmpty {
            watch.writeOff(Set(stuck.flatMap(\.missing)))
            scanned = nil
            nextReconcile = now.boot
        }
        return stuck
    }

    /// Returns the step that reopens a stuck shard if an operator has accepted its loss, and otherwise `step`. Drops an
    /// acceptance that has expired or no longer applies.
    func stepOfLoss(
        _ step: ShardStep, _ shard: UInt16, _ entry: ShardEntry, _ facts: ShardFacts.Row, _ judge: ShardJudge
    ) -> ShardStep {
        guard let word = accepted[shard] else { return step }
        // An acceptance survives one restart of the owner, which raises the epoch by one. It ends once it has led to a
        // new entry, which records the loss in `former`.
        let isCurrent = entry.epoch == word.epoch || entry.epoch == word.epoch + 1 && !entry.isAfterLoss
        guard judge.situation.now < word.until, isCurrent, !facts.isActive || step == .closed,
            judge.stuck(shard, entry, facts).missing.allSatisfy(word.missing.contains)
        else {
            accepted[shard] = nil
            return step
        }
        guard step == .closed || judge.isUnread(entry, facts) else { return step }
        if step != .closed, entry.isAfterLoss { return .acceptLoss }
        return judge.withoutMissing(shard, entry, facts) ?? step
    }
}

extension ShardJudge {
    /// Whether the failover is overdue and the owner still reports that it is waiting for a read quorum.
    func isUnread(_ entry: ShardEntry, _ facts: ShardFacts.Row) -> Bool {
        guard let owner = entry.owner, situation.has(owner, .mayAct), facts.epoch == entry.epoch, !facts.isActive else {
            return false
        }
        return situation.now - facts.since >= settings.failoverMilliseconds
            && facts.waitingAt >= situation.now - settings.waitingMilliseconds
    }

    /// Whether the owner has a lease and has finished its failover, and a write quorum is alive.
    func isServed(_ entry: ShardEntry, _ facts: ShardFacts.Row) -> Bool {
        guard let owner = entry.owner, situation.has(owner, .mayAct), facts.epoch == entry.epoch, !facts.isReleased,
            entry.replicas.count(where: { situation.has($0, .living) }) >= entry.replicasNeeded
        else { return false }
        if facts.isActive { return true }
        // Without former replicas, an owner reports only once that it serves, and that message may be lost. One that is
        // still waiting keeps saying so.
        return entry.former.isEmpty && situation.now - facts.since >= settings.failoverMilliseconds
            && !isUnread(entry, facts)
    }

    func stuck(_ shard: UInt16, _ entry: ShardEntry, _ facts: ShardFacts.Row) -> StuckShard {
        let holders = holders(entry)
        let living = holders.filter { situation.has($0, .living) }
        return StuckShard(
            shard: shard, replicas: entry.replicas,
            living: living.isEmpty ? facts.synced.filter { situation.has($0, .living) } : living,
            missing: holders.filter { !situation.has($0, .living) })
    }

    private func holders(_ entry: ShardEntry) -> [NodeID] {
        entry.replicas + entry.formerNodes.filter { !entry.replicas.contains($0) }
    }

    /// The step that reopens the shard without its missing replicas. Nil if nodes with its data survive but none that
    /// could own it can get a lease, or if none survives and no other member can take the shard.
    func withoutMissing(_ shard: UInt16, _ entry: ShardEntry, _ facts: ShardFacts.Row) -> ShardStep? {
        let living = holders(entry).filter { situation.has($0, .living) }
        let able = living.filter { situation.has($0, .mayAct) }
        let canWrite = entry.replicas.count(where: living.contains) >= entry.replicasNeeded
        // Prefer the current owner, unless it has released the shard: then it may be unable to serve.
        func rank(_ node: NodeID) -> (Int, Int) {
            (node == entry.owner ? facts.isReleased ? 2 : 0 : 1, facts.synced.contains(node) ? 0 : 1)
        }
        let best = (canWrite ? able.filter(entry.replicas.contains) : able).min { rank($0) < rank($1) }
        let learners = entry.learners.filter { situation.has($0, .living) && !living.contains($0) }
        // The learner to promote if no replica survives. Its table may be incomplete, and no other node would fetch
        // such a table, so its rows are kept only if it becomes the owner itself.
        let heir = learners.filter { situation.has($0, .mayAct) }.min { rank($0) < rank($1) }
        let survivors = living + learners
        let bestSurvivor = living.isEmpty ? heir : best
        guard let owner = survivors.isEmpty ? newcomer(for: shard) : bestSurvivor else { return nil }
        // Without a write quorum the owner starts as the only replica. If new replicas counted before they had its
        // data, two empty ones could form the next owner's read quorum.
        let replicas = [owner] + entry.replicas.filter { canWrite && $0 != owner }
        // A learner may be ahead of every remaining replica. Survivors continue as learners, and so keep their data.
        var next = ShardEntry(
            epoch: entry.epoch + 1, replicas: replicas,
            learners: shard == Shard.registry ? listeners(replicas) : survivors.filter { !replicas.contains($0) })
        next.setFormer(ShardEntry.givenUp, and: survivors)
        return .place(next, isMove: false)
    }

    /// Picks an owner for a shard with no surviving data, spreading such shards over the eligible members.
    private func newcomer(for shard: UInt16) -> NodeID? {
        let able = situation.present.map(\.member.id).filter {
            situation.has($0, [.mayAct, .takesShards]) && !situation.has($0, .draining)
        }
        return able.isEmpty ? nil : able[Int(shard) % able.count]
    }
}
