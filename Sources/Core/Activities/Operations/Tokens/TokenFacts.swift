import CarillonActivityTypes
import CarillonCards

/// Which card an update token is of, as far as its registration or its row says.
struct CardID: Equatable {
    var run: UInt64?
    var instance: UInt32?
    var generation: UInt16?

    /// Whether the generation shows that a push has started the card, and not the app.
    var isPushed: Bool { (generation ?? 0) > 0 }
}

/// Where an activity has a token already.
struct HeldCard: Equatable {
    /// `TokenPlacement.noInstance` unless the token has joined one.
    var instance: UInt32
    var run: UInt64?
    var awaitsRun: Bool = false
}

/// A start of an earlier instance that may have created a token's card.
struct EarlierStart: Equatable {
    /// Nil if the activity was erased since.
    var instance: UInt32?
    var run: UInt64?
    /// Whether the token has come before, so that its card has been ended.
    var hasHadToken: Bool = false
}

/// What `TokenRules` asks about one token. Most answers cost a lookup, and most tokens need few.
protocol TokenFacts {
    // The activity.
    var hasActivity: Bool { get }
    var hasEvent: Bool { get }
    var newestInstance: UInt32 { get }
    var runs: KnownRuns { get }
    /// Whether the newest instance has an event, and no end, not even a scheduled one.
    var isOpen: Bool { get }
    /// Whether the newest instance's end is due.
    var isOver: Bool { get }
    /// An earlier instance whose end is still being delivered.
    var endingInstance: UInt32? { get }
    /// Whether a card that the app starts now is kept for the next run.
    var awaitsNextRun: Bool { get }
    func takesTokens(of instance: UInt32) -> Bool

    // The token.
    var held: HeldCard? { get }
    /// Whether a phone asks whose JWT lacks the activity.
    var isOutsideClaim: Bool { get }
    var namesDevice: Bool { get }
    /// Whether the device has given the token up for another one, which it still has.
    func isGivenUp(in instance: UInt32) -> Bool

    // What was sent to its device.
    var earlierStart: EarlierStart? { get }
    /// Whether the newest instance has an audience that lacks the phone of `earlierStart`.
    var isOutsideAudience: Bool { get }
    /// Whether the newest instance has sent the device a start, and still lacks that card's token.
    var awaitsToken: Bool { get }
    /// Whether the latest run has started a card on the device that has not been taken away.
    var hasCurrentCard: Bool { get }
    /// Whether the newest instance has sent the device more than one start.
    var isRestarted: Bool { get }
    /// What the record of the device's card says about the token.
    func role(in instance: UInt32) -> TokenRole
    /// The card of the device's latest token in an instance.
    func latestCard(in instance: UInt32) -> CardID?
}
