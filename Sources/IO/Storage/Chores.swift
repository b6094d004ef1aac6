internal import Codes

/// A kind of background maintenance that the store does on its database.
package enum Chore: Sendable {
    /// A sweep, which removes overwritten and deleted values from the stored batches.
    case sweeping
    /// A checkpoint, which copies the write-ahead log into the database file.
    case writingBack
    /// A rewrite of the database file, which removes the bytes of erased users.
    case rewriting
    /// The deletion of the databases that were set aside, which may hold erased users too.
    case removingSetAside
}

/// Tracks housekeeping that has failed and not succeeded since. No caller waits for housekeeping, so these failures
/// would otherwise go unnoticed.
struct Chores: Sendable {
    private var failures: [Chore: StoreStatistics.Problem] = [:]

    /// Records the result of a chore; a nil fault means success.
    mutating func record(_ chore: Chore, _ fault: Fault?, now: Int64) {
        let since = failures[chore]?.since ?? now
        failures[chore] = fault.map { StoreStatistics.Problem(chore: chore, fault: $0, since: since) }
    }

    func isFailing(_ chore: Chore) -> Bool { failures[chore] != nil }

    /// The failure to report: corruption, because it is permanent, or else the chore that has been failing longest.
    var problem: StoreStatistics.Problem? {
        failures.values.first { $0.fault.code == .storageCorrupt } ?? failures.values.min { $0.since < $1.since }
    }
}
