import CarillonPrimitives
import Wire

/// The failure-detection probe of one peer: a direct ping, then indirect pings through other members if needed.
struct PeerProbe: Hashable, Sendable {
    var sequence: UInt32
    var node: NodeID
    /// The incarnation to suspect if the probe fails.
    var incarnation: Incarnation
    /// When indirect probes start; nil once they have.
    var askDeadline: BootTime?
    /// When the probe ends. Without a response by then, the peer becomes suspect.
    var end: BootTime
    /// The members that were asked to probe indirectly.
    var relays: [NodeID] = []
    /// The relays that sent a nack: they are reachable but got no response from the target.
    var nacks: [NodeID] = []
    var hasResponse = false

    /// When the probe's next step is due: starting the indirect pings, or ending.
    var deadline: BootTime { hasResponse ? end : askDeadline ?? end }
}

/// A ping sent on behalf of another member.
struct Relay: Hashable, Sendable {
    var sequence: UInt32
    /// The target of the ping.
    var node: NodeID
    /// The member that asked for the ping.
    var origin: NodeID
    var originSequence: UInt32
    /// When to send `origin` a nack if the target has not responded; nil once it is sent.
    var nackDeadline: BootTime?
    /// When the relay expires.
    var end: BootTime
}

/// A sent ping, kept to measure the round-trip time.
struct SentPing: Hashable, Sendable {
    var sequence: UInt32
    var node: NodeID
    var bootMilliseconds: BootTime
}

/// Records when a refusal was logged, to limit repeats.
struct ToldRefusal: Hashable, Sendable {
    var sender: NodeID
    var reason: RefusalReason
    var bootMilliseconds: BootTime
}
