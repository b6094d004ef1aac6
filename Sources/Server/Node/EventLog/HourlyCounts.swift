internal import CarillonAPI

/// The event log's counts by hour, kind, producer and reason.
struct HourlyCounts {
    /// Further causes in an hour are counted by kind alone.
    static let causesPerHourMax: Int = 200

    private var hours: [Int64: [LogCause: Int64]] = [:]

    var all: [LogCount] {
        hours.flatMap { hour, counts in
            counts.map { LogCount(at: hour, $0.kind, producer: $0.producer, reason: $0.reason, count: $1) }
        }
    }

    mutating func add(_ row: LogCount) {
        var cause: LogCause = row.cause
        if hours[row.hour]?[cause] == nil, hours[row.hour]?.count ?? 0 >= Self.causesPerHourMax {
            cause.producer = ""
            cause.reason = "other"
        }
        hours[row.hour, default: [:]][cause, default: 0] += row.count
    }

    mutating func removeHours(before time: Int64) { hours = hours.filter { $0.key >= LogCount.hour(of: time) } }
}
