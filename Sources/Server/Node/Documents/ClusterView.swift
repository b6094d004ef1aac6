internal import CarillonAPI
internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonConsensus
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonPrimitives
internal import CarillonReplication
internal import Codes
internal import Loops
internal import Wire

/// The cluster as this node sees it: the sections `cluster`, `members` and `shards` of the status document.
struct ClusterView {
    /// How many shards one node owns, and of how many it has a replica.
    private struct Share {
        var owned = 0
        var replicas = 0
    }

    /// The number of shards in a cluster: 4,096 for keys, and one for the device registry.
    static let total = Int(Shard.registry) + 1

    private let settings: Settings
    private let nodeName: String
    private let now: Moment
    private var shares: [NodeID: Share] = [:]
    private(set) var owned = 0
    private(set) var active = 0
    private(set) var opening = 0
    private(set) var closed = 0
    private(set) var behind = 0
    private(set) var epochMax: UInt64 = 0
    let rows: Int
    private var replicas: ReplicaCount
    private var rebalance: StatusReport.Rebalance
    /// How many of the shards that this node owns are not being served because of a planned move.
    private var inTransit: Int = 0

    init(_ core: NodeCore, _ settings: Settings, _ nodeName: String, now: Moment) {
        self.settings = settings
        self.nodeName = nodeName
        self.now = now
        rows = core.rowCount
        rebalance = StatusReport.Rebalance(core, now: now)
        replicas = ReplicaCount(wanted: min(settings.cluster.replicas, core.state.present.count { $0.takesShards }))
        for row in core.members where !row.member.zone.isEmpty { replicas.zones[row.member.id] = row.member.zone }
        let up: [NodeID] = core.members.filter { $0.state == .alive }.map(\.member.id).filter(core.isPresent)
        let me: NodeID? = core.id
        let hasLease: Bool = core.hasLease(now: now)
        for shard in 0...Shard.registry { count(core, shard, me: me, up: up, hasLease: hasLease) }
    }

    private mutating func count(_ core: NodeCore, _ shard: UInt16, me: NodeID?, up: [NodeID], hasLease: Bool) {
        let entry = core.entry(of: shard)
        if let owner = entry.owner { shares[owner, default: Share()].owned += 1 }
        for node in entry.replicas { shares[node, default: Share()].replicas += 1 }
        epochMax = max(epochMax, entry.epoch)
        let activeBefore = active
        switch ReportedShardState(core, shard) {
        case .elsewhere, .replica: break
        case .behind: behind += 1
        // Without a lease this node refuses requests for the shard, and another node may own it by now.
        case .active where !hasLease: closed += 1
        case .active where core.isReadingAhead(shard): opening += 1
        case .active: active += 1
        case .opening, .waiting: opening += 1
        case .closed: closed += 1
        }
        guard let owner = entry.owner, owner == me else { return }
        owned += 1
        let isMoving = core.isMoving(shard, now: now) && hasLease && entry.replicas.allSatisfy(up.contains)
        if isMoving, active == activeBefore {
            inTransit += 1
            rebalance.isSwitching = true
        }
        guard core.role(of: shard) == .owner(.active) else { return }
        let inStep = entry.replicas.filter { $0 == owner || core.isInSync(shard, $0) && up.contains($0) }
        if isMoving, inStep.count < entry.replicas.count || !entry.former.isEmpty { rebalance.isSwitching = true }
        replicas.add(entry, inStep: inStep, isMoving: isMoving)
    }

    /// The names of the nodes that must connect before the cluster is bootstrapped: the voters. With only one voter it
    /// is all nodes, because that voter first asks them whether a cluster exists.
    private var founders: [String] {
        guard settings.voters.count == 1 else { return settings.voters }
        return settings.nodes.map(\.name) + settings.cluster.seedEndpoints.map(\.name)
    }

    private func members(_ core: NodeCore) -> [MemberRow] {
        core.members.sorted { ($0.member.name, $0.member.id) < ($1.member.name, $1.member.id) }
    }

    // MARK: Health conditions

    /// Collects the `NodeFacts` that come from the core, from which the node's health conditions are derived.
    func facts(_ core: NodeCore) -> NodeFacts {
        var facts = NodeFacts(name: nodeName)
        facts.isRemoved = core.isRemoved
        if core.cluster == nil { facts.awaitedVoters = founders }
        facts.setup = SetupFacts(weakSecrets: settings.weakSecrets, isClockUnset: Clock.isUnset())
        let ownVolume: FormerVolume? = core.obstacleToReturn.map { FormerVolume(name: nodeName, obstacle: $0) }
        facts.setup.formerVolumes = ownVolume.map { [$0] } ?? core.formerVolumes(now: now)
        if core.isHeldBelowFloor { facts.heldLevel = (core.featureLevel.release, core.membersHoldingLevel) }
        facts.hasCoordinator = core.coordinatorID != nil
        facts.hasLease = core.leaseUntil > now.boot
        facts.members = members(core).map { row in
            NodeFacts.MemberFact(
                name: row.member.name, isHeard: row.state == .alive, link: core.linkProblem(with: row.member.id),
                isStranded: row.member.isStranded, isCutOff: row.member.isCutOff,
                roundTrip: core.roundTrip(to: row.member.id), clockOffset: core.clockOffset(of: row.member.id),
                flapMilliseconds: core.flapPenalty(of: row.member.id, now: now))
        }
        // Gossip does not survive a restart of all nodes, so only the log knows the voters that have not returned.
        facts.voters = core.voterNames
        for name in facts.voters where core.member(named: name) == nil && !core.isRemoved {
            facts.members.append(NodeFacts.MemberFact(name: name, isHeard: false))
        }
        facts.members.removeAll { $0.name != nodeName && rebalance.spare.contains($0.name) }
        facts.owned = owned - inTransit
        facts.active = active
        facts.unsettledVoters = core.unsettledVoters(now: now).map { core.knownName(of: $0) ?? "\($0)" }
        if core.voters.count == 1, facts.members.count > 2, core.coordinatorID == core.id {
            facts.loneVoter = core.knownName(of: core.voters[0])
        }
        if core.coordinatorID == core.id, Set(replicas.zones.values).count < replicas.zones.count {
            var spread = ZoneSpread(zones: replicas.zones)
            for shard in 0...Shard.registry { spread.add(replicas: core.entry(of: shard).replicas) }
            facts.sharedZones = spread.warnings(voters: core.voters)
        }
        facts.roundTripMax = core.settings.consensus.roundTripMax
        facts.isContradicted = core.isContradicted
        facts.witnesses = core.witnessesOfOldDirectory(now: now).map { core.knownName(of: $0) ?? "\($0)" }
        if core.isVoteDamaged, let id = core.id { facts.isVoteDamaged = core.voters.contains(id) }
        facts.spoiltRows = core.counters.spoiltRows
        facts.diskIsFailing = core.diskProblem != nil
        facts.registryRowsCopied = core.registryRowsCopied(now: now)
        facts.isRegistryBehind = core.isRegistryBehind(now: now)
        return facts
    }

    // MARK: The report

    func add(to status: inout StatusReport, _ core: NodeCore, _ conditions: [HealthCondition], _ peers: MeshPeers) {
        status.cluster = cluster(core, conditions)
        status.members = members(core).map {
            report(core, $0, $0.member.id == core.id ? .current : peers.release(of: $0.member))
        }
        status.shards = Metrics.shards.values(self)
        status.replicas.metrics = Metrics.replicas.values(replicas)
        status.replicas.lacking = report(core, replicas.lacking)
        status.replicas.needed = report(core, replicas.needed)
        status.replicas.neededZones = replicas.neededZones.sorted { $0.key < $1.key }.map {
            StatusReport.ZoneShards(zone: $0.key, shards: Int64($0.value))
        }
    }

    private func report(_ core: NodeCore, _ shards: [NodeID: Int]) -> [StatusReport.NodeShards] {
        shards.sorted { $0.key < $1.key }.map { node, count in
            .init(node: core.knownName(of: node) ?? "\(node)", isRemoved: !core.isPresent(node), shards: Int64(count))
        }
    }

    private static let enrolledShown = 1_000

    private func cluster(_ core: NodeCore, _ conditions: [HealthCondition]) -> StatusReport.Cluster {
        // Only 40 bits of the cluster's random ID are used, because readers of the status clamp larger numbers.
        let fingerprint: UInt64 = core.cluster.map { $0.low >> 24 } ?? 0
        var cluster = StatusReport.Cluster()
        cluster.metrics = Metrics.cluster.values((fingerprint, core.term, core.stateIndex, core.state.channelCount))
        cluster.conditions = conditions.map {
            StatusReport.Condition(
                codeID: $0.code.id, about: $0.about, text: $0.text, action: $0.remedy, isUnhealthy: $0.code.isUnhealthy)
        }
        cluster.name = settings.cluster.name
        cluster.identity = core.cluster.map { "\($0)" } ?? ""
        cluster.node = StatusReport.Identity(
            name: nodeName, id: core.id.map { "\($0)" } ?? "", generation: Int64(clamping: core.generation),
            zone: core.zone)
        cluster.coordinator = core.coordinatorID.flatMap { core.knownName(of: $0) }
        cluster.voters = core.voterNames
        cluster.enrolled = core.state.present.prefix(Self.enrolledShown).map(\.member.name)
        if core.cluster == nil { cluster.founders = founders }
        if core.state.placement.version > 0 {
            cluster.featureLevel = core.featureLevel.release
            cluster.levelHolders = Array(core.membersHoldingLevel.prefix(Self.enrolledShown))
        }
        cluster.rebalance = rebalance
        cluster.isSingle = settings.isClusterOfOne
        cluster.lease = Metrics.lease.values(max(core.leaseUntil, now.boot) - now.boot)
        cluster.isHealthy = !conditions.contains(where: \.code.isUnhealthy)
        return cluster
    }

    private func report(_ core: NodeCore, _ row: MemberRow, _ release: ProgramVersion?) -> StatusReport.Member {
        let member = row.member
        let share: Share = shares[member.id] ?? Share()
        let assigned = core.state.members[member.id]?.override
        var report = StatusReport.Member()
        report.name = member.name
        report.id = "\(member.id)"
        report.state = row.state.name
        report.zone = member.zone
        report.weight = Int64(assigned?.weight ?? member.weight)
        report.isDrained = assigned?.isDrained ?? false
        report.generation = Int64(clamping: member.incarnation.generation)
        report.version = release?.description
        report.meshProtocol = "\(MeshHeader.major).\(member.minor)"
        report.control = member.control
        report.data = member.data
        report.producers = member.producers
        report.owned = Int64(share.owned)
        report.replicas = Int64(share.replicas)
        report.clockOffsetMilliseconds = core.clockOffset(of: member.id)
        report.roundTripMilliseconds = core.roundTrip(to: member.id)
        report.flapPenaltyMilliseconds = core.flapPenalty(of: member.id, now: now)
        report.isVoter = core.voters.contains(member.id)
        report.isDraining = member.isDraining
        report.isCutOff = member.isCutOff
        report.isStranded = member.isStranded
        report.disk = member.disk.name
        return report
    }
}
