package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
package import CarillonRows
import LiveActivity
import Wire

/// What an instance's cards show while a pause holds back its newer events. It is not stored.
final class StateBeforePause {
    let instance: UInt32
    let payload: [UInt8]

    init(_ record: EventRecord) {
        instance = record.instance
        payload = Array(record.payload)
    }
}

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
        let end: DismissalPayload = adminPayload(
            shown: payloadBeforePause(of: held.record.instance), held: held,
            afterSeconds: DismissalPayload.seconds(untilDismissalIn: admin.payloadCopy, nowSeconds: now.wallSeconds),
            now: now)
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

    /// `dismissAfterSeconds` is the app's `dismiss_after_s`.
    package func makeAdminEnd(_ input: AdminEndInput, dismissAfterSeconds: Int32, isAppPaused: Bool, now: Moment)
        -> PublishInput
    {
        let state: StoredEvent? = current.flatMap { $0.isDue(now: now) ? $0 : nil }
        let mayShowState: Bool =
            state.map { !$0.isExpired(now: now) && isForAllCards($0) && (!isAppPaused || isOnAllCards($0)) } ?? false
        // If only the previous instance has cards, its end takes this one's dismissal, which must not be a removal.
        let isCardless: Bool = protected.map(isApart) == true && wholeTokenCount(of: instance) == 0
        let payload: DismissalPayload = adminPayload(
            shown: mayShowState ? state?.record.payloadCopy : payloadBeforePause(of: instance),
            held: isCardless && !input.removesCards ? nil : state,
            afterSeconds: input.removesCards ? 0 : dismissAfterSeconds, now: now)
        var end = PublishInput(
            ownEnd: Self.adminEndID, payload: payload.bytes, layout: payload.layout, producer: input.admin,
            app: account.app, key: key)
        end.important = input.removesCards
        return end
    }

    /// An iPhone may ignore an end without a state, but a state that was held back or has expired must not stay on the
    /// screen. So if nobody knows what the cards show, they are removed.
    private func adminPayload(shown: [UInt8]?, held: StoredEvent?, afterSeconds: Int32, now: Moment) -> DismissalPayload
    {
        guard shown == nil, let held else {
            return DismissalPayload(state: shown, nowSeconds: now.wallSeconds, afterSeconds: afterSeconds)
        }
        return DismissalPayload(state: held.record.payloadCopy, nowSeconds: now.wallSeconds)
    }

    // MARK: The state before a pause

    /// Call it during a pause, before an event replaces the current one.
    package func keepStateBeforePause(now: Moment) {
        guard let current, current.isReleased else { return }
        guard isForAllCards(current) else { return stateBeforePause = nil }
        // A start counts as released even while it is held.
        let isHeldStart: Bool = current.isPushToStart && !current.isSettled
        let isShown: Bool = isOnAllCards(current) && !isHeldStart && !current.isExpired(now: now)
        stateBeforePause = isShown && !current.isOfFormerRun ? StateBeforePause(current.record) : nil
    }

    private func payloadBeforePause(of asked: UInt32) -> [UInt8]? {
        stateBeforePause.flatMap { $0.instance == asked ? $0.payload : nil }
    }

    /// A pause may have stopped the event halfway through its audience.
    private func isOnAllCards(_ event: StoredEvent) -> Bool {
        event.isReleased && (event.isSettled || pendingSubscribers.isEmpty)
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

    /// Whether the admin has passed `remove`. Every end is treated as important, so that field is free to tell the
    /// partitions.
    package var isAdminRemoval: Bool { isAdminEnd && important }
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
