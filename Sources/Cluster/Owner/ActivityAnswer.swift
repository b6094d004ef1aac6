import Codes
public import Delivery
public import LiveActivity
public import Wire

/// Who follows an activity, and where it was started.
public struct ActivityAnswer: Hashable, Sendable {
    /// Most tokens and most starts in one answer.
    public static let entriesMax = 100

    /// App and name with the newest instance.
    public var key: Key
    /// The newest event; nil before the first.
    public var event: EventKind?
    /// How many tokens follow the newest instance.
    public var tokenCount: Int
    /// Those tokens, those in quarantine, and those of the devices in `starts`.
    public var tokens: [ActivityToken]
    /// The devices on which it was to be started, oldest first.
    public var starts: [ActivityStart]
}

/// A token and whose it is.
public struct ActivityToken: Hashable, Sendable {
    /// The token with its kind; to be shown only in part.
    public var destination: Destination
    /// What a push-to-start token starts.
    public var attributesType: [UInt8]
    /// Whose it is.
    public var name: DeviceName
    /// In milliseconds since 1970.
    public var registeredAtMilliseconds: Int64
    /// It has not yet had the state that it was to get when it registered.
    public var isBehind: Bool
    /// Why it is in quarantine; nil when it is in use.
    public var fault: TokenFault?
}

/// The start of an activity on a device.
public struct ActivityStart: Hashable, Sendable {
    /// The device.
    public var name: DeviceName
    /// Which instance.
    public var instance: UInt32
    /// Where it stands.
    public var state: StartState
    /// Since when, in milliseconds since 1970.
    public var sinceMilliseconds: Int64
    /// Why it failed; empty otherwise.
    public var reason: String
}

extension OwnerCore {
    mutating func showActivity(_ origin: UInt64, _ key: Key, into effects: inout [CoreEffect]) {
        guard let slot = index[key.base], key.kind == .activity else {
            return refuseUnknown(origin, key, into: &effects)
        }
        answerAfterWrites(slots[slot].shard, origin, .activity(activity(slot)), into: &effects)
    }

    /// Who follows the newest instance of a name, and where it was started.
    func activity(_ slot: Int) -> ActivityAnswer {
        let instance = slots[slot].instance
        let group = slots[slot].groups.first { $0.instance == instance }
        return ActivityAnswer(
            key: slots[slot].instanceKey, event: slots[slot].record?.event,
            tokenCount: group?.destinations.count ?? 0,
            tokens: Array(views(slot, group).prefix(ActivityAnswer.entriesMax)),
            starts: (starts[slot]?.all ?? []).suffix(ActivityAnswer.entriesMax).map {
                ActivityStart($0)
            })
    }

    /// Those in quarantine first: they are why somebody asks.
    private func views(_ slot: Int, _ group: AudienceGroup?) -> [ActivityToken] {
        let app = slots[slot].account.app
        var views = (quarantinedBySlot[slot] ?? []).prefix(ActivityAnswer.entriesMax).compactMap { destination in
            quarantined[destination].map { view(destination, $0.row, app) }
        }
        for start in (starts[slot]?.all ?? []).suffix(ActivityAnswer.entriesMax) {
            views += deviceTable.tokens(of: start.name).map { token in
                ActivityToken(token, of: start.name)
            }
        }
        return views
            + (group?.destinations ?? []).prefix(ActivityAnswer.entriesMax).compactMap { destination in
                tokens[destination].map { follower(destination, $0, app) }
            }
    }

    func follower(_ destination: Destination, _ entry: TokenEntry, _ app: UInt16) -> ActivityToken {
        ActivityToken(
            destination: destination, attributesType: [],
            name: DeviceName(app: app, user: entry.user, device: entry.device),
            registeredAtMilliseconds: entry.registeredAtMilliseconds, isBehind: entry.isBehind, fault: nil)
    }

    func view(_ destination: Destination, _ row: TokenRow, _ app: UInt16) -> ActivityToken {
        ActivityToken(
            destination: destination, attributesType: [],
            name: DeviceName(app: app, user: row.user, device: row.device),
            registeredAtMilliseconds: row.registeredAtMilliseconds, isBehind: false, fault: row.fault)
    }
}

extension ActivityToken {
    /// A token that belongs to a device.
    init(_ token: DeviceToken, of device: DeviceName) {
        self.init(
            destination: token.destination, attributesType: token.attributesType, name: device,
            registeredAtMilliseconds: token.registeredAtMilliseconds, isBehind: false, fault: token.fault)
    }
}

extension ActivityStart {
    init(_ start: DeviceStart) {
        self.init(
            name: start.name, instance: start.instance, state: start.state, sinceMilliseconds: start.sinceMilliseconds,
            reason: start.reason)
    }
}
