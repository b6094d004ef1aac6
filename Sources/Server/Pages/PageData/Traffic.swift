internal import CarillonAPI
internal import LiveActivity

/// The cluster's traffic over the last 15 minutes. It keeps what a node has reported after that node has stopped.
package struct Traffic: Sendable {
    enum Series {
        case events, pushes, lag, errors

        fileprivate func value(in interval: TrafficInterval) -> Int64 {
            switch self {
            case .events: interval.events
            case .pushes: interval.pushes
            case .lag: interval.lagMilliseconds
            case .errors: interval.errors
            }
        }
    }

    static let intervalMilliseconds: Int64 = 5_000
    private static let intervalCount: Int64 = 180
    /// The time that nodes get to close and report an interval. Without it the last point would lack some nodes.
    private static let graceMilliseconds: Int64 = 1_500

    /// The values that the nodes reported, by the interval's start time and then by node name.
    private var intervals: [Int64: [String: TrafficInterval]] = [:]

    /// Creates an empty history.
    package init() {}

    mutating func add(_ responses: [(node: String, document: JSONValue)], now: Int64) {
        for (node, document) in responses {
            for interval in WaitingReport(json: document).traffic ?? [] {
                intervals[interval.start, default: [:]][node] = interval
            }
        }
        let kept: ClosedRange<Int64> = (now - (Self.intervalCount + 2) * Self.intervalMilliseconds)...now
        intervals = intervals.filter { kept.contains($0.key) }
    }

    /// One point for each interval, oldest first: a rate per second, or the highest lag. Nil where no node has data.
    func points(_ series: Series, now: Int64) -> [Double?] {
        let end = (now - Self.graceMilliseconds) / Self.intervalMilliseconds
        return (end - Self.intervalCount..<end).map { number -> Double? in
            guard let nodes = intervals[number * Self.intervalMilliseconds] else { return nil }
            let values: [Double] = nodes.values.map { Double(min(max(0, series.value(in: $0)), 1 << 50)) }
            return series == .lag ? values.max() : values.reduce(0, +) * 1000 / Double(Self.intervalMilliseconds)
        }
    }
}
