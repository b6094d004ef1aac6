internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import CarillonDelivery
internal import CarillonGateway
internal import Wire

/// The plan `drains`, in which nodes shut down gracefully or leave the cluster.
extension World {
    mutating func plotDrains() {
        guard story != nil || !isGentle && faults != .apple,
            claimTurn(restMilliseconds: scheme.dice.between(4_000, 9_000))
        else {
            return
        }
        let node = nodes[scheme.dice.below(nodes.count)]
        guard !node.leaves, node.gateway.stage == .serving else { return }
        node.leaves = nodes.count > 3 && scheme.dice.chance(perMille: 300)
        if story?.backends != nil, isGentle {
            scheme.startsPutOffUntil = time + scheme.dice.below(4_000)
            scheme.tokensPutOffUntil = time + scheme.dice.below(13_000)
        }
        drain(node)
    }

    /// Where only APNs has faults, an alert reaches half its tokens and stays the newest event while its owner stops.
    mutating func drainOwner(ofAlert producer: Producer) {
        guard scheme.plan == .drains, faults == .apple, hasPlan, producer.key.kind == .activity, !producer.startsByPush,
            time + 15_000 < options.chaosMilliseconds,
            let owner = nodes[0].core.state.placement[shardNumber(ofProducer: producer.index)].owner,
            let node = node(withID: owner), claimTurn(restMilliseconds: 16_000)
        else { return }
        scheme.tokensPutOffUntil = time + 13_000
        producer.pause = time..<time + 15_000
        plan(.drain(node.index, run: node.run), after: 1_500)
    }

    // MARK: Starts that APNs has put off

    /// The faults that may cost a start, which is never sent again once it may have arrived.
    static var ungentle: FaultKinds { FaultKinds.hindering.union([.apple, .slowDisks, .slowPeers, .weather, .resets]) }

    /// How long such a start has to begin on a device.
    private static var beginMilliseconds: Int64 { 20_000 }

    private var isGentle: Bool { scheme.plan == .drains && faults.isDisjoint(with: Self.ungentle) }

    /// Whether no shard has moved but by a planned handoff.
    var hasOnlyOrderlyHandoffs: Bool {
        isGentle && scheme.clockRefusedAt == .min && scheme.scenario.features?.contains(.olderNodes) != true
    }

    func isPutOff(_ place: Destination) -> Bool {
        place.kind == .ordinaryToken && putsOffFallbacks || place.kind == .startToken && time < scheme.startsPutOffUntil
            || place.kind == .token && time < scheme.tokensPutOffUntil && (place.address.last ?? 0) % 2 == 1
    }

    /// Where nothing else goes wrong, APNs puts a new start off, and its owner or every node is told to stop meanwhile.
    /// Or a node leaves: the owner, or another, which gives the owner a new epoch.
    mutating func drainOwner(ofStart mark: EventMark) {
        let entry = nodes[0].core.state.placement[shardNumber(ofProducer: mark.producer)]
        guard isGentle, hasPlan, !placesEveryShard, let node = entry.owner.flatMap(node(withID:)),
            startDevices.contains(where: { $0.producer == mark.producer && $0.registeredAt ?? time < time - 1_000 }),
            claimTurn(restMilliseconds: 12_000)
        else { return }
        scheme.startsPutOffUntil = time + scheme.dice.between(1_500, 4_000)
        producer(of: mark).endsNotBefore = time + Self.beginMilliseconds
        let wait = scheme.dice.between(20, 1_200)
        var stopping = scheme.dice.chance(perMille: 300) ? nodes : [node]
        if nodes.count > 3, scheme.dice.chance(perMille: 600) {
            let other = entry.replicas.last.flatMap(self.node(withID:)) ?? node
            stopping = [scheme.dice.chance(perMille: 500) ? node : other]
            stopping[0].leaves = true
        }
        for node in stopping {
            plan(.drain(node.index, run: node.run), after: wait + scheme.dice.below(5))
        }
        plan(.begun(producer: mark.producer, instance: mark.instance), after: Self.beginMilliseconds)
    }

    /// I17: a start that APNs has only put off survives the hand-over of its shard.
    mutating func checkBegun(_ producer: Int, _ instance: Int) {
        // Two drifting clocks can be too far apart once the one between them has stopped. One of their nodes then
        // loses its lease, which is no hand-over.
        guard scheme.clockRefusedAt < time - Self.beginMilliseconds else { return }
        // A device that registers later gets a start of its own, which would hide the loss.
        let madeAt: Int64 = time - Self.beginMilliseconds
        let devices = startDevices.filter { $0.producer == producer && $0.registeredAt ?? time < madeAt }
        guard devices.allSatisfy({ !$0.isDead && $0.phones[instance] == nil }) else { return }
        fail(.lastStateArrives, nil, "name \(producer)#\(instance) was put off, handed over, and began on no device")
    }

    // MARK: Stopping

    mutating func drain(_ node: SimulatedNode) {
        trace(node, node.leaves ? "leaves" : "drains")
        post(.stop(isFinal: node.leaves), to: node)
    }

    /// Stops a drained node. If it has left for good, it restarts with an empty disk and a new identity. It keeps its
    /// disk if the placement still relies on its copies.
    mutating func endDrained(_ node: SimulatedNode) {
        let hasLeft = node.leaves && !isCountedOn(node)
        if hasLeft, let id = node.id { lostIdentities[id] = time }
        let down: Int64 = scheme.dice.between(200, 3_000)
        crash(node, downMilliseconds: down)
        if isHealed { lastRestartAt = max(lastRestartAt, time + down) }
        guard hasLeft else { return }
        node.disk = SimulatedDisk()
        node.leaves = false
    }

    /// A leaving node may crash before it learns of its removal. Once it does learn of it, it is shut down. One that
    /// was restored from the backup of a removed member gets an empty directory, as its log tells the operator.
    mutating func hearsOfRemoval(_ node: SimulatedNode) {
        if node.leaves { plan(.drained(node.index, run: node.run), after: 0) }
        guard !node.leaves, let id = node.core.id, lostIdentities[id] != nil else { return }
        plan(.beginAnew(node.index, run: node.run, keepsDisk: false), after: 2_000)
    }

    private func isCountedOn(_ node: SimulatedNode) -> Bool {
        guard let id = node.id, let leader else { return true }
        let state = leader.core.state
        guard state.members[id]?.isRemoved != true else { return false }
        return state.placement.entries.contains { $0.replicas.contains(id) || $0.former.contains(id) }
    }
}
