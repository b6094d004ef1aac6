/// Keeps each Android device below FCM's limits of 240 messages a minute and 5,000 an hour, over all its activities.
///
/// Those may have different owners, so each node takes an equal part. Times are in milliseconds since boot.
final class DevicePacer {
    /// A burst of 160 and 1.3 messages a second make at most 238 in a minute and 4,840 in an hour.
    private static let burst: Int64 = 160
    private static let intervalMilliseconds: Int64 = 770
    /// Plain updates leave a quarter of the burst to starts, alerts and ends.
    private static let plainBurst: Int64 = 120
    /// A device rarely has busy activities on more nodes. FCM then answers 429, and only that device waits.
    private static let nodesMax: Int = 5
    private static let sweepMilliseconds: Int64 = 60_000

    var nodes: Int = 1
    /// By the hash of a device's token: when it has its whole burst again.
    private var refilledAt: [Int: Int64] = [:]
    private var sweepAt: Int64 = .min

    /// How long the device's next message has to wait; 0 if it may leave.
    func wait(for device: Int, isUrgent: Bool, now: Int64) -> Int64 {
        guard let time = refilledAt[device] else { return 0 }
        let allowed: Int64 = (isUrgent ? Self.burst : Self.plainBurst) * Self.intervalMilliseconds
        return max(0, time + interval - allowed - now)
    }

    func charge(_ device: Int, now: Int64) {
        refilledAt[device] = max(refilledAt[device] ?? now, now) + interval
    }

    func sweep(now: Int64) {
        guard now >= sweepAt else { return }
        (refilledAt, sweepAt) = (refilledAt.filter { $0.value > now }, now + Self.sweepMilliseconds)
    }

    static func device(of destination: Destination) -> Int {
        var hasher: Hasher = Hasher()
        destination.withFCMToken { hasher.combine(bytes: $0) }
        return hasher.finalize()
    }

    private var interval: Int64 { Self.intervalMilliseconds * Int64(min(max(1, nodes), Self.nodesMax)) }
}
