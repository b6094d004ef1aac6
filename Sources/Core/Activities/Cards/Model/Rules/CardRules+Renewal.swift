import CarillonActivityTypes
import CarillonPrimitives

/// The rules for replacing a card before, or right after, iOS ends it.
extension CardRules {
    /// When the card's next renewal attempt is due; nil if it gets none.
    func renewalTime(of card: Card) -> WallTime? {
        seen.phone.limitsCardLifetime ? wanted.policy?.renewalTime(of: card) : nil
    }

    func decideRenewal(of card: Card, on phone: PhoneState) -> CardDecision {
        if phone.presence.isMissing, let time = repeatTime(ofDroppedRenewal: card) {
            return time <= now ? start(.repeated, .startLost) : .wait(phone.condition, until: time)
        }
        guard let (time, attempt) = nextRenewal(of: card, phone.presence) else { return .wait(phone.condition) }
        guard time <= now else { return .wait(phone.condition, until: time) }
        // The backend may have abandoned the activity. Its next event has the rules asked again.
        if wanted.isStale { return .wait(phone.isListedAsRunOut ? .timeLimit : phone.condition) }
        switch (phone.presence, seen.room) {
        case (.running, .contested) where leavesPlaceToOthers(card, dueSince: time):
            return .wait(phone.condition, until: Card.latestEnd(ifSentAt: card.sentAt))
        default:
            // A list that lacked the card while the activity was stale has led to no repeat.
            let isOwed: Bool = phone.presence.isMissing && seen.reportedAt > time && mayRepeat(card)
            // A full phone has dropped the latest start, but the card before it is evidence too.
            let listsOlderCard: Bool = phone.presence == .missing(.certain) && seen.listsCurrentCard
            guard phone.hasSignOfCard || isOwed || listsOlderCard else { return .wait(phone.condition) }
            return start(.renewal(attempt: attempt), .renewing)
        }
    }

    /// The next start that renews the card; nil if there is none. A start that may have created a card is not sent
    /// again, because every attempt would add one to a phone whose app reports nothing.
    private func nextRenewal(of card: Card, _ presence: Presence) -> (time: WallTime, attempt: UInt8)? {
        guard let renewalAge, seen.phone.limitsCardLifetime else { return nil }
        if card.isRenewing {
            let isLost: Bool = card.isUndeliveredRenewal || presence.isMissing && presence != .missing(.outdated)
            if isLost { return renewalTime(of: card).map { ($0, card.attempts + 1) } }
            // A card on a channel works without a sign from its phone, and so is renewed in its own time.
            guard card.isOnChannel || presence == .arrived else { return nil }
        }
        let due: WallTime = card.sentAt + renewalAge
        return (canRemove(card) ? due : max(due, Card.latestEnd(ifSentAt: card.sentAt)), 1)
    }

    /// Whether the card can be taken off the screen once it has a successor: by its app, or by an end to its own token.
    private func canRemove(_ card: Card) -> Bool {
        // Its backend may have reported it, for an app that removes nothing.
        if card.isStartedByApp, card.isOnChannel { return false }
        return seen.listsCards || seen.hasToken && !card.isOnChannel && !card.awaitsOwnToken
    }

    /// Whether the card has missed its renewal, and is in its `Tolerance.lastStretch`.
    private func leavesPlaceToOthers(_ card: Card, dueSince: WallTime) -> Bool {
        guard !card.isRenewing, now > dueSince + Tolerance.lateArrival else { return false }
        let stretchBegins: WallTime = card.sentAt + Tolerance.lifetime - Tolerance.lastStretch
        return (stretchBegins..<Card.latestEnd(ifSentAt: card.sentAt)).contains(now)
    }

    /// When to repeat a renewal that a full phone has dropped, if another card has stopped since its list; nil if the
    /// next attempt comes first. The phone no longer counts as full, so nothing else notices the old card's time limit.
    private func repeatTime(ofDroppedRenewal card: Card) -> WallTime? {
        guard renews, !wanted.isStale, seen.room.hasOpenedUp, seen.listsRunningCard, sent.since <= seen.reportedAt,
            let old = card.predecessor
        else { return nil }
        let time: WallTime = Card.latestEnd(ifSentAt: old.sentAt)
        if let nextAttempt = renewalTime(of: card), nextAttempt <= time { return nil }
        return card.sentAt < time ? time : nil
    }
}
