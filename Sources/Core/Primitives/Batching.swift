/// Decides when a listener delays reading for a few milliseconds, to batch its messages (Docs/Decisions/0015).
///
/// An event that is processed alone bears the full cost of every wake-up, flush and packet on its way, which is many
/// times its own work. A batch shares those costs, on every node. But batching only slows down a producer that waits
/// for its responses before it sends more. Such a producer's rate falls when it is made to wait, while an independent
/// stream's does not. Batching is therefore tried, and kept only while the rate holds.
package struct Batching: Sendable {
    private enum Phase {
        /// Messages are read as they arrive, and their rate is measured.
        case measuring
        /// Batching is on trial: the message rate is compared with `rate`, the messages per second before batching.
        case trying(rate: Int64)
        /// Batching passed its trial. It stays on until the time `until`, unless the message rate falls below half of
        /// `rate` or rises above twice `rate`.
        case keeping(rate: Int64, until: BootTime)
    }

    /// How long batching stays on after a successful trial before the rate is measured again, in milliseconds.
    private static let keepMilliseconds: Int64 = 10_000
    /// The shortest and longest pause after a failed trial of batching, in milliseconds. Each failure doubles it.
    private static let pauses: ClosedRange<Int64> = 500...32_000
    /// A turn with at least this many messages is already a good batch, so no delay follows it.
    private static let manyMessages: Int64 = 128
    /// Batching is abandoned after this many consecutive turns that read only one message.
    private static let singlesMax = 4

    /// How long reading is delayed, in milliseconds; 0 disables batching.
    private let milliseconds: Int64
    /// How long a rate is measured, in milliseconds.
    private let measureMilliseconds: Int64
    /// The time before which the listener should not read.
    package private(set) var until = BootTime.distantPast

    private var phase = Phase.measuring
    /// When `phase` began. `messages` and `turns` count from then.
    private var since: BootTime = .zero
    private var messages: Int64 = 0
    private var turns: Int64 = 0
    /// How many messages were read in the first half of `measureMilliseconds`.
    private var earlyMessages: Int64 = 0
    /// Whether the last measurement was discarded because most of its messages came in its second half.
    private var wasRising = false
    private var singles = 0
    private var pause = Self.pauses.lowerBound
    private var nextTrial = BootTime.distantPast

    package init(milliseconds: Int64, measureMilliseconds: Int64 = 100) {
        self.milliseconds = milliseconds
        self.measureMilliseconds = measureMilliseconds
    }

    /// Records that a turn has read `count` messages, and may delay the next read by setting `until`. `isAll` says that
    /// no message was left unread.
    package mutating func took(_ count: Int, isAll: Bool, now: BootTime) {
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
            // Batching must at least halve the number of turns to be worth its delay.
            let isWorthIt = turns * milliseconds >= 2 * elapsed && rate * milliseconds < Self.manyMessages * 1000
            // A producer that has only just started would be measured too low, so its trial would pass even if batching
            // slowed it. Never discard two measurements in a row, since a stream may be periodic.
            wasRising = !wasRising && isWorthIt && earlyMessages * 5 < messages * 2
            begin(now >= nextTrial && isWorthIt && !wasRising ? .trying(rate: rate) : .measuring, now: now)
        case _ where singles >= Self.singlesMax: giveUp(now)
        case .trying(let before):
            if turns >= 2 && rate * 2 < before || isMeasured && rate * 10 < before * 8 {
                giveUp(now)
            } else if isMeasured {
                begin(.keeping(rate: before, until: now + Self.keepMilliseconds), now: now)
            }
        case .keeping(let before, let end):
            pause = Self.pauses.lowerBound
            if isMeasured { begin(now >= end || rate * 2 < before || rate > before * 2 ? .measuring : phase, now: now) }
        }
        if case .measuring = phase { return }
        if isAll, Int64(count) < Self.manyMessages { until = now + milliseconds }
    }

    private mutating func giveUp(_ now: BootTime) {
        nextTrial = now + pause
        pause = min(2 * pause, Self.pauses.upperBound)
        begin(.measuring, now: now)
    }

    private mutating func begin(_ next: Phase, now: BootTime) {
        phase = next
        since = now
        messages = 0
        earlyMessages = 0
        turns = 0
        singles = 0
    }
}
