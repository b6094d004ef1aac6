/// The time that the console's charts cover. Each has the same number of intervals, which bounds their memory.
package enum TrafficSpan: String, CaseIterable, Sendable {
    case quarterHour = "15m"
    case twoHours = "2h"
    case day = "1d"

    package static let intervalCount: Int = 180

    package var intervalMilliseconds: Int64 {
        switch self {
        case .quarterHour: 5_000
        case .twoHours: 40_000
        case .day: 480_000
        }
    }

    package var milliseconds: Int64 { intervalMilliseconds * Int64(Self.intervalCount) }

    /// The start of the interval that has this time. Intervals follow the wall clock, so that those of different nodes
    /// can be added.
    package func start(ofIntervalAt time: Int64) -> Int64 { time / intervalMilliseconds * intervalMilliseconds }
}
