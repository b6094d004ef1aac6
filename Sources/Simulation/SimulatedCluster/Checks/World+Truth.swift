internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonDelivery
internal import CarillonGateway
import CarillonPrimitives
internal import CarillonReplication
internal import Wire

/// Checks that compare the state of all nodes while the simulation runs, mostly after each turn of a core.
extension World {
    /// How long after the loss of a disk other nodes may still rely on its contents, in milliseconds.
    private static var lossIsForgottenAfter: Int64 { 5_000 }

    /// Whether a node may still rely on a lost disk because it cannot know of the loss yet. A node that was paused gets
    /// more time, since it is still processing older messages.
    func mayCountOn(diskLostAt lostAt: Int64, _ node: SimulatedNode) -> Bool {
        let stoodStill = node.coreThread.stillUntil > time - Self.lossIsForgottenAfter
        return lostAt > (stoodStill ? min(node.coreThread.stillSince, time) : time) - Self.lossIsForgottenAfter
    }

    mutating func inspect(_ node: SimulatedNode) {
        if let problem = checks.states.turned(node.core, on: node.index) { return fail(problem.0, node, problem.1) }
        inspectLog(node)
        guard violation == nil else { return }
        var begun: [UInt16] = []
        var purged: [UInt16] = []
        if let problem = checks.replicas.turned(node.core, on: node.index, at: time, begun: &begun, purged: &purged) {
            return fail(problem.0, node, problem.1)
        }
        inspectPlacement(node)
        for shard in begun where violation == nil { serves(node, shard) }
        if !begun.isEmpty || node.leaseSaidAt == time { checkSole(node) }
        for shard in purged where violation == nil { checkPurge(node, shard) }
    }

    // MARK: The log

    private mutating func inspectLog(_ node: SimulatedNode) {
        let core = node.core
        let (isFirst, problem) = checks.log.turned(core, on: node.index)
        if let problem = problem ?? checks.log.elected(core) { return fail(problem.0, node, problem.1) }
        if isFirst { checkDurable(core, node) }
        if isFirst, checks.log.newest.term < core.term, core.isLeader { overhearEarlierTerm(node.index) }
        guard core.isLeader, core.possibleVoters.count > 1 else { return }
        if let problem = checks.log.overlap(nodes) { fail(problem.0, node, problem.1) }
    }

    /// I5: a committed entry is on the disks of a majority of the voters.
    private mutating func checkDurable(_ core: NodeCore, _ node: SimulatedNode) {
        let (index, term, _) = checks.log.newest
        let sets = core.possibleVoters.map(\.voters)
        let isEnough = sets.contains { set in
            set.count { holds($0, index, term, for: node) } > set.count / 2
        }
        guard !isEnough else { return }
        fail(
            .acceptedSurvives, node,
            "entry \(index) of term \(term) is committed and not on the disks of a majority of the voters")
    }

    private func holds(_ voter: NodeID, _ index: UInt64, _ term: UInt64, for node: SimulatedNode) -> Bool {
        if let lostAt = lostIdentities[voter], mayCountOn(diskLostAt: lostAt, node) { return true }
        guard let home = self.node(withID: voter) else { return false }
        let disk = home.disk
        return disk.snapshotIndex >= index || disk.logTerm(at: index) == term
    }

    // MARK: Shards

    private mutating func inspectPlacement(_ node: SimulatedNode) {
        let core = node.core
        let before = options.trace == nil ? nil : checks.placement
        let problem = checks.placement.turned(core, at: time)
        if let before { tracePlacement(since: before, core, node) }
        if let problem { fail(problem.0, node, problem.1) }
    }

    private func tracePlacement(since before: PlacementChecks, _ core: NodeCore, _ node: SimulatedNode) {
        func names(_ ids: [NodeID]) -> String {
            "[" + ids.map { core.state.members[$0]?.member.name ?? "?" }.joined(separator: " ") + "]"
        }
        let now = checks.placement
        if now.candidates != before.candidates { trace(node, "plans with \(names(now.candidates))") }
        for (at, entry) in now.entries.enumerated() where entry != before.entries[at] {
            trace(
                node,
                "places shard \(now.shards[at]) in epoch \(entry.epoch) on \(names(entry.replicas)), learners"
                    + " \(names(entry.learners)), former \(names(entry.former))")
        }
    }

    /// Checks the placement changes and removals that a coordinator proposes. It may take a shard from its owner only
    /// if the owner has stopped serving it, or the owner's lease has expired by the owner's clock.
    mutating func checkPlacing(_ entries: [LogEntry], by coordinator: SimulatedNode) {
        for entry in entries where entry.kind == .command && checks.log.isNew(entry) {
            for command in ClusterCommand.decode(entry.payload) ?? [] {
                switch command {
                case .place(let list):
                    for item in list where checks.replicas.isWatched(item.shard) { checkPlacing(item, by: coordinator) }
                case .remove(let id): checkRemoval(id, by: coordinator)
                default: break
                }
            }
        }
    }

    /// I7: a node is removed only if it has lost its disk or has left.
    private mutating func checkRemoval(_ id: NodeID, by coordinator: SimulatedNode) {
        guard lostIdentities[id] == nil, let node = self.node(withID: id), !node.leaves else { return }
        fail(.healthyStay, coordinator, "removes \(node.name), which has neither left nor lost its disk")
    }

    private mutating func checkPlacing(_ item: PlacedShard, by coordinator: SimulatedNode) {
        checkNewcomers(item, by: coordinator)
        checkZoneQuorum(item, by: coordinator)
        if Set(item.entry.replicas).count < item.entry.replicas.count {
            return fail(.oneOwnerPerEpoch, coordinator, "gives shard \(item.shard) a replica twice")
        }
        guard let owner = coordinator.core.state.placement[item.shard].owner, owner != item.entry.owner,
            let node = self.node(withID: owner), node.isUp,
            node.core.role(of: item.shard) == .owner(.active)
        else { return }
        let now = node.now(time)
        guard node.lease.isHeld(at: now), !node.overstaysUnawares(at: time) else { return }
        let rest = node.lease.untilBootMilliseconds - now.boot
        fail(
            .versionsAreUnique, coordinator,
            "gives shard \(item.shard) to another node, and the lease of \(node.name), who serves it, has"
                + " \(rest) ms to run")
    }

    /// Checks that a new replica already has a copy. Sets of up to two replicas are exempt: their vacancy is filled
    /// before the copy is made.
    private mutating func checkNewcomers(_ item: PlacedShard, by coordinator: SimulatedNode) {
        let former = coordinator.core.state.placement[item.shard]
        // An entry whose epoch was taken while it waited in the log is ignored when it is applied.
        guard item.entry.epoch > former.epoch, former.replicas.count > 2, !scheme.lostShards.contains(item.shard) else {
            return
        }
        for replica in item.entry.replicas where !former.replicas.contains(replica) {
            guard let node = self.node(withID: replica), node.core.watermark(of: item.shard).epoch < former.epoch
            else { continue }
            return fail(
                .acknowledgedIsReplicated, coordinator,
                "makes \(node.name) a replica of shard \(item.shard) in the place of one that has a copy; it has"
                    + " none of epoch \(former.epoch)")
        }
    }

    /// I14: a node that names an epoch in a response refuses the copies of earlier ones.
    mutating func checkPromises(_ responses: [PromiseResponse], by node: SimulatedNode) {
        guard let response = responses.first(where: { node.core.promised(of: $0.shard) < $0.epoch }) else { return }
        fail(
            .acknowledgedIsReplicated, node,
            "names epoch \(response.epoch) of shard \(response.shard) without promising it")
    }

    /// Checks that a shard's epoch is open on W replicas when a node starts to serve it.
    private mutating func serves(_ node: SimulatedNode, _ shard: UInt16) {
        guard let opened = node.core.opened(shard) else { return }
        let entry = node.core.state.placement[shard]
        guard entry.epoch == opened.epoch else { return }
        let begin = ShardVersion(epoch: opened.epoch, count: 1)
        let replicaCount = entry.replicas.count { replica in
            guard let home = self.node(withID: replica) else { return true }
            return home.core.watermark(of: shard) >= begin
                || mayCountOn(diskLostAt: home.lostAt, node)
        }
        guard replicaCount < entry.replicasNeeded else { return }
        fail(
            .acknowledgedIsReplicated, node,
            "it serves epoch \(opened.epoch) of shard \(shard), which is open on \(replicaCount)"
                + " of \(entry.replicasNeeded) copies")
    }

    /// I13: at most one of the nodes that serve a shard has a lease by its own clock, however outdated their state is.
    private mutating func checkSole(_ node: SimulatedNode) {
        guard node.mayServe(at: time) else { return }
        for shard in checks.replicas.watched where node.core.role(of: shard) == .owner(.active) {
            for other in nodes where other !== node && other.mayServe(at: time) {
                guard other.core.role(of: shard) == .owner(.active) else { continue }
                if node.overstaysUnawares(at: time) || other.overstaysUnawares(at: time) { continue }
                return fail(
                    .versionsAreUnique, node,
                    "it serves shard \(shard), and so does \(other.name): both have a lease")
            }
        }
    }

    /// I19: a tombstone is purged only after every replica has applied the deletion. A simulation is too short for
    /// tombstones to expire by age.
    private mutating func checkPurge(_ node: SimulatedNode, _ shard: UInt16) {
        let purge = node.core.purged(of: shard)
        for replica in node.core.state.placement[shard].replicas {
            // A replica that came back from a backup had applied the deletion before, and gets the whole shard.
            guard let home = self.node(withID: replica), !mayCountOn(diskLostAt: home.lostAt, node),
                home.outdated != replica,
                home.core.watermark(of: shard) < purge, home.core.watermark(of: shard) != .zero
            else { continue }
            return fail(
                .deletedStaysDeleted, node,
                "forgets deletions of shard \(shard) up to \(ReplicaChecks.text(purge)), and \(home.name) is at"
                    + " \(ReplicaChecks.text(home.core.watermark(of: shard)))")
        }
    }

    // MARK: Healed

    /// I6: some seconds after everything works again there is one coordinator.
    mutating func checkLeader() {
        guard nodes.count > 1, leader == nil else { return }
        guard time >= lastRestartAt + 5_000 else { return plan(.calm, after: lastRestartAt + 5_000 - time) }
        // A coordinator that hands its role to another node leaves a gap of one round of votes.
        guard time >= checks.consensus.transferredAt + 500 else { return plan(.calm, after: 500) }
        fail(.coordinatorReturns, nil, "nobody coordinates 5 s after everything works again")
    }

    // MARK: Restarts

    /// The time within which all nodes must learn of a restart, in milliseconds, including an allowance for clock
    /// drift.
    static var seenMilliseconds: Int64 { 2_040 }

    /// I10: if there was no fault since a node restarted, all other nodes now see it alive with its new generation.
    /// This includes nodes that started at the same moment, since they had just as much time.
    mutating func checkSeen(_ node: SimulatedNode) {
        guard network.weather.isCalm, disturbedUntil <= node.startedAt, node.gateway.stage == .serving,
            nodes.allSatisfy({ $0.isUp && $0.startedAt <= node.startedAt })
        else { return }
        report.restartsSeen += 1
        let me = node.core.member
        // Skip nodes that were removed or have not joined yet, since members do not contact them.
        guard node.core.state.members[me.id]?.isRemoved == false else { return }
        for other in nodes where other !== node {
            guard let id = other.id, node.core.state.members[id]?.isRemoved == false,
                other.core.state.members[me.id]?.isRemoved != true
            else { continue }
            // A node sends nothing until it has stored its own run.
            guard let since = other.diskFaults.workingSince, since <= node.startedAt else { continue }
            let row = other.core.member(me.id)
            guard row?.state != .alive || row?.member.incarnation.generation != me.incarnation.generation else {
                continue
            }
            let text = row.map { "\($0.state.name), run \($0.member.incarnation.generation)" } ?? "unknown"
            return fail(
                .restartIsSeen, other,
                "\(me.name) came back \(time - node.startedAt) ms ago as run \(me.incarnation.generation),"
                    + " undisturbed, and is \(text) here")
        }
    }

    // MARK: Lanes

    /// I23: once the sending loop has read that a shard has moved away, it chooses no more items of that shard.
    mutating func checkPlace(_ node: SimulatedNode, _ producer: Int, partition: UInt16?) {
        let shard: UInt16 = partition ?? shardNumber(ofProducer: producer)
        guard let leftAt = checks.replicas.leftAt(node.index, shard) else { return }
        guard node.mailReadBeforeChoice > leftAt else { return }
        fail(
            .leaseBeforeWrite, node,
            "writes to APNs for name \(producer), whose shard went away \(time - leftAt) ms ago")
    }

    // MARK: Leases

    /// I10: a node gets a lease only after its current run is in the log, because that entry raises the epochs of its
    /// shards.
    mutating func checkGrant(_ request: UInt64, to node: SimulatedNode, by coordinator: SimulatedNode) {
        checkClock(of: node, grantedBy: coordinator)
        // A node that is down takes no lease, and its next run ignores one that an earlier run requested.
        if node.isUp, checks.leases.hasAsked(node.index, request) { checkDirectory(of: node, grantedBy: coordinator) }
        guard checks.leases.hasAsked(node.index, request), let identity = node.core.identity,
            let known = coordinator.core.state.members[identity.id]?.generation, known < identity.generation
        else { return }
        fail(.restartIsSeen, coordinator, "gives a lease to a run of \(node.name) that the log does not know")
    }

    /// Notes if the request is one whose clock the coordinator does not count.
    mutating func noteLeaseRequest(from sender: NodeID, to coordinator: SimulatedNode, _ now: Moment) {
        if !coordinator.core.hasQuorum(now: now) { coordinator.turnedAwayAt = time }
        guard coordinator.core.state.members[sender] == nil,
            let stranger = nodes.first(where: { $0.isUp && $0.core.identity?.id == sender })
        else { return }
        checks.leases.discountRequest(to: coordinator.index, by: stranger.index)
    }

    /// I23: a node gets no lease if more of the nodes in contact with the coordinator agree on another time than on the
    /// node's.
    private mutating func checkClock(of node: SimulatedNode, grantedBy coordinator: SimulatedNode) {
        guard scheme.clockSetAt < time - Self.clockMemoryMilliseconds else { return }
        let mine = node.now(time).wall
        let others = nodes.filter { $0 !== node && $0.isUp }
        // The clock of a node that is not yet a member in the log does not count.
        let members = coordinator.core.state.members
        // A request that comes before the new leader has applied its first entry is turned away unread, and
        // one that has only just come may lie behind the request that is being answered.
        let since = max(time - Self.clockMemoryMilliseconds, coordinator.turnedAwayAt + 1)
        let heard = others.filter { other in
            other === coordinator
                || checks.leases.asked(coordinator.index, by: other.index, from: since, until: time - 3)
                    && other.core.identity.flatMap { members[$0.id] }?.isRemoved == false
        }
        let walls = heard.map { $0.now(time).wall }
        let far = walls.filter { abs($0 - mine) > Self.clockOffMilliseconds }
        let most = far.map { wall in far.count { abs($0 - wall) < Self.clockAgreesMilliseconds } }.max() ?? 0
        // Assume that all remaining nodes agree with this one, since their older lease requests may still count.
        guard most > nodes.count - far.count else { return }
        fail(
            .leaseBeforeWrite, coordinator,
            "gives a lease to \(node.name), and \(most) nodes agree on a time that is far off its own")
    }

    /// The coordinator is certain to treat clocks that differ by less than this as agreeing.
    private static var clockAgreesMilliseconds: Int64 { 1_500 }
    /// A clock difference that exceeds the permitted 2 s plus the possible delay of a request.
    private static var clockOffMilliseconds: Int64 { 5_000 }
    /// A lease may answer a request that was sent before a clock was set.
    private static var clockMemoryMilliseconds: Int64 { 4_000 }
}
