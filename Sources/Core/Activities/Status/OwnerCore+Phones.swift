package import Delivery
import Wire

/// One result of looking up a phone: a token, or the start of an activity on it.
package struct PhoneRow: Hashable, Sendable {
    /// Index of the app.
    package var app: UInt16
    /// The activity; nil for a token that belongs to the device.
    package var name: NameRow?
    /// The token.
    package var token: ActivityToken?
    /// The state of the start.
    package var start: ActivityStart?
}

/// Looks up a token, user or device, for an operator who asks why a phone shows the wrong state.
extension OwnerCore {
    /// Most rows of an answer.
    private static let phonesMax = 256
    /// Most tokens, devices and names that a search by user or device scans. There is no index for such a search.
    private static let phoneLookMax = 50_000

    /// Looks up a token in hexadecimal, or a user or device by its registered name, and follows it to its devices,
    /// starts and update tokens. `isWhole` is false if the search or its result was cut short.
    package func phones(_ text: String, now: Moment) -> (rows: [PhoneRow], isWhole: Bool) {
        var rows: [PhoneRow] = []
        var devices: [DeviceName] = []
        for app in settings.apps.indices.map({ UInt16(truncatingIfNeeded: $0) }) {
            // A hashed user ID looks like a token, so the text is tried as both.
            devices += deviceTable.devices(of: StartAudience(user: Array(text.utf8), attributesType: []), app: app)
            guard let token = PushToken(text), token.digits.count >= 32 else { continue }
            let update = Destination(kind: .token, app: app, address: token.digits)
            if let entry = tokens[update] { rows.append(row(entry, now)) }
            if let held = quarantine[update] { rows.append(row(update, held, now)) }
            devices += [Destination.Kind.startToken, .ordinaryToken].compactMap {
                deviceTable.owner(of: Destination(kind: $0, app: app, address: token.digits))
            }
        }
        return rows.isEmpty ? scan(for: Array(text.utf8), devices, now) : (rows, true)
    }

    private func scan(for text: [UInt8], _ devices: [DeviceName], _ now: Moment) -> ([PhoneRow], Bool) {
        let held = quarantine.tokens.last(Self.phoneLookMax)
        let heldOwners: [DeviceName] = held.map { ActivityToken($0.key, $0.value.row).name }
        let inUse = tokens.some(lookingAt: Self.phoneLookMax)
        let owners: [DeviceName] = inUse.entries.map { entry in
            let owner = entry.owner
            return DeviceName(app: entry.destination.app, user: owner.user, device: owner.device)
        }
        var started: [(name: Name, start: DeviceStart)] = []
        for (name, list) in starts.lists.last(Self.phoneLookMax + 1) where started.count <= Self.phoneLookMax {
            started += list.all.suffix(Self.phoneLookMax + 1 - started.count).map { (name, $0) }
        }
        var search = PhoneSearch(text: text)
        let registered: [DeviceName] = deviceTable.someDevices(Self.phoneLookMax)
        search.follow(devices, among: Array([registered, heldOwners, owners, started.map(\.start.name)].joined()))

        // Quarantined tokens come first, since they are the likely reason for the query.
        var rows: [PhoneRow] = []
        for (token, owner) in zip(held, heldOwners) where rows.count <= Self.phonesMax {
            guard search.matches(token: owner, starts: starts[token.value.name]) else { continue }
            rows.append(row(token.key, token.value, now))
        }
        for (entry, owner) in zip(inUse.entries, owners) where rows.count <= Self.phonesMax {
            if search.matches(token: owner, starts: starts[entry.name]) { rows.append(row(entry, now)) }
        }
        for (name, start) in started where rows.count <= Self.phonesMax && search.matches(start.name) {
            rows.append(PhoneRow(app: start.name.app, name: nameRow(name, now), start: ActivityStart(start)))
        }
        if owns(Shard.registry) {
            for device in search.sortedDevices where rows.count <= Self.phonesMax { rows += tokens(of: device) }
        }
        let isWhole = inUse.isWhole && max(quarantine.count, started.count, deviceTable.count) <= Self.phoneLookMax
        return (Array(rows.prefix(Self.phonesMax)), isWhole && rows.count <= Self.phonesMax)
    }

    private func tokens(of device: DeviceName) -> [PhoneRow] {
        deviceTable.tokens(of: device).map { token in
            PhoneRow(app: device.app, name: nil, token: ActivityToken(token, of: device), start: nil)
        }
    }

    private func row(_ destination: Destination, _ held: QuarantinedToken, _ now: Moment) -> PhoneRow {
        PhoneRow(
            app: destination.app, name: nameRow(held.name, now), token: ActivityToken(destination, held.row), start: nil
        )
    }

    private func row(_ entry: TokenEntry, _ now: Moment) -> PhoneRow {
        PhoneRow(app: entry.destination.app, name: nameRow(entry.name, now), token: ActivityToken(entry), start: nil)
    }
}
