import CarillonActivityTypes
import CarillonCards

// The pure part of a registration. `RegistrationPlanner` collects the facts, and `TokenEditor` applies the decisions.
// A fact that costs a lookup is an autoclosure, so that it is found only where it decides something.

/// Decides whether a registration adds a token, and what that token is to its device. It is pure.
enum RegistrationRules {
    enum Decision: Equatable {
        /// The instance has the token already.
        case renew
        /// The request succeeds, but the token stays as it is.
        case ignore
        case add
    }

    /// `heldInstance` is the instance of this activity in which the token is in use. `isUnowned` means that a phone
    /// names a token that the backend has registered without user and device.
    static func decide(
        placement: TokenPlacement, heldInstance: UInt32?, isUnowned: Bool, isBeingEnded: @autoclosure () -> Bool
    ) -> Decision {
        if heldInstance == placement.instance, placement != .end { return .renew }
        // A phone may not move a token that is not its own, and a replaced card that is being ended must not return.
        return isUnowned || isBeingEnded() ? .ignore : .add
    }

    /// The role of a token that joins an instance, and whether it may be older than its device's current token.
    /// `roleByCard` is what the record of the device's card says.
    static func rank(
        roleByCard: TokenRole, namesGeneration: Bool, isGivenUp: @autoclosure () -> Bool,
        mayBeLate: @autoclosure () -> Bool
    ) -> (role: TokenRole, mayBeLate: Bool) {
        // A `generation` proves that a token is the successor's. Without one, that is only assumed.
        let isProvenSuccessor: Bool = roleByCard == .successor && namesGeneration
        guard !isProvenSuccessor, isGivenUp() else { return (roleByCard, mayBeLate()) }
        return (roleByCard == .outdated ? .outdated : .givenUp, true)
    }
}

/// Decides what a new token does to the other tokens of its device. It is pure.
struct DisplacementRules {
    /// The card that the new token's card has renewed, and that is to be ended.
    enum RenewedCard: Equatable {
        case nothing
        /// The record of the device's card names it.
        case recorded
        /// It is taken to be the card of the device's latest token in the instance.
        case latest
    }

    /// The steps are applied in the order of these fields.
    struct Decision: Equatable {
        let ends: RenewedCard
        /// Whether the device's previous tokens for the instance are dropped without an end.
        let dropsPrevious: Bool
        /// Whether the device's oldest tokens with a `run` make room, since those may stand side by side.
        let limitsTokens: Bool
    }

    var role: TokenRole
    var mayBeLate: Bool
    var isOfEarlierInstance: Bool
    var generation: UInt16?
    var namesDevice: Bool
    var namesRun: Bool

    func decide() -> Decision {
        // An outdated token comes only to be sent an end, and an unnamed device has no other tokens that are known.
        let displaces: Bool = role != .outdated && namesDevice
        return Decision(ends: renewedCard, dropsPrevious: displaces && !mayBeLate, limitsTokens: displaces && namesRun)
    }

    /// An earlier instance keeps no record of its cards, so there any token with a generation may be a renewal's.
    /// Dropping the old one would leave its card running.
    private var renewedCard: RenewedCard {
        guard role != .successor else { return .recorded }
        let wasPushed: Bool = (generation ?? 0) > 0
        let mayBeLateRenewal: Bool = role == .ordinary && isOfEarlierInstance && wasPushed
        return mayBeLateRenewal && namesDevice ? .latest : .nothing
    }
}

/// Decides what becomes of a token that is registered again for its instance. It is pure.
struct KnownTokenRules {
    enum Decision: Equatable {
        /// Only its row is written again.
        case store
        /// It joins anew, and so is sent the newest state or the end again.
        case rejoin
        /// It joins anew under this name. A token is stored under its latest name, so that a sign-out finds it.
        case rename(to: DeviceName)
        /// Like `rename`, but the card passes from one user to another.
        case transfer(to: DeviceName)
        /// Its card is outdated under the new name, and is ended.
        case end
    }

    var storedName: DeviceName
    /// The name that the registration asks for.
    var name: DeviceName
    /// Whether `storedName` has an earlier device ID of the same phone.
    var hasFormerID: Bool
    /// Whether the token was sent its instance's end. The registration shows that the phone still has the card, as
    /// APNs stores only one push for an offline phone.
    var lacksEnd: Bool
    /// Whether the token moves between the app's two APNs environments.
    var changesHost: Bool

    func decide(isOutdated: @autoclosure () -> Bool, nameHasToken: @autoclosure () -> Bool) -> Decision {
        let changesHands: Bool = !storedName.user.isEmpty && storedName.user != name.user
        if hasFormerID || changesHands, isOutdated() { return .end }
        // If the new name already has a token, as for a card started under a new device ID, that token is not replaced.
        let isSamePerson: Bool = hasFormerID || storedName.user == name.user
        let keepsName: Bool = name == storedName || isSamePerson && nameHasToken()
        guard keepsName else { return changesHands ? .transfer(to: name) : .rename(to: name) }
        return lacksEnd || changesHost ? .rejoin : .store
    }
}
