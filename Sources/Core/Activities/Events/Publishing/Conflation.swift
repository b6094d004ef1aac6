import CarillonActivityTypes
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Decides what becomes of a key's pending events when a newer one arrives.
final class Conflation {
    private let context: OwnerContext
    private let writer: KeyWriter
    private let settler: Settler

    init(context: OwnerContext, writer: KeyWriter, settler: Settler) {
        self.context = context
        self.writer = writer
        self.settler = settler
    }

    private var now: Moment { context.now }

    /// Makes room for `next`, by moving the key's newest event to the protected slot or superseding it. Returns the
    /// rule by which `next` gets its timestamp.
    func makeWay(_ keyState: KeyState, for next: PublishInput) -> KeyTimestamps.Rule {
        guard let old = keyState.newest else { return .next }
        var freed = next.waits(now) ? nil : endStanding(keyState)
        let alertTimestamp = keyState.protected.flatMap { $0.yieldsProtectedSlot ? $0.unusedTimestamp : nil }
        // Read before the alert is dropped: a start may have left with a later timestamp than that one.
        let isAlertTimestampTooOld: Bool = keyState.protected?.isTooOld == true
        if let alert = keyState.protected, next.replacesAlert(alert, now) {
            freed = alertTimestamp
            if !alert.isReleased { context.outbox.counters.conflated += 1 }
            settler.dropProtected(keyState)
        }
        let fate = keyState.fateOfNewest(before: next, now: now)
        guard fate == .replaced else {
            let unused: Int64? = alertTimestamp.flatMap(keyState.inheritTimestamp)
            if unused != nil, isAlertTimestampTooOld { old.requireFreshTimestamp() }
            settler.dropProtected(keyState)
            keyState.moveAside(stands: fate == .stands)
            writer.writeProtected(keyState)
            return KeyTimestamps.Rule(unused: unused)
        }
        let unused = old.unusedTimestamp
        if !old.isReleased { context.outbox.counters.conflated += 1 }
        settler.giveUp(old, of: keyState, as: .superseded)
        // Reuse the timestamp of a record that was never sent, or a fast producer would push timestamps ahead of the
        // clock.
        guard let unused else { return .next }
        return freed.map { .rewinding(to: $0) } ?? .reusing(unused)
    }

    /// Drops the *standing* event, which is the current state while the newest event is scheduled for later. An alert
    /// or important event stays until it is delivered. Call it when the newest event is due or is replaced by an
    /// unscheduled one. Returns the standing event's timestamp for reuse if it is dropped unsent.
    @discardableResult func endStanding(_ keyState: KeyState) -> Int64? {
        guard let participation = keyState.endStanding() else { return nil }
        // An important record or an alert stays in the protected slot until it has reached its subscribers.
        if participation.needsProtectedSlot, keyState.isAwaited(participation) { return nil }
        let unused = participation.unusedTimestamp
        settler.dropProtected(keyState)
        return unused
    }
}
