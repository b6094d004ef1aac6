package import CarillonCoreTypes
package import Wire

/// The target placement for a set of members. It is a pure function of its inputs, the same on every coordinator.
///
/// Missing replicas go to the least loaded members (rendezvous hashing breaks ties). Replicas then move from the
/// fullest to the emptiest member until none holds more than its share. Finally, owners are balanced by promotion
/// inside the replica sets, which moves no data. Nothing else moves.
package struct PlacementPlan: Hashable, Sendable {
    /// A member that may hold replicas.
    package struct Candidate: Hashable, Sendable {
        package var id: NodeID
        /// The node's share of the shards, relative to other nodes; with 0 it takes none.
        package var weight: UInt16
        /// The member's failure domain. Each shard's replicas are spread over different zones.
        package var zone: String
        /// Whether the member may own shards, rather than only hold replicas.
        package var mayOwn: Bool

        package init(id: NodeID, weight: UInt16 = 100, zone: String = "", mayOwn: Bool = true) {
            self.id = id
            self.weight = weight
            self.zone = zone
            self.mayOwn = mayOwn
        }

        /// This candidate without its zone.
        var anywhere: Candidate { Candidate(id: id, weight: weight, mayOwn: mayOwn) }
    }

    /// The wanted replicas of each shard, the owner first, indexed by shard number. The device registry comes last. The
    /// lists are empty if there are no candidates.
    package let replicas: [[NodeID]]

    /// Computes the plan. The order of `candidates` does not matter; `seed` is the cluster's shard seed.
    /// A shard gets fewer than `count` replicas if the candidates have no room for more, with at most `perZoneMax` in
    /// each zone.
    package init(
        current: Placement, candidates: [Candidate], replicas count: Int, perZoneMax: Int? = nil,
        seed: (UInt64, UInt64), mutant: Mutant? = nil
    ) {
        let holders = candidates.filter { $0.weight > 0 }.sorted { $0.id < $1.id }
        guard !holders.isEmpty, count > 0 else {
            replicas = Array(repeating: [], count: Placement.entryCount)
            return
        }
        var planner = Planner(
            current: mutant.injectsBug(.planFromNothing) ? Placement() : current,
            candidates: mutant.injectsBug(.zonesIgnored) ? holders.map(\.anywhere) : holders, replicas: count,
            perZoneMax: perZoneMax, seed: seed)
        planner.refill()
        // Shards that lack a replica bear no further failure, so they do not move merely for the balance.
        if planner.replicas == count { planner.balanceReplicas() }
        planner.balanceOwners()
        replicas = planner.result + [planner.registry(current[Shard.registry])]
    }

    /// The wanted replicas of a shard.
    package subscript(shard: UInt16) -> [NodeID] {
        Int(shard) < replicas.count ? replicas[Int(shard)] : []
    }
}
