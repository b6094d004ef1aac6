/// Tells other threads whether a loop turns. The loop is woken and has to answer, so it may sleep as long as it likes.
///
/// Threads: `beat` on the loop's, `isHeard` on any.
public final class Heartbeat: Sendable {
    /// How long a loop may take to answer, in milliseconds: far longer than any turn on a busy machine.
    public static let patienceMilliseconds: Int64 = 30_000

    /// When the oldest question was asked that has no answer.
    private let askedAt = Lock<Int64?>(nil)
    private let wakeup: Wakeup

    /// Watches the loop whose wait `wakeup` ends.
    public init(_ wakeup: Wakeup) { self.wakeup = wakeup }

    /// Answers. The loop calls it in each turn after it has cleared its wake-up, so that no question is missed.
    public func beat() { askedAt.withLock { $0 = nil } }

    /// Asks the loop and does not wait; false when an earlier question has had no answer for too long.
    public func isHeard(nowMilliseconds now: Int64) -> Bool {
        let since = askedAt.withLock { (oldest: inout Int64?) -> Int64 in
            if oldest == nil { oldest = now }
            return oldest ?? now
        }
        wakeup.signal()
        return now - since <= Self.patienceMilliseconds
    }
}
