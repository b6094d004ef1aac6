import CarillonActivityTypes
import CarillonDelivery
import CarillonPrimitives
package import LiveActivity
import Wire

extension PushItem {
    /// The push for an event. APNs may store it for `storedSeconds` unless the event has an expiry.
    package init(
        _ event: borrowing StoredEvent, of keyState: borrowing KeyState, payload: [UInt8], layout: PayloadLayout,
        timestamp: Int64,
        storedSeconds: Int64
    ) {
        self.init(
            keyHandle: event.keyHandle, sequence: event.sequence, timestampSeconds: timestamp,
            event: event.record.event, important: event.needsProtectedSlot, quiet: false,
            priority: event.record.priority,
            expirationSeconds: Self.expiration(of: event, timestamp, storedSeconds),
            expiresAtMilliseconds: event.record.expiresAtMilliseconds, payload: payload, layout: layout)
    }

    /// The push's `apns-expiration`, in seconds since 1970. It is 0 for an event that is not to be stored.
    private static func expiration(of event: StoredEvent, _ timestamp: Int64, _ storedSeconds: Int64) -> Int64 {
        if event.record.flags.contains(.unstored) { return 0 }
        guard let expiry = event.record.expiresAtMilliseconds else { return timestamp + storedSeconds }
        return min(max(1, expiry.secondsRoundedUp), timestamp + Self.storedSecondsMax)
    }

    /// APNs stores nothing for longer than 30 days (Docs/APNs.md 5.5). Capping the expiry there avoids sending a
    /// far-future date that APNs may not understand.
    private static let storedSecondsMax: Int64 = 30 * 24 * 3600
}

extension TraceID {
    package init(_ event: borrowing StoredEvent, of keyState: borrowing KeyState) {
        self.init(event: event.record.eventMark, key: Self.hash(keyState.stem.bytes))
    }
}
