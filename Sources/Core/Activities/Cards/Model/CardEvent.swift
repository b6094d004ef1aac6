import CarillonActivityTypes
import Wire

/// Everything that can change a `CardRecord`.
enum CardEvent: Equatable {
    // The rules have decided about a phone without a card.

    /// The device gets a first start.
    case chosen
    /// No start can be sent.
    case blocked(StartFailure)
    /// The app has started the card itself. The `Card` lets it be renewed.
    case adopted(Card?)
    /// The device inherits the record that its phone had under a former user or device ID.
    case inherited(CardRecord, keepsCard: Bool)

    // A start is under way.

    /// The start is handed to a lane. A card with generation 0 is not tracked.
    case offered(Card, StartPurpose)
    /// The lane has reported on it. With `subscribes`, no update token will follow.
    case answered(StartAnswer, StartPurpose, subscribes: Bool)
    /// No report will come, as after a crash.
    case answerLost
    case fallbackSent

    // Evidence that the card is on the phone arrives, or is overdue.

    /// The app has registered an update token. `isCertain` means that it is known to be for this instance.
    case tokenRegistered(generation: UInt16?, isCertain: Bool)
    /// The token of a card that replaces another has come.
    case successorRegistered(generation: UInt16?)
    /// Carillon has subscribed a device that has no update tokens.
    case subscribed
    case listedRunning(hasToken: Bool)
    case tokenOverdue

    // The card leaves the phone.

    /// The app has reported the end together with the removal of its token.
    case reportedClosed(ActivityEnd)
    /// The phone's list shows the end. With `endsToken`, a newer card is still to be taken away.
    case listedClosed(ActivityEnd, endsToken: Bool)
    case withdrawn(endsToken: Bool)
    /// The start went to an iPhone's FCM token, so it counts as never sent.
    case misdirected
    /// A full phone has listed its cards without this one.
    case dropped
    /// The card is ended to make room on a full phone for its next generation.
    case endedForSuccessor
    /// The registry shows a sign-out since the start.
    case signedOut
    /// A sign-out has ended the card's token.
    case tokenSignedOut
    case revoked(CardPhase.Revocation)
    case restarted
    /// The phone has a new user or device ID, whose record has inherited this one.
    case movedAway
    case erased

    /// The card's times are far in the future, because they came from a clock that was ahead.
    case clockCorrected
}

/// What became of a start in its lane.
enum StartAnswer: Equatable {
    case accepted
    /// The response was lost.
    case unknown
    case refused(reason: String)
    /// The start expired before it could be sent.
    case expired(reason: String)
    /// The lane returned it unsent, so the `former` card stays valid. Without a `reason`, it is offered again.
    case givenBack(former: Card?, reason: String?)
}

/// What has to be done after an event. `CardEditor` does it in this order.
struct CardEffects: OptionSet, Hashable {
    var rawValue: UInt16

    /// Takes the device's start back from its lane.
    static let recallStart: CardEffects = CardEffects(rawValue: 1 << 0)
    /// Takes the card off the screen, if it has a token.
    static let endToken: CardEffects = CardEffects(rawValue: 1 << 1)
    /// Removes the subscriber that a start has added, without telling the phone.
    static let unsubscribe: CardEffects = CardEffects(rawValue: 1 << 2)
    /// Stores the phase and the marks.
    static let store: CardEffects = CardEffects(rawValue: 1 << 3)
    /// Stores the card as well, and schedules its renewal.
    static let storeCard: CardEffects = CardEffects(rawValue: 1 << 4)
    /// Ends the token of a retired card, once the new start's record is committed.
    static let endRetiredToken: CardEffects = CardEffects(rawValue: 1 << 5)
    /// Begins the wait that ends with `CardEvent.tokenOverdue`.
    static let awaitToken: CardEffects = CardEffects(rawValue: 1 << 6)
    /// Has the rules decide again.
    static let review: CardEffects = CardEffects(rawValue: 1 << 7)
    /// Writes the record's page without waiting for further changes.
    static let flush: CardEffects = CardEffects(rawValue: 1 << 8)
    static let reportDismissal: CardEffects = CardEffects(rawValue: 1 << 9)

    // These two are left to `StartSender`, which knows the start.

    /// The first start has failed, so its alert may become a fallback.
    static let considerFallback: CardEffects = CardEffects(rawValue: 1 << 10)
    /// The phone may have joined the channel after a broadcast that its start did not include.
    static let checkBroadcast: CardEffects = CardEffects(rawValue: 1 << 11)

    func when(_ condition: Bool) -> CardEffects { condition ? self : [] }
}
