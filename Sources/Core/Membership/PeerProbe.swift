import Wire

/// The failure-detection probe of one peer: a direct ping, then indirect pings through other members if needed.
struct PeerProbe: Hashable, Sendable {
    var sequence: UInt32
    var node: NodeID
    /// The incarnation to suspect if the probe fails.
    var incarnation: Incarnation
    /// When indirect probes start, in milliseconds since boot; nil once they have.
    var askDeadline: Int64?
    /// When the probe ends, in milliseconds since boot. Without a response by then, the peer becomes suspect.
    var end: Int64
    /// The members that were asked to probe indirectly.
    var relays: [NodeID] = []
    /// The relays that sent a nack: they are reachable but got no response from the target.
    var nacks: [NodeID] = []
    var hasResponse = false

    /// When the probe's next step is due: starting the indirect pings, or ending.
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
    /// When to send `origin` a nack if the target has not responded, in milliseconds since boot; nil once it is sent.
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
