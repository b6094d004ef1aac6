/// A priority queue of items by time. Entries may be added out of order, because keys loaded from another owner bring
/// their own times. Readers must skip obsolete entries.
public struct TimeLine<Item> {
    /// A value with its time.
    public struct Entry {
        /// The value.
        public var item: Item
        /// Its time.
        public var milliseconds: Int64

        /// Creates an entry.
        @inlinable public init(item: Item, milliseconds: Int64) {
            (self.item, self.milliseconds) = (item, milliseconds)
        }
    }

    /// A binary min-heap.
    @usableFromInline var entries: [Entry] = []
    /// The lowest count since `keep` last ran.
    @usableFromInline var lowestCount = 0

    /// Creates an empty queue.
    @inlinable public init() {}

    /// The earliest entry.
    @inlinable public var first: Entry? { entries.first }
    /// The number of entries.
    @inlinable public var count: Int { entries.count }
    /// Whether the queue has grown enough to amortize the cost of calling `keep`.
    @inlinable public var hasDoubled: Bool { count > 2 * lowestCount + 1024 }

    /// Costs one comparison when the entry is the latest, which is the usual case.
    @inlinable public mutating func append(_ entry: Entry) {
        entries.append(entry)
        var place = entries.count - 1
        while place > 0, entries[place].milliseconds < entries[(place - 1) / 2].milliseconds {
            entries.swapAt(place, (place - 1) / 2)
            place = (place - 1) / 2
        }
    }

    /// The earliest `count` entries that satisfy `holds`, in order. At most `most` entries are examined.
    @inlinable public func earliest(_ count: Int, lookingAt most: Int, where holds: (Entry) -> Bool) -> [Entry] {
        var found: [Entry] = []
        // Heap indices whose parents were visited, the latest time first.
        var next = entries.isEmpty ? [] : [0]
        var looked = 0
        while found.count < count, looked < most, let place = next.popLast() {
            looked += 1
            if holds(entries[place]) { found.append(entries[place]) }
            for child in [2 * place + 1, 2 * place + 2] where child < entries.count {
                let time = entries[child].milliseconds
                let position = next.firstIndex { entries[$0].milliseconds <= time } ?? next.count
                next.insert(child, at: position)
            }
        }
        return found
    }

    /// Drops the earliest entry.
    @inlinable public mutating func removeFirst() {
        defer { lowestCount = min(lowestCount, count) }
        guard let last = entries.popLast(), !entries.isEmpty else { return }
        entries[0] = last
        var place = 0
        while let next = earlierChild(of: place), entries[next].milliseconds < entries[place].milliseconds {
            entries.swapAt(place, next)
            place = next
        }
    }

    /// Removes and returns the first entry if its time has come.
    @inlinable public mutating func takeDue(_ milliseconds: Int64) -> Item? {
        guard let first, first.milliseconds <= milliseconds else { return nil }
        removeFirst()
        return first.item
    }

    @inlinable func earlierChild(of place: Int) -> Int? {
        let left = 2 * place + 1
        guard left < entries.count else { return nil }
        let right = left + 1
        return right < entries.count && entries[right].milliseconds < entries[left].milliseconds ? right : left
    }

    /// Drops the entries that do not satisfy `holds`.
    @inlinable public mutating func keep(where holds: (Entry) -> Bool) {
        entries = entries.filter(holds).sorted { $0.milliseconds < $1.milliseconds }
        lowestCount = count
    }
}
