import CarillonPrimitives

/// Events that the core has released and the sending threads have not taken yet.
///
/// An event may have more subscribers than a mailbox holds, so its offers are taken in batches, in order.
public struct OfferQueue: Sendable {
    private struct Entry: Sendable {
        var shared: SharedItem
        var destinations: [Destination]
    }

    private var entries = FIFO<Entry>()
    /// How many destinations of the first entry have been taken out.
    private var position = 0

    /// Makes an empty queue.
    public init() {}

    /// Whether everything has been taken out.
    public var isEmpty: Bool { entries.isEmpty }

    /// Queues one offer of the item for each of the destinations.
    public mutating func add(_ item: PushItem, _ destinations: [Destination]) {
        guard !destinations.isEmpty else { return }
        entries.append(Entry(shared: SharedItem(item), destinations: destinations))
    }

    /// Takes out the oldest offers, at most `count`.
    public mutating func drain(atMost count: Int, _ body: (SharedItem, Destination) -> Void) {
        var left = count
        while left > 0, let entry = entries.first {
            let end = min(position + left, entry.destinations.count)
            for place in position..<end { body(entry.shared, entry.destinations[place]) }
            left -= end - position
            position = end
            guard end == entry.destinations.count else { return }
            entries.removeFirst()
            position = 0
        }
    }

    /// Drops the queued events of keys that this node no longer owns.
    public mutating func withdraw(_ keyHandles: Set<UInt64>) {
        guard let first = entries.first else { return }
        if keyHandles.contains(first.shared.item.keyHandle) { position = 0 }
        var kept = FIFO<Entry>()
        for entry in entries.all where !keyHandles.contains(entry.shared.item.keyHandle) { kept.append(entry) }
        entries = kept
    }
}
