/// The latest start of an activity on one device. Times are in milliseconds since 1970.
///
/// A *generation* numbers the starts that one device has had for one instance, and the cards that they create.
struct Card: Hashable, Sendable {
    /// What has been decided about the card since its start.
    enum Fate {
        case unchanged
        /// The card is gone from the phone, or must be removed.
        case withdrawn
        /// The card will be replaced, and may stay on the screen until then.
        case restarted
    }

    /// `EventID.mark` of the start request that holds the attributes.
    var request: UInt64 = 0
    var sentAt: Int64 = 0
    /// When APNs stops trying to deliver the start.
    var expiresAt: Int64 = 0
    /// 0 for a card that the app started itself.
    var generation: UInt16 = 0
    /// The highest generation that is taken to have reached the phone. Cards of lower generations have been replaced.
    var confirmed: UInt16 = 0
    /// How many starts the current renewal has sent; 0 if none is in progress.
    var attempts: UInt8 = 0
    var isOnChannel: Bool = false
    /// Whether its channel is the one without alerts.
    var isMuted: Bool = false
    /// The lowest generation that is not retired. The phone's reports about lower ones are ignored.
    var floor: UInt16 = 0
    /// How many times in a row a lost start has been repeated.
    var repeats: UInt8 = 0
    /// Whether an older card stays until this one has its token, outside of a renewal.
    var hasPredecessor: Bool = false
    var fate: Fate = .unchanged

    var isRetired: Bool { fate != .unchanged }
    var isRenewing: Bool { attempts > 0 }
    var isReplacing: Bool { isRenewing || hasPredecessor }
    /// Whether the phone has shown that it has this generation, or else the one that it replaces.
    var wasSeen: Bool { confirmed == generation || hasPredecessor && attempts == 0 && repeats == 0 }

    /// Whether a pushed card of this generation has been retired.
    func hasRetired(_ other: UInt16) -> Bool { other > 0 && other < floor }

    /// Returns the card with its own generation and all lower ones retired.
    func retired(as new: Fate) -> Card {
        var card: Card = self
        (card.fate, card.floor, card.repeats) = (new, min(generation, .max - 1) + 1, 0)
        (card.hasPredecessor, card.attempts) = (isReplacing, 0)
        return card
    }

    /// Returns this new card with the floor, confirmation and counters that it carries over from `former`.
    func following(_ former: Card?, for purpose: StartPurpose) -> Card {
        var card: Card = self
        guard let former, purpose != .first else {
            // Generations that the record has not sent are those of an earlier activity of this name.
            let skipsGenerations: Bool = Int(generation) > Int(former?.generation ?? 0) + 1
            card.floor = skipsGenerations || former?.floor ?? 0 > 0 ? generation : 0
            return card
        }
        (card.floor, card.confirmed) = (former.floor, former.isReplacing ? former.confirmed : former.generation)
        if case .renewal(let attempt) = purpose { card.attempts = attempt } else { card.hasPredecessor = true }
        if purpose == .repeated {
            (card.repeats, card.attempts) = (min(former.repeats, .max - 1) + 1, min(former.attempts, 1))
        }
        return card
    }

    /// Returns the card after the phone has listed it. A predecessor stays until the new card's token arrives.
    func listed() -> Card {
        var card: Card = self
        (card.hasPredecessor, card.attempts, card.repeats) = (isReplacing, 0, 0)
        if isOnChannel || !isReplacing { card.confirm(generation) }
        return card
    }

    func redated(to time: Int64) -> Card {
        var card: Card = self
        (card.sentAt, card.expiresAt) = (time, time + max(0, expiresAt - sentAt))
        return card
    }

    /// Notes that the card of a generation has reached the phone.
    mutating func confirm(_ arrived: UInt16) {
        confirmed = max(confirmed, min(arrived, generation))
        if confirmed == generation { (attempts, hasPredecessor) = (0, false) }
    }
}
