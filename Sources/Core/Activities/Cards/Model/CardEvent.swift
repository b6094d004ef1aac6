import CarillonActivityTypes
import Wire

/// Everything that can change a `CardRecord`.
enum CardEvent: Equatable {
    // The rules have decided about a phone without a card.

    /// The device gets a first start.
    case chosen
    /// No start can be sent.
    case blocked(StartFailure)
    /// The app has started the card itself. The `Card`, if there is one, is tracked so that it can be renewed.
    case adopted(Card?)
    /// The same for a card that only the phone's list tells of, and that follows one of the activity's channels.
    case adoptedOnChannel(Card?)
    /// The device inherits the record that its phone had under a former user or device ID.
    case inherited(CardRecord, keepsCard: Bool)

    // A start is under way.

    /// The start is handed to a lane. The record keeps the `Card` only if the app identifies its cards, that is, if its
    /// generation is above 0.
    case offered(Card, StartPurpose)
    /// The start that was just offered subscribes its card to this automatic channel.
    case labeled(ChannelLabel)
    /// The lane has reported on the start. `subscribes` means that the start itself subscribes the device, as on
    /// Android, so no update token will follow.
    case answered(StartAnswer, StartPurpose, subscribes: Bool)
    /// APNs has put off the first start, and its lane will give it back instead of retrying it.
    case parked
    /// The lane's report on the start will never come, as after a crash.
    case answerLost
    case fallbackSent

    // Evidence that the card is on the phone arrives, or is overdue.

    /// The app has registered an update token. `isCertain` means that it is known to be for this instance.
    case tokenRegistered(generation: UInt16?, isCertain: Bool)
    /// The app has registered the update token of a card that replaces another.
    case successorRegistered(generation: UInt16?)
    /// Carillon has subscribed an Android device, which has no update tokens, to the activity's events.
    case subscribed
    case listedRunning(hasToken: Bool)
    case tokenOverdue
    /// APNs has called the card's update token dead, which it also does after a swipe.
    case tokenDied

    // The card leaves the phone.

    /// The app has removed the card's update token, and said that the card was ended or dismissed.
    case reportedClosed(ActivityEnd)
    /// The phone's list shows that the card was closed. `endsToken` means that the closed card is an older generation,
    /// so the newest one must be sent an end too.
    case listedClosed(ActivityEnd, endsToken: Bool)
    case withdrawn(endsToken: Bool)
    /// The start went to an iPhone's FCM token, so it counts as never sent.
    case misdirected
    /// A phone that shows as many cards as it can has listed them without this one, so it has dropped the start.
    case dropped
    /// The card is ended to make room on a full phone for its next generation.
    case endedForSuccessor
    /// The device registry shows that the device or its user has signed out since the start.
    case signedOut
    /// The card's update token was removed because its user has signed out.
    case tokenSignedOut
    case revoked(CardPhase.Revocation)
    case restarted
    /// The phone has a new user or device ID, whose record has inherited this one.
    case movedAway
    /// The phone has been sent this generation under its next user or device ID.
    case heirStarted(generation: UInt16)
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
    /// The lane returned the start unsent, so the `former` card stays valid. With a `reason` the start has failed;
    /// without one it is offered again.
    case givenBack(former: Card?, reason: String?)
}

/// What has to be done after a `CardEvent` was applied to a `CardRecord`. `CardEditor` does it in this order.
struct CardEffects: OptionSet, Hashable {
    var rawValue: UInt16

    /// Takes the device's start back from its lane.
    static let recallStart = CardEffects(rawValue: 1 << 0)
    /// Sends an end to the card's update token, if it has one, which takes the card off the screen.
    static let endToken = CardEffects(rawValue: 1 << 1)
    /// Removes the subscriber that a start has added, without telling the phone.
    static let unsubscribe = CardEffects(rawValue: 1 << 2)
    /// Stores the record's `CardPhase` and `CardMarks`.
    static let store = CardEffects(rawValue: 1 << 3)
    /// Stores the record's `Card`, and schedules its renewal.
    static let storeCard = CardEffects(rawValue: 1 << 4)
    /// Sends an end to the update token of the device's previous card, once the new start's record is committed.
    static let endRetiredToken = CardEffects(rawValue: 1 << 5)
    /// Begins the wait that ends with `CardEvent.tokenOverdue`.
    static let awaitToken = CardEffects(rawValue: 1 << 6)
    /// Runs `CardRules` again for the record.
    static let review = CardEffects(rawValue: 1 << 7)
    /// Writes the stored page that holds the `CardRecord` at once, instead of waiting to batch further changes.
    static let flush = CardEffects(rawValue: 1 << 8)
    static let reportDismissal = CardEffects(rawValue: 1 << 9)

    /// The first start has failed, so its alert may be sent as an ordinary notification instead. `StartReportHandler`
    /// does that instead of `CardEditor`, because it needs the start.
    static let considerFallback = CardEffects(rawValue: 1 << 10)

    func when(_ condition: Bool) -> CardEffects { condition ? self : [] }
}
