import CarillonActivityTypes
package import CarillonPrimitives
package import LiveActivity

/// An alert that waits for the cards whose update token has yet to come. It rings with the first state that they get.
///
/// It is not stored, and only the owner that has accepted its event keeps one, so no later owner rings it again.
package final class LateAlert {
    /// For how long an alert is news.
    private static let freshMilliseconds: Int64 = 120_000

    package let event: StoredEvent

    package init(of event: StoredEvent) { self.event = event }

    /// Whether it may ring on a card of this instance.
    package func isFresh(in instance: UInt32, now: Moment) -> Bool {
        event.record.instance == instance && !event.isExpired(now: now)
            && now.isWithin(Self.freshMilliseconds, ofStored: event.record.dueAtMilliseconds)
    }

    /// The push of `update` with this alert; nil if that would be too large.
    package func added(to update: StoredEvent) -> TimelinePayload? {
        guard var root = RawObject(update.record.payloadCopy), var aps = RawObject(root["aps"] ?? []) else {
            return nil
        }
        aps["alert"] = event.alert
        root["aps"] = aps.bytes
        return TimelinePayload(entry: root.bytes, newest: nil, kind: .device).flatMap { $0.droppedAlert ? nil : $0 }
    }
}
