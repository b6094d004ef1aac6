import Delivery
import LiveActivity

/// Sends a start's alert to the device's ordinary token when the activity cannot be started, if the producer asked for
/// that.
extension OwnerCore {
    /// Returns whether there was anything to send and anywhere to send it.
    mutating func sendFallback(
        _ slot: Int, _ name: DeviceName, _ record: Record, _ ticket: UInt64, _ audience: StartAudience,
        now: Moment, into effects: inout [CoreEffect]
    ) -> Bool {
        guard audience.fallback, let token = deviceTable.token(of: name, .ordinaryToken, []),
            let payload = Self.alertPayload(of: record),
            mayUse(token, ifRefused: mayTryDevices(name.app, now: now), now: now)
        else { return false }
        counters.fallbacks += 1
        var item = PushItem(
            ticket: ticket, sequence: record.version.sequence, stampSeconds: record.stampSeconds, event: .start,
            important: true, quiet: false, priority: record.priority, expirationSeconds: expiration(of: record, slot),
            expiresAtMilliseconds: record.expiresAtMilliseconds, payload: payload.bytes, layout: payload.layout)
        item.registrant = registrant(of: token.destination)
        // No newer event will replace a fallback, so it needs an expiry to end its lane's retries.
        if item.expiresAtMilliseconds == nil {
            item.expiresAtMilliseconds = (record.stampSeconds + settings.storedSeconds) * 1000
        }
        fallbacks.add(item, token.destination, slot)
        // Wait for the rows that record the failed start, so that a restart does not send the alert again.
        afterWrites(slots[slot].shard, .offer(item, [token.destination]), into: &effects)
        return true
    }

    /// Offers fallbacks again that their lanes had no room for.
    mutating func offerFallbacksAgain(now: Moment, into effects: inout [CoreEffect]) {
        for fallback in fallbacks.takeDue(now: now.bootMilliseconds) {
            afterWrites(
                slots[fallback.slot].shard, .offer(fallback.item, [fallback.destination]), into: &effects)
        }
    }

    /// `{"aps":{"alert":…}}` with the producer's alert. The stamp that comes before it means nothing to an ordinary
    /// notification.
    private static func alertPayload(of record: Record) -> (bytes: [UInt8], layout: PayloadLayout)? {
        let range = Int(record.layout.alertOffset)..<Int(record.layout.alertOffset) + Int(record.layout.alertLength)
        guard !range.isEmpty, range.upperBound <= record.payload.count else { return nil }
        var member = record.payload[range]
        let around: Set<UInt8> = [0x20, 0x09, 0x0A, 0x0D, UInt8(ascii: ",")]
        while let first = member.first, around.contains(first) { member.removeFirst() }
        while let last = member.last, around.contains(last) { member.removeLast() }
        guard !member.isEmpty else { return nil }
        let head = Array(#"{"aps":{"#.utf8)
        let layout = PayloadLayout(
            stampOffset: UInt16(head.count), stampLength: 0, stampInsertion: .beforeMembers)
        return (head + member + Array("}}".utf8), layout)
    }
}
