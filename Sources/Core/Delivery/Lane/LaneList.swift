/// A list of lanes, linked through the lanes themselves: a lane is in one list at most, and its table keeps it alive.
struct LaneList {
    private(set) var first: Lane?
    private var last: Lane?

    var isEmpty: Bool { first == nil }
    var all: [Lane] { first.map { Array(sequence(first: $0) { $0.next }) } ?? [] }

    mutating func append(_ lane: Lane) {
        lane.previous = last
        lane.next = nil
        if let last { last.next = lane } else { first = lane }
        last = lane
    }

    /// Unlinks the lane, which must be in this list or in none.
    mutating func remove(_ lane: Lane) {
        guard lane.previous != nil || first === lane else { return }
        if let previous = lane.previous { previous.next = lane.next } else { first = lane.next }
        if let next = lane.next { next.previous = lane.previous } else { last = lane.previous }
        lane.previous = nil
        lane.next = nil
    }
}
