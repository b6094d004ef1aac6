import CarillonPrimitives
import Wire

/// Decides whether this node's disk is degraded, in which case its shards should move to other nodes.
///
/// One failed write is not enough: the failure must last, or recur before the disk has worked for a while. A recovery
/// must also last before it is reported.
struct DiskWatch: Sendable {
    private let degradedAfterMilliseconds: Int64
    private let wellMilliseconds: Int64
    /// When writes began to fail or hang; nil once the disk has worked for long enough.
    private(set) var since: BootTime?
    /// When the disk last failed a write or recovered from that.
    private var lastSeen = BootTime.distantPast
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

    /// Why writes fail now; nil if they succeed.
    var problem: DiskState? { hasProblem ? cause : nil }

    /// When `advance` is next due; nil if no change is pending.
    var nextDeadline: BootTime? {
        guard let since else { return nil }
        if hasProblem { return state == .well ? since + degradedAfterMilliseconds : nil }
        return lastSeen + wellMilliseconds
    }

    /// Records that a write has failed or hangs. `start` is when the problem began.
    mutating func fail(_ cause: DiskState, since start: BootTime, now: BootTime) {
        since = since ?? start
        lastSeen = now
        hasProblem = true
        self.cause = cause == .well ? .failing : cause
    }

    /// Records that all delayed rows have been written.
    mutating func recover(now: BootTime) {
        guard hasProblem else { return }
        hasProblem = false
        lastSeen = now
    }

    /// Updates `state` if a failure or a recovery has lasted long enough. Returns true if it changed.
    mutating func advance(now: BootTime) -> Bool {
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
