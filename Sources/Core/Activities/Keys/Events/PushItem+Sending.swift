import ActivityTypes
import Delivery
package import LiveActivity
import Wire

extension PushItem {
    /// The push for an event. APNs may store it for `storedSeconds` unless the event has an expiry.
    package init(
        _ sending: Sending, of keyState: KeyState, payload: [UInt8], layout: PayloadLayout, stamp: Int64,
        storedSeconds: Int64
    ) {
        self.init(
            ticket: sending.ticket, sequence: sending.sequence, stampSeconds: stamp,
            event: sending.record.event, important: sending.keepsPlace, quiet: false,
            priority: sending.record.priority,
            expirationSeconds: Self.expiration(of: sending, keyState, stamp, storedSeconds),
            expiresAtMilliseconds: sending.record.expiresAtMilliseconds, payload: payload, layout: layout)
    }

    /// `apns-expiration`: 0 on a channel that stores nothing, because APNs refuses anything else there (Docs/APNs.md
    /// 3.2).
    private static func expiration(of sending: Sending, _ keyState: KeyState, _ stamp: Int64, _ storedSeconds: Int64)
        -> Int64
    {
        if keyState.account.scope == .channelUnstored || sending.record.flags.contains(.unstored) { return 0 }
        guard let expiry = sending.record.expiresAtMilliseconds else { return stamp + storedSeconds }
        return min(max(1, (expiry + 999) / 1000), stamp + Self.storedSecondsMax)
    }

    /// APNs stores nothing for longer than 30 days (Docs/APNs.md 5.5). Capping the expiry there avoids sending a
    /// far-future date that APNs may not understand.
    private static let storedSecondsMax: Int64 = 30 * 24 * 3600
}

extension TraceID {
    package init(_ sending: Sending, of keyState: KeyState) {
        self.init(event: sending.record.eventMark, key: Self.hash(keyState.stem.bytes))
    }
}
