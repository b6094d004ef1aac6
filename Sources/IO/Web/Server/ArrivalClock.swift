/// Estimates the earliest arrival time of a request that is read now. It may have waited unread because the loop was
/// busy or a disk hung. Time in which the loop sleeps does not count, since a request would have woken it.
///
/// All times are in milliseconds since boot.
struct ArrivalClock {
    /// How long the loop needs to accept and read what has piled up during a long turn. That takes several turns.
    private static let catchUpMilliseconds: Int64 = 500
    /// The most that one turn counts towards `catchUpMilliseconds`. A longer turn was probably stalled again, rather
    /// than reading the backlog.
    private static let turnMillisecondsMax: Int64 = 100

    /// When the current turn began.
    private(set) var turnBegan: Int64 = 0
    /// The duration of the longest recent turn, during which requests may have waited unread. It is reset to 0 at
    /// `caughtUpAt`, when the loop is assumed to have read them all.
    private var lag: Int64 = 0
    private var caughtUpAt: Int64 = 0

    /// The earliest time at which a request that is read in this turn may have arrived.
    var earliest: Int64 { turnBegan - lag }

    /// Records the start of a turn. Call it when the loop has stopped waiting.
    mutating func beginTurn(now: Int64) {
        turnBegan = now
        if now >= caughtUpAt { lag = 0 }
    }

    /// Records the end of a turn, and raises `lag` to its duration if that is longer. Call it before the loop waits.
    mutating func endTurn(now: Int64) {
        let length = now - turnBegan
        if length > lag {
            lag = length
            caughtUpAt = now + Self.catchUpMilliseconds
        } else {
            caughtUpAt += max(0, length - Self.turnMillisecondsMax)
        }
    }
}
