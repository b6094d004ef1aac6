package import CarillonActivityTypes
import CarillonDelivery
import CarillonDevices
package import CarillonKeys
package import CarillonPrimitives
import LiveActivity
import Wire

/// Counts each key's events of priority 10 per hour, and demotes plain updates beyond the allowance.
///
/// An event counts once when it is released, because each phone gets it once. A key's hour begins with its first such
/// event. Only keys that use priority 10 have an entry. The allowance is Apple's, so Android devices neither count
/// nor lose their priority. `PriorityRepeats` count only for devices with several cards or without
/// frequent updates.
package struct PriorityAllowance {
    /// How many events and repeats of priority 10 a key has sent in its current hour.
    struct Spending {
        let events: Int
        let repeats: Int
        /// Those of `repeats` that went to a device with several cards or without frequent updates.
        fileprivate let chargedRepeats: Int
        fileprivate let perHour: Int?

        /// How many more pushes of priority 10 the token's device may get from the key in this hour; negative if it has
        /// had too many.
        func room(for token: TokenEntry, in table: DeviceTable) -> Int {
            let parts = token.deviceParts
            let app = token.destination.app
            let isInfrequent: Bool = table.hasInfrequentDevices && table.isInfrequent(parts, app: app)
            return room(
                isInfrequent: isInfrequent,
                getsRepeats: chargedRepeats > 0 && (isInfrequent || table.hasSeveralCards(parts, app: app)))
        }

        /// How many more pushes of priority 10 a device may get from the key in this hour. One that has frequent
        /// updates turned off (`isInfrequent`) has a quarter of the allowance.
        func room(isInfrequent: Bool, getsRepeats: Bool) -> Int {
            guard let perHour else { return .max }
            return (isInfrequent ? (perHour + 3) / 4 : perHour) - events - (getsRepeats ? chargedRepeats : 0)
        }
    }

    private struct Hour {
        var end: BootTime = .distantPast
        var instance: UInt32 = 0
        var count: Int32 = 0
        var repeats: Int32 = 0
        var chargedRepeats: Int32 = 0
        var resends: Int32 = 0
        /// The most devices that have got one event at priority 5 because of their own allowance.
        var loweredDevices: Int32 = 0

        var pushes: Int { Int(count) + Int(repeats) + Int(resends) }
    }

    private struct App {
        var use = PriorityUse()
        var busiest = Hour()
    }

    private static let hourMilliseconds: Int64 = 3_600_000
    /// The most tokens that are examined for an ack. In a larger audience, the first lowered update may lack its note.
    private static let sampleMax: Int = 16

    /// How many events of priority 10 a key may send in an hour; nil if they are counted but never demoted.
    private let perHour: Int?
    /// Each key's counts for its current hour, keyed by `KeyState.keyHandles.first`.
    private var hours = NumberMap<Hour>()
    private var apps: [App] = []

    init(perHour: Int?) { self.perHour = perHour }

    /// Counts an event of priority 10 that is being released, or demotes it to priority 5 if it is a plain update and
    /// the key's hourly allowance is used up.
    mutating func charge(_ event: StoredEvent, of keyState: KeyState, now: BootTime) {
        guard event.record.priority == 10, keyState.subscribers.count(of: event.record.instance, at: .apns) > 0 else {
            return
        }
        let app = Int(keyState.account.app)
        while apps.count <= app { apps.append(App()) }
        var hour: Hour = hour(of: keyState, instance: event.record.instance, now: now)
        if let perHour, hour.count >= perHour, Self.isPlain(event) {
            apps[app].use.demoted += 1
            return event.demote()
        }
        hour.count += 1
        apps[app].use.sent += 1
        store(hour, of: keyState, now: now)
    }

    /// Who would get the key's newest event at priority 5 instead of 10, if it were released now.
    func lowering(ofNewestIn keyState: KeyState, in table: DeviceTable, now: BootTime) -> LoweredPriority? {
        guard let perHour, let event = keyState.newest, event.record.priority == 10, Self.isPlain(event),
            keyState.subscribers.count(of: event.record.instance, at: .apns) > 0
        else { return nil }
        let spending: Spending = spending(of: keyState, now: now)
        if spending.events >= perHour { return .forAll }
        guard spending.room(isInfrequent: table.hasInfrequentDevices, getsRepeats: true) <= 0 else { return nil }
        let tokens: [Subscriber] = keyState.subscribers.tokens(of: event.record.instance)
        if tokens.count > Self.sampleMax, loweredDeviceCount(of: keyState, now: now) > 0 { return .forSomeDevices }
        let hasSpentDevice: Bool = tokens.prefix(Self.sampleMax).contains { subscriber in
            guard subscriber.destination.provider == .apns, let token = subscriber as? TokenEntry else { return false }
            return spending.room(for: token, in: table) <= 0
        }
        return hasSpentDevice ? .forSomeDevices : nil
    }

    mutating func countLowered(_ devices: Int, of keyState: KeyState, now: BootTime) {
        var hour: Hour = hour(of: keyState, instance: keyState.instance, now: now)
        hour.loweredDevices = max(hour.loweredDevices, Int32(clamping: devices))
        store(hour, of: keyState, now: now)
    }

    /// How many devices have got the key's updates at priority 5 in its current hour, because of their own allowance.
    package func loweredDeviceCount(of keyState: KeyState, now: BootTime) -> Int {
        Int(hour(of: keyState, instance: keyState.instance, now: now).loweredDevices)
    }

    private mutating func store(_ hour: Hour, of keyState: KeyState, now: BootTime) {
        let app = Int(keyState.account.app)
        while apps.count <= app { apps.append(App()) }
        hours.set(hour, for: keyState.keyHandles.first)
        guard hour.pushes > apps[app].busiest.pushes || apps[app].busiest.end <= now else { return }
        apps[app].busiest = hour
        apps[app].use.busiestName = keyState.key.name
    }

    mutating func countRepeat(of keyState: KeyState, isCharged: Bool, now: BootTime) {
        var hour: Hour = hour(of: keyState, instance: keyState.instance, now: now)
        hour.repeats += 1
        if isCharged { hour.chargedRepeats += 1 }
        store(hour, of: keyState, now: now)
    }

    mutating func countResend(of keyState: KeyState, now: BootTime) {
        var hour: Hour = hour(of: keyState, instance: keyState.instance, now: now)
        hour.resends += 1
        store(hour, of: keyState, now: now)
    }

    func spending(of keyState: KeyState, now: BootTime) -> Spending {
        let hour: Hour = hour(of: keyState, instance: keyState.instance, now: now)
        return Spending(
            events: Int(hour.count), repeats: Int(hour.repeats), chargedRepeats: Int(hour.chargedRepeats),
            perHour: perHour)
    }

    /// Returns the key's spending if this plain update of priority 10 may exceed some devices' allowance, so that the
    /// caller must check each device. Nil if no device needs demoting.
    func excess(of event: StoredEvent, _ keyState: KeyState, in table: DeviceTable, now: BootTime) -> Spending? {
        guard perHour != nil, event.record.priority == 10, Self.isPlain(event) else { return nil }
        let spending: Spending = spending(of: keyState, now: now)
        return spending.room(isInfrequent: table.hasInfrequentDevices, getsRepeats: true) < 0 ? spending : nil
    }

    /// The key's current hour, or one that begins now.
    private func hour(of keyState: KeyState, instance: UInt32, now: BootTime) -> Hour {
        if let hour = hours[keyState.keyHandles.first], hour.end > now, hour.instance >= instance { return hour }
        return Hour(end: now + Self.hourMilliseconds, instance: instance)
    }

    private static func isPlain(_ event: StoredEvent) -> Bool { !event.isImportant && !event.record.layout.hasAlert }

    mutating func remove(_ keyState: KeyState) { hours.remove(keyState.keyHandles.first) }

    /// How many events of priority 10 the key has sent in its current hour, and the limit, if there is one.
    package func use(of keyState: KeyState, now: BootTime) -> (count: Int, limit: Int?) {
        let hour: Hour = hours[keyState.keyHandles.first] ?? Hour()
        return (hour.end > now && hour.instance == keyState.instance ? Int(hour.count) : 0, perHour)
    }

    package func use(of app: UInt16, now: BootTime) -> PriorityUse {
        guard Int(app) < apps.count else { return PriorityUse() }
        var use = apps[Int(app)].use
        let busiest = apps[Int(app)].busiest
        if busiest.end > now { use.busiestCount = busiest.pushes } else { use.busiestName = "" }
        return use
    }
}
