/// Counts how much of a shared resource each producer uses, by producer name.
package struct ProducerUsage: Sendable {
    private var counts: [[UInt8]: Int] = [:]

    package init() {}

    /// The producer's count. It is always 0 for anonymous producers, whose name is empty.
    package subscript(producer: [UInt8]) -> Int { producer.isEmpty ? 0 : counts[producer] ?? 0 }

    package var largest: Int? { counts.values.max() }

    /// Returns an equal name that shares its storage with the one kept here, so that holding it costs no allocation.
    package func shared(_ producer: [UInt8]) -> [UInt8] {
        counts.index(forKey: producer).map { counts.keys[$0] } ?? producer
    }

    package mutating func add(_ producer: [UInt8]) {
        if !producer.isEmpty { counts[producer, default: 0] += 1 }
    }

    /// Adds `change`, which may be negative, to the producer's count.
    package mutating func add(_ producer: [UInt8], _ change: Int) {
        guard change != 0, !producer.isEmpty else { return }
        let count = counts[producer, default: 0] + change
        counts[producer] = count > 0 ? count : nil
    }

    package mutating func remove(_ part: ProducerUsage) {
        for (producer, count) in part.counts { add(producer, -count) }
    }

    package mutating func remove(_ producer: [UInt8]) {
        guard let count = counts[producer] else { return }
        counts[producer] = count > 1 ? count - 1 : nil
    }
}
