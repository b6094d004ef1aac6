public import CarillonPrimitives
import LiveActivity
package import Wire

/// Converts between a record's `FutureState` and the times that stand for it in rows and exports. No other code may
/// give these times a meaning.
///
/// | State | Expiry | Not-before time |
/// |---|---|---|
/// | `pending` | After the acceptance | After the acceptance |
/// | `retired` | No later than the acceptance | Any |
/// | `lost` | 0 | Above 0 |
/// | `cancelled`, only for a start | No later than the acceptance | 0 |
extension EventRecord {
    /// Whether the record can still be sent. It is the same as `state(isSettled:).isOpen`, but reads less.
    @inlinable @inline(__always) package var isOpen: Bool {
        expiresAtMilliseconds ?? .distantFuture > acceptedAtMilliseconds
    }

    /// `isSettled` says whether the event has an outcome, which the record does not know.
    package func state(isSettled: Bool) -> FutureState {
        if isOpen { return dueAtMilliseconds > acceptedAtMilliseconds && !isSettled ? .pending : .published }
        if expiresAtMilliseconds == .zero, notBeforeMilliseconds ?? .zero > .zero { return .lost }
        return event == .start && notBeforeMilliseconds == .zero ? .cancelled : .retired
    }

    package var isLost: Bool { state(isSettled: true) == .lost }

    package var plan: PlanView { PlanView(event, id: eventID, dueAt: dueAtMilliseconds.milliseconds) }

    package mutating func apply(_ event: FutureState.Event, isSettled: Bool) {
        let state: FutureState = state(isSettled: isSettled)
        switch state.after(event) {
        case state, .pending, .published: break
        case .lost: fields.expiresAtMilliseconds = .zero
        case .replaced, .retired: fields.expiresAtMilliseconds = acceptedAtMilliseconds
        case .cancelled:
            if isOpen { fields.expiresAtMilliseconds = acceptedAtMilliseconds }
            fields.notBeforeMilliseconds = .zero
        }
    }

    /// The expiry that gives the same state to a copy of the record that is accepted at the earlier `time`.
    func expiry(ofCopyAcceptedAt time: WallTime) -> WallTime? {
        expiresAtMilliseconds.map { isOpen ? $0 : min($0, time) }
    }
}
