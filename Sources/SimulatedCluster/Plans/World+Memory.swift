internal import Cluster
internal import Delivery
internal import Wire

/// The plan `memory`: activities are kept for seconds instead of hours. Some are never ended, and producers pause for
/// so long that their names may be forgotten before they go on.
extension World {
    static var keepMilliseconds: Int64 { 20_000 }

    mutating func makePauses() {
        for index in producers.indices where producers[index].key.kind == .activity && !producers[index].startsByPush {
            let from = scheme.dice.between(5_000, max(options.chaosMilliseconds, 5_000))
            producers[index].pause = from..<from + Self.keepMilliseconds + scheme.dice.between(-3_000, 8_000)
            producers[index].stopsAt = producers[index].pause.upperBound + scheme.dice.between(0, 10_000)
            if index % 4 == 1 { producers[index].endsPerMille = 0 }
        }
    }

    /// The names that a node could forget at the end of this turn: those of its shards.
    func forgettableNames(_ node: Int) -> [Int] {
        guard scheme.plan == .memory else { return [] }
        return producers.indices.filter { nodes[node].core.owner.owns(shardNumber(ofProducer: $0)) }
    }

    /// Finds the names that a node has forgotten in this turn.
    mutating func noteForgotten(of names: [Int], _ node: Int, _ now: Moment) {
        let owner = nodes[node].core.owner
        guard scheme.plan == .memory, owner.counters.forgotten != nodes[node].forgotten else { return }
        nodes[node].forgotten = owner.counters.forgotten
        for index in names where owner.view(of: producers[index].key, now: now) == nil {
            // A node that let the shard go in the same turn has none of its names, so only their age tells.
            if owner.owns(shardNumber(ofProducer: index)) || mayBeForgotten(index) { forgotten(index, by: node) }
        }
    }

    private func mayBeForgotten(_ index: Int) -> Bool {
        guard producers[index].key.kind == .activity, let usedAt = producers[index].usedAt else { return false }
        // After a take-over the age comes from the wall clock of another node.
        return time - usedAt + 3_000 + scheme.clocksAheadMost + scheme.clocksBehindMost >= Self.keepMilliseconds
    }

    /// I31: only an activity is forgotten, and only when its time is over. Its tokens and versions go with it, but its
    /// devices must still not go back.
    private mutating func forgotten(_ index: Int, by node: Int) {
        let last = EventMark(producer: index, instance: producers[index].instance, number: producers[index].number)
        checks.deliveries.forget(producer: index, upTo: last)
        // Event IDs are forgotten too, so a retry would be a new event. No real producer retries for hours.
        defer { producers[index].loseAnswers() }
        guard let usedAt = producers[index].usedAt else { return }
        trace(node, "has forgotten name \(index)")
        report.namesForgotten += 1
        guard mayBeForgotten(index) else {
            return fail(.namesAreKept, node, "forgets name \(index), which was used \(time - usedAt) ms ago")
        }
        for phone in phones.indices where phones[phone].producer == index {
            if isCalm { checkShown(phone) }
            phones[phone].isForgotten = phones[phone].isForgotten || phones[phone].isRegistered
            phones[phone].isRegistered = false
        }
        producers[index].usedAt = nil
    }

    /// The apps of a forgotten activity register their tokens again when it goes on.
    mutating func registerAgain(_ index: Int) {
        for phone in phones.indices where phones[phone].isForgotten && phones[phone].producer == index {
            phones[phone].isForgotten = false
            guard phones[phone].instance == producers[index].instance else { continue }
            plan(.retry(.register(phone: phone)), after: scheme.dice.below(2_000))
        }
    }

    /// I31: an activity whose time has long been over is neither in its owner's memory nor on its disk.
    mutating func checkForgotten() {
        // With thousands of shards, rebalancing continues long after healing, and each new owner waits anew.
        guard scheme.plan == .memory, !placesEveryShard else { return }
        for producer in producers where producer.key.kind == .activity {
            guard time > max(producer.askedAt, options.chaosMilliseconds) + Self.keepMilliseconds + 10_000,
                let home = nodes.first(where: { $0.core.owner.owns(shardNumber(ofProducer: producer.index)) }),
                home.core.owner.view(of: producer.key, now: home.now(time)) != nil || home.disk.newest(producer) != nil
            else { continue }
            return fail(.namesAreKept, home.index, "keeps name \(producer.index), unused since \(producer.askedAt) ms")
        }
    }
}
