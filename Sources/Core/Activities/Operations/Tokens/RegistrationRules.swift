import CarillonActivityTypes

// The pure part of a registration. `RegistrationPlanner` collects the facts, and `TokenEditor` applies the decisions.
// A fact that costs a lookup is an autoclosure, so that it is found only where it decides something.

/// Decides whether a registration adds a token. It is pure.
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
    /// Whether the token, which now names its run, was still to get an event of the run before.
    var awaitsOtherRun: Bool = false

    func decide(isOutdated: @autoclosure () -> Bool, nameHasToken: @autoclosure () -> Bool) -> Decision {
        let changesHands: Bool = !storedName.user.isEmpty && storedName.user != name.user
        if hasFormerID || changesHands, isOutdated() { return .end }
        // If the new name already has a token, as for a card started under a new device ID, that token is not replaced.
        let isSamePerson: Bool = hasFormerID || storedName.user == name.user
        let keepsName: Bool = name == storedName || isSamePerson && nameHasToken()
        guard keepsName else { return changesHands ? .transfer(to: name) : .rename(to: name) }
        return lacksEnd || changesHost || awaitsOtherRun ? .rejoin : .store
    }
}
