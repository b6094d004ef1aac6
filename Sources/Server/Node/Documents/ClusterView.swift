internal import CarillonCluster
internal import CarillonConfiguration
internal import CarillonConsensus
internal import CarillonCoordination
internal import CarillonCoreTypes
import CarillonPrimitives
internal import CarillonReplication
internal import Codes
internal import LiveActivity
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
    private var rebalance: RebalanceView
    /// How many of the shards that this node owns are not being served because of a planned move.
    private var inTransit: Int = 0

    init(_ core: NodeCore, _ settings: Settings, _ nodeName: String, now: Moment) {
        self.settings = settings
        self.nodeName = nodeName
        self.now = now
        rows = core.rowCount
        rebalance = RebalanceView(core, now: now)
        replicas = ReplicaCount(wanted: min(settings.cluster.replicas, core.state.present.count { $0.takesShards }))
        for row in core.members where !row.member.zone.isEmpty { replicas.zones[row.member.id] = row.member.zone }
        let up: [NodeID] = core.members.filter { $0.state == .alive }.map(\.member.id).filter(core.isPresent)
        let (me, hasLease): (NodeID?, Bool) = (core.id, core.hasLease(now: now))
        for shard in 0...Shard.registry { count(core, shard, me: me, up: up, hasLease: hasLease) }
    }

    private mutating func count(_ core: NodeCore, _ shard: UInt16, me: NodeID?, up: [NodeID], hasLease: Bool) {
        let entry = core.entry(of: shard)
        if let owner = entry.owner { shares[owner, default: Share()].owned += 1 }
        for node in entry.replicas { shares[node, default: Share()].replicas += 1 }
        epochMax = max(epochMax, entry.epoch)
        let activeBefore = active
        switch ShardsDocument.State(core, shard) {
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
        let inStep = entry.replicas.filter { $0 == owner || core.isInStep(shard, $0) && up.contains($0) }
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
        facts.hasCoordinator = core.coordinatorID != nil
        facts.hasLease = core.leaseUntil > now.bootMilliseconds
        facts.members = members(core).map { row in
            NodeFacts.MemberFact(
                name: row.member.name, isHeard: row.state == .alive, link: core.linkProblem(with: row.member.id),
                isStranded: row.member.isStranded, isCutOff: row.member.isCutOff,
                roundTrip: core.roundTrip(to: row.member.id), clockOffset: core.clockOffset(of: row.member.id),
                flapMilliseconds: core.flapPenalty(of: row.member.id, now: now))
        }
        facts.members.removeAll { $0.name != nodeName && rebalance.spare.contains($0.name) }
        (facts.owned, facts.active) = (owned - inTransit, active)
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

    func write(_ core: NodeCore, _ conditions: [HealthCondition], _ peers: MeshPeers, _ json: inout JSONWriter) {
        let channels = core.state.channelCount
        // Only 40 bits of the cluster's random ID are used, because readers of the status document clamp larger
        // numbers.
        let fingerprint: UInt64 = core.cluster.map { $0.low >> 24 } ?? 0
        let metrics = (
            fingerprint: fingerprint, term: core.term, stateIndex: core.stateIndex, channels: channels,
            conditions: conditions
        )
        Metrics.cluster.write(metrics, &json) { json in writeCluster(core, conditions, &json) }
        json.name("members")
        json.beginArray()
        for row in members(core) {
            write(core, row, row.member.id == core.id ? .current : peers.release(of: row.member), &json)
        }
        json.endArray()
        Metrics.shards.write(self, &json)
        Metrics.replicas.write(replicas, &json) { json in
            write(core, replicas.lacking, "lacking", &json)
            write(core, replicas.needed, "needed", &json)
            json.name("needed_zones")
            json.beginArray()
            for (zone, count) in replicas.neededZones.sorted(by: { $0.key < $1.key }) {
                json.beginObject()
                json.member("zone", zone)
                json.count("shards", count)
                json.endObject()
            }
            json.endArray()
        }
    }

    /// Writes the field `name` as an array with each node in `shards` and its number of shards.
    private func write(_ core: NodeCore, _ shards: [NodeID: Int], _ name: String, _ json: inout JSONWriter) {
        json.name(name)
        json.beginArray()
        for (node, count) in shards.sorted(by: { $0.key < $1.key }) {
            json.beginObject()
            json.member("node", core.knownName(of: node) ?? "\(node)")
            json.member("is_removed", !core.isPresent(node))
            json.count("shards", count)
            json.endObject()
        }
        json.endArray()
    }

    private static let enrolledShown = 1_000

    private func writeCluster(_ core: NodeCore, _ conditions: [HealthCondition], _ json: inout JSONWriter) {
        json.member("name", settings.cluster.name)
        json.member("identity", core.cluster.map { "\($0)" } ?? "")
        json.object("node") { json in
            json.member("name", nodeName)
            json.member("id", core.id.map { "\($0)" } ?? "")
            json.count("generation", core.generation)
            json.member("zone", core.zone)
        }
        json.name("coordinator")
        if let name = core.coordinatorID.flatMap({ core.knownName(of: $0) }) { json.string(name) } else { json.null() }
        json.name("voters")
        json.beginArray()
        for voter in core.voters { json.string(core.knownName(of: voter) ?? "\(voter)") }
        json.endArray()
        // `enrolled` lists the nodes in the coordinator's state. It includes stopped ones, which `members` may omit.
        json.name("enrolled")
        json.beginArray()
        for enrolled in core.state.present.prefix(Self.enrolledShown) { json.string(enrolled.member.name) }
        json.endArray()
        if core.cluster == nil {
            json.name("founders")
            json.beginArray()
            for name in founders { json.string(name) }
            json.endArray()
        }
        rebalance.write(&json)
        json.member("is_single", settings.isClusterOfOne)
        let left = max(0, core.leaseUntil > now.bootMilliseconds ? core.leaseUntil - now.bootMilliseconds : 0)
        Metrics.lease.write(left, &json)
        json.member("healthy", !conditions.contains { $0.code.isUnhealthy })
        // Deprecated fields of 0.1. Their replacements are `nodes` and `cluster.troubles`.
        json.count("nodes_expected", settings.nodes.count)
        json.name("reasons")
        json.beginArray()
        for condition in conditions where condition.code.isUnhealthy { json.string(condition.text) }
        json.endArray()
    }

    private func write(_ core: NodeCore, _ row: MemberRow, _ release: ProgramVersion?, _ json: inout JSONWriter) {
        let member = row.member
        let share = shares[member.id] ?? Share()
        json.beginObject()
        json.member("name", member.name)
        json.member("id", "\(member.id)")
        json.member("state", row.state.name)
        json.member("zone", member.zone)
        let assigned = core.state.members[member.id]?.override
        json.count("weight", assigned?.weight ?? member.weight)
        json.member("is_drained", assigned?.isDrained ?? false)
        json.count("generation", member.incarnation.generation)
        if let release { json.member("version", release.description) }
        json.member("mesh_protocol", "\(MeshHeader.major).\(member.minor)")
        json.member("control", member.control)
        json.member("data", member.data)
        json.member("producers", member.producers)
        json.count("owned", share.owned)
        json.count("copies", share.replicas)
        if let offset = core.clockOffset(of: member.id) { json.member("clock_offset_ms", offset) }
        if let time = core.roundTrip(to: member.id) { json.member("round_trip_ms", time) }
        if let left = core.flapPenalty(of: member.id, now: now) { json.member("flap_penalty_ms", left) }
        json.member("is_voter", core.voters.contains(member.id))
        json.member("is_draining", member.isDraining)
        json.member("is_cut_off", member.isCutOff)
        json.member("is_stranded", member.isStranded)
        json.member("disk", member.disk.name)
        json.endObject()
    }
}
