import CarillonCoreTypes
package import CarillonPrimitives
package import Codes
package import Wire

/// Enrols and removes members, and chooses the voters.
extension Coordinator {
    /// How long a lease request is remembered, in milliseconds.
    private static let askMilliseconds: Int64 = 10_000

    /// Enrols nodes that ask for a lease, records members' restarts and changed descriptions, and removes members that
    /// have left.
    func reconcileMembers(_ situation: Situation, _ voters: VoterSet, into commands: inout [ClusterCommand]) {
        let now = situation.now
        asks = asks.filter { now - $0.value.received < Self.askMilliseconds }
        var named: Set<String> = []
        for (node, ask) in asks.sorted(by: { $0.key < $1.key }) {
            guard let known = situation.state.members[node] else {
                if named.insert(ask.member.name).inserted { enroll(ask.member, situation, into: &commands) }
                continue
            }
            guard !known.isRemoved else { continue }
            let generation = ask.member.incarnation.generation
            if generation > known.generation, !settings.mutant.injectsBug(.leaseNotBoundToGeneration),
                pending.start(.generation(node), now: now)
            {
                commands.append(.generation(node, generation))
            }
            if ask.member.describesOtherwise(than: known.member), pending.start(.describe(node), now: now) {
                commands.append(.describe(ask.member))
            }
        }
        removeLeavers(situation, voters, into: &commands)
    }

    /// Enrols a new node. If a dead member has the same name, its disk is taken to be lost and the new node replaces
    /// it.
    private func enroll(_ member: Member, _ situation: Situation, into commands: inout [ClusterCommand]) {
        let old = situation.state.member(named: member.name)?.member.id
        if let old, situation.isAlive(old) || !situation.hasLapsed(old) || old == me { return }
        guard pending.start(.enroll(member.id), now: situation.now) else { return }
        if let old { commands.append(.remove(old)) }
        commands.append(.enroll(member))
        if let kept = old.flatMap({ situation.state.members[$0]?.override }), !kept.isEmpty {
            commands.append(.override(member.id, kept))
        }
    }

    /// Removes leaving members once they neither vote nor hold shards, so that a node and its disk can be disposed of
    /// as soon as it learns of its removal.
    private func removeLeavers(_ situation: Situation, _ voters: VoterSet, into commands: inout [ClusterCommand]) {
        for member in situation.present where member.leaves && member.member.id != me {
            let node = member.member.id
            let isNeeded = voters.voters.contains(node) || holdsShards(node, situation)
            if !isNeeded, pending.start(.remove(node), now: situation.now) { commands.append(.remove(node)) }
        }
    }

    func holdsShards(_ node: NodeID, _ situation: Situation) -> Bool {
        situation.state.placement.entries.contains { $0.replicas.contains(node) || $0.former.contains(node) }
    }

    /// Raises the feature level to the highest that all members support, including those that are down or joining. The
    /// command goes first in `commands`, so a new cluster is upgraded before it has a shard to serve.
    ///
    /// The floor does not wait for stopped members, since nothing is served below it. They can return only upgraded.
    func reconcileVersion(_ situation: Situation, view: [MemberRow], into commands: inout [ClusterCommand]) {
        guard situation.state.featureLevel < .newest else { return }
        let members = situation.present.map(\.member) + asks.values.map(\.member)
        let common: FeatureLevel = members.map { FeatureLevel(meshMinor: $0.minor) }.min() ?? .newest
        let level: FeatureLevel =
            isFloorBlocked(state: situation.state, view: view) ? common : max(common, settings.floor)
        guard level > situation.state.featureLevel else { return }
        if pending.start(.upgrade, now: situation.now) || !commands.isEmpty { commands.insert(.upgrade(level), at: 0) }
    }

    /// Whether a member that cannot follow to the floor is running. It may be serving, with nodes of the previous
    /// release, and raising the level would shut it out.
    package func isFloorBlocked(state: ClusterState, view: [MemberRow]) -> Bool {
        view.contains { row in
            let isRunning: Bool = row.state == .alive || row.state == .suspect
            return isRunning && FeatureLevel(meshMinor: row.member.minor) < settings.floor
                && state.members[row.member.id]?.isRemoved == false
        }
    }

    // MARK: Voters

    /// Changes the voter set by one step: first drops removed voters, then adds missing ones, then drops voters that
    /// only stood in for configured ones. All other members are learners.
    func reconcileVoters(_ situation: Situation, _ voters: VoterSet, _ bootstrapConfig: BootstrapConfiguration) {
        let next = nextVoters(situation, voters, bootstrapConfig)
        let learners = situation.present.map(\.member.id).filter { !next.contains($0) }
        let set = VoterSet(voters: next, learners: learners)
        guard set != voters, pending.start(.voters, now: situation.now) else { return }
        effects.append(.changeVoters(set))
    }

    /// The voters after the next step; the current ones when there is nothing to change.
    ///
    /// The goal is an odd number, since one more voter would tolerate no additional failure. A living voter that the
    /// configuration does not name stays until a named one replaces it, because another coordinator may be configured
    /// differently.
    func nextVoters(_ situation: Situation, _ voters: VoterSet, _ bootstrapConfig: BootstrapConfiguration) -> [NodeID] {
        let now = voters.voters
        let wanted = wantedVoters(situation, voters, bootstrapConfig)
        if let gone = now.first(where: { isGone($0, situation, bootstrapConfig) && $0 != me }), now.count > 1 {
            return now.filter { $0 != gone }
        }
        if let new = newVoter(now, wanted, situation, voters, bootstrapConfig) { return now + [new] }
        guard now.count > wanted.count, let spare = spareVoter(now, wanted, situation) else { return now }
        return now.filter { $0 != spare }
    }

    private func newVoter(
        _ now: [NodeID], _ wanted: [NodeID], _ situation: Situation, _ voters: VoterSet,
        _ bootstrapConfig: BootstrapConfiguration
    ) -> NodeID? {
        let missing = wanted.filter { !now.contains($0) && mayVote($0, situation, voters) }
        let makesOdd = now.count % 2 == 0 || missing.count > 1
        let replaces = now.contains { !wanted.contains($0) && $0 != me }
        return now.count < bootstrapConfig.voters.count || makesOdd || replaces ? missing.first : nil
    }

    /// A voter that is not in `wanted` and may be dropped, or nil: one that has long been dead, or any other if
    /// dropping it leaves an odd number. `now` is the current voters.
    private func spareVoter(_ now: [NodeID], _ wanted: [NodeID], _ situation: Situation) -> NodeID? {
        let spare = now.filter { !wanted.contains($0) && $0 != me }
        if let lost = spare.first(where: { watch.isGivenUp($0, now: situation.now) }) { return lost }
        guard now.count % 2 == 0 else { return nil }
        return spare.first { !situation.isAlive($0) } ?? spare.first
    }

    /// Whether a voter is no longer a member, or is leaving and holds no shards. A bootstrap voter that has not
    /// enrolled yet is only late, unless another node has its name.
    private func isGone(_ voter: NodeID, _ situation: Situation, _ bootstrapConfig: BootstrapConfiguration) -> Bool {
        if let member = situation.state.members[voter] {
            return member.isRemoved || member.leaves && !holdsShards(voter, situation)
        }
        guard let name = bootstrapConfig.voters.first(where: { $0.id == voter })?.name else { return true }
        return situation.state.member(named: name) != nil
    }

    /// Whether `node` may become a voter: it is a Raft learner, as `Consensus` requires, and has or can get a lease.
    private func mayVote(_ node: NodeID, _ situation: Situation, _ voters: VoterSet) -> Bool {
        voters.learners.contains(node) && situation.has(node, .mayAct)
    }

    /// The members that should vote: those that the configuration names, or else the bootstrap configuration, whatever
    /// their IDs are now. Other members stand in for missing ones, up to the number of bootstrap voters, and current
    /// voters are preferred for that.
    private func wantedVoters(_ situation: Situation, _ voters: VoterSet, _ bootstrapConfig: BootstrapConfiguration)
        -> [NodeID]
    {
        let names = settings.voters.isEmpty ? bootstrapConfig.voters.map(\.name) : settings.voters
        var wanted = names.compactMap { name -> NodeID? in
            if let member = situation.state.member(named: name) { return member.leaves ? nil : member.member.id }
            let first = bootstrapConfig.voters.first { $0.name == name }?.id
            return first.flatMap { situation.state.members[$0] == nil ? $0 : nil }
        }
        let others = situation.present.map(\.member.id).filter { !wanted.contains($0) }
        let standIns =
            others.filter(voters.voters.contains)
            + others.filter {
                !voters.voters.contains($0) && situation.has($0, .mayAct) && !situation.has($0, .draining)
            }
        let count = min(names.count, bootstrapConfig.voters.count)
        for node in standIns where wanted.count < count { wanted.append(node) }
        return wanted
    }

    /// Voters that are being added or dropped, or are dead. While there are any, one more failure may cost the
    /// majority.
    package func unsettledVoters(
        state: ClusterState, view: [MemberRow], voters: VoterSet, bootstrapConfig: BootstrapConfiguration, now: Moment
    ) -> [NodeID] {
        guard isActive else { return [] }
        let situation = situation(state, view: view, now: now.boot)
        let next = nextVoters(situation, voters, bootstrapConfig)
        let coming = next.filter { !voters.voters.contains($0) }
        return coming + voters.voters.filter { !next.contains($0) || !situation.isAlive($0) }
    }

    // MARK: Removal by an operator

    /// Proposes to remove a member permanently: its replicas are rebuilt elsewhere at once, and it stops being a voter.
    /// Returns the reason for refusing, or nil.
    ///
    /// A living member is never removed. One that stuck shards are waiting for is removed only with `acceptsLoss`.
    package func remove(
        named name: String, acceptsLoss: Bool, state: ClusterState, view: [MemberRow], now: Moment
    ) -> Fault? {
        guard let node = state.member(named: name)?.member.id else {
            return Fault(.unknownMember, "\(name) is not a member of the cluster")
        }
        let situation = situation(state, view: view, now: now.boot)
        guard node != me, !situation.isAlive(node), situation.hasLapsed(node) else {
            return Fault(.memberLives, "\(name) is still running, or was a few seconds ago")
        }
        let needed = stuckShards(state: state, view: view, now: now).count { $0.missing.contains(node) }
        guard needed == 0 || acceptsLoss else {
            return Fault(.memberNeeded, "\(needed) shards are waiting for replicas that \(name) may hold")
        }
        watch.writeOff([node])
        effects.append(.propose([.remove(node)]))
        nextReconcile = now.boot
        return nil
    }
}
