import Delivery
import LiveActivity

/// Sends a start's alert to the device's ordinary token when the activity cannot be started, if the producer asked for
/// that.
extension OwnerCore {
    /// Returns whether there was anything to send and anywhere to send it.
    func sendFallback(_ name: Name, _ device: DeviceName, _ sending: Sending, _ audience: StartAudience) -> Bool {
        guard audience.fallback, let token = deviceTable.token(of: device, .ordinaryToken, []),
            let payload = FallbackPayload(start: Array(sending.record.payload)),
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
}
