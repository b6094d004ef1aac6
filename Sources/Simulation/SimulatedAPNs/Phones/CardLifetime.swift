/// When a card starts, turns stale, ends and leaves the Lock Screen. Its status is computed from these times, so it
/// needs no timer. All times are milliseconds since 1970.
package struct CardLifetime: Hashable, Sendable {
    /// ActivityKit's `ActivityState`.
    package enum Status: String, Sendable {
        case active, stale, ended, dismissed
    }

    /// What ended a card.
    package enum Cause: String, Sendable {
        case push, app, user
        case timeLimit = "time-limit"
    }

    package struct End: Hashable, Sendable {
        package let cause: Cause
        package let at: Int64
        /// When the card leaves the Lock Screen; nil if it stays.
        package let dismissalAt: Int64?
    }

    package let startedAt: Int64
    package private(set) var staleAt: Int64?
    private let expiresAt: Int64?
    private let lingering: Int64?
    private var recordedEnd: End?
    /// Earlier periods of staleness, in order. Beyond the limit the last one grows, which overstates staleness.
    private var stalePeriods: [Range<Int64>] = []
    private static let stalePeriodsMax: Int = 256

    init(startedAt: Int64, rules: SimulatedPhoneRules) {
        self.startedAt = startedAt
        expiresAt = rules.runningMilliseconds.map { startedAt + $0 }
        lingering = rules.lingeringMilliseconds
    }

    /// How the card has ended; nil while it runs.
    package func end(by now: Int64) -> End? {
        if let recordedEnd { return recordedEnd }
        guard let expiresAt, expiresAt <= now else { return nil }
        return End(cause: .timeLimit, at: expiresAt, dismissalAt: lingering.map { expiresAt + $0 })
    }

    package func status(at now: Int64) -> Status {
        guard let end = end(by: now) else { return (staleAt ?? .max) <= now ? .stale : .active }
        return (end.dismissalAt ?? .max) <= max(now, end.at) ? .dismissed : .ended
    }

    /// The card shows new content. Content without a stale date never turns stale.
    mutating func refresh(staleAt date: Int64?, now: Int64) {
        if let staleAt, staleAt < now {
            let from = stalePeriods.count < Self.stalePeriodsMax ? staleAt : stalePeriods.removeLast().lowerBound
            stalePeriods.append(min(from, now)..<now)
        }
        staleAt = date.map { max($0, now) }
    }

    /// Ends the card. If it has already ended, this can only bring its dismissal forward.
    mutating func finish(_ cause: Cause, dismissalAt date: Int64?, now: Int64) {
        let first = end(by: now) ?? End(cause: cause, at: now, dismissalAt: lingering.map { now + $0 })
        let requested = date.map { min(max($0, now), first.dismissalAt ?? .max) }
        recordedEnd = End(cause: first.cause, at: first.at, dismissalAt: requested ?? first.dismissalAt)
    }

    /// The periods in which the card was running and not stale.
    func activePeriods(until now: Int64) -> [Range<Int64>] {
        let last = min(end(by: now)?.at ?? now, staleAt ?? .max)
        let starts = [startedAt] + stalePeriods.map(\.upperBound)
        let ends = stalePeriods.map(\.lowerBound) + [last]
        return zip(starts, ends).compactMap { from, until in from < until ? from..<until : nil }
    }
}
