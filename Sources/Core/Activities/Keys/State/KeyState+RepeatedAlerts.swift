import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
import LiveActivity

/// Carries an alert for Android over a failover. FCM's quota can stretch it over many seconds, and without it the
/// remaining phones would see its state only after all plain updates. Phones drop a timestamp that they have had, so
/// the next owner can send it to all of them.
extension KeyState {
    /// A timestamp that has left is renewed only once it is stale. One that is this young was renewed before it left.
    private static let renewalSecondsMax: Int64 = TimestampRules.secondsOldMax - 2

    /// Whether the alert needs a row when a newer record takes its place.
    func isWorthRepeating(_ alert: StoredEvent) -> Bool {
        alert.record.layout.hasAlert && alert.acceptedHereAt != nil && !alert.isStart
            && subscribers.count(of: alert.record.instance, at: .fcm) > 0
    }

    /// The subscribers that get a loaded alert again; none if its timestamp could take a phone back to an older state.
    package func subscribersToRepeat(_ alert: StoredEvent, now: Moment) -> [Subscriber] {
        let (timestamp, dueAt): (Int64, Int64) = (alert.record.timestampSeconds, alert.record.dueAtMilliseconds)
        guard let newest, !newest.isStart, !newest.record.layout.hasAlert, holdsBack(alert), !alert.stands,
            !alert.isExpired(now: now), timestamp < newest.record.timestampSeconds,
            alert.hasFirstTimestamp || timestamp - dueAt / 1_000 <= Self.renewalSecondsMax
        else { return [] }
        return audience(of: alert).filter { subscriber in
            subscriber.destination.provider.deduplicates
                && (subscriber as? TokenEntry).map { $0.followsSinceMilliseconds <= dueAt } == true
        }
    }

    /// Releases the alert to these subscribers alone. Under another timestamp it could ring twice, and so is quiet.
    package func repeatLoaded(_ alert: StoredEvent, to subscribers: [Subscriber], now: Moment) {
        releaseLoaded(alert, onlyTo: subscribers, now: now)
        alert.noteSentToOthers()
        for subscriber in subscribers {
            subscriber.markSent(upTo: alert.hasFirstTimestamp ? 0 : alert.originalSequence)
        }
        for subscriber in audience(of: alert) { markPending(subscriber, now: now) }
    }

    /// Whether an alert that these subscribers are owed has to keep its timestamp, by which their phones know it.
    package func keepsTimestamp(_ event: StoredEvent, for subscribers: [Subscriber]) -> Bool {
        event === protected && event.record.layout.hasAlert && holdsBack(event)
            && subscribers.allSatisfy(\.destination.provider.deduplicates)
    }
}

extension StoredEvent {
    fileprivate var hasFirstTimestamp: Bool { sequence == originalSequence }
}
