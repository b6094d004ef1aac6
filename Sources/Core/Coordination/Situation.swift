import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// A snapshot of the members' condition, on which the coordinator bases its decisions.
struct Situation {
    /// What a member can do.
    struct Ability: OptionSet, Hashable {
        let rawValue: UInt16
        /// The member responds, or holds a lease.
        static let alive = Ability(rawValue: 1)
        /// The member holds a lease, or will get one with its next request.
        static let mayAct = Ability(rawValue: 2)
        /// The member should hand off its shards: it is draining, or it cannot serve while others can.
        static let draining = Ability(rawValue: 4)
        /// The member may hold replicas.
        static let takesShards = Ability(rawValue: 8)
        /// The member's last lease has certainly expired, and no new one is on its way.
        static let lapsed = Ability(rawValue: 16)
        /// The member was not removed.
        static let present = Ability(rawValue: 32)
        /// The member is leaving for good.
        static let leaves = Ability(rawValue: 64)
        /// The member reports that it cannot serve, for example because it is cut off from APNs or its disk fails.
        static let degraded = Ability(rawValue: 128)
        /// The member's lease requests are being refused.
        static let barred = Ability(rawValue: 256)
        /// The member's disk or data port is failing, so it cannot hold replicas either.
        static let takesNoReplicas = Ability(rawValue: 512)
        /// The member's lease has expired, but it keeps its shards for now (`Coordinator.isLate`).
        static let late = Ability(rawValue: 1024)
        /// The member is copying the device registry, and cannot start cards yet.
        static let copiesRegistry = Ability(rawValue: 2048)
        /// The member is one of the `Outliers`.
        static let outlier = Ability(rawValue: 4096)
        /// The member has announced that it stops.
        static let stops = Ability(rawValue: 8192)
        /// The member is alive and was not removed, so its replicas count towards a quorum.
        static let living: Ability = [.alive, .present]
    }

    let now: BootTime
    let state: ClusterState
    /// The members that were not removed, sorted by member number.
    let present: [EnrolledMember]
    let abilities: [NodeID: Ability]
    /// Whether every lease that an earlier coordinator granted has certainly expired.
    let isPastWait: Bool

    func has(_ node: NodeID, _ ability: Ability) -> Bool { abilities[node]?.contains(ability) ?? false }

    func isAlive(_ node: NodeID) -> Bool { has(node, .alive) }

    /// Whether the plan may give a member shards. A late one keeps its place in it.
    func mayOwn(_ node: NodeID) -> Bool {
        (has(node, .mayAct) || has(node, .late)) && !has(node, .draining) && !has(node, .copiesRegistry)
            && !has(node, .outlier)
    }

    /// Whether a member is alive and can store replicas, and so can catch up as a learner. One whose disk is full would
    /// occupy one of the `movesMax` slots forever.
    func canLearn(_ node: NodeID) -> Bool { isAlive(node) && !has(node, .takesNoReplicas) }

    /// Whether the shard has a living learner, and all of its living learners can store it.
    func isMoving(_ entry: ShardEntry) -> Bool {
        entry.learners.contains(where: isAlive) && entry.learners.allSatisfy { canLearn($0) || !isAlive($0) }
    }

    /// Whether the node's lease has certainly expired and no new one is about to be granted. For an unknown node that
    /// is so once the leases of earlier coordinators have expired.
    func hasLapsed(_ node: NodeID) -> Bool {
        abilities[node].map { $0.contains(.lapsed) } ?? isPastWait
    }
}

extension Coordinator {
    /// Builds the snapshot from the cluster state, the membership table and the leases.
    func situation(_ state: ClusterState, view: [MemberRow], now: BootTime) -> Situation {
        let isPastWait = now >= formerLeasesEnd || settings.mutant.injectsBug(.noLeaseWaitAfterElection)
        let seen = Dictionary(view.map { ($0.member.id, $0.state) }) { first, _ in first }
        var abilities: [NodeID: Situation.Ability] = [:]
        for (node, member) in state.members {
            abilities[node] = ability(of: member, seen: seen[node], isPastWait: isPastWait, now: now)
        }
        relieveDegraded(&abilities, now: now)
        return Situation(
            now: now, state: state, present: state.present, abilities: abilities, isPastWait: isPastWait)
    }

    private func ability(
        of member: EnrolledMember, seen: MemberState?, isPastWait: Bool, now: BootTime
    ) -> Situation.Ability {
        let node = member.member.id
        var ability: Situation.Ability = []
        let holdsLease = leases[node].map { $0.until > now } ?? false
        let asks = isAsking(node, now: now)
        let responses = node == me || seen == .alive || seen == .suspect
        if responses || holdsLease { ability.insert(.alive) }
        if seen == .left || member.member.isDraining { ability.insert(.stops) }
        if self.asks[node]?.isRefused == true { ability.insert(.barred) }
        if !member.isRemoved {
            ability.insert(.present)
            if holdsLease && isOfRun(leases[node]?.generation, member) || asks && isOfRun(run(of: node), member) {
                ability.insert(.mayAct)
            }
            if member.member.isDraining { ability.insert(.draining) }
            if member.member.isHindered { ability.insert(.degraded) }
            if member.member.isStranded || member.member.disk != .well { ability.insert(.takesNoReplicas) }
            if member.takesShards { ability.insert(.takesShards) }
            if member.leaves { ability.insert(.leaves) }
        }
        let isOver = isPastWait && !holdsLease
        if isOver && !(asks && !member.isRemoved) {
            ability.insert(isLate(member, ability: ability, now: now) ? .late : .lapsed)
        }
        if facts.copiesRegistry(node, since: now - settings.waitingMilliseconds) { ability.insert(.copiesRegistry) }
        if outliers.contains(node) { ability.insert(.outlier) }
        if settings.mutant.injectsBug(.reassignWithoutLeaseEnd), !responses || seen == .suspect {
            ability.insert(.lapsed)
            ability.remove(.mayAct)
        }
        return ability
    }

    /// Adds `draining` to members that have been unable to serve for `degradedGraceMilliseconds`, provided that another
    /// member can take over their shards.
    private func relieveDegraded(_ abilities: inout [NodeID: Situation.Ability], now: BootTime) {
        guard !degraded.isEmpty else { return }
        let hasSuccessor = abilities.contains { node, ability in
            ability.contains([.mayAct, .takesShards]) && ability.isDisjoint(with: [.draining, .degraded])
                && watch.isSettled(node, now: now)
        }
        guard hasSuccessor else { return }
        for (node, since) in degraded where now - since >= settings.degradedGraceMilliseconds {
            abilities[node]?.insert(.draining)
        }
    }

    /// Whether the node asked for a lease within the last lease period and is not barred from getting one.
    private func isAsking(_ node: NodeID, now: BootTime) -> Bool {
        asks[node].map { now - $0.received < settings.leaseMilliseconds && !$0.isRefused } ?? false
    }

    private func run(of node: NodeID) -> UInt64? { asks[node]?.member.incarnation.generation }

    private func isOfRun(_ generation: UInt64?, _ member: EnrolledMember) -> Bool {
        generation == member.generation || settings.mutant.injectsBug(.leaseNotBoundToGeneration)
    }
}
