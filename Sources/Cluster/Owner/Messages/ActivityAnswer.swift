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
