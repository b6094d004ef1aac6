internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// Checks I12, that copies move only for a reason, by following the placement changes in the log. Every new copy must
/// replace a lost one, separate two replicas in the same zone, even out the two zones that are left of three, or belong
/// to the share of a member that has joined.
struct PlacementChecks: Sendable {
    /// How long after a member's return its copies may still be replaced, because the coordinator may have decided that
    /// just before. In milliseconds.
    private static let graceMilliseconds: Int64 = 5_000

    let shards: [UInt16]
    private let replicas: Int
    private let placesEveryShard: Bool
    private let rebalanceAfterMilliseconds: Int64
    private var index: UInt64 = 0
    private var version: UInt64 = 0
    private(set) var entries: [ShardEntry]
    private var term: UInt64 = 0
    /// Since when the coordinator has considered each member dead.
    private var deadSince: [NodeID: Int64] = [:]
    /// Members that began to leave, or were dead long enough for their copies to be replaced, with the time at which
    /// they became placement candidates again (`.max` until then).
    private var gone: [NodeID: Int64] = [:]
    /// Members whose share has been added to `granted`.
    private var known: Set<NodeID> = []
    private(set) var candidates: [NodeID] = []
    /// Until when the candidates were in only two zones (`.max` while they are).
    private var twoZonesUntil: Int64 = .min
    /// How many copies may move because members joined. `moved` counts those that did.
    private var granted = 0
    private(set) var moved = 0
    /// The fewest replicas that shards were ever to have: members that leave do not count.
    private(set) var fewestReplicas = Int.max

    init(shards: [UInt16], replicas: Int, rebalanceAfterMilliseconds: Int64) {
        self.shards = shards
        self.replicas = replicas
        placesEveryShard = shards.count > Int(Shard.count)
        self.rebalanceAfterMilliseconds = rebalanceAfterMilliseconds
        entries = [ShardEntry](repeating: ShardEntry(), count: shards.count)
    }

    /// A core has ended a turn.
    mutating func turned(_ core: NodeCore, at time: Int64) -> Checks.Problem? {
        if core.isLeader, core.term >= term { watch(core, at: time) }
        guard core.stateIndex > index else { return nil }
        index = core.stateIndex
        return changed(core.state, at: time)
    }

    // MARK: Members

    private mutating func watch(_ core: NodeCore, at time: Int64) {
        if core.term > term {
            term = core.term
            deadSince = [:]
        }
        let me = core.id
        for member in core.present {
            let id = member.member.id
            let state = core.member(id)?.state
            // A leaving member gives up its share. If it restarts before it is removed, it gets a new one.
            if !member.takesShards { giveUp(id) }
            guard id != me, state != .alive, state != .suspect else {
                deadSince[id] = nil
                continue
            }
            let since = deadSince[id] ?? time
            deadSince[id] = since
            // A clock may run 1 % too fast.
            guard time - since >= rebalanceAfterMilliseconds * 98 / 100 else { continue }
            giveUp(id)
        }
        let counted = core.placementCandidates
        guard !counted.isEmpty, counted != candidates else { return }
        candidates = counted
        twoZonesUntil = core.state.zones(of: counted).count == 2 ? .max : min(twoZonesUntil, time)
        // When all shards are placed, a new plan may move one more copy per member to even out remainders.
        if placesEveryShard, !known.isEmpty { granted += counted.count }
        for id in counted where deadSince[id] == nil { grant(id, at: time) }
    }

    /// Allows a member's copies to be replaced.
    mutating func giveUp(_ id: NodeID) {
        gone[id] = .max
        known.remove(id)
    }

    /// Adds the share of a new placement candidate to the number of copies that may move.
    private mutating func grant(_ id: NodeID, at time: Int64) {
        if gone[id] == .max { gone[id] = time }
        guard known.insert(id).inserted, entries.contains(where: { $0.epoch > 0 }) else { return }
        let replicaCount = entries.reduce(0) { $0 + $1.replicas.count }
        // Shares are whole numbers, and a plan leaves one copy of difference between any two members.
        granted += replicaCount / candidates.count + (placesEveryShard ? candidates.count : 0)
    }

    private func isFit(_ id: NodeID, _ state: ClusterState, at time: Int64) -> Bool {
        guard let member = state.members[id], member.takesShards else { return false }
        return gone[id].map { $0 < time - Self.graceMilliseconds } ?? true
    }

    // MARK: Copies

    private mutating func changed(_ state: ClusterState, at time: Int64) -> Checks.Problem? {
        guard state.placement.version != version else { return nil }
        version = state.placement.version
        let wanted = min(replicas, state.present.count { $0.takesShards })
        fewestReplicas = min(fewestReplicas, wanted)
        let zones = state.zones(of: candidates)
        let lacksZone: Bool =
            twoZonesUntil >= time - Self.graceMilliseconds && state.zones(of: Array(state.members.keys)).count > 2
        let widened: Int = lacksZone && wanted > 1 ? wanted + wanted % 2 : wanted
        for (at, shard) in shards.enumerated() {
            let before = entries[at]
            let now = state.placement[shard]
            guard before != now else { continue }
            entries[at] = now
            guard before.epoch > 0 else { continue }
            let begun = begun(shard, before, now)
            guard begun > 0 else { continue }
            let fit = before.replicas.filter { isFit($0, state, at: time) }
            var needed = max(0, widened - fit.count)
            if zones.count >= wanted {
                needed += fit.count - state.zones(of: fit).count
            }
            moved += max(0, begun - needed)
            guard moved > granted else { continue }
            return (
                .placementIsCalm,
                "shard \(shard) gets \(begun) new copies, where \(needed) are lacking: \(moved) have moved so, and the"
                    + " members that came may have \(granted)"
            )
        }
        return nil
    }

    /// How many members that had no copy of the shard are given one.
    private func begun(_ shard: UInt16, _ before: ShardEntry, _ now: ShardEntry) -> Int {
        // Every node follows the registry, so its learners do not count as moves.
        let holders = shard == Shard.registry ? now.replicas : now.replicas + now.learners
        return holders.count {
            !before.replicas.contains($0) && !before.learners.contains($0) && !before.former.contains($0)
        }
    }
}

extension ClusterState {
    func zones(of nodes: [NodeID]) -> Set<String> { Set(nodes.compactMap { members[$0]?.member.zone }) }
}
