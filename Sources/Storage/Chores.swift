internal import Codes

/// Tracks housekeeping that has failed and not succeeded since. No caller waits for housekeeping, so these failures
/// would otherwise go unnoticed.
struct Chores: Sendable {
    enum Kind: Sendable, CaseIterable {
        /// Replaced entries are taken out of the batches.
        case sweeping
        /// The write-ahead log is written back.
        case writingBack
    }

    private struct Failure: Sendable {
        var fault: Fault
        /// In milliseconds since boot.
        var since: Int64
    }

    private var failures: [Kind: Failure] = [:]

    /// Records the result of a chore; a nil fault means success.
    mutating func note(_ kind: Kind, _ fault: Fault?, now: Int64) {
        failures[kind] = fault.map { Failure(fault: $0, since: failures[kind]?.since ?? now) }
    }

    func isFailing(_ kind: Kind) -> Bool { failures[kind] != nil }

    /// The one that has failed for longest.
    var trouble: StoreStatistics.Trouble? {
        failures.values.min { $0.since < $1.since }.map { StoreStatistics.Trouble(fault: $0.fault, since: $0.since) }
    }
}
