import Wire

/// Decides whether this node's disk is degraded, in which case its shards should move to other nodes.
///
/// One failed write is not enough: the failure must last, or recur before the disk has worked for a while. A recovery
/// must also last before it is reported.
struct DiskWatch: Sendable {
    private let degradedAfterMilliseconds: Int64
    private let wellMilliseconds: Int64
    /// When the current problem began, in milliseconds since boot.
    private(set) var since: Int64?
    /// When the disk was last known to take no writes.
    private var lastSeen = Int64.min
    private var hasProblem = false
    private var cause = DiskState.failing
    /// The state reported to other nodes.
    private(set) var state = DiskState.well

    /// `sick` is how long writes must fail before the disk counts as degraded, and `well` how long they must succeed
    /// before it counts as healthy again, both in milliseconds.
    init(sick: Int64, well: Int64) {
        degradedAfterMilliseconds = sick
        wellMilliseconds = well
    }

    /// When `advance` is next due, in milliseconds since boot; nil if no change is pending.
    var nextDeadline: Int64? {
        guard let since else { return nil }
        if hasProblem { return state == .well ? since + degradedAfterMilliseconds : nil }
        return lastSeen + wellMilliseconds
    }

    /// A write failed, or has been waiting since `start`.
    mutating func fail(_ cause: DiskState, since start: Int64, now: Int64) {
        since = since ?? start
        lastSeen = now
        hasProblem = true
        self.cause = cause == .well ? .failing : cause
    }

    /// Records that all delayed rows have been written.
    mutating func recover(now: Int64) {
        guard hasProblem else { return }
        hasProblem = false
        lastSeen = now
    }

    /// True when `state` has changed.
    mutating func advance(now: Int64) -> Bool {
        guard let since else { return false }
        var next = state
        if hasProblem {
            if now - since >= degradedAfterMilliseconds { next = cause }
        } else if now - lastSeen >= wellMilliseconds {
            self.since = nil
            next = .well
        }
        defer { state = next }
        return next != state
    }
}
