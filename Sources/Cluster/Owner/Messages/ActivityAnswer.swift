import Codes
public import Delivery
public import LiveActivity
public import Wire

/// The tokens that follow an activity, and the devices on which it was started.
public struct ActivityAnswer: Hashable, Sendable {
    /// Most tokens and most starts in one answer.
    public static let entriesMax = 100

    /// App and name with the newest instance.
    public var key: Key
    /// The newest event; nil before the first.
    public var event: EventKind?
    /// How many tokens follow the newest instance.
    public var tokenCount: Int
    /// The quarantined tokens, the tokens of the devices in `starts`, and the tokens that follow the newest instance.
    public var tokens: [ActivityToken]
    /// The devices on which it was to be started, oldest first.
    public var starts: [ActivityStart]
}

/// A token and the device it belongs to.
public struct ActivityToken: Hashable, Sendable {
    /// The token with its kind; to be shown only in part.
    public var destination: Destination
    /// The attributes type that a push-to-start token starts; empty if it serves all types.
    public var attributesType: [UInt8]
    /// The device that the token belongs to.
    public var name: DeviceName
    /// When the token was registered, in milliseconds since 1970.
    public var registeredAtMilliseconds: Int64
    /// Whether the token is still owed the state that is sent on registration.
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
    /// The state of the start.
    public var state: StartState
    /// When the start entered this state, in milliseconds since 1970.
    public var sinceMilliseconds: Int64
    /// Why it failed; empty otherwise.
    public var reason: String
}

extension OwnerCore {
    func showActivity(_ origin: UInt64, _ key: Key) {
        guard let name = names[key.base], key.kind == .activity else {
            return refuseUnknown(origin, key)
        }
        answerAfterWrites(name.shard, origin, .activity(activity(name)))
    }

    /// The tokens and starts of a name's newest instance.
    func activity(_ name: Name) -> ActivityAnswer {
        ActivityAnswer(
            key: name.instanceKey, event: name.newest?.record.event,
            tokenCount: name.tokenCount,
            tokens: Array(views(name).prefix(ActivityAnswer.entriesMax)),
            starts: (starts[name]?.all ?? []).suffix(ActivityAnswer.entriesMax).map {
                ActivityStart($0)
            })
    }

    /// Quarantined tokens come first, since they are the likely reason for the query.
    private func views(_ name: Name) -> [ActivityToken] {
        let app = name.account.app
        var views = (quarantine.destinations(of: name)).prefix(ActivityAnswer.entriesMax).compactMap { destination in
            quarantine[destination].map { view(destination, $0.row, app) }
        }
        for start in (starts[name]?.all ?? []).suffix(ActivityAnswer.entriesMax) {
            views += deviceTable.tokens(of: start.name).map { token in
                ActivityToken(token, of: start.name)
            }
        }
        return views
            + name.tokens.prefix(ActivityAnswer.entriesMax).compactMap { token in
                tokens[token.destination].map { view(token.destination, $0, app) }
            }
    }

    func view(_ destination: Destination, _ entry: TokenEntry, _ app: UInt16) -> ActivityToken {
        ActivityToken(
            destination: destination, attributesType: [],
            name: DeviceName(app: app, user: entry.user, device: entry.device),
            registeredAtMilliseconds: entry.registeredAtMilliseconds, isBehind: entry.follower.isBehind, fault: nil)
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
