internal import Loops

/// Limits the requests that one listener reads in a turn, by count and by time.
struct IngestBudget {
    /// The most requests that a listener reads in one turn, so that commits and responses are not delayed.
    private static let messagesMax: Int = 512
    /// The time limit for taking messages in one turn, because some are slow to lint.
    private static let nanosecondsMax: Int64 = 5_000_000
    /// How many requests are read before the time limit is checked again.
    static let step: Int = 16
    static let stepBytes: Int = 128 << 10
    /// After a turn has read this many requests, control messages from other nodes are handled again at once.
    private static let largeBatch: Int = 64

    private let deadline: Int64 = Clock.monotonicNanoseconds() + Self.nanosecondsMax
    private(set) var taken: Int = 0

    var isBetweenSteps: Bool { taken % Self.step == 0 }
    var hasRoom: Bool { taken < Self.messagesMax && (!isBetweenSteps || Clock.monotonicNanoseconds() < deadline) }
    var isLargeBatch: Bool { taken >= Self.largeBatch }

    mutating func spend(_ count: Int) { taken += count }
}
