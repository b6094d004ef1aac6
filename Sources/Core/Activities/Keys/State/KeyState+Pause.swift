package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
package import CarillonRows
import LiveActivity
import Wire

/// An admin's end of an activity, which is the only event that is sent while its app is paused.
extension KeyState {
    fileprivate static let adminEndID: [UInt8] = Array("carillon-admin-end".utf8)

    /// Whether the key's next turn sends an admin's end, or the end of an earlier instance that is queued before one.
    package var passesPause: Bool {
        guard newest?.isAdminEnd == false, let end = protected, end.isAdminEnd else {
            return newest?.isAdminEnd == true
        }
        return !end.isReleased || pendingSubscribers.contains { $0.lacks(end) }
    }

    /// Makes the held end of the previous instance like the admin's end that has just been stored, because that
    /// instance has the cards. Returns false if there is no such end.
    package func overrideHeldEnd(now: Moment) -> Bool {
        guard let held = protected, held.isEnd, !held.isAdminEnd, let admin = newest?.record else { return false }
        var fields: EventRecordFields = held.record.fields
        let end = DismissalPayload(
            like: admin.payloadCopy, forRunOf: held.record.payloadCopy, nowSeconds: now.wallSeconds)
        fields.payload = end.bytes
        fields.layout = end.layout
        held.record.fields = fields
        return true
    }

    /// Whether the newest event is a producer's end that some card still lacks, so that an admin's can replace it.
    var hasUnsentEnd: Bool {
        guard let newest, newest.isEnd, !newest.isAdminEnd else { return false }
        return !newest.isReleased || !pendingSubscribers.isEmpty || share?.others.unsentSeconds != nil
    }

    /// `dismissAfterSeconds` is the app's `dismiss_after_s`. Cards that stay get no state that has been held back.
    package func makeAdminEnd(_ input: AdminEndInput, dismissAfterSeconds: Int32, now: Moment) -> PublishInput {
        let state: StoredEvent? = current.flatMap { $0.isDue(now: now) && !$0.isExpired(now: now) ? $0 : nil }
        let mayShowState: Bool = input.removesCards || state?.isReleased == true && pendingSubscribers.isEmpty
        let payload = DismissalPayload(
            state: mayShowState ? state.map { Array($0.record.payload) } : nil, nowSeconds: now.wallSeconds,
            afterSeconds: input.removesCards ? 0 : dismissAfterSeconds)
        return PublishInput(
            ownEnd: Self.adminEndID, payload: payload.bytes, layout: payload.layout, producer: input.admin,
            app: account.app, key: key)
    }
}

extension EventRecord {
    package var isAdminEnd: Bool { event == .end && eventID == KeyState.adminEndID }
}

extension StoredEvent {
    package var isAdminEnd: Bool { isEnd && record.isAdminEnd }
}

extension PublishInput {
    package var isAdminEnd: Bool { event == .end && eventID == KeyState.adminEndID }
}

extension OwnerContext {
    package func isAppPaused(_ keyState: KeyState) -> Bool { pauses.isPaused(keyState.account.app) }

    /// Whether a pause keeps the key's events from being released.
    package func holdsEvents(of keyState: KeyState) -> Bool { isAppPaused(keyState) && !keyState.passesPause }

    /// Whether a pause has delayed the event's alert for so long that it is left out.
    package func silencesAlert(of event: StoredEvent, _ keyState: KeyState) -> Bool {
        pauses.silencesAlert(
            of: keyState.account.app, dueAt: event.record.dueAtMilliseconds, isSettled: event.isSettled,
            now: now.wall)
    }
}
