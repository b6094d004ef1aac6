import CarillonActivityTypes
import Wire

/// What a newly registered update token means for the device's current one.
package enum TokenRole {
    /// The device's first token for the activity, or a new token for the same card.
    case ordinary
    /// The token of a renewed card, whose predecessor is to be ended.
    case successor
    /// A late token of a card that has been replaced or taken away, or that is another user's.
    case outdated
    /// A token that the device has given up for its current one. It says nothing about the card.
    case givenUp
}

/// An app's request to remove an update token, or all tokens of its device.
struct TokenRemoval {
    enum Token {
        /// The request names no token, or one that is unknown while the device has none registered.
        case unknown
        /// The token is unknown, and the device has another.
        case other
        case current
        /// The token belongs to a card that a newer one has replaced.
        case replaced
    }

    var token: Token
    var end: ActivityEnd?
    var generation: UInt16?

    var isOfKnownToken: Bool { token == .current || token == .replaced }
}

/// What the owner knows about an activity instance when a phone asks whether its card is still current.
enum CheckedInstance {
    /// The owner has no event of the instance that the card could show.
    case unknown
    /// A later instance has begun, and nothing is left of this one.
    case superseded
    /// Only a history that a restore has lost can have started the card, and its backend has gone on without it.
    case lost
    /// The instance's latest event has been released. `awaitsOlder` means that an older one, perhaps an alert, is
    /// unsettled.
    case released(isEnd: Bool, isExpired: Bool, awaitsOlder: Bool)
}

enum CardVerdict: Equatable {
    case keep
    /// The card stays, and is given the instance's latest event.
    case refresh
    case remove(CardReason)
}

/// The rules for a card that a phone checks, an update token that it registers or removes, and the `CardRecord` that it
/// had under a former user or device ID.
extension CardRules {
    // MARK: Cards

    /// Why a card that the phone shows should be removed; nil if it may stay. That the activity has ended is no reason
    /// here, because the end's own push handles that. `isForeign` means that the card was pushed for another user of
    /// the phone.
    func decideRemoval(ofCard generation: UInt16, isForeign: Bool) -> CardReason? {
        let decision: CardDecision = decideApartFromEnd()
        let reason: CardReason = decision.reason
        if isRevoked { return reason }
        let isStartedByApp: Bool = generation == 0
        if isStartedByApp { return nil }
        let wasSentToOtherUser: Bool = sent.isRetired && sent.phase.isVacant && !sent.mayHaveSent(generation)
        switch wanted.audience {
        case .never: return isForeign ? .notInAudience : nil
        case .dropped, .signedOut, .elsewhere: return reason
        case .left where wasSentToOtherUser: return reason
        case .left, .member, .cancelled: break
        }
        if wasSentToOtherUser || isForeign, wanted.stage == .scheduled { return reason }
        if reason == .dismissed || reason == .endedByApp { return reason }
        return givesWay(generation, decision) || isSuperseded(generation) ? .replaced : nil
    }

    /// Whether a card has a successor that gets the updates, or is retired without waiting for one.
    private func isSuperseded(_ generation: UInt16) -> Bool {
        guard let card = sent.card else { return false }
        let isRemovedByPhone: Bool = card.isOnChannel || seen.phone.deduplicates
        if card.hasReplaced(generation), !isRemovedByPhone { return true }
        let awaitsSuccessor: Bool = sent.phase.mayHaveCard && (card.fate == .restarted || card.isReplacing)
        return card.hasRetired(generation) && !awaitsSuccessor
    }

    /// Whether a card that a phone checks is kept, refreshed or removed, judging by its instance alone. It is asked
    /// only if `decideRemoval` lets the card stay.
    static func decideCheck(in instance: CheckedInstance) -> CardVerdict {
        switch instance {
        case .unknown: .keep
        case .superseded, .lost: .remove(.activityEnded)
        case .released(let isEnd, isExpired: true, _): isEnd ? .remove(.activityEnded) : .keep
        // Do not refresh while an older alert is on its way, or the phone would drop it for its lower timestamp.
        case .released(_, _, let awaitsOlder): awaitsOlder ? .keep : .refresh
        }
    }

    /// Removes the card of a forgotten activity, unless the phone's system will end it at its time limit.
    static func decideCheck(ofForgottenOn phone: Seen.Capabilities) -> CardVerdict {
        phone.limitsCardLifetime ? .keep : .remove(.activityEnded)
    }

    // MARK: Tokens

    /// Says whether a newly registered update token is for the device's current card, its successor or an outdated one.
    /// `named` is the token's generation; nil means the newest card's. This runs for every start, so it takes few
    /// facts.
    static func decideRole(ofToken named: UInt16?, _ sent: CardRecord, isForeign: Bool) -> TokenRole {
        guard let card = sent.card else {
            guard let named, named > 0 else { return .ordinary }
            // A guest's swipe that is reported only after the sign-in leaves a record without a card.
            return isForeign || sent.phase == .closed(.dismissed) ? .outdated : .ordinary
        }
        let generation: UInt16 = named ?? card.generation
        if sent.phase.isRevoked || card.hasReplaced(generation) || card.hasRetired(generation) { return .outdated }
        return card.isReplacing && generation > card.confirmed ? .successor : .ordinary
    }

    /// Whether an Android device is to be subscribed after its start of this generation may have arrived. False if the
    /// card was closed or retired while the start was under way.
    static func keepsSubscriber(of generation: UInt16, _ sent: CardRecord) -> Bool {
        guard sent.phase.mayHaveCard, let card = sent.card else { return false }
        return generation >= card.floor || card.fate == .restarted
    }

    /// Whether the removal concerns only a replaced card, and so must not close the record. Until the successor is
    /// confirmed, a dismissal of the old card counts as the user's choice.
    func isOfOldCard(_ removal: TokenRemoval) -> Bool {
        guard let card = sent.card else { return false }
        if card.isRetired || removal.generation.map(card.hasRetired) == true { return true }
        if removal.end == .ended, endsForSuccessor(removal, card) { return true }
        if removal.isOfKnownToken { return removal.token == .replaced }
        guard let generation = removal.generation else { return card.confirmed > 0 && removal.token == .other }
        // APNs may have accepted a channel's renewal that never arrived, and only the phone's list shows that.
        let isNewestListed: Bool = seen.listsCards && !seen.cards.contains { $0.generation > generation }
        if removal.end == .dismissed, card.isOnChannel, isNewestListed { return false }
        return generation < card.confirmed
    }

    /// Whether an end that the app reports is only a step in replacing the card: the app has ended an older generation
    /// for its successor, or iOS has ended a card whose renewal is overdue.
    private func endsForSuccessor(_ removal: TokenRemoval, _ card: Card) -> Bool {
        if !card.isRenewing, let time = wanted.policy?.renewalTime(of: card), time <= now { return true }
        guard card.isReplacing else { return false }
        // Until the successor is confirmed, a registered token is its predecessor's.
        guard let generation = removal.generation else { return removal.isOfKnownToken && !card.isStartedByApp }
        return generation < card.generation
    }

    // MARK: Former names

    /// Whether a returning user reports the swipe of a guest's card, whose generations overlap with the user's own.
    static func isSwipe(_ end: ActivityEnd?, ofGuest guest: CardRecord?, user: CardRecord) -> Bool {
        end == .dismissed && user.phase.isVacant && guest?.phase.mayHaveCard == true
    }

    /// The `inherited` event by which a device without a card takes over `former`, the record that its phone had under
    /// another user or device ID; nil if it does not. A guest who signs in keeps the card. A new device ID may be a new
    /// installation, so it gets another card, without an alert, if the app can remove a duplicate.
    func decideInheritance(from former: CardRecord, hasSameDeviceID: Bool, hasRecord: Bool) -> CardEvent? {
        let isFormerNewer: Bool = sent.generation < former.generation
        if former.phase.isVacant, hasRecord, !isFormerNewer { return nil }
        let keepsCard: Bool = former.card == nil || hasSameDeviceID && isFormerNewer
        return .inherited(former, keepsCard: keepsCard && !isRevoked)
    }
}
