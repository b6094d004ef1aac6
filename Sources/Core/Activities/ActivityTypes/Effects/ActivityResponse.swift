package import CarillonDelivery
package import LiveActivity
package import Wire

/// The tokens that subscribe to an activity, and the devices on which it was started.
package struct ActivityResponse: Hashable, Sendable {
    /// The most tokens, and the most starts, in one response.
    package static let entriesMax = 100

    /// App and name with the newest instance.
    package var key: Key
    /// The newest event; nil before the first.
    package var event: EventKind?
    /// How many tokens subscribe to the newest instance.
    package var tokenCount: Int
    /// The quarantined tokens, the tokens of the devices in `starts`, and the subscribers of the newest instance.
    package var tokens: [ActivityToken]
    /// The devices on which it was to be started, oldest first.
    package var starts: [ActivityStart]
    /// Nil if the newest instance has had no start.
    package var funnel: StartFunnel?
    package var scheduled: [ScheduledStartView] = []
    package var scheduledCount: Int = 0
    package var timeline: TimelineView?
    /// When its scheduled end is due, in milliseconds since 1970.
    package var endsAt: Int64?

    package init(
        key: Key, event: EventKind? = nil, tokenCount: Int, tokens: [ActivityToken], starts: [ActivityStart],
        funnel: StartFunnel? = nil
    ) {
        self.key = key
        self.event = event
        self.tokenCount = tokenCount
        self.tokens = tokens
        self.starts = starts
        self.funnel = funnel
    }
}

/// A token and the device it belongs to.
package struct ActivityToken: Hashable, Sendable {
    /// The token with its kind; to be shown only in part.
    package var destination: Destination
    /// The attributes type that a push-to-start token starts; empty if it serves all types.
    package var attributesType: [UInt8]
    /// The device that the token belongs to.
    package var name: DeviceName
    /// When the token was registered, in milliseconds since 1970.
    package var registeredAtMilliseconds: Int64
    /// Whether the token has yet to get the state that is sent on registration.
    package var isBehind: Bool
    /// Why it is in quarantine; nil when it is in use.
    package var fault: TokenFault?
    /// Whether the token's device was started on a channel, and so needs no update token.
    package var isOnChannel: Bool = false

    package init(
        destination: Destination, attributesType: [UInt8], name: DeviceName, registeredAtMilliseconds: Int64,
        isBehind: Bool, fault: TokenFault? = nil, isOnChannel: Bool = false
    ) {
        self.destination = destination
        self.attributesType = attributesType
        self.name = name
        self.registeredAtMilliseconds = registeredAtMilliseconds
        self.isBehind = isBehind
        self.fault = fault
        self.isOnChannel = isOnChannel
    }
}

/// The start of an activity on a device.
package struct ActivityStart: Hashable, Sendable {
    /// The device.
    package var name: DeviceName
    /// Which instance.
    package var instance: UInt32
    /// The state of the start.
    package var state: StartState
    /// When the start entered this state, in milliseconds since 1970.
    package var sinceMilliseconds: Int64
    /// Why it failed; empty otherwise.
    package var reason: String
    package var card: CardReason?

    package init(name: DeviceName, instance: UInt32, state: StartState, sinceMilliseconds: Int64, reason: String) {
        self.name = name
        self.instance = instance
        self.state = state
        self.sinceMilliseconds = sinceMilliseconds
        self.reason = reason
    }
}
