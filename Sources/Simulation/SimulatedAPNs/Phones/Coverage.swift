/// How long a phone had a card that was running and not stale, and how long it had none.
///
/// The record begins with the first card. It stops when the last card is ended by a push, the app or the user, but goes
/// on after a card has reached the time limit.
package struct Coverage: Hashable, Sendable {
    package private(set) var coveredMilliseconds: Int64 = 0
    package private(set) var gapMilliseconds: Int64 = 0

    init(of cards: [CardLifetime], now: Int64) {
        guard let first = cards.map(\.startedAt).min() else { return }
        var reached = first
        for period in cards.flatMap({ $0.activePeriods(until: now) }).sorted(by: { $0.lowerBound < $1.lowerBound }) {
            coveredMilliseconds += max(0, period.upperBound - max(reached, period.lowerBound))
            reached = max(reached, period.upperBound)
        }
        let ends = cards.compactMap { $0.end(by: now) }
        var until = now
        if ends.count == cards.count, let last = ends.max(by: { $0.at < $1.at }), last.cause != .timeLimit {
            until = last.at
        }
        gapMilliseconds = max(0, until - first - coveredMilliseconds)
    }
}
