/// Decides when a listener's messages are left to gather for a few milliseconds (Docs/Decisions/0015).
///
/// An event that comes alone pays alone for every wake-up, flush and packet on its way, which is many times its own
/// work. Events that are taken together share all that, on every node. But a producer that waits for its answers
/// before it sends more would only be slowed down. Its rate falls when it is made to wait, and an independent stream's
/// does not: so gathering is tried, and kept only while the rate holds.
package struct Gathering: Sendable {
    private enum Phase {
        /// Messages are taken as they come, and their rate is measured.
        case measuring
        /// They gather, and their rate is compared with this one, in messages a second.
        case trying(rate: Int64)
        /// They gather until the rate is measured again: at `until`, or when it is half or twice this one.
        case keeping(rate: Int64, until: Int64)
    }

    /// How long a result is trusted, in milliseconds.
    private static let keepMilliseconds: Int64 = 10_000
    /// The pause after a failed trial, which doubles with each further one.
    private static let pauses: ClosedRange<Int64> = 500...32_000
    /// So many messages share their costs well enough.
    private static let manyMessages: Int64 = 128
    /// After so many pauses in a row that gathered a single message, there is nothing to gather.
    private static let singlesMax = 4

    /// How long messages gather, in milliseconds; 0: not at all.
    private let milliseconds: Int64
    /// How long a rate is measured, in milliseconds.
    private let measureMilliseconds: Int64
    /// Until when messages are left where they are, in milliseconds since boot.
    package private(set) var until = Int64.min

    private var phase = Phase.measuring
    /// When the phase began, and the messages and the turns with messages since.
    private var since: Int64 = 0
    private var messages: Int64 = 0
    private var turns: Int64 = 0
    /// The messages in the first half of the time that a rate is measured.
    private var earlyMessages: Int64 = 0
    /// Whether the last measurement was put aside because most of its messages came late.
    private var wasRising = false
    private var singles = 0
    private var pause = Self.pauses.lowerBound
    private var nextTrial = Int64.min

    package init(milliseconds: Int64, measureMilliseconds: Int64 = 100) {
        (self.milliseconds, self.measureMilliseconds) = (milliseconds, measureMilliseconds)
    }

    /// Notes how many messages a turn has taken, and whether those were all. `now` is in milliseconds since boot.
    package mutating func took(_ count: Int, isAll: Bool, now: Int64) {
        guard count > 0, milliseconds > 0 else { return }
        messages += Int64(count)
        turns += 1
        singles = count == 1 ? singles + 1 : 0
        let elapsed = now - since
        if elapsed <= measureMilliseconds / 2 { earlyMessages = messages }
        let rate = messages * 1000 / max(1, elapsed)
        let isMeasured = elapsed >= measureMilliseconds
        switch phase {
        case .measuring:
            guard isMeasured else { return }
            // Gathering must at least halve the turns to be worth its delay.
            let isWorthIt = turns * milliseconds >= 2 * elapsed && rate * milliseconds < Self.manyMessages * 1000
            // A producer that has only just begun would be measured too low, and its trial would pass however slow.
            // The next measurement counts in any case, since a stream may have a rhythm.
            wasRising = !wasRising && isWorthIt && earlyMessages * 5 < messages * 2
            begin(now >= nextTrial && isWorthIt && !wasRising ? .trying(rate: rate) : .measuring, now)
        case _ where singles >= Self.singlesMax: giveUp(now)
        case .trying(let before):
            if turns >= 2 && rate * 2 < before || isMeasured && rate * 10 < before * 8 {
                giveUp(now)
            } else if isMeasured {
                begin(.keeping(rate: before, until: now + Self.keepMilliseconds), now)
            }
        case .keeping(let before, let end):
            pause = Self.pauses.lowerBound
            if isMeasured { begin(now >= end || rate * 2 < before || rate > before * 2 ? .measuring : phase, now) }
        }
        if case .measuring = phase { return }
        if isAll, Int64(count) < Self.manyMessages { until = now + milliseconds }
    }

    private mutating func giveUp(_ now: Int64) {
        nextTrial = now + pause
        pause = min(2 * pause, Self.pauses.upperBound)
        begin(.measuring, now)
    }

    private mutating func begin(_ next: Phase, _ now: Int64) {
        (phase, since, messages, earlyMessages, turns, singles) = (next, now, 0, 0, 0, 0)
    }
}
