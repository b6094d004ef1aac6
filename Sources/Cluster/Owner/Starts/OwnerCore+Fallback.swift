import Delivery
import LiveActivity

/// Sends a start's alert to the device's ordinary token when the activity cannot be started, if the producer asked for
/// that.
extension OwnerCore {
    /// Returns whether there was anything to send and anywhere to send it.
    func sendFallback(_ name: Name, _ device: DeviceName, _ sending: Sending, _ audience: StartAudience) -> Bool {
        guard audience.fallback, let token = deviceTable.token(of: device, .ordinaryToken, []),
            let payload = Self.alertPayload(of: sending.record),
            mayUse(token, ifRefused: mayTryDevices(device.app))
        else { return false }
        counters.fallbacks += 1
        var item = item(sending, of: name, payload: payload.bytes, layout: payload.layout)
        item.registrant = token.registrant
        // No newer event will replace a fallback, so it needs an expiry to end its lane's retries.
        if item.expiresAtMilliseconds == nil {
            item.expiresAtMilliseconds = (item.stampSeconds + settings.storedSeconds) * 1000
        }
        fallbacks.add(item, token.destination, name)
        // Wait for the rows that record the failed start, so that a restart does not send the alert again.
        afterWrites(name.shard, .offer(item, [token.destination]))
        return true
    }

    /// Offers fallbacks again that their lanes had no room for.
    func offerFallbacksAgain() {
        for fallback in fallbacks.takeDue(now: now.bootMilliseconds) {
            afterWrites(
                fallback.name.shard, .offer(fallback.item, [fallback.destination]))
        }
    }

    /// `{"aps":{"alert":…}}` with the producer's alert. The stamp that comes before it means nothing to an ordinary
    /// notification.
    private static func alertPayload(of record: Record) -> (bytes: [UInt8], layout: PayloadLayout)? {
        let range = Int(record.layout.alertOffset)..<Int(record.layout.alertOffset) + Int(record.layout.alertLength)
        guard !range.isEmpty, range.upperBound <= record.payload.count else { return nil }
        var member = record.payload.dropFirst(range.lowerBound).prefix(range.count)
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
