import CarillonPrimitives

/// Keeps each Android device below FCM's limits, over all its activities: 240 messages a minute, 5,000 an hour, and 100
/// that are stored while it is offline.
///
/// The activities may have different owners, so each node uses an equal share of the limits.
final class DevicePacer {
    enum Message {
        /// A start, an end, an alert or an important update.
        case urgent
        case plain
        /// A plain update that FCM stores for `FCMMessage.fleetingSeconds`.
        case fleeting
    }

    /// When a device's two burst allowances will be full again: that for all messages, and that for `fleeting` ones.
    private struct Refill {
        var all: BootTime
        var fleeting: BootTime
    }

    /// How many messages a device may get at once. With 1.3 more a second, that makes at most 238 in a minute and 4,840
    /// in an hour.
    private static let burst: Int64 = 160
    private static let intervalMilliseconds: Int64 = 770
    /// The part of `burst` that plain updates may use. The last quarter is kept for starts, alerts and ends.
    private static let plainBurst: Int64 = 120
    /// How many `fleeting` messages a device may get at once. With one more a second, FCM stores at most 75 of them,
    /// which leaves room for 25 long-lived messages.
    private static let fleetingBurst: Int64 = 15
    private static let fleetingIntervalMilliseconds: Int64 = 1_000
    /// A device's rate is divided among at most this many nodes, because it rarely has busy activities on more. If it
    /// does, FCM responds with 429, and only that device waits.
    private static let nodesMax: Int = 5
    private static let sweepMilliseconds: Int64 = 60_000

    var nodes: Int = 1
    /// The allowances of the devices that got a message recently, by the hash of their FCM token.
    private var refills: [Int: Refill] = [:]
    private var sweepAt: BootTime = .distantPast
    /// Until when each key (`PushItem.keyHandle`) has a message held back, for diagnoses.
    private(set) var heldUntil: [UInt64: BootTime] = [:]

    func recordHold(of keyHandle: UInt64, until time: BootTime) {
        heldUntil[keyHandle] = max(heldUntil[keyHandle] ?? time, time)
    }

    /// How long the device's next message has to wait; 0 if it may leave.
    func wait(for device: Int, _ message: Message, now: BootTime) -> Int64 {
        guard let refill = refills[device] else { return 0 }
        var time: BootTime =
            refill.all - (message == .urgent ? Self.burst : Self.plainBurst) * Self.intervalMilliseconds
        time += interval
        if message == .fleeting {
            let allowed: Int64 = Self.fleetingBurst * Self.fleetingIntervalMilliseconds
            time = max(time, refill.fleeting - allowed + fleetingInterval)
        }
        return max(0, time - now)
    }

    func charge(_ device: Int, isFleeting: Bool, now: BootTime) {
        let refill: Refill = refills[device] ?? Refill(all: now, fleeting: now)
        refills[device] = Refill(
            all: max(refill.all, now) + interval,
            fleeting: max(refill.fleeting, now) + (isFleeting ? fleetingInterval : 0))
    }

    func sweep(now: BootTime) {
        guard now >= sweepAt else { return }
        heldUntil = heldUntil.filter { $0.value > now }
        refills = refills.filter { max($0.value.all, $0.value.fleeting) > now }
        sweepAt = now + Self.sweepMilliseconds
    }

    static func device(of destination: Destination) -> Int {
        var hasher = Hasher()
        destination.withFCMToken { hasher.combine(bytes: $0) }
        return hasher.finalize()
    }

    private var parts: Int64 { Int64(min(max(1, nodes), Self.nodesMax)) }
    private var interval: Int64 { Self.intervalMilliseconds * parts }
    private var fleetingInterval: Int64 { Self.fleetingIntervalMilliseconds * parts }
}
