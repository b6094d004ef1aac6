package import Wire

/// How often something happened in an hour, or since an hour. `cause` has only the fields that it is counted by.
package struct LogCount: TypedReport, Hashable {
    package static let hourMilliseconds: Int64 = 3_600_000
    /// How long the event log keeps anything.
    package static let keepMilliseconds: Int64 = 7 * 24 * hourMilliseconds

    /// The start of the first hour that is counted, in milliseconds since 1970.
    package var hour: Int64 = 0
    package var cause = LogCause()
    package var count: Int64 = 0

    package init() {}

    package init(at time: Int64, _ kind: LogQuery.Kind, producer: String = "", reason: String = "", count: Int64) {
        hour = Self.hour(of: time)
        self.count = count
        cause.kind = kind
        cause.producer = producer
        cause.reason = reason
    }

    package static func hour(of time: Int64) -> Int64 { time - time % hourMilliseconds }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.clamped("hour_ms", &hour)
        cause.code(&fields)
        fields.clamped("count", &count)
    }
}

extension [LogCount] {
    /// One count for each hour and kind, the earliest first.
    package var byHour: [LogCount] {
        var sums: [Int64: [LogQuery.Kind: Int64]] = [:]
        for row in self { sums[row.hour, default: [:]][row.cause.kind, default: 0] += row.count }
        return sums.keys.sorted().flatMap { hour in
            LogQuery.Kind.allCases.compactMap { kind in sums[hour]?[kind].map { LogCount(at: hour, kind, count: $0) } }
        }
    }

    /// One count for each kind, producer and reason, the highest first.
    package var byCause: [LogCount] {
        let sums: [LogCause: LogCount] = Dictionary(map { ($0.cause, $0) }) { first, second in
            var earliest: LogCount = first.hour < second.hour ? first : second
            earliest.count = first.count + second.count
            return earliest
        }
        return sums.values.sorted {
            ($1.count, $0.cause.producer, $0.cause.reason) < ($0.count, $1.cause.producer, $1.cause.reason)
        }
    }
}
