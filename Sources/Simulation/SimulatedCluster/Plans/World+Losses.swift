internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// The plan `losses`: more disks are destroyed than replication tolerates, and an operator accepts the data loss.
extension World {
    /// The operator's timing in milliseconds: the wait after healing, the interval between checks, and how long before
    /// the end the checks stop, so that copies can still be rebuilt.
    private static var operatorWaits: Int64 { 8_000 }
    private static var operatorLooks: Int64 { 2_000 }
    private static var operatorRests: Int64 { 20_000 }
    /// An origin for the operator's requests that matches no producer's request.
    private static var operatorOrigin: UInt64 { 1 << 62 }

    /// Once per run, destroys the disks of two of the three replicas of a non-empty shard at the same moment.
    mutating func plotLosses() {
        guard scheme.lostShards.isEmpty, time < options.chaosMilliseconds - 8_000, isWhole, let leader,
            claimTurn(restMilliseconds: scheme.dice.between(3_000, 12_000))
        else { return }
        let used: [UInt16] = story == nil ? producers.map { shardNumber(ofProducer: $0.index) } : busyShards
        destroyReplicas(of: used[scheme.dice.below(used.count)], in: leader.core.state.placement)
        story?.backends?.sufferLoss()
        let hasProblem = scheme.dice.chance(perMille: 500)
        plan(
            .operatorLooks,
            after: hasProblem
                ? scheme.dice.between(3_000, 10_000) : options.chaosMilliseconds - time + Self.operatorWaits)
    }

    mutating func destroyReplicas(of shard: UInt16, in placement: Placement) {
        var victims = placement[shard].replicas
        victims.remove(at: scheme.dice.below(victims.count))
        trace(nil, "plan: more is lost than the copies bear")
        for shard in shards where placement[shard].replicas.count(where: victims.contains) > 1 {
            scheme.lostShards.insert(shard)
        }
        for victim in victims { if let node = self.node(withID: victim) { wipe(node) } }
    }

    /// The machine comes back with an empty disk.
    mutating func wipe(_ node: SimulatedNode) {
        report.disksLost += 1
        trace(node, "loses its disk")
        crash(node, downMilliseconds: dice.between(500, 6_000))
        if let id = node.id { lostIdentities[id] = time }
        node.loseDisk(at: time, producers: producers)
    }

    /// The operator accepts data loss for exactly those shards that are stuck because of the destroyed disks. In half
    /// of the seeds this begins while faults continue and producers publish. Until healing, the shards must also have
    /// been stuck at the previous check.
    mutating func operatorLooks() {
        guard time < options.chaosMilliseconds + options.restMilliseconds - Self.operatorRests else { return }
        plan(.operatorLooks, after: Self.operatorLooks)
        guard let leader else { return }
        let found = leader.core.stuckShards(now: leader.now(time)).filter { scheme.lostShards.contains($0.shard) }
        let stuck = found.map(\.shard)
        defer { scheme.stuckShards = Set(stuck) }
        guard !stuck.isEmpty, isHealed || scheme.stuckShards.isSuperset(of: stuck) else { return }
        trace(leader, "the operator accepts the loss of \(stuck)")
        report.shardsRecovered += stuck.count
        // Each acceptance closes the open starts, so the backends repair after a second one too.
        story?.backends?.sufferLoss()
        for item in found {
            let missing = item.missing.compactMap { node(withID: $0)?.index }
            checks.replicas.forget(item.shard, above: bestSurviving(item, leader), missing: missing)
            for id in item.missing { checks.placement.giveUp(id) }
            giveUp(item.shard)
        }
        if !isHealed, scheme.dice.chance(perMille: 500), let survivor = found[0].living.first.flatMap(node(withID:)) {
            strike(survivor.index, within: 200)
        }
        post(.input(.acceptLoss(origin: Self.operatorOrigin, of: Set(stuck))), to: leader)
    }

    /// The highest version on a living replica or learner. A second acceptance gives up any survivor that does not
    /// answer.
    private func bestSurviving(_ item: StuckShard, _ leader: SimulatedNode) -> ShardVersion {
        let entry = leader.core.state.placement[item.shard]
        guard !entry.isAfterLoss || entry.former.contains(where: item.missing.contains) else { return .zero }
        let learners = entry.learners.filter { $0 == leader.id || leader.core.member($0)?.state == .alive }
        let survivors = (item.living + learners).compactMap(node(withID:)).filter(\.isUp).map(\.core)
        return survivors.filter { $0.isValid(item.shard) }.map { $0.watermark(of: item.shard) }.max() ?? .zero
    }

    /// Allows for the loss of a shard's acknowledged data. Its producers stop retrying events that may be older than
    /// what devices show, and apps register their tokens again. Devices still must not go back to an older state.
    private mutating func giveUp(_ shard: UInt16) {
        for producer in producers where shardNumber(ofProducer: producer.index) == shard {
            checks.deliveries.forget(producer: producer.index)
            producer.loseResponses(at: time)
            for phone in phones where phone.producer == producer.index && phone.token != nil {
                guard phone.instance == producer.instance else {
                    phone.isDead = true
                    continue
                }
                phone.isRegistered = false
                plan(.retry(.register(phone: phone.index)), after: dice.between(1_000, 3_000))
            }
        }
        guard shard == Shard.registry else { return }
        for device in startDevices {
            device.registeredAt = nil
            plan(.retry(.device(device.index)), after: dice.between(1_000, 3_000))
        }
    }
}
