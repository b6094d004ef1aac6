/// How long this node's disk takes to save a ballot. A vote counts once it is on disk at both ends, so on disks that
/// are slower than the election time-out every election would be called off before it is won.
struct BallotPace: Hashable, Sendable {
    /// Saves that are faster fit into the usual time-out.
    private static let fastMilliseconds: Int64 = 200
    private static let patienceMax: Int64 = 10_000

    /// Since when a ballot waits for the disk, in milliseconds since boot.
    private var waitsSince: Int64?
    private var lastMilliseconds: Int64 = 0

    /// A ballot waits for the disk.
    mutating func wait(now: Int64) { waitsSince = waitsSince ?? now }

    /// The ballot is durable. Returns how much longer than usual its election may take, in milliseconds: the other
    /// node's disk may have a write under way before it saves the vote. Only two slow saves in a row count, because one
    /// that hung says nothing about the next.
    mutating func saved(now: Int64) -> Int64 {
        let milliseconds = now - (waitsSince ?? now)
        let usual = min(milliseconds, lastMilliseconds)
        (waitsSince, lastMilliseconds) = (nil, milliseconds)
        return usual > Self.fastMilliseconds ? min(2 * usual, Self.patienceMax) : 0
    }
}
