import Delivery

/// A registered update token.
final class TokenEntry {
    /// Fields that mostly refused tokens use, allocated on demand.
    private final class Rare {
        var disputedSequence: UInt64 = 0
        var doubt: TokenDoubt?
        var forestallsStart = false
    }

    let name: Name
    let follower: Follower
    /// When the token was last registered.
    var registeredAtMilliseconds: Int64
    /// When the token was first registered.
    let followsSinceMilliseconds: Int64
    /// The user and device as the caller named them; empty if not given.
    let user: [UInt8]
    let device: [UInt8]
    /// The producer that registered the token; empty after a take-over.
    let producer: [UInt8]
    private var rare: Rare?

    init(_ row: TokenRow, of name: Name, follower: Follower) {
        self.name = name
        self.follower = follower
        (registeredAtMilliseconds, followsSinceMilliseconds) = (
            row.registeredAtMilliseconds, row.registeredAtMilliseconds
        )
        (user, device, producer) = (row.user, row.device, row.producer)
    }

    /// The instance that the token follows. Only the followers of channels and starts have none.
    var instance: UInt32 { follower.instance! }

    var owner: TokenOwner { TokenOwner(name: name, instance: instance, user: user, device: device) }

    /// Whether APNs has accepted a push for the token.
    var wasServed: Bool { follower.registrant == 0 }

    func setServed(_ wasServed: Bool) { follower.registrant = wasServed ? 0 : StartTime.number(of: producer) }

    // MARK: What few tokens have

    /// The newest version when APNs first called the token dead as of a time before its registration; 0: it has not.
    var disputedSequence: UInt64 {
        get { rare?.disputedSequence ?? 0 }
        set { (newValue == 0 ? rare : madeRare())?.disputedSequence = newValue }
    }

    /// The earlier refusal, while the token is on trial.
    var doubt: TokenDoubt? {
        get { rare?.doubt }
        set {
            (newValue == nil ? rare : madeRare())?.doubt = newValue
            // All tokens of an app may be on trial at once, so those that pass give the memory back.
            if newValue == nil, disputedSequence == 0, !forestallsStart { rare = nil }
        }
    }

    /// Whether the token named its instance before a start of that could leave. This is not stored.
    var forestallsStart: Bool {
        get { rare?.forestallsStart ?? false }
        set { (newValue ? madeRare() : rare)?.forestallsStart = newValue }
    }

    private func madeRare() -> Rare {
        let made = rare ?? Rare()
        rare = made
        return made
    }
}

/// The device that a token of an instance belongs to: a new token of the same device replaces it.
struct TokenOwner: Hashable {
    var name: Name
    var instance: UInt32
    var user: [UInt8]
    var device: [UInt8]
}
