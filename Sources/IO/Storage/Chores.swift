internal import Codes

/// A kind of housekeeping.
public enum Chore: Sendable {
    /// Replaced entries are taken out of the batches.
    case sweeping
    /// The write-ahead log is written back.
    case writingBack
    /// The database is rewritten after an erasure.
    case rewriting
}

/// Tracks housekeeping that has failed and not succeeded since. No caller waits for housekeeping, so these failures
/// would otherwise go unnoticed.
struct Chores: Sendable {
    private var failures: [Chore: StoreStatistics.Problem] = [:]

    /// Records the result of a chore; a nil fault means success.
    mutating func note(_ chore: Chore, _ fault: Fault?, now: Int64) {
        let since = failures[chore]?.since ?? now
        failures[chore] = fault.map { StoreStatistics.Problem(chore: chore, fault: $0, since: since) }
    }

    func isFailing(_ chore: Chore) -> Bool { failures[chore] != nil }

    /// The one that has met damage, because that does not pass; otherwise the one that has failed for longest.
    var problem: StoreStatistics.Problem? {
        failures.values.first { $0.fault.code == .storageCorrupt } ?? failures.values.min { $0.since < $1.since }
    }
}
