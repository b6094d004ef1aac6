import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// What should happen to a shard next.
enum ShardStep: Hashable {
    /// The shard needs no change.
    case none
    /// The shard needs a change, but must wait, for example for a lease to expire or a learner to catch up.
    case wait
    /// No node can serve the shard, because too few of its replicas are alive.
    case closed
    /// The shard gets this new entry. `isMove` says that it starts copying data to a node, which `movesMax` limits.
    case place(ShardEntry, isMove: Bool)
    /// The shard's former replicas can be forgotten.
    case confirm
    /// The owner should release the shard.
    case handoff
    /// A new owner should stop waiting for the surviving replicas that do not respond, because an operator has accepted
    /// their loss too.
    case acceptLoss
}

/// Decides the next step of each shard. Only `owned` changes between calls, so that new owners are spread evenly.
struct ShardJudge {
    let situation: Situation
    let settings: CoordinatorSettings
    /// The wanted number of replicas per shard.
    let replicas: Int
    /// How many shards each member owns, including those assigned during this scan.
    var owned: [NodeID: Int]

    /// Decides a shard's next step. `goal` is its replicas in the `PlacementPlan`, the owner first.
    mutating func step(_ shard: UInt16, _ entry: ShardEntry, _ facts: ShardFacts.Row, goal: [NodeID]) -> ShardStep {
        guard let owner = entry.owner else { return first(shard, entry, goal) }
        let wanted = wanted(entry, goal)
        guard mayAct(owner) else {
            return situation.hasLapsed(owner) ? succeed(shard, entry, facts, wanted) : .wait
        }
        if facts.isReleased { return succeed(shard, entry, facts, wanted) }
        if let rescue = rescue(shard, entry, wanted) { return rescue }
        guard living(entry.replicas) >= entry.replicasNeeded else { return .closed }
        guard entry.former.isEmpty else {
            // An active owner has finished reading the former replicas, so they need not be alive any more.
            if facts.isActive { return .confirm }
            return areFormerReadable(entry) ? .wait : .closed
        }
        return improve(shard, entry, facts, wanted)
    }

    private func mayAct(_ node: NodeID) -> Bool { situation.has(node, .mayAct) }

    /// The step for a shard that was never placed: it gets the replicas in `goal`, once there are enough, all of them
    /// are alive and the first can get a lease.
    private func first(_ shard: UInt16, _ entry: ShardEntry, _ goal: [NodeID]) -> ShardStep {
        guard goal.count == replicas, living(goal) == goal.count, let owner = goal.first, mayAct(owner) else {
            return .wait
        }
        return .place(
            ShardEntry(
                epoch: entry.epoch + 1, replicas: goal, learners: shard == Shard.registry ? listeners(goal) : []),
            isMove: false)
    }

    /// The device registry's learners: all members that are not among its `replicas`. A member that is left out for
    /// even one epoch discards its table, and misses tokens that are unregistered while it has starts in flight.
    func listeners(_ replicas: [NodeID]) -> [NodeID] {
        situation.present.map(\.member.id).filter { !replicas.contains($0) }.sorted()
    }

    /// The replicas that the shard should have: `goal`, topped up with current ones if `goal` has too few. Those may be
    /// dead, but could return. Those in the zones with the fewest replicas come first, and a set that was widened for
    /// the failure of a zone stays so.
    private func wanted(_ entry: ShardEntry, _ goal: [NodeID]) -> [NodeID] {
        guard goal.count < replicas else { return goal }
        var set: [NodeID] = goal
        var spare: [NodeID] = entry.replicas.filter { !goal.contains($0) && situation.has($0, .takesShards) }
        func neighbors(_ node: NodeID) -> Int { set.count { shareZone($0, node) } }
        while set.count < max(replicas, entry.replicas.count),
            let next = spare.min(by: { neighbors($0) < neighbors($1) })
        {
            set.append(next)
            spare.removeAll { $0 == next }
        }
        return set
    }

    private func shareZone(_ left: NodeID, _ right: NodeID) -> Bool {
        situation.state.members[left]?.member.zone == situation.state.members[right]?.member.zone
    }

    // MARK: A new owner

    /// Picks a new owner after the old one was lost or released the shard, provided that enough replicas can be read.
    private mutating func succeed(
        _ shard: UInt16, _ entry: ShardEntry, _ facts: ShardFacts.Row, _ wanted: [NodeID]
    ) -> ShardStep {
        guard isReadable(entry.replicas), areFormerReadable(entry) else { return .closed }
        let able = entry.replicas.filter(mayAct)
        // Do not pick a replica that cannot serve when a healthy one is about to regain its lease.
        if !able.isEmpty, able.allSatisfy({ situation.has($0, .degraded) }), entry.replicas.contains(where: returns) {
            return .wait
        }
        let hasOnlyOutliers: Bool = !able.isEmpty && able.allSatisfy(isOutlier)
        if hasOnlyOutliers, entry.replicas.contains(where: { isAboutToServe($0, succeeding: entry.owner) }) {
            return .wait
        }
        let changesSet =
            facts.isReleased && entry.former.isEmpty && !isSame(wanted, entry.replicas)
            && isReady(wanted, entry, facts) && wanted.contains(where: able.contains)
        let set = changesSet ? wanted : entry.replicas
        guard let owner = successor(able.filter(set.contains), entry, facts, wanted) else { return .closed }
        owned[owner, default: 0] += 1
        return .place(
            ShardEntry(
                epoch: entry.epoch + 1, replicas: [owner] + set.filter { $0 != owner },
                learners: shard == Shard.registry ? listeners(set) : entry.learners.filter { !set.contains($0) },
                former: changesSet ? former(entry) : entry.former),
            isMove: false)
    }

    /// Whether a member could take over a shard as soon as it has a lease: it is alive, is not being refused one, and
    /// is neither draining nor unable to serve.
    private func returns(_ node: NodeID) -> Bool {
        situation.has(node, .living) && !situation.has(node, .barred) && !givesUp(node)
    }

    /// Whether a member that agrees with the others has merely not asked a new coordinator for a lease yet.
    private func isAboutToServe(_ node: NodeID, succeeding owner: NodeID?) -> Bool {
        node != owner && returns(node) && !isOutlier(node) && !situation.hasLapsed(node)
    }

    /// How unfit a member is to own a shard; 0 if it is fit.
    private func reluctance(_ node: NodeID) -> Int {
        if givesUp(node) { return 3 }
        if isOutlier(node) { return 2 }
        return situation.has(node, .copiesRegistry) ? 1 : 0
    }

    private func successor(
        _ able: [NodeID], _ entry: ShardEntry, _ facts: ShardFacts.Row, _ wanted: [NodeID]
    ) -> NodeID? {
        // The target owner, the first of `wanted`, wins, unless it has just released the shard, or is draining or
        // unable to serve while another replica is not. Otherwise prefer a healthy node, then any node over the
        // previous owner.
        if let planned = wanted.first, able.contains(planned), !givesUp(planned) || able.allSatisfy(givesUp),
            !isOutlier(planned), !facts.isReleased || planned != entry.owner
        {
            return planned
        }
        func rank(_ node: NodeID) -> (Int, Int, Int, Int, NodeID) {
            (
                reluctance(node), node == entry.owner ? 1 : 0,
                facts.synced.contains(node) ? 0 : 1, owned[node] ?? 0, node
            )
        }
        return able.min { rank($0) < rank($1) }
    }

    /// Whether enough of `nodes` are alive to form a read quorum, which together has every committed change.
    private func isReadable(_ nodes: [NodeID]) -> Bool {
        living(nodes) >= ShardEntry.readsNeeded(of: nodes.count)
    }

    private func areFormerReadable(_ entry: ShardEntry) -> Bool { living(entry.formerNodes) >= entry.formerReadsNeeded }

    private func living(_ nodes: [NodeID]) -> Int {
        nodes.count { situation.has($0, .living) }
    }

    private func former(_ entry: ShardEntry) -> [NodeID] {
        settings.mutant.injectsBug(.formerNotKept) ? [] : entry.replicas
    }

    // MARK: Other replicas

    private func isSame(_ left: [NodeID], _ right: [NodeID]) -> Bool {
        left.count == right.count && left.allSatisfy(right.contains)
    }

    /// Whether every wanted node is a replica already, or a learner that has caught up, and enough of them live to
    /// commit a write.
    private func isReady(_ wanted: [NodeID], _ entry: ShardEntry, _ facts: ShardFacts.Row) -> Bool {
        guard living(wanted) >= ShardEntry.writesNeeded(of: wanted.count) else { return false }
        return wanted.allSatisfy { node in
            entry.replicas.contains(node)
                || entry.learners.contains(node)
                    && (facts.synced.contains(node) || settings.mutant.injectsBug(.swapInUnsyncedLearner))
        }
    }

    /// For a shard with two replicas, the step that replaces the one that is permanently lost; nil in any other case.
    /// No write can commit until then. The owner has every committed change, so the new replica need not catch up
    /// first.
    private func rescue(_ shard: UInt16, _ entry: ShardEntry, _ wanted: [NodeID]) -> ShardStep? {
        guard entry.replicas.count == 2, let owner = entry.owner, !wanted.isEmpty,
            entry.former.isEmpty || entry.former.contains(owner) && entry.formerReadsNeeded == 1,
            !entry.isAfterLoss,
            let lost = entry.replicas.first(where: { $0 != owner }), !wanted.contains(lost), living([lost]) == 0,
            wanted.allSatisfy({ $0 == owner || mayAct($0) })
        else { return nil }
        let set = [owner] + wanted.filter { $0 != owner }.prefix(1)
        return .place(
            ShardEntry(
                epoch: entry.epoch + 1, replicas: set,
                learners: shard == Shard.registry ? listeners(set) : entry.learners.filter { !wanted.contains($0) },
                former: entry.former.isEmpty ? former(entry) : [owner]),
            isMove: true)
    }

    /// Moves a shard with a working owner towards its target replicas, `wanted`. The replicas change first, and then
    /// ownership passes to `wanted.first`.
    private func improve(
        _ shard: UInt16, _ entry: ShardEntry, _ facts: ShardFacts.Row, _ wanted: [NodeID]
    ) -> ShardStep {
        guard let owner = entry.owner else { return .wait }
        // When all members want to leave, the replicas stay where they are.
        guard !wanted.isEmpty else { return .none }
        let missing = wanted.filter { !entry.replicas.contains($0) }
        let isRegistry = shard == Shard.registry
        if situation.has(owner, .draining), entry.replicas.contains(where: { isWilling($0) }) { return .handoff }
        if isOutlier(owner), entry.replicas.contains(where: isPreferred) { return .handoff }
        let learners = isRegistry ? listeners(entry.replicas) : missing
        guard isSame(learners, entry.learners) else {
            // Add learners only if every living one can store the shard: a move ends only when all have caught up.
            let mayBegin = missing.allSatisfy { situation.canLearn($0) || !situation.isAlive($0) }
            let able = learners.filter { entry.learners.contains($0) || isRegistry || mayBegin && mayAct($0) }
            return learn(entry, facts, able, isRegistry: isRegistry)
        }
        if !isSame(wanted, entry.replicas) {
            guard isReady(wanted, entry, facts) else { return .wait }
            return wanted.contains(owner)
                ? swap(entry, to: [owner] + wanted.filter { $0 != owner }, isRegistry: isRegistry)
                : part(entry, owner, wanted, isRegistry: isRegistry)
        }
        return wanted.first.map { $0 != owner && isPreferred($0) } ?? false ? .handoff : .none
    }

    /// Moves a shard off an owner that should no longer hold it. Only a replica can take over, so if no wanted node is
    /// one yet, all but one of them first become replicas beside the owner. One in the owner's zone is left out.
    private func part(_ entry: ShardEntry, _ owner: NodeID, _ wanted: [NodeID], isRegistry: Bool) -> ShardStep {
        let known = wanted.filter(entry.replicas.contains)
        guard known.isEmpty else { return known.contains(where: mayAct) ? .handoff : .wait }
        var joining: [NodeID] = wanted
        if let neighbor = joining.lastIndex(where: { shareZone($0, owner) }) {
            joining.append(joining.remove(at: neighbor))
        }
        return swap(entry, to: [owner] + joining.prefix(max(1, replicas - 1)), isRegistry: isRegistry)
    }

    private func swap(_ entry: ShardEntry, to set: [NodeID], isRegistry: Bool) -> ShardStep {
        .place(
            ShardEntry(
                epoch: entry.epoch + 1, replicas: set,
                learners: isRegistry ? listeners(set) : entry.learners.filter { !set.contains($0) },
                former: former(entry)), isMove: false)
    }

    private func isWilling(_ node: NodeID) -> Bool { mayAct(node) && !givesUp(node) }

    private func isPreferred(_ node: NodeID) -> Bool { isWilling(node) && !isOutlier(node) }

    private func isOutlier(_ node: NodeID) -> Bool { situation.has(node, .outlier) }

    private func givesUp(_ node: NodeID) -> Bool { situation.has(node, .draining) || situation.has(node, .degraded) }

    /// The step that sets the shard's learners. It waits while a failover is running and not overdue, because the new
    /// epoch would restart that. The device registry is needed everywhere, so it is exempt from the limit on moves.
    private func learn(
        _ entry: ShardEntry, _ facts: ShardFacts.Row, _ learners: [NodeID], isRegistry: Bool
    ) -> ShardStep {
        let isCalm = facts.isActive || situation.now - facts.since >= settings.failoverMilliseconds
        guard isCalm, !isSame(learners, entry.learners) else { return .wait }
        var next = entry
        next.epoch += 1
        next.learners = learners
        return .place(next, isMove: !isRegistry && learners.contains { !entry.learners.contains($0) })
    }
}
