/// A priority queue of items, the earliest time first. It is unrelated to a key's timeline.
///
/// Entries may be added out of order, because keys loaded from another owner bring their own times. A single entry
/// cannot be cancelled, so callers must skip obsolete ones or drop them with `keep`.
public struct TimeLine<Time: Comparable, Item> {
    /// A value with its time.
    public struct Entry {
        /// The queued item.
        public var item: Item
        /// The time by which the entry is ordered.
        public var time: Time

        /// Creates an entry.
        @inlinable public init(item: Item, time: Time) {
            self.item = item
            self.time = time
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

    /// Adds an entry. That costs one comparison if it is later than all others, which is the usual case.
    @inlinable public mutating func append(_ entry: Entry) {
        entries.append(entry)
        var place = entries.count - 1
        while place > 0, entries[place].time < entries[(place - 1) / 2].time {
            entries.swapAt(place, (place - 1) / 2)
            place = (place - 1) / 2
        }
    }

    /// The earliest `count` entries that satisfy `holds`, in order. At most `most` entries are examined.
    @inlinable public func earliest(_ count: Int, scanning most: Int, where holds: (Entry) -> Bool) -> [Entry] {
        var found: [Entry] = []
        // The heap indices to visit next, sorted so that the one with the earliest time is last.
        var next = entries.isEmpty ? [] : [0]
        var looked = 0
        while found.count < count, looked < most, let place = next.popLast() {
            looked += 1
            if holds(entries[place]) { found.append(entries[place]) }
            for child in [2 * place + 1, 2 * place + 2] where child < entries.count {
                let time = entries[child].time
                let position = next.firstIndex { entries[$0].time <= time } ?? next.count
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
        while let next = earlierChild(of: place), entries[next].time < entries[place].time {
            entries.swapAt(place, next)
            place = next
        }
    }

    /// Removes the earliest entry and returns its item if its time is at most `time`. Otherwise returns nil.
    @inlinable public mutating func takeDue(_ time: Time) -> Item? {
        guard let first, first.time <= time else { return nil }
        removeFirst()
        return first.item
    }

    @inlinable func earlierChild(of place: Int) -> Int? {
        let left = 2 * place + 1
        guard left < entries.count else { return nil }
        let right = left + 1
        return right < entries.count && entries[right].time < entries[left].time ? right : left
    }

    /// Drops the entries that do not satisfy `holds`.
    @inlinable public mutating func keep(where holds: (Entry) -> Bool) {
        entries = entries.filter(holds).sorted { $0.time < $1.time }
        lowestCount = count
    }
}
