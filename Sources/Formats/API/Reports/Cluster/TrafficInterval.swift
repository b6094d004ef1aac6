package import LiveActivity

/// One interval of one node's traffic. It is written as a list of numbers, because a report has hundreds of them.
package struct TrafficInterval: ReportValue, Equatable {
    /// What was amiss during the interval. Raw values are bits of `marks`.
    package enum Mark: Int64, CaseIterable, Sendable {
        /// All requests of an app to APNs or FCM were failing.
        case outage = 1
        case nodeDown = 2
        case pause = 4
    }

    private static var columns: [WritableKeyPath<Self, Int64>] {
        [
            \.start, \.events, \.pushes, \.lagMilliseconds, \.errors, \.ackMicroseconds, \.pushMicroseconds,
            \.coveredMilliseconds, \.marks,
        ]
    }

    /// In milliseconds since 1970.
    package var start: Int64 = 0
    package var events: Int64 = 0
    package var pushes: Int64 = 0
    /// The highest delivery lag.
    package var lagMilliseconds: Int64 = 0
    package var errors: Int64 = 0
    /// The p99 latency of acks and of pushes in the worst five seconds; 0 if there were none.
    package var ackMicroseconds: Int64 = 0
    package var pushMicroseconds: Int64 = 0
    /// For how much of the interval the node has counted; 0 stands for all of it.
    package var coveredMilliseconds: Int64 = 0
    private var marks: Int64 = 0

    package init() {}

    package init?(reported json: JSONValue) {
        guard let values = [Int64](reported: json), !values.isEmpty else { return nil }
        for (column, value) in zip(Self.columns, values) { self[keyPath: column] = value }
    }

    package func write(to json: inout JSONWriter) { Self.columns.map { self[keyPath: $0] }.write(to: &json) }

    package func has(_ mark: Mark) -> Bool { marks & mark.rawValue != 0 }

    package mutating func add(_ mark: Mark) { marks |= mark.rawValue }

    /// Adds a shorter interval that lies within this one.
    package mutating func add(_ part: TrafficInterval) {
        events += part.events
        pushes += part.pushes
        errors += part.errors
        coveredMilliseconds += part.coveredMilliseconds
        lagMilliseconds = max(lagMilliseconds, part.lagMilliseconds)
        ackMicroseconds = max(ackMicroseconds, part.ackMicroseconds)
        pushMicroseconds = max(pushMicroseconds, part.pushMicroseconds)
        marks |= part.marks
    }
}
