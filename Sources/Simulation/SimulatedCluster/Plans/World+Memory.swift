import CarillonActivityTypes
internal import CarillonCluster
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
internal import Wire

/// The plan `memory`: activities are kept for seconds instead of hours. Some are never ended, and producers pause for
/// so long that their names may be forgotten before they go on.
extension World {
    static var keepMilliseconds: Int64 { 20_000 }

    mutating func makePauses() {
        for producer in producers where producer.key.kind == .activity && !producer.startsByPush {
            let from = scheme.dice.between(5_000, max(options.chaosMilliseconds, 5_000))
            producer.pause = from..<from + Self.keepMilliseconds + scheme.dice.between(-3_000, 8_000)
            producer.stopsAt = producer.pause.upperBound + scheme.dice.between(0, 10_000)
            if producer.index % 4 == 1 { producer.endsPerMille = 0 }
        }
    }

    /// The keys that a node could forget at the end of this turn: those of its shards.
    func forgettableKeys(_ node: SimulatedNode) -> [Producer] {
        guard scheme.plan == .memory else { return [] }
        return producers.filter { node.core.owner.owns(shardNumber(ofProducer: $0.index)) }
    }

    /// Finds the names that a node has forgotten in this turn.
    mutating func noteForgotten(of names: [Producer], _ node: SimulatedNode, _ now: Moment) {
        let owner = node.core.owner
        guard scheme.plan == .memory, owner.counters.forgotten != node.forgotten else { return }
        node.forgotten = owner.counters.forgotten
        for producer in names where owner.inspector.view(of: producer.key, now: now) == nil {
            // A node that let the shard go in the same turn has none of its names, so only their age tells.
            if owner.owns(shardNumber(ofProducer: producer.index)) || mayBeForgotten(producer) {
                forgotten(producer, by: node)
            }
        }
    }

    private func mayBeForgotten(_ producer: Producer) -> Bool {
        guard producer.key.kind == .activity, let usedAt = producer.usedAt else { return false }
        // After a take-over the age comes from the wall clock of another node.
        return time - usedAt + 3_000 + scheme.clocksAheadMost + scheme.clocksBehindMost >= Self.keepMilliseconds
    }

    /// I31: only an activity is forgotten, and only when its time is over. Its tokens and versions go with it, but its
    /// devices must still not go back.
    private mutating func forgotten(_ producer: Producer, by node: SimulatedNode) {
        checks.deliveries.forget(producer: producer.index, upTo: producer.newest)
        // Event IDs are forgotten too, so a retry would be a new event. No real producer retries for hours.
        defer { producer.loseResponses(at: time) }
        guard let usedAt = producer.usedAt else { return }
        trace(node, "has forgotten name \(producer.index)")
        report.keysForgotten += 1
        guard mayBeForgotten(producer) else {
            return fail(.keysAreKept, node, "forgets name \(producer.index), which was used \(time - usedAt) ms ago")
        }
        for phone in phones where phone.producer == producer.index {
            if isCalm { checkShown(phone) }
            phone.forget()
        }
        producer.usedAt = nil
    }

    /// The apps of a forgotten activity register their tokens again when it goes on.
    mutating func registerAgain(_ producer: Producer) {
        for phone in phones where phone.isForgotten && phone.producer == producer.index {
            phone.isForgotten = false
            guard phone.instance == producer.instance else { continue }
            plan(.retry(.register(phone: phone.index)), after: scheme.dice.below(2_000))
        }
    }

    /// I31: an activity whose time has long been over is neither in its owner's memory nor on its disk.
    mutating func checkForgotten() {
        // With thousands of shards, rebalancing continues long after healing, and each new owner waits anew.
        guard scheme.plan == .memory, !placesEveryShard else { return }
        for producer in producers where producer.key.kind == .activity {
            guard time > max(producer.askedAt, options.chaosMilliseconds) + Self.keepMilliseconds + 10_000,
                let home = nodes.first(where: { $0.core.owner.owns(shardNumber(ofProducer: producer.index)) }),
                home.core.owner.inspector.view(of: producer.key, now: home.now(time)) != nil
                    || home.disk.newest(producer) != nil
            else { continue }
            return fail(.keysAreKept, home, "keeps name \(producer.index), unused since \(producer.askedAt) ms")
        }
    }
}
