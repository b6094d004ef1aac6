package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives

/// Iterates over a topic's devices, and finds each device's *home*: the hash that assigns it to a part of a split
/// activity (`AudienceSplit`).
extension DeviceTable {
    /// How many slots a walk may test for each device that it is to return.
    private static let testsPerDevice: Int = 32
    /// Release 0.4 assumed that a backend's device ID of at least this length identifies a single phone.
    private static let uniqueIDBytesMin: Int = 16

    /// The next devices of a topic. A device that follows it throughout the walk is never missed. With a `filter` of
    /// homes or a `provider`, the result may be short or empty before the cursor is finished.
    package func devices(
        following topic: [UInt8], app: UInt16, cursor: inout TopicCursor, atMost: Int,
        filter: ((UInt32) -> Bool)? = nil, provider: PushProvider? = nil
    ) -> [DeviceName] {
        guard !cursor.isFinished else { return [] }
        let first: Int = cursor.tableVersion == tableVersion ? cursor.nextSlot : 0
        let (slots, homes): (SlotSet, [UInt32]) = (topics.slots(of: topic, app: app), homes)
        let (android, wanted): (SlotSet, PushProvider?) = (android, provider == .apns && !hasAndroid ? nil : provider)
        let (found, next): ([Int], Int?) =
            filter == nil && wanted == nil
            ? slots.page(from: first, atMost: atMost)
            : slots.page(from: first, atMost: atMost, testing: atMost * Self.testsPerDevice) { slot in
                filter?(homes[slot]) != false && (wanted == nil || android.contains(slot) == (wanted == .fcm))
            }
        cursor = TopicCursor(isFinished: next == nil, nextSlot: next ?? 0, tableVersion: tableVersion)
        return found.compactMap(name(at:))
    }

    package var hasAndroid: Bool { android.count > 0 }

    /// The share of Android devices, from 0 to 1.
    package var androidFraction: Double { Double(android.count) / Double(max(1, load)) }

    /// A device without an FCM token counts as iOS.
    package func provider(of name: DeviceName) -> PushProvider {
        hasAndroid && slot(of: name).map(android.contains) == true ? .fcm : .apns
    }

    /// The home of a device, or of an update token if `name` is empty.
    ///
    /// A phone that signs in uses its new name before its device tokens have moved there. So a name without any has
    /// the home of the guest with the same device ID.
    package func home(of name: DeviceName, token: [UInt8] = []) -> UInt32 {
        home(of: name, token: token, followsGuest: true)
    }

    /// The home that release 0.4 computes for a backend's request. Gateways of 0.4 may still route requests by it, and
    /// tokens may still be stored there.
    package func homeIn04(of name: DeviceName, token: [UInt8] = []) -> UInt32 {
        home(of: name, token: token, followsGuest: name.device.count >= Self.uniqueIDBytesMin)
    }

    private func home(of name: DeviceName, token: [UInt8], followsGuest: Bool) -> UInt32 {
        guard name.isNamed || !name.user.isEmpty else { return AudienceSplit.home(token: token) }
        let own: Int? = slot(of: name)
        if followsGuest, own.map(hasTokens) != true,
            let guest = slot(of: name.asGuest)
        {
            return homes[guest]
        }
        return own.map { homes[$0] } ?? AudienceSplit.home(user: name.user[...], device: name.device[...])
    }

    /// Whether a guest with this device ID is registered, whose start token may be about to move to this name.
    package func mayTakeOverGuest(_ name: DeviceName) -> Bool {
        slot(of: name.asGuest) != nil && !tokens(of: name).contains { $0.destination.kind == .startToken }
    }
}

extension DeviceName {
    package var asGuest: DeviceName { DeviceName(app: app, user: [], device: device) }

    /// The name of an update token after it is registered again as `given`, which may leave out the user or the device.
    /// Without a user, it cannot change the device of a user's token.
    package func updated(by given: DeviceName) -> DeviceName {
        let keepsDevice: Bool = !given.isNamed || given.user.isEmpty && !user.isEmpty && isNamed
        return DeviceName(
            app: app, user: given.user.isEmpty ? user : given.user, device: keepsDevice ? device : given.device)
    }
}

extension RegistryKey {
    /// The device's home, given its former names. A phone keeps the home that it first had as a guest. Its other former
    /// names belong to the same user.
    func home(after formerNames: [StartTargets.Recipient]) -> UInt32 {
        guard let guest = formerNames.first(where: \.user.isEmpty) else {
            return AudienceSplit.home(user: bytes[user], device: bytes[device])
        }
        return AudienceSplit.home(user: [], device: guest.device[...])
    }
}
