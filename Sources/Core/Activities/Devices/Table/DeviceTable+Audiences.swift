package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives

/// Iterates over a topic's devices, and finds each device's *home*: the hash that assigns it to a part of a split
/// activity (`AudienceSplit`).
extension DeviceTable {
    package func formerNames(of name: DeviceName) -> [DeviceName] {
        StartTargets(recipients: profileWithoutTopics(of: name)?.formerNames ?? []).names(app: name.app)
    }

    /// When `devices(following:)` filters, it examines at most this many devices for each one that it was asked to
    /// return.
    private static let testsPerDevice: Int = 32
    /// A device ID of at least this length is taken to identify a single phone.
    static let uniqueIDBytesMin: Int = 16

    /// Returns up to `atMost` more devices that follow a topic, and advances `cursor`. A device that follows it
    /// throughout is never missed. `filter` selects devices by their placement hash (`homes`), and `provider` by
    /// platform. With either, the result may be short or empty before the cursor is finished.
    package func devices(
        following topic: [UInt8], app: UInt16, cursor: inout TopicCursor, atMost: Int,
        filter: ((UInt32) -> Bool)? = nil, provider: PushProvider? = nil
    ) -> [DeviceName] {
        guard !cursor.isFinished else { return [] }
        let first: Int = cursor.tableVersion == tableVersion ? cursor.nextSlot : 0
        let slots: SlotSet = topics.slots(of: topic, app: app)
        let homes: [UInt32] = homes
        let android: SlotSet = android
        let wanted: PushProvider? = provider == .apns && !hasAndroid ? nil : provider
        let (found, next): ([Int], Int?) =
            filter == nil && wanted == nil
            ? slots.page(from: first, atMost: atMost)
            : slots.page(from: first, atMost: atMost, testing: atMost * Self.testsPerDevice) { slot in
                filter?(homes[slot]) != false && (wanted == nil || android.contains(slot) == (wanted == .fcm))
            }
        cursor = TopicCursor(isFinished: next == nil, nextSlot: next ?? 0, tableVersion: tableVersion)
        return found.compactMap(name(at:))
    }

    /// The named device, or all devices of the user if `pattern` names none.
    package func devices(matching pattern: DeviceName) -> [DeviceName] {
        guard !pattern.isNamed else { return [pattern] }
        return slots(ofUser: pattern.user, app: pattern.app).compactMap(name(at:)).sorted {
            $0.device.lexicographicallyPrecedes($1.device)
        }
    }

    package var hasAndroid: Bool { android.count > 0 }

    /// The share of Android devices, from 0 to 1.
    package var androidFraction: Double { Double(android.count) / Double(max(1, load)) }

    /// `fcm` if the device has an FCM token, and otherwise `apns`, also for an unknown device.
    package func provider(of name: DeviceName) -> PushProvider {
        hasAndroid && slot(of: name).map(android.contains) == true ? .fcm : .apns
    }

    /// The hash that assigns a device to a part of a split activity (`AudienceSplit`). If `name` is empty, it is the
    /// hash of the update token `token`.
    ///
    /// A phone that signs in uses its new name before its device tokens have moved there. So a name without tokens gets
    /// the hash of the guest (the device without a user) that has the same device ID.
    package func home(of name: DeviceName, token: [UInt8] = []) -> UInt32 {
        home(of: name, token: token, followsGuest: true)
    }

    func home(of name: DeviceName, token: [UInt8], followsGuest: Bool) -> UInt32 {
        guard name.isNamed || !name.user.isEmpty else { return AudienceSplit.home(token: token) }
        let own: Int? = slot(of: name)
        if followsGuest, own.map(hasTokens) != true,
            let guest = slot(of: name.asGuest)
        {
            return homes[guest]
        }
        return own.map { homes[$0] } ?? AudienceSplit.home(user: name.user[...], device: name.device[...])
    }

    /// Whether `name` has no push-to-start token while the same device ID is registered without a user. That guest's
    /// token may be about to move to `name`.
    package func mayTakeOverGuest(_ name: DeviceName) -> Bool {
        slot(of: name.asGuest) != nil && !tokens(of: name).contains { $0.destination.kind == .startToken }
    }
}

extension DeviceName {
    package var asGuest: DeviceName { DeviceName(app: app, user: [], device: device) }

    /// The device name that an update token has after it is registered again as `given`. A user or device that `given`
    /// leaves out is kept. If `given` has no user, it cannot change the device of a token that has both.
    package func updated(by given: DeviceName) -> DeviceName {
        let hasBoth: Bool = !user.isEmpty && isNamed
        let keepsDevice: Bool = !given.isNamed || given.user.isEmpty && hasBoth
        return DeviceName(
            app: app, user: given.user.isEmpty ? user : given.user, device: keepsDevice ? device : given.device)
    }
}

extension RegistryKey {
    /// The hash that assigns the device to a part of a split activity (`AudienceSplit`). A phone that was once
    /// registered without a user keeps the hash that it had then. Other former names have the same user, and so the
    /// same hash.
    func home(after formerNames: [StartTargets.Recipient]) -> UInt32 {
        guard let guest = formerNames.first(where: \.user.isEmpty) else {
            return AudienceSplit.home(user: bytes[user], device: bytes[device])
        }
        return AudienceSplit.home(user: [], device: guest.device[...])
    }
}
