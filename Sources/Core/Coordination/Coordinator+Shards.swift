import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Moves the placement towards its target (`PlacementPlan`), one step per shard at a time.
extension Coordinator {
    /// Whether shards may be placed. The first placement waits until all of the bootstrap configuration's voters are
    /// enrolled and alive.
    func canPlace(_ situation: Situation, _ bootstrapConfig: BootstrapConfiguration) -> Bool {
        situation.state.placement.version > 0
            || bootstrapConfig.voters.allSatisfy { voter in
                situation.state.member(named: voter.name).map { situation.has($0.member.id, [.alive, .present]) }
                    ?? false
            }
    }

    /// Looks at every shard and proposes its next step.
    func reconcileShards(_ situation: Situation, into commands: inout [ClusterCommand]) {
        replan(situation)
        guard let plan else { return }
        let placement = situation.state.placement
        let key = scanKey(situation)
        guard key != scanned else { return }
        var judge = ShardJudge(
            situation: situation, settings: settings, replicas: planReplicas, owned: owned(placement))
        var round = Round(
            underway: underway(situation), movesMax: settings.movesMax, isBraked: watch.isBraked(now: situation.now))
        memory.follow(key)
        for (index, entry) in placement.entries.enumerated() {
            let shard = UInt16(index)
            if let only = settings.placedOnly, !only.contains(shard) { continue }
            if skips(index, entry, &round) { continue }
            let goal = key.isPaused && !needsRepair(entry, situation) ? entry.replicas : plan[shard]
            var step = judge.step(shard, entry, facts.rows[index], goal: goal)
            if !accepted.isEmpty {
                step = stepOfLoss(step, shard, entry, facts.rows[index], judge)
            }
            if step == .none { memory.noteCalm(index, epoch: entry.epoch) }
            applyStep(step, shard, entry, situation, into: &round)
        }
        withheld = round.deaf
        if round.closed != closedShards {
            closedShards = round.closed
            effects.append(.notice(.shardsClosed(count: round.closed)))
        }
        scanned = round.isQuiet && accepted.isEmpty ? key : nil
        if !round.placed.isEmpty { commands.append(.place(round.placed)) }
        if !round.confirmed.isEmpty { commands.append(.confirm(round.confirmed)) }
        for (owner, shards) in round.letGo.sorted(by: { $0.key < $1.key }) {
            effects.append(.send(.handoff(term: term, shards), to: owner))
        }
        for (owner, shards) in round.lost.sorted(by: { $0.key < $1.key }) {
            effects.append(.send(.acceptLoss(term: term, shards), to: owner))
        }
    }

    func scanKey(_ situation: Situation) -> ScanKey {
        ScanKey(
            placement: situation.state.placement.version, facts: facts.version, abilities: situation.abilities,
            candidates: candidates, layout: planLayout, isPaused: situation.state.isPaused)
    }

    /// Whether a shard must move even while rebalancing is paused, because it has the wrong number of replicas, or one
    /// is lost or leaving for good.
    private func needsRepair(_ entry: ShardEntry, _ situation: Situation) -> Bool {
        entry.replicas.count != planReplicas
            || entry.replicas.contains { node in
                situation.has(node, .leaves) || !situation.has(node, .living) && !candidates.contains { $0.id == node }
            }
    }

    /// Whether this scan can skip a shard because the last result still holds: it needed no change, or is waiting for a
    /// move while no more moves are allowed. A shard that its owner has released is never skipped.
    private func skips(_ index: Int, _ entry: ShardEntry, _ round: inout Round) -> Bool {
        guard accepted.isEmpty, !facts.rows[index].isReleased else { return false }
        if memory.isCalm(index, epoch: entry.epoch) { return true }
        guard !round.hasRoom, memory.isDeferred(index, epoch: entry.epoch) else { return false }
        round.isQuiet = false
        return true
    }

    /// The results of one scan of all shards.
    private struct Round {
        var underway: Int
        let movesMax: Int
        let isBraked: Bool
        var hasRoom: Bool { !isBraked && underway < movesMax }
        /// The number of handoffs in this scan, by whether the owner cannot serve (true) or can (false). Each has its
        /// own limit, because routine handoffs may take seconds and must not delay urgent ones.
        var handoffs: [Bool: Int] = [:]
        var closed = 0
        var isQuiet = true
        var placed: [PlacedShard] = []
        var confirmed: [Progress.ShardEpoch] = []
        var letGo: [NodeID: [Progress.ShardEpoch]] = [:]
        var lost: [NodeID: [Progress.ShardEpoch]] = [:]
        /// Owners that cannot serve and have ignored a handoff request for `deafMilliseconds`.
        var deaf: Set<NodeID> = []
    }

    private func applyStep(
        _ step: ShardStep, _ shard: UInt16, _ entry: ShardEntry, _ situation: Situation, into round: inout Round
    ) {
        let now = situation.now
        switch step {
        case .none: return
        case .closed:
            round.closed += 1
            return
        case .wait: break
        case .place where !entry.former.isEmpty && pending.hasProposedConfirm(shard, epoch: entry.epoch):
            // A confirmation of this epoch was already proposed, and makes the former replicas discard their rows. A
            // later entry that still named them would wait for those rows forever, so only confirm for now.
            applyStep(.confirm, shard, entry, situation, into: &round)
        case .place(let next, let isMove):
            // A shard with a living learner already counts towards `movesMax`, so it must not be counted again.
            if isMove, round.isBraked || !situation.isMoving(entry) {
                guard round.hasRoom else {
                    memory.noteDeferred(Int(shard), epoch: entry.epoch)
                    break
                }
                round.underway += 1
            }
            assert(next.epoch > entry.epoch, "an epoch is used twice")
            assert(mayPlace(next, after: entry, of: shard, situation), "a shard leaves an owner that may still send")
            if pending.startPlace(shard, epoch: next.epoch, now: now) {
                round.placed.append(PlacedShard(shard: shard, entry: next))
            }
        case .confirm:
            if pending.startConfirm(shard, epoch: entry.epoch, now: now) {
                round.confirmed.append(Progress.ShardEpoch(shard: shard, epoch: entry.epoch))
            }
        case .handoff:
            guard let owner = entry.owner else { break }
            let isDegraded = degraded[owner] != nil
            guard round.handoffs[isDegraded, default: 0] < settings.handoffsMax else { break }
            round.handoffs[isDegraded, default: 0] += 1
            // Withhold the owner's lease only if it has both ignored the request and been unable to serve for
            // `deafMilliseconds`. The request may predate its problem.
            let asked = facts.ask(ownerOf: shard, now: now)
            if let since = degraded[owner], min(asked, now - since) >= settings.deafMilliseconds {
                round.deaf.insert(owner)
            }
            if pending.startHandoff(shard, epoch: entry.epoch, now: now) {
                round.letGo[owner, default: []].append(Progress.ShardEpoch(shard: shard, epoch: entry.epoch))
            }
        case .acceptLoss:
            guard let owner = entry.owner else { break }
            round.lost[owner, default: []].append(Progress.ShardEpoch(shard: shard, epoch: entry.epoch))
        }
        round.isQuiet = false
    }

    private func mayPlace(_ next: ShardEntry, after entry: ShardEntry, of shard: UInt16, _ situation: Situation) -> Bool
    {
        guard let owner = entry.owner, owner != next.owner, !settings.mutant.injectsAnyBug else { return true }
        return facts.rows[Int(shard)].isReleased || next.isAfterLoss || lastLeaseEnd(of: owner) <= situation.now
    }

    /// The number of shards being copied to a living learner. The device registry is not counted, because its learners
    /// are permanent.
    private func underway(_ situation: Situation) -> Int {
        situation.state.placement.entries.dropLast().count(where: situation.isMoving)
    }

    private func owned(_ placement: Placement) -> [NodeID: Int] {
        var owned: [NodeID: Int] = [:]
        for entry in placement.entries {
            if let owner = entry.owner { owned[owner, default: 0] += 1 }
        }
        return owned
    }

    // MARK: The plan

    /// Recomputes the target placement (`plan`) when the eligible members or the `ReplicaLayout` have changed.
    private func replan(_ situation: Situation) {
        let next = nextCandidates(situation)
        let layout: ReplicaLayout = replicaLayout(for: next, situation)
        guard plan == nil || next != candidates || layout != planLayout else { return }
        candidates = next
        planLayout = layout
        plan = PlacementPlan(
            current: situation.state.placement, candidates: next, replicas: layout.replicas,
            perZoneMax: layout.perZoneMax, seed: seed, mutant: settings.mutant)
    }

    func replicaLayout(for candidates: [PlacementPlan.Candidate], _ situation: Situation) -> ReplicaLayout {
        let wanted: Int = replicaCount(situation)
        if settings.mutant.injectsBug(.zonesIgnored) { return ReplicaLayout(replicas: wanted) }
        let usable: [String] = candidates.map(\.zone)
        // The first placement must not wait for a zone that is down.
        let members: [String] =
            situation.state.placement.version > 0 ? situation.present.filter(\.takesShards).map(\.member.zone) : usable
        return ReplicaLayout(
            wanted: wanted, members: members, candidates: usable,
            living: situation.present.filter { situation.isAlive($0.member.id) }.map(\.member.zone))
    }

    func replicaCount(_ situation: Situation) -> Int {
        min(settings.replicas, situation.present.count { $0.takesShards })
    }

    /// The members that may hold replicas: living ones that are stable or already candidates, and dead ones whose
    /// replicas are not yet due to be rebuilt.
    func nextCandidates(_ situation: Situation) -> [PlacementPlan.Candidate] {
        let now = situation.now
        let before = Set(candidates.map(\.id))
        let isBraked = watch.isBraked(now: now)
        var holders: Set<NodeID> = []
        if situation.present.contains(where: { !situation.isAlive($0.member.id) }) {
            for entry in situation.state.placement.entries { holders.formUnion(entry.replicas) }
        }
        let all: [PlacementPlan.Candidate] = situation.present.filter(\.takesShards).compactMap { member in
            let node = member.member.id
            let isSettled = watch.isSettled(node, now: now)
            let holds =
                situation.isAlive(node)
                ? isSettled || before.contains(node)
                : holders.contains(node) && (isBraked || !watch.isGivenUp(node, now: now))
            guard holds else { return nil }
            return PlacementPlan.Candidate(
                id: node, weight: member.weight, zone: member.member.zone,
                mayOwn: situation.mayOwn(node) && isSettled)
        }
        // A single replica is its shard's owner.
        guard settings.replicas == 1, all.contains(where: \.mayOwn) else { return all }
        return all.filter { !situation.has($0.id, .outlier) }
    }
}
