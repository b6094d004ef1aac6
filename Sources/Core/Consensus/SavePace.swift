import CarillonPrimitives

/// Measures how long this node's disk takes to save its Raft term and vote (the `HardState`). A vote counts only once
/// both candidate and voter have saved it, so without extra time every election on slow disks would time out.
struct SavePace: Hashable, Sendable {
    /// A save that takes no longer than this fits into the usual election time-out.
    private static let fastMilliseconds: Int64 = 200
    private static let extraDelayMax: Int64 = 10_000

    /// When the pending save of the hard state began.
    private var waitsSince: BootTime?
    private var lastMilliseconds: Int64 = 0

    /// Records that a save of the term and vote has begun.
    mutating func wait(now: BootTime) { waitsSince = waitsSince ?? now }

    /// Records that the term and vote are durable, and returns how many milliseconds to add to the election time-out.
    /// That is twice the save time, since the other node's disk may have to finish another write first. It takes two
    /// slow saves in a row, because a single stall does not predict the next.
    mutating func saved(now: BootTime) -> Int64 {
        let milliseconds = now - (waitsSince ?? now)
        let usual = min(milliseconds, lastMilliseconds)
        waitsSince = nil
        lastMilliseconds = milliseconds
        return usual > Self.fastMilliseconds ? min(2 * usual, Self.extraDelayMax) : 0
    }
}
