import CarillonPrimitives

/// The latest start of an activity on one device.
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

    /// The circumstances of a start. Raw values are on disk, except that `predecessor` has its own field there.
    struct Notes: OptionSet, Hashable {
        let rawValue: UInt8

        static let predecessor = Notes(rawValue: 1)
        /// A start with `fallback` went without its alert, as to a late follower.
        static let quiet = Notes(rawValue: 8)
        /// The start was for a guest who had just returned from a sign-out.
        static let afterSignOut = Notes(rawValue: 16)
        /// The phone has listed this successor, which only its update token can confirm.
        static let listed = Notes(rawValue: 32)
        /// The card's update token was signed out, has passed to another user or has died, at the record's time.
        static let tokenLeft = Notes(rawValue: 64)
    }

    /// The precision of `predecessorAge`, in milliseconds.
    static let predecessorAgeUnit: Int64 = 1_000

    /// The hash of the start's event ID (`EventID.mark`). It identifies the `StartRequest` that has the card's
    /// attributes.
    var request: UInt64 = 0
    var sentAt: WallTime = .zero
    /// When APNs stops trying to deliver the start; 0 for a renewal that it has certainly not taken.
    var expiresAt: WallTime = .zero
    /// Numbers the starts that the device has had for this instance, from 1. It is 0 if the app started the card
    /// itself.
    var generation: UInt16 = 0
    /// The highest generation that is taken to have reached the phone. Cards of lower generations have been replaced.
    var confirmed: UInt16 = 0
    /// How many starts the current renewal has sent; 0 if none is in progress.
    var attempts: UInt8 = 0
    var isOnChannel: Bool = false
    /// Whether the card is on the activity's muted channel, which gets events without their alerts.
    var isMuted: Bool = false
    /// How many generations back the card lies that this one is to replace; 0 if that is not known.
    var predecessorDistance: UInt8 = 0
    /// How many seconds before this one that card was sent. It runs on if a full phone drops this one.
    var predecessorAge: UInt16 = 0
    /// The lowest generation that is still valid. Lower ones are *retired*, and the phone's reports about them are
    /// ignored.
    var floor: UInt16 = 0
    /// How many times in a row a lost start has been repeated.
    var repeats: UInt8 = 0
    /// Whether an older card stays on the phone until this one's update token arrives. A renewal uses `attempts`
    /// instead.
    var hasPredecessor: Bool {
        get { notes.contains(.predecessor) }
        set { notes = newValue ? notes.union(.predecessor) : notes.subtracting(.predecessor) }
    }
    var fate: Fate = .unchanged
    var notes: Notes = []

    var hadAlert: Bool { generation == 1 && !notes.contains(.quiet) }
    var isRetired: Bool { fate != .unchanged }
    /// False if the app started the card, or if it only records a producer's end and the generations of a former name.
    var wasSent: Bool { generation > 0 && request != 0 }
    var isRenewing: Bool { attempts > 0 }
    var isUndeliveredRenewal: Bool { isRenewing && expiresAt == .zero }
    var isReplacing: Bool { isRenewing || hasPredecessor }
    /// Whether the start is sent again unless the phone confirms it.
    var isRetried: Bool { isRenewing || repeats > 0 }
    /// A renewal on a channel counts no attempts once APNs has accepted it.
    var mayBeRenewal: Bool { isRenewing || isOnChannel }
    var isStartedByApp: Bool { generation == 0 }
    var isConfirmed: Bool { confirmed == generation }
    var isFirstOrItsRepeat: Bool { generation <= UInt16(repeats) + 1 }
    /// When APNs gives up on a first start that nothing has confirmed. Nil if no token will show that it has arrived.
    var unconfirmedUntil: WallTime? {
        guard generation == 1, !isConfirmed, !isOnChannel, !isRetired, expiresAt > sentAt else { return nil }
        // An online phone needs time to register its token, however soon the start expires.
        return max(expiresAt, sentAt + Tolerance.lateArrival)
    }
    var hasGenerationsLeft: Bool { generation < .max - 1 }
    /// Whether updates go to the card's predecessor until its own update token arrives.
    var awaitsOwnToken: Bool { isReplacing && !isOnChannel }
    /// Whether this generation is confirmed to have reached the phone, or is the first attempt to replace an earlier
    /// card outside of a renewal.
    var wasSeen: Bool { isConfirmed || hasPredecessor && !isRetried }

    var predecessor: (generation: Int, sentAt: WallTime)? {
        guard predecessorDistance > 0 else { return nil }
        return (Int(generation) - Int(predecessorDistance), sentAt - Int64(predecessorAge) * Self.predecessorAgeUnit)
    }

    /// When iOS has surely ended the card of a start that found the phone online.
    static func latestEnd(ifSentAt time: WallTime) -> WallTime { time + Tolerance.lifetime + Tolerance.lateArrival }

    /// Whether generation `other` is below `floor`, and so no longer valid. Never true for 0, a card that the app
    /// started.
    func hasRetired(_ other: UInt16) -> Bool { other > 0 && other < floor }

    /// Whether a later card than that of generation `other` has reached the phone. Never true for 0 either.
    func hasReplaced(_ other: UInt16) -> Bool { other > 0 && other < confirmed }

    /// Returns the card with its own generation and all lower ones retired.
    func retired(as new: Fate) -> Card {
        var card: Card = self
        card.fate = new
        card.floor = min(generation, .max - 1) + 1
        card.repeats = 0
        card.hasPredecessor = isReplacing
        card.attempts = 0
        return card
    }

    /// Returns this new card with `floor`, `confirmed` and the counters carried over from `former`, the device's
    /// previous card.
    func following(_ former: Card?, for purpose: StartPurpose) -> Card {
        guard let former, purpose != .first else { return beginning(after: former ?? Card()) }
        var card: Card = self
        card.floor = former.floor
        card.confirmed = former.isReplacing ? former.confirmed : former.generation
        if case .renewal(let attempt) = purpose { card.attempts = attempt } else { card.hasPredecessor = true }
        if purpose.isRepeat {
            card.repeats = min(former.repeats, .max - 1) + 1
            card.attempts = min(former.attempts, 1)
        }
        let triesAgain: Bool = purpose.isRepeat || card.attempts > 1
        if let old = triesAgain ? former.predecessor : (Int(former.generation), former.sentAt) {
            card.predecessorDistance = UInt8(clamping: Int(generation) - old.generation)
            card.predecessorAge = UInt16(clamping: (sentAt - old.sentAt) / Self.predecessorAgeUnit)
        }
        return card
    }

    /// If generations were skipped, the phone has them from an earlier activity of this name, so they are retired.
    private func beginning(after former: Card) -> Card {
        var card: Card = self
        let retiresEarlier: Bool = former.floor > 0 || Int(generation) > Int(former.generation) + 1
        card.floor = retiresEarlier ? generation : 0
        return card
    }

    /// Returns the card as it is once the phone has listed it as running: its attempts and repeats are over. A card
    /// that it replaces stays until this one's update token arrives, unless this one is on a channel.
    func listed() -> Card {
        var card: Card = self
        card.hasPredecessor = isReplacing
        card.attempts = 0
        card.repeats = 0
        if isOnChannel || !isReplacing { card.confirm(generation) } else { card.notes.insert(.listed) }
        return card
    }

    func redated(to time: WallTime) -> Card {
        var card: Card = self
        card.sentAt = time
        card.expiresAt = time + max(0, expiresAt - sentAt)
        return card
    }

    /// Notes that the card of a generation has reached the phone.
    mutating func confirm(_ arrived: UInt16) {
        confirmed = max(confirmed, min(arrived, generation))
        if confirmed == generation {
            attempts = 0
            hasPredecessor = false
        }
    }
}
