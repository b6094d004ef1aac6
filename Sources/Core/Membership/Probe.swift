import Wire

/// The probe of the current interval.
struct Probe: Hashable, Sendable {
    var sequence: UInt32
    var node: NodeID
    /// The incarnation to suspect if the probe fails.
    var incarnation: Incarnation
    /// When indirect probes start, in milliseconds since boot; nil once they have.
    var askDeadline: Int64?
    /// When the interval is over.
    var end: Int64
    /// The members that were asked to probe indirectly.
    var relays: [NodeID] = []
    /// The relays that sent a nack: they are reachable but got no response from the target.
    var nacks: [NodeID] = []
    var hasResponse = false

    /// When its next step is due.
    var deadline: Int64 { hasResponse ? end : askDeadline ?? end }
}

/// A ping sent on behalf of another member.
struct Relay: Hashable, Sendable {
    var sequence: UInt32
    /// The target of the ping.
    var node: NodeID
    /// The member that asked for the ping.
    var origin: NodeID
    var originSequence: UInt32
    /// When `nack` is due; nil when it was sent.
    var nackDeadline: Int64?
    /// When the relay expires.
    var end: Int64
}

/// A sent ping, kept to measure the round-trip time.
struct SentPing: Hashable, Sendable {
    var sequence: UInt32
    var node: NodeID
    var bootMilliseconds: Int64
}

/// Records when a refusal was logged, to limit repeats.
struct ToldRefusal: Hashable, Sendable {
    var sender: NodeID
    var reason: RefusalReason
    var bootMilliseconds: Int64
}
