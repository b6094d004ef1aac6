package import LiveActivity

/// A few seconds of one node's traffic. It is written as a list of numbers, because a report has 180 of them.
package struct TrafficInterval: ReportValue, Equatable {
    private static var columns: [WritableKeyPath<Self, Int64>] {
        [\.start, \.events, \.pushes, \.lagMilliseconds, \.errors]
    }

    /// In milliseconds since 1970.
    package var start: Int64 = 0
    package var events: Int64 = 0
    package var pushes: Int64 = 0
    /// The highest delivery lag.
    package var lagMilliseconds: Int64 = 0
    package var errors: Int64 = 0

    package init() {}

    package init?(reported json: JSONValue) {
        guard let values = [Int64](reported: json), values.count >= Self.columns.count else { return nil }
        for (column, value) in zip(Self.columns, values) { self[keyPath: column] = value }
    }

    package func write(to json: inout JSONWriter) { Self.columns.map { self[keyPath: $0] }.write(to: &json) }
}
