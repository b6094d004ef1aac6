package import CarillonPrimitives
import Wire

/// When the cards that wait for an activity's next run were registered.
package struct WaitingCardTimes: Hashable, Sendable {
    /// For how long a card that the app has started after the end waits for the next run.
    private static let waitMilliseconds: Int64 = 600_000
    private static let times: Range<WallTime> = .zero..<WallTime(milliseconds: 1 << 50)

    /// The instance that the cards wait in.
    package private(set) var instance: UInt32
    private var first: WallTime
    private var last: WallTime

    package init(instance: UInt32, first: WallTime, last: WallTime) {
        self.instance = instance
        self.first = first
        self.last = last
    }

    /// When the cards get the last run's end after all. A later card gets its full time too, but a stream of cards does
    /// not keep the first waiting for ever.
    package var endMilliseconds: WallTime { min(last, first + Self.waitMilliseconds) + Self.waitMilliseconds }

    /// Includes the cards of another part of a split activity.
    package func merged(with other: WaitingCardTimes?) -> WaitingCardTimes {
        guard let other else { return self }
        return WaitingCardTimes(instance: instance, first: min(first, other.first), last: max(last, other.last))
    }

    /// Nil is coded as instance 0, which no card waits in.
    static func code(_ value: inout WaitingCardTimes?, _ coder: inout Coder) {
        var coded: WaitingCardTimes = value ?? WaitingCardTimes(instance: 0, first: .zero, last: .zero)
        coder.field(&coded.instance)
        coder.field(&coded.first.milliseconds)
        coder.field(&coded.last.milliseconds)
        coder.require(times.contains(coded.first) && times.contains(coded.last))
        value = coded.instance == 0 ? nil : coded
    }
}
