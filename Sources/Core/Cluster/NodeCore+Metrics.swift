package import CarillonActivityTypes
package import CarillonConsensus
package import CarillonCoordination
package import CarillonCoreTypes
package import CarillonMembership
import CarillonOwner
package import CarillonPrimitives
package import CarillonReplication
package import CarillonTransfer
package import Wire

/// Read-only views of the core, for operators and the shell.
extension NodeCore {
    var membership: Membership? { run?.membership }
    var shards: ShardSet? { run?.shards }
    var consensus: Consensus? { log.consensus }
    var coordinator: Coordinator? { run?.leadership.coordinator }
    var coordinatesTerm: UInt64? { run?.leadership.coordinatesTerm }

    func maySend(now: Moment) -> Bool { run?.lease.maySend(now: now) ?? false }

    /// The node's stored identity; nil until `finishRestore`.
    package var identity: NodeIdentity? { run?.directory.identity }

    /// The cluster's identity, shard seed and first voters; nil until the node belongs to a cluster.
    package var bootstrapConfig: BootstrapConfiguration? { log.bootstrapConfig }

    /// The members, placement and channels that result from the Raft log entries applied so far.
    package var state: ClusterState { log.state }

    /// A summary of what `OwnerCore` found in all the shards that it has loaded since the node started.
    package var adopted: RecoverySummary { run?.failover.adopted ?? RecoverySummary() }

    /// How many shards wait to be loaded, plus the requests that wait for them.
    package var loadBacklog: Int { run?.loader.activated.count ?? 0 }

    /// Whether the coordinator sent a snapshot or entry that needs a newer release. The node then stops taking part.
    package var isLeftBehind: Bool { log.isLeftBehind }

    /// Whether the coordinator's log conflicts with entries that this node holds as committed. The node then stays out.
    package var isContradicted: Bool { log.isContradicted }

    /// When another node's log replaced this node's because `cluster recover` was run on both; nil if that has not
    /// happened.
    package var gaveWayAt: BootTime? { log.gaveWayAt }

    /// Whether the cluster removed this node while it was not draining.
    package var isRemoved: Bool { run?.removal.isRemoved ?? false }

    /// Whether the cluster has removed this node, so that nothing counts on its data directory any more.
    package var hasLeft: Bool { run?.removal.hasLeft ?? false }

    /// What keeps this node from rejoining, if it runs on a data directory that a later one has replaced.
    package var obstacleToReturn: FormerVolume.Obstacle? { run?.removal.obstacle }

    /// The processes that have lately asked to join from a former data directory of a member.
    package func formerVolumes(now: Moment) -> [FormerVolume] { run?.formerVolumes.recent(now: now) ?? [] }

    /// Whether the node is kept out of the cluster because its data has diverged from the cluster's, or its directory
    /// is a copy of one that another process is using.
    package var isKeptWaiting: Bool { run?.directory.isKeptWaiting ?? false }

    /// Whether callers should be sent to this node. The failure of peers does not take it out of service too.
    package var isReadyForCallers: Bool {
        !isRemoved && !isKeptWaiting && !isLeftBehind && !isHeldBelowFloor && !leavesCallersToPeers
    }

    /// A node that cannot store the Raft log stops learning where shards are, so one with a working disk does better.
    private var leavesCallersToPeers: Bool {
        diskProblem != nil
            && members.contains { $0.member.id != id && $0.state == .alive && $0.member.disk == .well }
    }

    /// Whether peers have confirmed that the data directory is the newest that the cluster has seen of this node.
    package var isDirectoryConfirmed: Bool { run?.directory.isConfirmed ?? false }

    /// Whether this node could send, but its copy of the device registry has been behind for longer than a failover.
    package func isRegistryBehind(now: Moment) -> Bool {
        guard let since = run?.links.registryWaitsSince, hasLease(now: now) else { return false }
        return now.boot - since > 15_000
    }

    /// Extra processes that use the name of a running member.
    package var duplicates: [DuplicateNode] { membership?.provenDuplicates ?? [] }

    /// Why peers refuse to accept this node; nil if it is accepted or was not refused recently.
    package func refusal(now: Moment) -> (reason: RefusalReason, detail: String)? { run?.duplicates.refusal(now: now) }

    /// Whether this node owns the shard but does not serve it yet, because it is loading its many rows over several
    /// turns.
    package func isReadingAhead(_ shard: UInt16) -> Bool { run?.loader.isReadingAhead(shard) ?? false }

    /// The shards that no node can serve at the moment; empty on a node that does not coordinate.
    package func stuckShards(now: Moment) -> [StuckShard] { run?.leadership.stuckShards(now: now) ?? [] }

    /// The voters that are joining, leaving or not alive; empty on a node that does not coordinate.
    package func unsettledVoters(now: Moment) -> [NodeID] { run?.leadership.unsettledVoters(now: now) ?? [] }

    /// This node's ID; nil until `finishRestore`.
    package var id: NodeID? { identity?.id }

    /// The number that identifies this run of the process, and grows with every start; 0 until `finishRestore`.
    package var generation: UInt64 { identity?.generation ?? 0 }

    /// This node's failure domain.
    package var zone: String { description.zone }

    /// The cluster's identity; nil until there is one.
    package var cluster: NodeID? { bootstrapConfig?.cluster }

    /// The enrolled members that have not been removed, sorted by member number.
    package var present: [EnrolledMember] { log.state.present }

    /// Whether the node is enrolled and has not been removed.
    package func isPresent(_ node: NodeID) -> Bool { log.isPresent(node) }

    /// A shard's entry in the placement.
    package func entry(of shard: UInt16) -> ShardEntry { log.state.placement[shard] }

    /// The longest time for which the devices of a key owned here have lacked its newest state, in milliseconds.
    package func ageOfNewestUnsent(now: Moment) -> Int64 { owner.status.ageOfNewestUnsent(now: now) }

    /// The keys owned here whose newest state has been unsent for longer than `milliseconds`, by app.
    package func lateStates(longerThan milliseconds: Int64, now: Moment) -> [LateStates] {
        owner.inspector.lateStates(longerThan: milliseconds, now: now)
    }

    /// What is wrong with the cluster's channels, by app.
    package func channelProblems(now: Moment) -> [ChannelProblems] {
        owner.status.channelProblems(now: now)
    }

    /// The disk state reported to peers and when the problem began; nil while the disk counts as healthy.
    package var diskProblem: (state: DiskState, since: BootTime)? { run?.health.diskProblem }

    /// The fault on the link to a member's data port; nil while messages get through.
    package func linkProblem(with node: NodeID) -> LinkProblem? { run?.links.linkProblem(with: node) }

    // MARK: Members

    /// All nodes that membership knows, including this one, sorted by ID.
    package var members: [MemberRow] { membership?.rows ?? [] }

    /// A node's description and state according to gossip; nil if the node is unknown.
    package func member(_ id: NodeID) -> MemberRow? { membership?.row(id) }

    /// The member with this name. If there are several, prefers one that is alive or suspect, then the latest run.
    package func member(named name: String) -> Member? { membership?.member(named: name) }

    /// A node's name, taken from the log or the bootstrap configuration if possible and otherwise from gossip.
    package func knownName(of id: NodeID) -> String? { run?.trust.knownName(of: id) }

    /// A node's clock minus this node's, in milliseconds; nil until it was measured.
    package func clockOffset(of id: NodeID) -> Int64? { membership?.clockOffset(of: id) }

    /// The round-trip time to a node, in milliseconds; nil until it was measured.
    package func roundTrip(to id: NodeID) -> Int64? { membership?.roundTrip(to: id) }

    /// Whether this node's stored vote or log is corrupt. It then neither votes nor stands for election.
    package var isVoteDamaged: Bool { consensus?.isDamaged ?? false }

    /// The peers that stay out of the cluster because they know that this node runs on an old copy of its directory.
    package func witnessesOfOldDirectory(now: Moment) -> [NodeID] {
        run?.directory.witnessesOfOldDirectory(now: now) ?? []
    }

    /// What the coordinator knows of a member's clock; nil on other nodes, or if the member has not asked for a lease
    /// lately.
    package func memberClock(of id: NodeID, now: Moment) -> MemberClock? {
        coordinatesTerm == nil ? nil : coordinator?.clock(of: id, now: now)
    }

    /// A jump of this machine's wall clock that the coordinator has not accepted yet, or nil. The node has no lease
    /// meanwhile.
    package var clockStep: ClockStep? { run?.lease.clock.step }

    package var membershipCounters: MembershipCounters { membership?.counters ?? MembershipCounters() }

    // MARK: Coordinator

    /// The coordinator, as far as this node knows.
    package var coordinatorID: NodeID? { log.coordinatorID }

    /// Whether this node leads the Raft log and is certain that no other does. Only then does it grant leases.
    package func hasQuorum(now: Moment) -> Bool { log.hasQuorum(now: now) }

    /// This node's current Raft term; 0 until it belongs to a cluster.
    package var term: UInt64 { consensus?.term ?? 0 }

    /// How much longer a flapping member is barred from owning shards, in milliseconds; nil if it is not barred or this
    /// node does not coordinate.
    package func flapPenalty(of id: NodeID, now: Moment) -> Int64? {
        coordinatesTerm == nil ? nil : coordinator?.flapPenalty(of: id, now: now)
    }

    /// The members that vote.
    package var voters: [NodeID] { log.voters }

    /// The names of the `voters`, including those that this node has not heard from since it started.
    package var voterNames: [String] { voters.map { knownName(of: $0) ?? log.storedVoterNames[$0] ?? "\($0)" } }

    /// The index of the last Raft log entry that is applied on this node.
    package var stateIndex: UInt64 { log.stateIndex }

    /// When this node's lease ends; a past time if it has none. The lease is void once `isContradicted`, because a
    /// coordinator with a diverged history has given the shards to other nodes.
    package var leaseUntil: BootTime { run?.lease.leaseUntil ?? .distantPast }

    package var consensusCounters: ConsensusCounters { consensus?.counters ?? ConsensusCounters() }

    // MARK: Shards

    /// Whether the shard is being handed off, or was moved between healthy nodes in the last 10 s.
    package func isMoving(_ shard: UInt16, now: Moment) -> Bool {
        run?.handoff.isMoving(shard, now: now.boot) ?? false
    }

    /// This node's role for a shard.
    package func role(of shard: UInt16) -> ShardRole { shards?.role(shard) ?? .none }

    /// Whether this node's replica of a shard is intact, and so counts among the replicas that a new owner must read.
    package func isValid(_ shard: UInt16) -> Bool { shards?.isValid(shard) ?? false }

    /// Whether another member is in sync for a shard that is owned here.
    package func isInSync(_ shard: UInt16, _ node: NodeID) -> Bool { shards?.isInSync(shard, node) ?? false }

    /// The count and hash of this node's rows of a shard; nil until `finishRestore`.
    package func digest(of shard: UInt16) -> ShardDigest? { shards?.digest(shard) }

    package func registryRowsCopied(now: Moment) -> Int? { shards?.registryRowsCopied(now: now.boot) }

    package var shardCounters: ShardCounters { shards?.counters ?? ShardCounters() }

    /// The number of rows in all shards held here, including tombstones.
    package var rowCount: Int { shards?.rowCount ?? 0 }
}

extension NodeCore {
    /// Whether the node has its lease and has finished the failover of every shard that it owns. It may still be
    /// loading their rows; the shard that a request needs is then loaded first.
    package func isServing(now: Moment) -> Bool {
        guard let identity, maySend(now: now), state.placement.version > 0 else { return false }
        return shards?.activeCount ?? 0 >= state.placement.entries.count { $0.owner == identity.id }
    }
}

/// Whether the cluster has all its data, as any member can judge it.
extension NodeCore {
    /// Whether every shard has a running owner that has confirmed its failover, and enough running replicas to write.
    /// False without a lease, because this node's placement may be outdated then.
    package func seesEveryShardServed(now: Moment) -> Bool {
        guard hasLease(now: now) else { return false }
        let running: [NodeID] = members.filter { $0.state == .alive }.map(\.member.id).filter(isPresent)
        return (0...Shard.registry).allSatisfy { shard in
            let placed: ShardEntry = entry(of: shard)
            guard let owner = placed.owner, running.contains(owner), placed.former.isEmpty else { return false }
            return placed.replicas.count(where: running.contains) >= placed.replicasNeeded && isReady(shard)
        }
    }

    /// Whether this node does its part for the shard.
    private func isReady(_ shard: UInt16) -> Bool {
        switch role(of: shard) {
        case .none, .learner, .owner(.active): true
        case .replica: isValid(shard)
        case .owner: false
        }
    }
}
