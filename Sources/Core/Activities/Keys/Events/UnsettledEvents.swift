/// A key's events that have no outcome yet, oldest first. There is seldom more than one, which needs no allocation.
package struct UnsettledEvents: RandomAccessCollection {
    private var oldest: StoredEvent?
    private var later: [StoredEvent] = []

    package var startIndex: Int { 0 }
    package var endIndex: Int { oldest == nil ? 0 : 1 + later.count }
    package var count: Int { endIndex }
    package var isEmpty: Bool { oldest == nil }
    package subscript(position: Int) -> StoredEvent {
        if position == 0, let oldest { oldest } else { later[position - 1] }
    }

    mutating func append(_ event: StoredEvent) {
        if oldest == nil { oldest = event } else { later.append(event) }
    }

    mutating func remove(_ event: StoredEvent) {
        if oldest === event {
            oldest = later.isEmpty ? nil : later.removeFirst()
        } else {
            later.removeAll { $0 === event }
        }
        // Most keys stay idle for a long time, so free the storage of an empty list.
        if later.isEmpty { later = [] }
    }
}
