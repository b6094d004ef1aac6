internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonCoordination
internal import CarillonCoreTypes
internal import Wire

/// Checks at the end of a run, and the check that acknowledged events are durable.
extension World {
    /// I14: an acknowledged event, or a newer one of its name, is stored on the required number of disks.
    mutating func checkReplicas(of mark: EventMark, _ ack: Acknowledgment, mayBeOld: Bool, _ node: SimulatedNode) {
        // The answer to a repeat may wait for its shard until the name's time is over, and the event's rows are gone.
        if ack.isRepeated, checks.deliveries.isForgotten(mark) { return }
        let claimed = ack.replicaCount
        let epoch = ack.version.epoch
        let shard = shardNumber(ofProducer: mark.producer)
        let isLost = scheme.lostShards.contains(shard)
        // A shard that lost too many copies restarts with a single one. The placement in the log may already have a
        // later epoch than the one that the owner still serves.
        let entry = node.core.state.placement[shard]
        let least = isLost ? 1 : min(2, nodes.count, checks.placement.fewestReplicas)
        let needed = entry.epoch > epoch ? least : max(least, entry.replicasNeeded)
        let newest = nodes.map { $0.disk.newest(producer(of: mark)) }
        // A disk that was lost with the event on it still counts as a copy, until the owner can know that its replica
        // was replaced. A repeated event gets the ack that it had, however long a copy has been gone. So does one of
        // two names, whose ack has waited for the other's.
        let unreplacedLosses = entry.replicas.compactMap { lostIdentities[$0] }
        let lost = nodes.count {
            (mayBeOld || mayCountOn(diskLostAt: $0.lostAt, node) || unreplacedLosses.contains($0.lostAt))
                && $0.lostEvents[mark.producer].map { $0 >= mark } ?? false
        }
        let replicaCount = lost + newest.count { $0.map { $0 >= mark } ?? false }
        guard replicaCount < needed || claimed < needed else { return }
        let found = newest.map { $0.map { "\($0.instance)/\($0.number)" } ?? "none" }.joined(separator: ", ")
        fail(
            .acknowledgedIsReplicated, node,
            "\(mark) is acknowledged with \(claimed) copies, and \(replicaCount) of the \(needed) that it takes"
                + " are on disk: \(found)")
    }

    /// Whether a replica lacks the newest change of a watched shard.
    var isReplicationUnderWay: Bool {
        checks.replicas.watched.contains { shard in
            let replicas = nodes[0].core.state.placement[shard].replicas
            let cores = nodes.map(\.core).filter { replicas.contains($0.id ?? .none) }
            return Set(cores.map { $0.watermark(of: shard) }).count > 1
        }
    }

    mutating func checkRest() {
        checkCores()
        checkDeviceTokens()
        checkMovedTokens()
        checkStarts()
        for phone in phones { checkShown(phone) }
        for producer in producers { checkAnswered(producer) }
        checkReceipts()
        checkQuotaTrackers()
        checkForgotten()
    }

    private mutating func checkAnswered(_ producer: Producer) {
        guard let oldest = producer.unanswered.first else { return }
        fail(.liveness, nil, "\(oldest.mark) is still not answered after \(options.restMilliseconds) ms of calm")
    }

    /// I17: every device shows the newest acknowledged state of its instance, or a newer one.
    mutating func checkShown(_ phone: Phone) {
        guard phone.isRegistered, !phone.isLate, !phone.isDead, !phone.mayBeBehind else { return }
        let producer = producers[phone.producer]
        guard let newest = producer.acknowledged[phone.instance], !producer.mayEndExpired(phone.instance, from: newest)
        else { return }
        let (state, hasEnded, timestamp, _) = apple.shown(activity: phone.activity)
        let shown = EventMark(in: Array("\"content-state\":".utf8) + state)?.number ?? -1
        let name = "\(phone.producer)#\(phone.instance)"
        guard shown >= newest else {
            return fail(
                .lastStateArrives, nil,
                "a device of name \(name) shows \(shown) (stamp \(timestamp ?? 0)), not \(newest)")
        }
        guard !producer.ended.contains(phone.instance) || hasEnded else {
            return fail(.lastStateArrives, nil, "a device of name \(name) has not ended")
        }
    }
}
