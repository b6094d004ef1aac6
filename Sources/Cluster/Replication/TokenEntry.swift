import Delivery

/// A registered token.
struct TokenEntry: Sendable {
    var slot: Int
    /// The instance of the token's `AudienceGroup`.
    var instance: UInt32
    var position: Int
    /// When the token was last registered.
    var registeredAtMilliseconds: Int64
    /// When the token was first registered. Records released earlier go to it without their alert.
    var followsSinceMilliseconds: Int64
    /// The newest version when APNs first called the token dead as of a time before its registration; 0: it has not.
    var disputedSequence: UInt64 = 0
    /// The user and device as the caller named them; empty if not given.
    var user: [UInt8] = []
    var device: [UInt8] = []
    /// The producer that registered the token; empty after a take-over.
    var producer: [UInt8] = []
    /// Whether the token has not had the state since it was registered.
    var isBehind: Bool
    /// Whether APNs has accepted a push for the token.
    var wasServed = false
    /// The earlier refusal, while the token is on trial.
    var doubt: TokenDoubt?
}

/// The device that a token of an instance belongs to: a new token of the same device replaces it.
struct TokenOwner: Hashable, Sendable {
    var slot: Int
    var instance: UInt32
    var user: [UInt8]
    var device: [UInt8]
}

/// A version that is on its way to a token only because the token registered.
struct Newcomer: Hashable, Sendable {
    var destination: Destination
    var slot: Int
    var sequence: UInt64
}
