import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// The consensus leader's duties: enrols members, grants leases and decides the placement.
///
/// Exists on every member and acts only while its node leads with a quorum. Every decision is recomputed periodically
/// from the applied state, the granted leases and the members' reports, so a new leader needs nothing from the old
/// one's memory.
///
/// Invariants:
/// - Leases are granted and reconciliation runs only while consensus guarantees that no other leader exists.
/// - A lease goes only to the run of a member that the applied state records.
/// - Unless an operator accepts a loss, a shard gets another owner only if its owner has released it or that owner's
///   lease has certainly expired. No lease counts as expired before `formerLeasesEnd`.
/// - The coordinator never changes the cluster state itself. It proposes commands, and repeats them if they are lost.
package final class Coordinator {
    /// How many lease requests `asks` may hold beyond `ClusterState.membersMax`, to leave room for joining nodes.
    static let strangersMax = 256

    /// The coordinator's record of a lease that it has granted.
    struct Lease: Hashable, Sendable {
        var generation: UInt64
        /// When the coordinator treats the lease as expired.
        var until: BootTime
    }

    /// The latest lease request of a node.
    struct Ask: Hashable, Sendable {
        var member: Member
        /// When the request arrived.
        var received: BootTime
        /// The lease was refused because of the node's clock, or is being withheld.
        var isRefused = false
    }

    let settings: CoordinatorSettings
    let me: NodeID
    let seed: (UInt64, UInt64)
    private(set) var term: UInt64 = 0
    private(set) var isActive = false
    /// When every lease of an earlier coordinator is over.
    private(set) var formerLeasesEnd = BootTime.distantPast
    var nextReconcile = BootTime.distantPast
    private var leader: NodeID?

    var leases: [NodeID: Lease] = [:]
    var asks: [NodeID: Ask] = [:]
    var heard: [NodeID: (generation: UInt64, at: BootTime)] = [:]
    var shares = ShareLedger()
    var watch: MemberWatch
    var facts = ShardFacts()
    var pending = PendingProposals()
    var clockNotices: [NodeID: BootTime] = [:]
    var clocks: ClockWatch
    /// When this coordinator first saw that each member cannot serve.
    var degraded: [NodeID: BootTime] = [:]
    /// Members that cannot serve and have ignored a handoff request for `deafMilliseconds`. They get no lease until
    /// other members own their shards.
    var withheld: Set<NodeID> = []
    var outliers = Outliers()
    /// The operators' acceptances of data loss that are still in effect, by shard.
    var accepted: [UInt16: AcceptedLoss] = [:]

    package internal(set) var candidates: [PlacementPlan.Candidate] = []
    var plan: PlacementPlan?
    var planLayout = ReplicaLayout(replicas: 0)
    var planReplicas: Int { planLayout.replicas }
    var scanned: ScanKey?
    /// Whether the last scan of all shards found nothing to do.
    package var isAtRest: Bool { scanned != nil }
    var memory = ScanMemory()

    /// The number of shards that no node can serve, because too few of their replicas are alive.
    package internal(set) var closedShards = 0
    /// The effects that `takeEffects` has not returned yet.
    package internal(set) var effects: [CoordinatorEffect] = []

    /// Creates a coordinator that does nothing until `begin`. `shardSeed` comes from the bootstrap configuration, and
    /// breaks ties between members when shards are placed.
    package init(settings: CoordinatorSettings, me: NodeID, shardSeed: (UInt64, UInt64)) {
        self.settings = settings
        self.me = me
        seed = shardSeed
        watch = MemberWatch(settings: settings)
        clocks = ClockWatch(settings: settings, me: me)
        pending = PendingProposals(settings: settings)
    }

    /// Returns the pending effects in order, and clears them.
    package func takeEffects() -> [CoordinatorEffect] {
        defer { effects = [] }
        return effects
    }

    // MARK: Leadership

    /// Starts coordinating. Call it once this node leads and has applied the first entry of its own term.
    /// - Parameter formerLease: how long leases of earlier coordinators may still last, in milliseconds, if that is
    ///   known. The configured length counts if it is longer.
    package func begin(term: UInt64, formerLease: Int64 = 0, now: Moment) {
        forget()
        self.term = term
        isActive = true
        let longest = CoordinatorSettings.grant(ofLease: max(formerLease, settings.leaseMilliseconds))
        formerLeasesEnd = now.boot + longest + settings.electionMarginMilliseconds
        shares = ShareLedger(formerLeasesEnd: formerLeasesEnd)
        nextReconcile = now.boot
        leader = me
    }

    /// Stops coordinating, when leadership is lost or about to be transferred. Safe to call at any time.
    package func end() {
        forget()
        isActive = false
    }

    /// Records the current leader, so that lease requests can be redirected to it.
    package func know(coordinator: NodeID?) { leader = coordinator }

    /// Records which members started with other settings than all the others.
    package func know(outliers nodes: Set<NodeID>) { outliers.replace(with: nodes) }

    private func forget() {
        leases = [:]
        asks = [:]
        heard = [:]
        watch = MemberWatch(settings: settings)
        facts = ShardFacts()
        pending = PendingProposals(settings: settings)
        clockNotices = [:]
        clocks = ClockWatch(settings: settings, me: me)
        degraded = [:]
        withheld = []
        outliers = Outliers()
        accepted = [:]
        candidates = []
        plan = nil
        scanned = nil
        memory = ScanMemory()
        closedShards = 0
    }

    /// When `tick` is due; nil while this node is not the coordinator.
    package var nextDeadline: BootTime? { isActive ? nextReconcile : nil }

    /// When a member's lease ends as the coordinator counts it; nil when it has none.
    package func leaseEnd(of node: NodeID) -> BootTime? { leases[node]?.until }

    /// What is known of a member's clock; nil if it has not asked for a lease lately, or this node grants none.
    package func clock(of node: NodeID, now: Moment) -> MemberClock? {
        clocks.clock(of: node, now: now.boot)
    }

    /// Whether moves of replicas are suspended because more than a third of the members died at about the same time.
    package func isBraked(at now: Moment) -> Bool { watch.isBraked(now: now.boot) }

    /// How much longer a living member may own no shards because it keeps going down or losing its lease, in
    /// milliseconds. Nil if it may own shards, or has come back only once.
    package func flapPenalty(of node: NodeID, now: Moment) -> Int64? {
        guard watch.isFlapping(node) else { return nil }
        return watch.settles(node, now: now.boot).map { $0 - now.boot }
    }

    // MARK: Inputs

    /// Handles a message from a member or a joining node. The sender must have been authenticated.
    ///
    /// `voters` is the log's latest voter set. `lastIndex` is the end of this node's log: a member must apply the log
    /// that far before its lease is valid. `hasQuorum` is the guarantee from consensus that no other leader can have
    /// been elected.
    package func handle(
        _ message: CoordinationMessage, _ header: MeshHeader, state: ClusterState, lastIndex: UInt64,
        voters: [NodeID], hasQuorum: Bool, now: Moment
    ) {
        switch message {
        case .leaseRequest(let request, let member, let wallMilliseconds, let isProven, let demand):
            guard member.id == header.sender, member.incarnation.generation == header.generation else { return }
            guard isActive else {
                let other = leader == me ? nil : leader
                effects.append(
                    .send(.notCoordinator(request: request, coordinator: other ?? .none), to: header.sender))
                return
            }
            guard hasQuorum else { return }
            let isMember = state.members[member.id]?.isRemoved == false
            let verdict =
                isMember
                ? clocks.judge(
                    member.id, wallMilliseconds: WallTime(milliseconds: wallMilliseconds), isProven: isProven,
                    voters: voters,
                    now: now.boot) : .unknown
            requested(
                request, member: member, demand: demand, state: state, lastIndex: lastIndex, clock: verdict,
                now: now.boot)
        case .progress(let progress):
            guard isActive else { return }
            facts.record(progress, from: header.sender, placement: state.placement, now: now.boot)
            // Released shards are not served until they have a new owner, so reconcile at once.
            if !progress.released.isEmpty { nextReconcile = min(nextReconcile, now.boot) }
        case .waiting(let shards):
            guard isActive else { return }
            facts.takeWaiting(shards, from: header.sender, placement: state.placement, now: now.boot)
        case .bootstrapConfig, .lease, .leaseRefused, .notCoordinator, .handoff, .acceptLoss, .channelLost,
            .channelOver,
            .channelWanted, .channelUnwanted, .channelSender, .tokenRefused, .tokenUsed, .served, .directoryAsked,
            .directoryKnown,
            .outline:
            return
        }
    }

    /// Reconciles members, voters and shards when that is due, and proposes the changes.
    ///
    /// `view` is this node's membership table, and `voters` the log's latest voter set.
    package func tick(
        state: ClusterState, view: [MemberRow], voters: VoterSet, bootstrapConfig: BootstrapConfiguration,
        hasQuorum: Bool, now: Moment
    ) {
        let boot = now.boot
        guard isActive, boot >= nextReconcile else { return }
        nextReconcile = boot + settings.reconcileMilliseconds
        guard hasQuorum else { return }
        facts.follow(state.placement, now: boot)
        noteDegraded(state, now: boot)
        let situation = situation(state, view: view, now: boot)
        observe(situation)
        var commands: [ClusterCommand] = []
        reconcileMembers(situation, voters, into: &commands)
        reconcileVoters(situation, voters, bootstrapConfig)
        if canPlace(situation, bootstrapConfig) {
            reconcileShards(situation, into: &commands)
            reconcileVersion(situation, view: view, into: &commands)
        }
        for batch in ClusterCommand.batches(commands) { effects.append(.propose(batch)) }
    }

    private func noteDegraded(_ state: ClusterState, now: BootTime) {
        let marked = state.present.filter(\.member.isHindered).map(\.member.id)
        guard !marked.isEmpty || !degraded.isEmpty else { return }
        degraded = Dictionary(uniqueKeysWithValues: marked.map { ($0, degraded[$0] ?? now) })
    }

    private func observe(_ situation: Situation) {
        let now = situation.now
        let sightings = situation.present.map(\.member.id).map { node in
            MemberWatch.Sighting(
                node: node, isAlive: situation.isAlive(node), mayAct: situation.has(node, .mayAct),
                hasLapsed: countsAsLapsed(node, situation),
                isDrained: situation.state.members[node]?.override.isDrained == true,
                isStopping: situation.has(node, .stops))
        }
        watch.observe(sightings, me: me, now: now)
        for node in watch.takeFlapping() {
            guard let name = situation.state.members[node]?.member.name, let until = watch.settles(node, now: now)
            else { continue }
            effects.append(.notice(.flapping(name: name, milliseconds: until - now)))
        }
    }
}
