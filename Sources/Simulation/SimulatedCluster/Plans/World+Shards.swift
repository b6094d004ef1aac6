internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// The plans `fence`, `moves` and `gaps`, which attack shard replication.
extension World {
    // MARK: Fence

    /// Isolates an owner other than the coordinator, and picks a replica that will receive its buffered copies later.
    mutating func plotFence() {
        if let siege = scheme.siege, time > siege.until { scheme.siege = nil }
        guard scheme.siege == nil, claimTurn(restMilliseconds: 9_000), let leader else { return }
        let state = leader.core.state
        let busy = busyShards
        let start = scheme.dice.below(max(busy.count, 1))
        for turn in busy.indices {
            let entry = state.placement[busy[(start + turn) % busy.count]]
            guard let owner = entry.owner.flatMap(nodeIndex(of:)), owner != leader.index else { continue }
            let others = entry.replicas.compactMap(nodeIndex(of:)).filter { $0 != owner && $0 != leader.index }
            guard !others.isEmpty else { continue }
            scheme.siege = Scheme.Siege(
                owner: owner, replica: others[scheme.dice.below(others.count)], until: time + 5_500)
            // The chosen replica is cut off from the owner too: the plan needs copies that arrive after its promise.
            return inject(.cut(links(owner, Array(nodes.indices)), milliseconds: 8_000))
        }
    }

    /// Waits until the replica has promised the new epoch and the new owner sends it copies. Then connects the replica
    /// to the old owner only.
    mutating func overhearFence(_ message: ReplicationMessage, from node: Int, to target: Int) {
        guard var siege = scheme.siege, node != siege.owner else { return }
        switch message {
        case .promised where node == siege.replica && target != siege.owner:
            siege.heir = target
            scheme.siege = siege
        case .copies where node == siege.heir && target == siege.replica:
            scheme.siege = nil
            let others = nodes.indices.filter { $0 != siege.owner && $0 != siege.replica }
            inject(.cut(links(siege.replica, others), milliseconds: scheme.dice.between(1_500, 4_000)))
            if scheme.dice.chance(perMille: 500) {
                plan(.fault(.crash(siege.replica, downMilliseconds: scheme.dice.between(0, 60))), after: 0)
            }
            plan(.fault(.mend(links(siege.owner, [siege.replica]))), after: 0)
        default: break
        }
    }

    // MARK: Moves

    /// Keeps a node down long enough for its copies to be rebuilt elsewhere.
    mutating func plotMoves() {
        guard claimTurn(restMilliseconds: scheme.dice.between(12_000, 15_000)) else { return }
        inject(.crash(scheme.dice.below(nodes.count), downMilliseconds: scheme.dice.between(6_500, 8_500)))
    }

    /// When a replica set is about to change, leaves the owner connected only to the outgoing replica. That replica is
    /// cut off either from all other nodes or only from the rest of the new set, which includes the next owner.
    mutating func overhearMoves(_ message: ConsensusMessage, from node: Int) {
        guard case .append(_, _, _, let entries, _, _) = message else { return }
        for entry in entries where entry.kind == .command && scheme.placed.insert(entry.index).inserted {
            guard let (owner, leaver, set) = changedSet(entry.payload, by: node) else { continue }
            let others = nodes.indices.filter { $0 != owner && $0 != leaver }
            let length = scheme.dice.between(4_500, 7_000)
            if scheme.dice.chance(perMille: 500) {
                return inject(.cut(links(owner, others) + links(leaver, others), milliseconds: length))
            }
            let newer = set.filter { $0 != owner && $0 != leaver }
            return inject(.cut(links(owner, others) + links(leaver, newer), milliseconds: length))
        }
    }

    /// Finds a shard that keeps its owner but loses a replica whose node is still running.
    private func changedSet(_ payload: [UInt8], by coordinator: Int) -> (owner: Int, leaver: Int, set: [Int])? {
        for command in ClusterCommand.decode(payload) ?? [] {
            guard case .place(let list) = command else { continue }
            for item in list {
                let former = nodes[coordinator].core.state.placement[item.shard]
                guard former.owner != nil, former.owner == item.entry.owner else { continue }
                let set = item.entry.replicas.compactMap(nodeIndex(of:))
                let leavers = former.replicas.compactMap(nodeIndex(of:)).filter { !set.contains($0) && nodes[$0].isUp }
                guard let owner = set.first, let leaver = leavers.first, owner != coordinator, leaver != coordinator
                else { continue }
                return (owner, leaver, set)
            }
        }
        return nil
    }

    // MARK: Gaps

    mutating func plotGaps() {
        guard claimTurn(restMilliseconds: scheme.dice.between(3_000, 5_000)) else { return }
        inject(.crash(scheme.dice.below(nodes.count), downMilliseconds: scheme.dice.between(200, 2_000)))
    }

    /// Sometimes drops a catch-up message by breaking its connection, which reconnects at once. Returns false if so.
    mutating func overhearGaps(_ message: ReplicationMessage, from node: Int, to target: Int) -> Bool {
        guard case .rows = message, scheme.dice.chance(perMille: 400) else { return true }
        flushMesh(nodes[node])
        network.sever(node, target)
        return false
    }
}
