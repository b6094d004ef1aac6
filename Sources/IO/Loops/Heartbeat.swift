/// Lets other threads check that a loop is responsive. Each check wakes the loop, so it may sleep indefinitely between
/// checks.
///
/// Threads: `beat` on the loop's, `isHeard` on any.
public final class Heartbeat: Sendable {
    /// How long a loop may take to respond, in milliseconds: far longer than any turn on a busy machine.
    public static let patienceMilliseconds: Int64 = 30_000

    /// When `isHeard` was first called after the last `beat`, in milliseconds. Nil if it has not been called since.
    private let askedAt = Lock<Int64?>(nil)
    private let wakeup: Wakeup

    /// Watches the loop that waits on `wakeup`.
    public init(_ wakeup: Wakeup) { self.wakeup = wakeup }

    /// Answers pending checks. Call it every turn after clearing the wake-up, so that no check is missed.
    public func beat() { askedAt.withLock { $0 = nil } }

    /// Wakes the loop so that it calls `beat`, and returns at once. Returns false if the loop has left an earlier check
    /// unanswered for more than `patienceMilliseconds`.
    public func isHeard(nowMilliseconds now: Int64) -> Bool {
        let since = askedAt.withLock { (oldest: inout Int64?) -> Int64 in
            if oldest == nil { oldest = now }
            return oldest ?? now
        }
        wakeup.signal()
        return now - since <= Self.patienceMilliseconds
    }
}
