internal import CarillonSimulatedAPNs

/// Delayed answers, and stream limits that must not overtake them, ordered by due time. The delay seldom changes, so a
/// new item usually goes to the end.
struct ResponseQueue {
    enum Item {
        case response(RequestID, SimulatedResponse)
        /// A new stream limit, announced after the connection's waiting answers.
        case streams(connection: UInt64, Int)
    }

    struct Waiting {
        let due: Int64
        let item: Item
    }

    private var waiting: [Waiting] = []
    private var first = 0

    /// When the next one is due, in milliseconds since boot.
    var nextDue: Int64? { first < waiting.count ? waiting[first].due : nil }

    mutating func add(_ item: Item, due: Int64) {
        var place = waiting.count
        while place > first, waiting[place - 1].due > due { place -= 1 }
        waiting.insert(Waiting(due: due, item: item), at: place)
    }

    mutating func next(dueBy now: Int64) -> Waiting? {
        guard first < waiting.count, waiting[first].due <= now else { return nil }
        let next = waiting[first]
        first += 1
        if first > 1024, first * 2 > waiting.count {
            waiting.removeFirst(first)
            first = 0
        }
        return next
    }
}
