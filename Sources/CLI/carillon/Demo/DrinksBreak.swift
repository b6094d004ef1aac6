internal import Codes

/// Holds the match while the late followers join, however slow the machine is.
///
/// The closing checks expect every phone on iOS 18 to use the channel. But one that starts while an earlier wicket is
/// still due there rightly gets a token, and a start that the kill interrupts may never arrive.
struct DrinksBreak {
    enum Step { case play, wait, join }

    private enum Phase {
        case ahead
        case awaitingChannel(since: Int64)
        case awaitingStarts(since: Int64)
        case over
    }

    /// After this long a wait ends anyway, and the closing checks judge the result.
    private static let waitMilliseconds: Int64 = 60_000
    private static let catchUpMilliseconds: Int64 = 3000

    private var phase: Phase = .ahead

    /// By how many milliseconds to put the match's clock back, so that a long break ends without a flood of balls.
    static func overrun(elapsed: Int64, span: Int64) -> Int64 {
        max(elapsed - Int64(Double(span) * DemoPlan.joinLate) - catchUpMilliseconds, 0)
    }

    /// What to do at this share of the match. The two questions are asked only during the break.
    mutating func step(
        at share: Double, now: Int64, isChannelCurrent: () throws(Fault) -> Bool,
        haveAllStarted: () throws(Fault) -> Bool
    ) throws(Fault) -> Step {
        switch phase {
        case .ahead:
            guard share >= DemoPlan.joinLate else { return .play }
            phase = .awaitingChannel(since: now)
            return .wait
        case .awaitingChannel(let since):
            if now - since < Self.waitMilliseconds, try !isChannelCurrent() { return .wait }
            phase = .awaitingStarts(since: now)
            return .join
        case .awaitingStarts(let since):
            if now - since < Self.waitMilliseconds, try !haveAllStarted() { return .wait }
            phase = .over
            return .play
        case .over: return .play
        }
    }
}
