import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// What a phone shows of one activity, as far as its reports and its record tell. It knows nothing of what is wanted.
struct PhoneState {
    let presence: Presence
    private let sent: CardRecord
    private let seen: Seen
    private let now: WallTime

    init(_ sent: CardRecord, seen: Seen, renewalAge: Int64?, now: WallTime) {
        self.sent = sent
        self.seen = seen
        self.now = now
        let reader: ListReader? = sent.card.map { ListReader(card: $0, sent: sent, seen: seen, renewalAge: renewalAge) }
        presence = reader?.presence ?? .unknown
    }

    /// Whether updates have a way to a card of the device, if it has one.
    var getsUpdates: Bool { seen.hasToken || sent.followsChannel }

    /// Whether iOS has ended the card, even if it arrived as late as it can have.
    var isPastTimeLimit: Bool {
        guard let card = sent.card else { return false }
        return seen.phone.hasEnded(cardStartedAt: max(card.sentAt, seen.tokenSince ?? card.expiresAt), by: now)
    }

    /// Whether the card's time is up, and the phone's list shows that it has gone.
    var isListedAsRunOut: Bool {
        guard let card = sent.card, presence == .missing(.certain) || presence == .gone(atTimeLimit: true) else {
            return false
        }
        return seen.phone.hasEnded(cardStartedAt: card.sentAt, by: now)
    }

    /// Whether the card runs, while updates still go to a predecessor that has stopped.
    var hasLostPredecessor: Bool {
        guard presence == .running, awaitsSuccessorToken, seen.isComplete, let card = sent.card else { return false }
        return !seen.cards.contains { $0.isCurrent && $0.generation < card.generation }
    }

    /// Whether the card still runs after APNs has called its token dead, so that nobody has swiped it away.
    var hasOutlivedToken: Bool { hasDeadToken && presence == .running && seen.reportedAt > sent.since }

    private var hasDeadToken: Bool {
        sent.phase == .showing(.token) && !seen.hasToken && sent.card?.notes.contains(.tokenLeft) == true
    }

    /// Whether there is evidence of the card. Without any, the user has probably removed it or never had it.
    var hasSignOfCard: Bool {
        guard let card = sent.card else { return false }
        if card.isOnChannel || seen.hasToken || card.isRenewing { return true }
        return sent.phase != .showing(.token) && card.wasSeen || hasLostTokenAtTimeLimit(card)
    }

    /// Describes a card for which no start is due.
    var condition: CardReason {
        guard case .missing(let certainty) = presence, let card = sent.card else { return conditionIfPresent }
        switch seen.room {
        case .full:
            if seen.listsRunningCard, card.repeats < Tolerance.quickRepeats { return .phoneFull }
        case .ample, .crowded, .cleared, .contested:
            if getsUpdates, seen.runningGenerations.contains(where: { $0 >= card.floor }) { return .shown }
        }
        return certainty == .certain ? .startLost : conditionIfPresent
    }

    private var conditionIfPresent: CardReason {
        if hasLostPredecessor { return .noUpdateToken }
        if sent.card?.isRenewing == true { return .renewing }
        if isPastTimeLimit { return .timeLimit }
        if awaitsSuccessorToken, getsUpdates { return .replacing }
        if hasDeadToken { return .tokenLost }
        return seen.hasToken ? .shown : conditionWithoutToken
    }

    private var conditionWithoutToken: CardReason {
        switch (sent.phase, presence) {
        case (.showing(.channel), .unknown), (.showing(.channel), .missing): seen.listsCards ? .awaitingPhone : .shown
        case (.showing(.channel), _): .shown
        case (_, .running), (.sent(.overdue), _): .noUpdateToken
        case (.showing(.token), _): awaitsSuccessorToken ? .awaitingPhone : .tokenLost
        default: sent.wasListedWithoutToken ? .noUpdateToken : .awaitingPhone
        }
    }

    /// Whether the token or channel that gets the updates is still that of an older card.
    private var awaitsSuccessorToken: Bool { sent.card?.awaitsOwnToken == true && !seen.phone.subscribesAtStart }

    /// Whether the card has waited for room or for an event until iOS ended it, so that it has lost its token since.
    private func hasLostTokenAtTimeLimit(_ card: Card) -> Bool {
        guard seen.phone.hasEnded(cardStartedAt: card.sentAt, by: now) else { return false }
        if seen.hadTokenWhenDue { return true }
        return switch presence {
        case .arrived: true
        case .running: seen.room.isScarce && now < card.sentAt + Tolerance.lifetime + Tolerance.limitWait
        case .unknown, .closed, .gone, .missing: false
        }
    }
}
