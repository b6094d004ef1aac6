import LiveActivity
package import Wire

/// What becomes of a record that has survived a loss of data, or comes from a backup.
extension EventRecord {
    package enum RecoveryFate {
        case kept
        /// It is never sent again, because devices may show a newer state that the cluster has lost.
        case retired
        /// It is retired too, and reported: it was scheduled, and nobody can tell whether it went out at its time.
        case lost
    }

    /// The expiry of a lost record, which distinguishes it from other retired records in rows and in exports.
    package static let lostExpiry: Int64 = 0

    package var isLost: Bool { expiresAtMilliseconds == Self.lostExpiry && notBeforeMilliseconds ?? 0 > 0 }

    package var plan: PlanView { PlanView(event, id: eventID, dueAt: dueAtMilliseconds) }

    /// Decides the record's fate, given that the cluster may have lost what happened before `cutoff`. Times are in
    /// milliseconds since 1970.
    package func fate(before cutoff: Int64, isSettled: Bool, mayHaveLeft: Bool = false, now: Int64) -> RecoveryFate {
        let (acceptedAt, dueAt): (Int64, Int64) = (acceptedAtMilliseconds, dueAtMilliseconds)
        guard dueAt < cutoff else { return .kept }
        guard dueAt > acceptedAt, !isSettled, expiresAtMilliseconds ?? .max > acceptedAt else { return .retired }
        return dueAt > now && !mayHaveLeft ? .kept : .lost
    }
}
