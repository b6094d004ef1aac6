/// A list of lanes, linked through the lanes themselves: a lane is in one list at most.
struct LaneList: Sendable {
    private(set) var head: Int32 = -1
    private var tail: Int32 = -1

    var isEmpty: Bool { head < 0 }

    mutating func append(_ slot: Int, in lanes: inout [Lane]) {
        lanes[slot].previous = tail
        lanes[slot].next = -1
        if tail >= 0 { lanes[Int(tail)].next = Int32(slot) } else { head = Int32(slot) }
        tail = Int32(slot)
    }

    /// Does nothing for a lane that is in no list.
    mutating func remove(_ slot: Int, in lanes: inout [Lane]) {
        let previous = lanes[slot].previous
        let next = lanes[slot].next
        guard previous >= 0 || head == Int32(slot) else { return }
        if previous >= 0 { lanes[Int(previous)].next = next } else { head = next }
        if next >= 0 { lanes[Int(next)].previous = previous } else { tail = previous }
        lanes[slot].previous = -1
        lanes[slot].next = -1
    }
}

/// What a lane table knows of one outlet.
struct OutletLanes: Sendable {
    /// Ready lanes with retries of unprocessed requests; they go before first attempts.
    var again = FIFO<Int32>()
    /// The other ready lanes.
    var first = FIFO<Int32>()
    /// Lanes that rest because the server is in trouble or refuses, longest first.
    var troubled = LaneList()
    /// When the first lane in `troubled` is tried ahead of its back-off, in milliseconds since boot.
    var tryAt = Int64.max
    /// When the current run of failures began, in milliseconds since boot; nil after a success.
    var troubledSince: Int64?
    var refusals = RefusalRecord()
}
