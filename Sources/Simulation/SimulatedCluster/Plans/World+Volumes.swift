internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// The plan `volumes`: a node starts without its volume, joins as a new member, and is then given the volume back. No
/// operator helps it, so it is a member at rest only if it has set the volume aside by itself.
extension World {
    mutating func plotVolumes() {
        guard nodes.count >= 3, isWhole, claimTurn(restMilliseconds: scheme.dice.between(1_000, 3_000)) else { return }
        guard let former = scheme.formerVolume else {
            let node: SimulatedNode = nodes[scheme.dice.below(nodes.count)]
            guard let id = node.id else { return }
            scheme.formerVolume = (node.index, id, node.disk.copy)
            return wipe(node)
        }
        // Sometimes the volume comes back again, like a snapshot that is restored twice.
        if scheme.dice.chance(perMille: 700) { scheme.formerVolume = nil }
        let node: SimulatedNode = nodes[former.node]
        trace(node, "gets its former volume back")
        wipe(node)
        node.disk = former.disk
        node.outdated = former.id
        guard scheme.dice.chance(perMille: 500) else { return }
        let other: Int = (node.index + 1 + scheme.dice.below(nodes.count - 1)) % nodes.count
        inject(.crash(other, downMilliseconds: scheme.dice.between(5_000, 15_000)))
    }

    /// I14: a node sets a former volume aside only on the word of a coordinator whose shards all have an owner and a
    /// write quorum on other machines.
    mutating func checkDispensable(_ node: SimulatedNode, by coordinator: SimulatedNode) {
        scheme.volumesDismissed += 1
        let others: [NodeID] = nodes.filter { $0 !== node }.compactMap(\.id)
        let needy: UInt16? = shards.first { shard in
            let entry: ShardEntry = coordinator.core.state.placement[shard]
            return !others.contains(entry.owner ?? .none)
                || entry.replicas.count(where: others.contains) < entry.replicasNeeded
        }
        guard needy != nil || !coordinator.core.isLeader else { return }
        let flaw: String = needy.map { "shard \($0) needs that node" } ?? "it is not the coordinator"
        fail(.acknowledgedIsReplicated, coordinator, "lets \(node.name) set its volume aside, though \(flaw)")
    }
}
