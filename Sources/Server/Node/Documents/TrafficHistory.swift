internal import CarillonAPI
internal import CarillonDelivery

/// The last 15 minutes of this node's traffic, for the console's charts. Intervals are aligned to the wall clock, so
/// that those of different nodes can be added.
struct TrafficHistory {
    /// The accepted events, accepted pushes and push errors since the node started.
    struct Totals {
        var events: UInt64 = 0
        var pushes: UInt64 = 0
        var errors: UInt64 = 0
    }

    private static let intervalMilliseconds: Int64 = 5_000
    private static let lagEveryMilliseconds: Int64 = 200

    /// The completed 5-second intervals.
    private(set) var intervals = Ring<TrafficInterval>(capacity: 180)
    private var sampledAt: Int64?
    private var before = Totals()
    private var highestLag: Int64 = 0

    /// Samples the delivery lag every 200 ms, and appends to `intervals` when one ends. Call it in every turn; the
    /// closures run only when their values are needed.
    mutating func sample(at now: Int64, lag: () -> Int64, totals: () -> Totals) {
        if let sampledAt, sampledAt / Self.lagEveryMilliseconds == now / Self.lagEveryMilliseconds { return }
        let start = (sampledAt ?? now) / Self.intervalMilliseconds * Self.intervalMilliseconds
        sampledAt = now
        highestLag = max(highestLag, lag())
        guard !(start..<start + Self.intervalMilliseconds).contains(now) else { return }
        let after = totals()
        func growth(_ old: UInt64, _ new: UInt64) -> Int64 { Int64(clamping: new - min(old, new)) }
        var interval = TrafficInterval()
        interval.start = start
        interval.lagMilliseconds = highestLag
        interval.events = growth(before.events, after.events)
        interval.pushes = growth(before.pushes, after.pushes)
        interval.errors = growth(before.errors, after.errors)
        intervals.append(interval)
        before = after
        highestLag = 0
    }

}
