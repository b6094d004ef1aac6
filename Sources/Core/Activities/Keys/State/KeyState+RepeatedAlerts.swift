import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
import LiveActivity

/// Repeats an Android alert after a failover.
///
/// FCM's quota can spread an alert's delivery over many seconds. If the next owner dropped the alert, the remaining
/// phones would see its state only after all plain updates. Android phones ignore a timestamp that they have already
/// seen, so the next owner can safely send the alert to all of them.
extension KeyState {
    /// If an alert's renewed timestamp is at most this many seconds after its due time, the alert was never sent with
    /// an earlier one. A timestamp that was sent is renewed only once it is stale, which takes longer.
    private static let renewalSecondsMax: Int64 = TimestampRules.secondsOldMax - 2

    /// Whether an alert for Android phones must be stored when it moves to the protected slot, so that the next owner
    /// can repeat it after a failover.
    func isWorthRepeating(_ alert: StoredEvent) -> Bool {
        alert.record.layout.hasAlert && alert.acceptedHereAt != nil && !alert.isStart
            && subscribers.count(of: alert.record.instance, at: .fcm) > 0
    }

    /// The Android subscribers that get an alert again after it was loaded in a failover. Empty if its timestamp could
    /// take a phone back to an older state.
    package func subscribersToRepeat(_ alert: StoredEvent, now: Moment) -> [Subscriber] {
        let timestamp: Int64 = alert.record.timestampSeconds
        let dueAt: WallTime = alert.record.dueAtMilliseconds
        guard let newest, !newest.isStart, !newest.record.layout.hasAlert, holdsBack(alert), !alert.stands,
            !alert.isExpired(now: now), timestamp < newest.record.timestampSeconds,
            alert.hasFirstTimestamp || timestamp - dueAt.seconds <= Self.renewalSecondsMax
        else { return [] }
        return audience(of: alert).filter { subscriber in
            subscriber.destination.provider.deduplicates
                && (subscriber as? TokenEntry).map { $0.followsSinceMilliseconds <= dueAt } == true
        }
    }

    /// Releases a loaded alert to these subscribers only. If its timestamp was renewed, phones might not recognize it
    /// as a repeat, so it goes without the alert.
    package func repeatLoaded(_ alert: StoredEvent, to subscribers: [Subscriber], now: Moment) {
        releaseLoaded(alert, onlyTo: subscribers, now: now)
        alert.noteSentToOthers()
        for subscriber in subscribers {
            subscriber.markSent(upTo: alert.hasFirstTimestamp ? 0 : alert.originalSequence)
        }
        for subscriber in audience(of: alert) { markPending(subscriber, now: now) }
    }

    /// Whether an alert must keep its timestamp for these subscribers, because their phones detect repeats by it.
    package func keepsTimestamp(_ event: StoredEvent, for subscribers: [Subscriber]) -> Bool {
        event === protected && event.record.layout.hasAlert && holdsBack(event)
            && subscribers.allSatisfy(\.destination.provider.deduplicates)
    }
}

extension StoredEvent {
    fileprivate var hasFirstTimestamp: Bool { sequence == originalSequence }
}
