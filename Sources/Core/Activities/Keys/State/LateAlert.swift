import CarillonActivityTypes
package import CarillonPrimitives
package import LiveActivity

/// An alert that waits for the cards whose update token has yet to come. It rings with the first state that they get.
///
/// It is not stored. A token's row is committed before the alert leaves, so no later owner rings it there again.
package final class LateAlert {
    /// For how long an alert is news.
    static let freshMilliseconds: Int64 = 120_000

    package let event: StoredEvent
    /// The version of the instance's end whose timestamp has left room for an update with this alert.
    var pairedEnd: UInt64?
    /// The positions of the records that have been given the alert after the end, when records change no more.
    private var servedAfterEnd: Set<Int> = []

    package init(of event: StoredEvent) { self.event = event }

    /// Whether it may ring on a card of this instance.
    package func isFresh(in instance: UInt32, now: Moment) -> Bool {
        event.record.instance == instance && !event.isExpired(now: now)
            && now.isWithin(Self.freshMilliseconds, ofStored: event.record.dueAtMilliseconds)
    }

    /// Whether the end's lane can send an alert first, in an update.
    package func fits(before end: StoredEvent) -> Bool { end.isAlertingEnd || pairedEnd == end.sequence }

    /// Returns false if the record at this position has been given the alert already.
    package func admitsAfterEnd(_ ordinal: Int) -> Bool { servedAfterEnd.insert(ordinal).inserted }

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
