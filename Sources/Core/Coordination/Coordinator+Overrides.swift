import CarillonCoreTypes
package import CarillonPrimitives
package import Codes
package import Wire

/// Validates admins' changes of the placement, and reports on the moves that follow.
extension Coordinator {
    /// The commands that carry out an admin's request; none if it changes nothing. Throws if it names an unknown
    /// member, or would empty a node whose shards cannot be moved elsewhere now.
    package func commands(
        for request: PlacementRequest, state: ClusterState, view: [MemberRow], now: Moment
    ) throws(Fault) -> [ClusterCommand] {
        switch request.action {
        case .status: return []
        case .pauseRebalancing: return state.isPaused ? [] : [.pause(true)]
        case .resumeRebalancing: return state.isPaused ? [.pause(false)] : []
        case .pauseApp, .resumeApp:
            let former: AppPause = state.pause(of: request.app)
            let next: AppPause = former.setting(isPaused: request.action == .pauseApp, now: now.wall.milliseconds)
            return next == former ? [] : [.pauseApp(next)]
        case .drain, .resume, .weight, .resetWeight: break
        }
        let situation = situation(state, view: view, now: now.boot)
        var commands: [ClusterCommand] = []
        var emptied: [NodeID] = []
        for name in request.nodes {
            guard let old = state.member(named: name) else {
                throw Fault(.unknownMember, "\(name) is not a member of the cluster")
            }
            var new = old
            if request.action == .drain || request.action == .resume {
                new.override.isDrained = request.action == .drain
            } else {
                new.override.weight = request.weight
            }
            let node = old.member.id
            if new != old { commands.append(.override(node, new.override)) }
            if !new.takesShards, old.takesShards || request.action == .drain && holdsShards(node, situation) {
                emptied.append(node)
            }
        }
        guard !emptied.isEmpty else { return commands }
        let isHeldUp = state.isPaused && request.action == .drain && !request.isDryRun
        let pause: String? = isHeldUp ? "rebalancing is paused; run carillon rebalance resume" : nil
        if let reason = shortage(without: emptied, situation) ?? blockage(situation) ?? pause {
            let names = request.nodes.joined(separator: ", ")
            throw Fault(.placementRefused, "Cannot move all shards off \(names): \(reason)")
        }
        return commands
    }

    /// Why the members other than `nodes` could not hold all replicas, as text for the admin; nil if they could.
    private func shortage(without nodes: [NodeID], _ situation: Situation) -> String? {
        let needed = max(1, replicaCount(situation))
        let others = situation.present.filter { $0.takesShards && !nodes.contains($0.member.id) }
        guard others.count >= needed else {
            return "the number of nodes that hold shards would fall to \(others.count), below the replica count of "
                + "\(needed) (`cluster.replicas`); add or resume a node first"
        }
        let unable = others.filter { !situation.canLearn($0.member.id) }.map(\.member.name)
        guard others.count - unable.count < needed else { return nil }
        return "the replicas must go to nodes that are down or cannot store data (\(unable.joined(separator: ", ")))"
    }

    private func blockage(_ situation: Situation) -> String? {
        if closedShards > 0 { return "\(closedShards) shards have too few live replicas; run carillon shards --stuck" }
        return watch.isBraked(now: situation.now) ? "moves are suspended because several nodes failed at once" : nil
    }

    // MARK: Progress

    /// Reports how far the placement in `state` is from the target placement (`PlacementPlan`). For a dry run, `state`
    /// may be uncommitted.
    package func report(state: ClusterState, view: [MemberRow], voters: [NodeID], now: Moment) -> PlacementReport {
        let situation = situation(state, view: view, now: now.boot)
        let next: [PlacementPlan.Candidate] = nextCandidates(situation)
        let layout: ReplicaLayout = replicaLayout(for: next, situation)
        let current = next == candidates && layout == planLayout ? plan : nil
        let plan =
            current
            ?? PlacementPlan(
                current: state.placement, candidates: next, replicas: layout.replicas, perZoneMax: layout.perZoneMax,
                seed: seed)
        var report = PlacementReport()
        report.isPaused = state.isPaused
        report.obstacles = obstacles(situation, next)
        var nodes = Dictionary(
            uniqueKeysWithValues: situation.present.map { ($0.member.id, row(of: $0, situation, voters)) })
        for shard in 0...Shard.registry where settings.placedOnly?.contains(shard) ?? true {
            let entry = state.placement[shard]
            let goal = plan[shard]
            for node in entry.replicas { nodes[node]?.replicas += 1 }
            for node in entry.former where !entry.replicas.contains(node) { nodes[node]?.replicas += 1 }
            for node in goal { nodes[node]?.targetReplicas += 1 }
            if let owner = entry.owner { nodes[owner]?.owned += 1 }
            if let owner = goal.first { nodes[owner]?.targetOwned += 1 }
            let replicaMoves = goal.count { !entry.replicas.contains($0) }
            // A node that cannot serve gets no shard merely to improve the balance.
            let changesOwner =
                goal.first.map { $0 != entry.owner && !situation.has($0, .degraded) && !situation.has($0, .outlier) }
                ?? false
            let hasSurplus = !entry.former.isEmpty || entry.replicas.contains { !situation.has($0, .takesShards) }
            report.replicaMoves += replicaMoves
            if changesOwner { report.ownerMoves += 1 }
            if replicaMoves > 0 || changesOwner || hasSurplus { report.shardsRemaining += 1 }
        }
        report.nodes = nodes.values.sorted { $0.name < $1.name }
        return report
    }

    private func row(of member: EnrolledMember, _ situation: Situation, _ voters: [NodeID]) -> PlacementReport.Node {
        var row = PlacementReport.Node(name: member.member.name)
        row.isAlive = situation.isAlive(member.member.id)
        row.isVoter = voters.contains(member.member.id)
        row.isDrained = member.override.isDrained
        row.weight = member.weight
        return row
    }

    private func obstacles(_ situation: Situation, _ candidates: [PlacementPlan.Candidate]) -> [String] {
        let members = situation.present.filter(\.takesShards).map(\.member).compactMap { member -> String? in
            if !situation.isAlive(member.id) { return "\(member.name) is down" }
            if !situation.canLearn(member.id) { return "\(member.name) cannot store replicas" }
            if candidates.contains(where: { $0.id == member.id && $0.mayOwn }) { return nil }
            if situation.has(member.id, .draining) { return "\(member.name) is stopping or degraded" }
            if situation.has(member.id, .copiesRegistry) { return "\(member.name) is copying the device registry" }
            // Waiting cannot help an outlier, and every rolling change of an app or producer has one.
            if situation.has(member.id, [.outlier, .mayAct]), watch.isSettled(member.id, now: situation.now) {
                return nil
            }
            return "\(member.name) has just joined or lost its lease, and cannot own shards yet"
        }
        return members + (blockage(situation).map { [$0] } ?? [])
    }
}
