package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Wire

/// Looks up a token, user or device, for an operator who asks why a phone shows the wrong state.
package final class PhoneLookup {
    /// Most rows of an answer.
    private static let phonesMax = 256
    /// Most tokens, devices and names that a search by user or device scans. There is no index for such a search.
    private static let phoneLookMax = 50_000

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let cards: CardLayer
    private let inspector: KeyInspector

    package init(
        context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens, cards: CardLayer, inspector: KeyInspector
    ) {
        self.context = context
        self.registry = registry
        self.tokens = tokens
        self.cards = cards
        self.inspector = inspector
    }

    /// Looks up a token in hexadecimal, or a user or device by its registered name, and follows it to its devices,
    /// starts and update tokens. `isWhole` is false if the search or its result was cut short.
    package func phones(_ text: String, now: Moment) -> (rows: [PhoneRow], isWhole: Bool) {
        var rows: [PhoneRow] = []
        var devices: [DeviceName] = []
        for app in context.settings.apps.indices.map({ UInt16(truncatingIfNeeded: $0) }) {
            // A hashed user ID looks like a token, so the text is tried as both.
            devices += registry.table.devices(matching: DeviceName(app: app, user: Array(text.utf8), device: []))
            guard let token = PushToken(text), token.digits.count >= 32 else { continue }
            let update = Destination(kind: .token, app: app, address: token.digits)
            if let entry = tokens.active[update] { rows.append(row(entry, now)) }
            if let held = tokens.quarantine[update] { rows.append(row(update, held, now)) }
            devices += [Destination.Kind.startToken, .ordinaryToken].compactMap {
                registry.table.owner(of: Destination(kind: $0, app: app, address: token.digits))
            }
        }
        return rows.isEmpty ? scan(for: Array(text.utf8), devices, now) : (rows, true)
    }

    private func scan(for text: [UInt8], _ devices: [DeviceName], _ now: Moment) -> ([PhoneRow], Bool) {
        let held = tokens.quarantine.tokens.last(Self.phoneLookMax)
        let heldOwners: [DeviceName] = held.map { ActivityToken($0.key, $0.value.row).name }
        let inUse = tokens.active.some(lookingAt: Self.phoneLookMax)
        let owners: [DeviceName] = inUse.entries.map { entry in
            let owner = entry.owner
            return DeviceName(app: entry.destination.app, user: owner.user, device: owner.device)
        }
        var started: [(keyState: KeyState, start: ActivityStart)] = []
        for keyState in cards.queries.activities(atMost: Self.phoneLookMax + 1) where started.count <= Self.phoneLookMax
        {
            started += cards.queries.starts(of: keyState).suffix(Self.phoneLookMax + 1 - started.count).map {
                (keyState, $0)
            }
        }
        // The devices that were found by an index are looked up in large audiences too.
        if started.count > Self.phoneLookMax {
            started.removeAll { devices.contains($0.start.name) }
            for keyState in cards.queries.activities(atMost: Self.phoneLookMax) {
                let own = devices.filter { $0.app == keyState.account.app }
                started += own.compactMap(cards.queries.starts(of: keyState).start).map { (keyState, $0) }
            }
        }
        var search = PhoneSearch(text: text)
        let registered: [DeviceName] = registry.table.someDevices(Self.phoneLookMax)
        search.follow(devices, among: Array([registered, heldOwners, owners, started.map(\.start.name)].joined()))

        // Quarantined tokens come first, since they are the likely reason for the query.
        var rows: [PhoneRow] = []
        for (token, owner) in zip(held, heldOwners) where rows.count <= Self.phonesMax {
            guard search.matches(token: owner, starts: cards.queries.starts(of: token.value.keyState)) else { continue }
            rows.append(row(token.key, token.value, now))
        }
        for (entry, owner) in zip(inUse.entries, owners) where rows.count <= Self.phonesMax {
            if search.matches(token: owner, starts: cards.queries.starts(of: entry.keyState)) {
                rows.append(row(entry, now))
            }
        }
        for (keyState, start) in started where rows.count <= Self.phonesMax && search.matches(start.name) {
            rows.append(PhoneRow(app: start.name.app, name: inspector.keyRow(keyState, now), start: start))
        }
        rows += search.sortedDevices.prefix(Self.phonesMax).flatMap { waitingStarts(of: $0, now) }
        if context.shards.owns(Shard.registry) {
            for device in search.sortedDevices where rows.count <= Self.phonesMax { rows += tokens(of: device) }
        }
        let isWhole =
            inUse.isWhole && max(tokens.quarantine.count, started.count, registry.table.count) <= Self.phoneLookMax
        return (Array(rows.prefix(Self.phonesMax)), isWhole && rows.count <= Self.phonesMax)
    }

    /// Starts that are scheduled or queued, and so have no record of the device yet.
    private func waitingStarts(of device: DeviceName, _ now: Moment) -> [PhoneRow] {
        cards.queries.instances(awaitedBy: device).map { keyState, instance in
            let start: ActivityStart = ActivityStart(
                name: device, instance: instance, state: .wanted, sinceMilliseconds: now.wallMilliseconds,
                reason: "")
            return PhoneRow(app: device.app, name: inspector.keyRow(keyState, now), start: start)
        }
    }

    private func tokens(of device: DeviceName) -> [PhoneRow] {
        registry.table.tokens(of: device).map { token in
            PhoneRow(app: device.app, name: nil, token: ActivityToken(token, of: device), start: nil)
        }
    }

    private func row(_ destination: Destination, _ held: QuarantinedToken, _ now: Moment) -> PhoneRow {
        PhoneRow(
            app: destination.app, name: inspector.keyRow(held.keyState, now),
            token: ActivityToken(destination, held.row),
            start: nil
        )
    }

    private func row(_ entry: TokenEntry, _ now: Moment) -> PhoneRow {
        PhoneRow(
            app: entry.destination.app, name: inspector.keyRow(entry.keyState, now), token: ActivityToken(entry),
            start: nil)
    }
}

/// One result of looking up a phone: a token, or the start of an activity on it.
package struct PhoneRow: Hashable, Sendable {
    /// Index of the app.
    package var app: UInt16
    /// The activity; nil for a token that belongs to the device.
    package var name: KeyRow?
    /// The token.
    package var token: ActivityToken?
    /// The state of the start.
    package var start: ActivityStart?
}
