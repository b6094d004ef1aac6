package import CarillonDelivery
package import CarillonPrimitives
package import LiveActivity
package import Wire

/// The tokens that subscribe to an activity, and the devices on which it was started.
package struct ActivityResponse: Hashable, Sendable {
    /// The most entries in `tokens`, and the most in `starts`.
    package static let entriesMax = 100

    /// The activity's key, with its newest instance.
    package var key: Key
    /// Whether the newest event is a start, an update or an end; nil before the first event.
    package var event: EventKind?
    /// How many tokens subscribe to the newest instance.
    package var tokenCount: Int
    /// The quarantined tokens, the tokens of the devices in `starts`, and the newest instance's update tokens, in that
    /// order and at most `entriesMax` in all.
    package var tokens: [ActivityToken]
    /// The state of the activity's start on each of its last `entriesMax` devices, oldest first.
    package var starts: [ActivityStart]
    /// How many devices the newest instance's starts have reached, step by step. Nil if it has had no start.
    package var funnel: StartFunnel?
    package var scheduled: [ScheduledStartView] = []
    package var scheduledCount: Int = 0
    package var timeline: TimelineView?
    /// When its scheduled end is due.
    package var endsAt: WallTime?
    package var isCancelled: Bool = false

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
    /// The token and its kind. Output must show only a part of the token.
    package var destination: Destination
    /// The attributes type that a push-to-start token starts; empty if it serves all types.
    package var attributesType: [UInt8]
    /// The device that the token belongs to.
    package var name: DeviceName
    /// When the token was registered.
    package var registeredAtMilliseconds: WallTime
    /// Whether the token has yet to get the state that is sent on registration.
    package var isBehind: Bool
    /// Why the token is in quarantine; nil while it is in use.
    package var fault: TokenFault?
    /// Whether the token's device was started on a channel, and so needs no update token.
    package var isOnChannel: Bool = false
    /// Whether the update token joined its instance after the end.
    package var isLate: Bool = false
    /// Whether the update token's card was started after the end, and waits for the next run.
    package var awaitsNextRun: Bool = false
    /// Until when the update token waits for the `run` that it names.
    package var awaitsRunUntil: WallTime?

    package init(
        destination: Destination, attributesType: [UInt8], name: DeviceName, registeredAtMilliseconds: WallTime,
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
    package var name: DeviceName
    /// The instance of the activity that the start is for.
    package var instance: UInt32
    package var state: StartState
    /// When the start entered this state.
    package var sinceMilliseconds: WallTime
    /// Why the start failed; empty if it has not.
    package var reason: String
    package var card: CardReason?

    package init(name: DeviceName, instance: UInt32, state: StartState, sinceMilliseconds: WallTime, reason: String) {
        self.name = name
        self.instance = instance
        self.state = state
        self.sinceMilliseconds = sinceMilliseconds
        self.reason = reason
    }
}
