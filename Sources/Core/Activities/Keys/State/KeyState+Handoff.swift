package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import LiveActivity

/// Decides what a key saves for its next owner during a handoff (see `EventHandoff`).
extension KeyState {
    /// The effect that recalls this key's offers from a subscriber's lane; nil if the lane has none.
    package func recall(from subscriber: Subscriber) -> OwnerEffect? {
        subscriber.underWay.map {
            .offer(PushItem(recalling: $0.keyHandle, upTo: offerCount), [subscriber.destination])
        }
    }

    /// Whether the report says that a response was lost, and a handoff's recall has stopped the lane from retrying. The
    /// event must then stay unsettled, so that it is sent again.
    package func isReplayRecalled(_ report: LaneReport, from subscriber: Subscriber?, now: Moment) -> Bool {
        guard report.outcome == .unknown, let subscriber, subscriber.awaits(report.offer),
            let event = subscriber.underWay
        else { return false }
        return event.isRecalled && isWanted(event, by: subscriber, now: now)
    }

    /// Whether an alert or important event (`StoredEvent.isFragile`) is still being delivered, and its release cannot
    /// be undone for the next owner (see `recordToPutBack`).
    package var isSendingFragile: Bool {
        unsettled.contains { $0.isFragile && $0.tally.outstanding > 0 && $0 !== recordToPutBack }
    }

    /// The alert or important event whose release a handoff can undo, so that the next owner sends it in full; nil if
    /// there is none. Its only subscriber's lane has deferred it, it has reached no device, and no later event has an
    /// intent row.
    package var recordToPutBack: StoredEvent? {
        unsettled.first {
            ($0 === newest || $0 === protected) && intended <= $0.originalSequence && $0.tally.outstanding > 0
                && $0.tally.accepted == 0 && $0.tally.unknown == 0 && !$0.mayHaveArrived
                && isPutOffForOnlySubscriber($0)
        }
    }

    /// Whether an alert or important event has a single subscriber, whose lane has deferred it or an older event ahead
    /// of it.
    ///
    /// An event with several subscribers does not qualify, because a recall would delay those that APNs does accept.
    private func isPutOffForOnlySubscriber(_ event: StoredEvent) -> Bool {
        guard event.isFragile, event.tally.offered == 1, !event.wentToOthers, !event.isPassedOn,
            event.isRecalled || unsettled.contains(where: { $0.isDeferred && $0.keyHandle == event.keyHandle })
        else { return false }
        let audience = audience(of: event)
        return audience.count == 1 && event.counts(audience[0]) && audience[0].isNew(to: event)
    }

    package func takeBackRelease(of event: StoredEvent, now: Moment) {
        event.release = nil
        event.tally = Tally()
        event.isStored = event === protected
        intended = min(intended, event.originalSequence - 1)
        takePendingSubscribers(nil, now: now)
    }

    /// The records that were recalled for the next owner to send with their alerts, the older one first.
    package var passedOnAlerts: [StoredEvent] { [protected, newest].compactMap { $0?.isPassedOn == true ? $0 : nil } }

    /// Whether the newest record is an important alert that was passed on to the next owner.
    ///
    /// A later event would invalidate the tokens' `UnalertedRow`s, so it has to wait for the next owner.
    package var isLeavingWithAlert: Bool { newest.map { $0.isPassedOn && $0.isImportant } ?? false }

    /// Whether a handoff has left an alert for the next owner to send that is newer than the event `originalSequence`.
    package func hasPassedOn(after originalSequence: UInt64) -> Bool {
        newest.map { $0.isPassedOn && $0.originalSequence > originalSequence } == true
            || protected.map { $0.isPassedOn && $0.originalSequence > originalSequence } == true
    }

    /// Whether a handoff can leave an event's alert for the next owner to send to the tokens that have not had it.
    ///
    /// It must be for tokens and have an intent, and be either the newest record or a protected one that holds back the
    /// newest.
    package func mayPassOn(_ event: StoredEvent) -> Bool {
        !isChannel && event.record.layout.hasAlert && !event.isStart && hasIntent(for: event)
            && (event === newest || event === protected && holdsBack(event) && !event.stands)
    }

    /// The unsettled alerts that a handoff can leave for the next owner to send (`mayPassOn`), the older one first.
    package var unfinishedAlerts: [StoredEvent] { unsettled.filter(mayPassOn) }

    /// Releases `older`, the protected event that was loaded from storage, only to the tokens in `unalerted`. Any other
    /// token may already show a newer state. Tokens that register from now on skip it.
    package func releaseLoaded(_ older: StoredEvent, onlyTo unalerted: [Subscriber], now: Moment) {
        for subscriber in audience(of: older) { subscriber.settledThrough = older.originalSequence }
        for subscriber in unalerted { subscriber.settledThrough = 0 }
        release(older, now: now)
        for subscriber in audience(of: older) { catchUp(subscriber, hasSettled: false) }
    }
}
