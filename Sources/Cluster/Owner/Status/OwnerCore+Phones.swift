public import Delivery
import Wire

/// One result of looking up a phone: a token, or the start of an activity on it.
public struct PhoneRow: Hashable, Sendable {
    /// Index of the app.
    public var app: UInt16
    /// The activity; nil for a token that belongs to the device.
    public var name: NameRow?
    /// The token.
    public var token: ActivityToken?
    /// The state of the start.
    public var start: ActivityStart?
}

/// Looks up a token, user or device, for an operator who asks why a phone shows the wrong state.
extension OwnerCore {
    /// Most rows of an answer.
    private static let phonesMax = 50
    /// Most tokens, devices and names that a search by user or device scans. There is no index for such a search.
    private static let phoneLookMax = 50_000

    /// Looks up a token in hexadecimal, or a user or device by its registered name. `isWhole` is false if the tables
    /// were too large to scan completely.
    public func phones(_ text: String, now: Moment) -> (rows: [PhoneRow], isWhole: Bool) {
        if let token = PushToken(text), token.digits.count >= 32 {
            return (settings.apps.indices.flatMap { phone(token, UInt16(truncatingIfNeeded: $0), now) }, true)
        }
        let wanted = Array(text.utf8)
        // Quarantined tokens come first, since they are the likely reason for the query.
        var rows = quarantine.tokens.last(Self.phoneLookMax).filter {
            $0.value.row.user == wanted || $0.value.row.device == wanted
        }.map { row($0.key, $0.value, now) }
        if owns(Shard.registry) {
            for device in deviceTable.devices(called: wanted, lookingAt: Self.phoneLookMax) {
                rows += tokens(of: device)
            }
        }
        let inUse = tokens.some(lookingAt: Self.phoneLookMax)
        for entry in inUse.entries {
            let owner = entry.owner
            guard owner.user == wanted || owner.device == wanted else { continue }
            rows.append(row(entry, now))
            if rows.count >= Self.phonesMax { break }
        }
        var startsSeen = 0
        for (name, list) in starts.lists.last(Self.phoneLookMax + 1) {
            startsSeen += max(1, min(list.all.count, ActivityAnswer.entriesMax))
            guard startsSeen <= Self.phoneLookMax, rows.count < Self.phonesMax else { break }
            rows += list.all.suffix(ActivityAnswer.entriesMax).filter {
                $0.name.user == wanted || $0.name.device == wanted
            }
            .map {
                PhoneRow(app: $0.name.app, name: nameRow(name, now), token: nil, start: ActivityStart($0))
            }
        }
        let isWhole = inUse.isWhole && max(quarantine.count, startsSeen, deviceTable.count) <= Self.phoneLookMax
        return (Array(rows.prefix(Self.phonesMax)), isWhole)
    }

    private func phone(_ token: PushToken, _ app: UInt16, _ now: Moment) -> [PhoneRow] {
        let update = Destination(kind: .token, app: app, address: token.digits)
        var rows = tokens[update].map { [row($0, now)] } ?? []
        if let held = quarantine[update] { rows.append(row(update, held, now)) }
        guard owns(Shard.registry) else { return rows }
        for kind in [Destination.Kind.startToken, .ordinaryToken] {
            let destination = Destination(kind: kind, app: app, address: token.digits)
            if let device = deviceTable.owner(of: destination) { rows += tokens(of: device) }
        }
        return rows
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
