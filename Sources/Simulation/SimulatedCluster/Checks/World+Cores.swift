internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonReplication
internal import Wire

/// What the cores themselves must agree on when everything has come to rest.
extension World {
    mutating func checkCores() {
        guard nodes.count > 1, violation == nil else { return }
        checkCoordinator()
        checkViews()
        checkZones()
        checkOutlier()
        for shard in shards where violation == nil { checkShard(shard) }
    }

    /// I6: all nodes know the same coordinator and have applied the same entries.
    private mutating func checkCoordinator() {
        let first = nodes[0]
        for node in nodes {
            guard let leader = node.core.coordinatorID, leader == first.core.coordinatorID else {
                return fail(.coordinatorReturns, node, "there is no coordinator that all know")
            }
            // The mark of each data directory is renewed every minute: such entries may be on their way.
            let applied = Int64(node.core.stateIndex)
            let other = Int64(first.core.stateIndex)
            guard abs(applied - other) <= nodes.count else {
                return fail(.coordinatorReturns, node, "it has applied \(applied) entries, another \(other)")
            }
            guard applied == other else { continue }
            guard node.core.state == first.core.state else {
                let found = difference(node.core.state, first.core.state)
                return fail(
                    .stateMachineSafety, node, "its \(found) at entry \(node.core.stateIndex) are other than n1's")
            }
        }
    }

    private func difference(_ left: ClusterState, _ right: ClusterState) -> String {
        if left.members != right.members { return "members" }
        if left.channels != right.channels { return "channels" }
        return left.placement.entries != right.placement.entries ? "shards" : "counts"
    }

    /// I7, I9 and I10: every node sees every node as a live member with its current generation.
    private mutating func checkViews() {
        for node in nodes {
            for other in nodes {
                let me = other.core.member
                let row = node.core.member(me.id)
                guard row?.state == .alive, row?.member.incarnation.generation == me.incarnation.generation else {
                    return fail(.viewsAgree, node, "it thinks that \(me.name) is \(row?.state.name ?? "unknown")")
                }
                guard let known = node.core.state.members[me.id], !known.isRemoved else {
                    return fail(.healthyStay, node, "\(me.name) is no member although it lives")
                }
                guard known.generation == me.incarnation.generation else {
                    return fail(.restartIsSeen, node, "the run of \(me.name) is not the one that lives")
                }
            }
        }
    }

    /// I11: once placement has settled, a shard's replicas are in different zones, provided there are enough zones.
    private mutating func checkZones() {
        guard let leader, leader.core.isPlacementAtRest else { return }
        let state = leader.core.state
        let counted = leader.core.placementCandidates
        let zones = state.zones(of: counted)
        guard zones.count > 1 else { return }
        report.zonesAtRest += 1
        for shard in shards {
            let replicas = state.placement[shard].replicas
            guard zones.count >= replicas.count, replicas.allSatisfy(counted.contains),
                state.zones(of: replicas).count < replicas.count
            else { continue }
            return fail(
                .oneOwnerPerEpoch, leader,
                "shard \(shard) has two replicas in a zone, and its \(replicas.count) could be in \(zones.count)")
        }
    }

    /// I11, I18 and liveness of one shard: distinct replicas, an owner that serves, and equal tables.
    private mutating func checkShard(_ shard: UInt16) {
        let entry = nodes[0].core.state.placement[shard]
        guard Set(entry.replicas).count == entry.replicas.count else {
            return fail(.oneOwnerPerEpoch, nil, "shard \(shard) has a replica twice")
        }
        guard let owner = entry.owner, let home = node(withID: owner) else {
            return fail(.liveness, nil, "shard \(shard) has no living owner")
        }
        guard home.core.role(of: shard) == .owner(.active) else {
            return fail(.liveness, home, "shard \(shard) is not served: \(home.core.role(of: shard))")
        }
        let replicas: [SimulatedNode] = nodes.filter { entry.replicas.contains($0.id ?? .none) }
        // Renewals go on at rest, so rows may be on their way.
        let end: Int64 = time + 500
        while violation == nil, time < end, Set(replicas.compactMap { $0.core.digest(of: shard)?.watermark }).count > 1
        {
            advance(to: time + 10)
        }
        guard let digest = home.core.digest(of: shard) else { return }
        for replica in replicas {
            guard let other = replica.core.digest(of: shard), other != digest else { continue }
            return fail(
                .replicasAgree, replica,
                "shard \(shard): \(other.count) rows at (\(other.watermark.epoch), \(other.watermark.count)),"
                    + " its owner has \(digest.count) at (\(digest.watermark.epoch), \(digest.watermark.count))")
        }
    }

    // MARK: Disks that are lost for good

    /// Destroys a node's disk, but only once the cluster has fully recovered from earlier losses.
    mutating func loseDisk(_ node: SimulatedNode) {
        guard nodes.count >= 3, nemesis.disksToLose > 0 else { return }
        guard isWhole else {
            if time < options.chaosMilliseconds - 3_000 { plan(.fault(.loseDisk(node.index)), after: 1_500) }
            return
        }
        nemesis.disksToLose -= 1
        wipe(node)
    }

    /// Whether every shard has all its copies in step, and every voter has the whole log.
    var isWhole: Bool {
        guard nodes.allSatisfy(\.isUp) else { return false }
        let first = nodes[0]
        // Until a new set of voters is committed, the former one may come back, with its lost voter.
        guard first.core.possibleVoters.count == 1, first.core.voters.count == Seat.voters(of: nodes.count),
            nodes.allSatisfy({ $0.core.stateIndex == first.core.stateIndex && $0.core.voters == first.core.voters })
        else { return false }
        let replicaCount = min(replicas, nodes.count)
        let homes = Dictionary(uniqueKeysWithValues: nodes.map { ($0.id ?? .none, $0) })
        return shards.allSatisfy { shard in
            let entry = first.core.state.placement[shard]
            guard entry.replicas.count == replicaCount, entry.former.isEmpty,
                let owner = entry.owner.flatMap({ homes[$0] }),
                owner.core.role(of: shard) == .owner(.active)
            else { return false }
            return entry.replicas.dropFirst().allSatisfy { replica in
                homes[replica]?.core.isValid(shard) ?? false && owner.core.isInSync(shard, replica)
            }
        }
    }
}
