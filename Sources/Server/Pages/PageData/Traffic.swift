internal import CarillonAPI
internal import LiveActivity

/// The cluster's traffic over each `TrafficSpan`. It keeps what a node has reported after that node has stopped.
package struct Traffic: Sendable {
    enum Series {
        case events, pushes, lag, errors, ackLatency, pushLatency

        /// A sum of rates per second, or the nodes' highest time. Nil if nothing was timed.
        fileprivate func value(in nodes: [TrafficInterval], of span: TrafficSpan) -> Double? {
            func bounded(_ value: Int64) -> Double { Double(min(max(0, value), 1 << 50)) }
            func highest(_ column: KeyPath<TrafficInterval, Int64>) -> Double {
                bounded(nodes.map { $0[keyPath: column] }.max() ?? 0)
            }
            func rate(_ column: KeyPath<TrafficInterval, Int64>) -> Double {
                nodes.reduce(0) { sum, node in
                    let time: Int64 =
                        node.coveredMilliseconds > 0 ? node.coveredMilliseconds : span.intervalMilliseconds
                    return sum + bounded(node[keyPath: column]) * 1000 / Double(time)
                }
            }
            switch self {
            case .events: return rate(\.events)
            case .pushes: return rate(\.pushes)
            case .errors: return rate(\.errors)
            case .lag: return highest(\.lagMilliseconds)
            case .ackLatency, .pushLatency:
                let time: Double = highest(self == .ackLatency ? \.ackMicroseconds : \.pushMicroseconds)
                return time > 0 ? time : nil
            }
        }
    }

    /// The intervals that a chart shows.
    struct Window {
        let span: TrafficSpan
        /// When the first interval starts, in milliseconds since 1970.
        let start: Int64
        /// What the nodes have reported for each interval, oldest first.
        fileprivate let intervals: [[TrafficInterval]]

        /// Nil where no node has data.
        func points(_ series: Series) -> [Double?] {
            intervals.map { $0.isEmpty ? nil : series.value(in: $0, of: span) }
        }

        func has(_ mark: TrafficInterval.Mark) -> [Bool] { intervals.map { $0.contains { $0.has(mark) } } }
    }

    /// The time that nodes get to close and report five seconds. Without it the last point would lack some nodes.
    private static let graceMilliseconds: Int64 = 1_500

    /// The values that the nodes reported, by span, the interval's start time and the node's name.
    private var intervals: [TrafficSpan: [Int64: [String: TrafficInterval]]] = [:]

    /// Creates an empty history.
    package init() {}

    mutating func add(_ responses: [(node: String, document: JSONValue)], now: Int64) {
        for (node, document) in responses {
            let report = WaitingReport(json: document)
            for span in TrafficSpan.allCases {
                for interval in report[span] ?? [] {
                    intervals[span, default: [:]][interval.start, default: [:]][node] = interval
                }
            }
        }
        for span in TrafficSpan.allCases {
            let kept: ClosedRange<Int64> = (now - span.milliseconds - 2 * span.intervalMilliseconds)...now
            intervals[span] = intervals[span]?.filter { kept.contains($0.key) }
        }
    }

    /// The window ends with the interval that has the latest five seconds that all nodes have reported.
    func window(_ span: TrafficSpan, now: Int64) -> Window {
        let latest: Int64 = now - Self.graceMilliseconds - TrafficSpan.quarterHour.intervalMilliseconds
        let start: Int64 = span.start(ofIntervalAt: latest) + span.intervalMilliseconds - span.milliseconds
        let starts = stride(from: start, to: start + span.milliseconds, by: Int(span.intervalMilliseconds))
        return Window(span: span, start: start, intervals: starts.map { Array((intervals[span]?[$0] ?? [:]).values) })
    }
}
