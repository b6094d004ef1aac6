internal import CarillonAPI
internal import CarillonDelivery
internal import CarillonTelemetry

/// This node's traffic over each `TrafficSpan`, for the console's charts.
struct TrafficHistory {
    /// What the node has counted since it started, and what is amiss now.
    struct Totals {
        var events: UInt64 = 0
        var pushes: UInt64 = 0
        var errors: UInt64 = 0
        /// Histograms of latency: counts by their upper bound in nanoseconds.
        var acks: [Int64: UInt64] = [:]
        var responses: [Int64: UInt64] = [:]
        var marks: [TrafficInterval.Mark] = []
    }

    /// The intervals of one span. The last one is open until a sample falls into the next.
    private struct Series {
        var closed = Ring<TrafficInterval>(capacity: TrafficSpan.intervalCount)
        var open: TrafficInterval?

        mutating func add(_ sample: TrafficInterval, at start: Int64) {
            if let open, open.start != start { closed.append(open) }
            if open?.start != start { open = TrafficInterval() }
            open?.start = start
            open?.add(sample)
        }
    }

    private static let shortest: TrafficSpan = .quarterHour
    private static let lagEveryMilliseconds: Int64 = 200

    private var series: [TrafficSpan: Series] = [:]
    private var sampledAt: Int64?
    private var before = Totals()
    private var highestLag: Int64 = 0

    /// The oldest first.
    func intervals(of span: TrafficSpan) -> [TrafficInterval] {
        guard let known = series[span], let open = known.open else { return [] }
        return Array(known.closed) + [open]
    }

    /// Samples the delivery lag every 200 ms, and the totals every five seconds. Call it in every turn; the closures
    /// run only when their values are needed.
    mutating func sample(at now: Int64, lag: () -> Int64, totals: () -> Totals) {
        if let sampledAt, sampledAt / Self.lagEveryMilliseconds == now / Self.lagEveryMilliseconds { return }
        let start: Int64 = Self.shortest.start(ofIntervalAt: sampledAt ?? now)
        sampledAt = now
        highestLag = max(highestLag, lag())
        guard Self.shortest.start(ofIntervalAt: now) != start else { return }
        let after: Totals = totals()
        var sample = TrafficInterval()
        sample.coveredMilliseconds = Self.shortest.intervalMilliseconds
        sample.lagMilliseconds = highestLag
        sample.events = Self.growth(before.events, after.events)
        sample.pushes = Self.growth(before.pushes, after.pushes)
        sample.errors = Self.growth(before.errors, after.errors)
        sample.ackMicroseconds = Self.p99(from: before.acks, to: after.acks)
        sample.pushMicroseconds = Self.p99(from: before.responses, to: after.responses)
        for mark in after.marks { sample.add(mark) }
        for span in TrafficSpan.allCases {
            series[span, default: Series()].add(sample, at: span.start(ofIntervalAt: start))
        }
        before = after
        highestLag = 0
    }

    private static func growth(_ old: UInt64, _ new: UInt64) -> Int64 { Int64(clamping: new - min(old, new)) }

    /// In microseconds; 0 if nothing was added.
    private static func p99(from old: [Int64: UInt64], to new: [Int64: UInt64]) -> Int64 {
        var added = LatencyHistogram()
        for (upTo, times) in new where times > old[upTo, default: 0] {
            added.record(upTo, times: times - old[upTo, default: 0])
        }
        return (added.percentile(0.99) + 999) / 1_000
    }
}
