import Delivery

/// A registered update token.
final class TokenEntry {
    let name: Name
    let follower: Follower
    let instance: UInt32
    /// When the token was last registered.
    var registeredAtMilliseconds: Int64
    /// When the token was first registered.
    let followsSinceMilliseconds: Int64
    /// The newest version when APNs first called the token dead as of a time before its registration; 0: it has not.
    var disputedSequence: UInt64 = 0
    /// The user and device as the caller named them; empty if not given.
    let user: [UInt8]
    let device: [UInt8]
    /// The producer that registered the token; empty after a take-over.
    let producer: [UInt8]
    /// The earlier refusal, while the token is on trial.
    var doubt: TokenDoubt?

    init(_ row: TokenRow, of name: Name, follower: Follower) {
        self.name = name
        self.follower = follower
        instance = row.instance
        (registeredAtMilliseconds, followsSinceMilliseconds) = (
            row.registeredAtMilliseconds, row.registeredAtMilliseconds
        )
        (user, device, producer) = (row.user, row.device, row.producer)
    }

    var owner: TokenOwner { TokenOwner(name: name, instance: instance, user: user, device: device) }

    /// Whether APNs has accepted a push for the token.
    var wasServed: Bool { follower.registrant == 0 }

    func setServed(_ wasServed: Bool) { follower.registrant = wasServed ? 0 : StartTime.number(of: producer) }
}

/// The device that a token of an instance belongs to: a new token of the same device replaces it.
struct TokenOwner: Hashable {
    var name: Name
    var instance: UInt32
    var user: [UInt8]
    var device: [UInt8]
}
