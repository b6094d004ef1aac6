import LiveActivity
package import Wire

/// What becomes of a record that has survived a loss of data, or comes from a backup.
extension EventRecord {
    package enum RecoveryFate {
        case kept
        /// The record is never sent again, because devices may show a newer state that the cluster has lost.
        case retired
        /// The record is never sent again, and is reported as lost: it was scheduled, and may or may not have been sent
        /// at its time.
        case lost
    }

    /// The `expiresAtMilliseconds` that marks a scheduled record as lost in a recovery. It distinguishes the record, in
    /// rows and exports, from others that are never to be sent again.
    package static let lostExpiry: Int64 = 0

    package var isLost: Bool { expiresAtMilliseconds == Self.lostExpiry && notBeforeMilliseconds ?? 0 > 0 }

    package var plan: PlanView { PlanView(event, id: eventID, dueAt: dueAtMilliseconds) }

    /// Whether the record is kept, retired or reported as lost, given that the cluster may have lost what happened
    /// before `cutoff`. Times are in milliseconds since 1970.
    package func fate(before cutoff: Int64, isSettled: Bool, mayHaveLeft: Bool = false, now: Int64) -> RecoveryFate {
        let (acceptedAt, dueAt): (Int64, Int64) = (acceptedAtMilliseconds, dueAtMilliseconds)
        guard dueAt < cutoff else { return .kept }
        guard dueAt > acceptedAt, !isSettled, expiresAtMilliseconds ?? .max > acceptedAt else { return .retired }
        return dueAt > now && !mayHaveLeft ? .kept : .lost
    }
}
