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
        guard let time = renewalTime(of: card) else { return .wait(phone.condition) }
        guard time <= now else { return .wait(phone.condition, until: time) }
        switch (phone.presence, seen.room) {
        case (.running, .contested) where leavesPlaceToOthers(card, dueSince: time):
            return .wait(phone.condition, until: Card.latestEnd(ifSentAt: card.sentAt))
        default:
            return phone.hasSignOfCard ? start(.renewal(attempt: card.attempts + 1), .renewing) : .wait(phone.condition)
        }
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
        guard renews, seen.room.hasOpenedUp, seen.listsRunningCard, sent.since <= seen.reportedAt,
            let old = card.predecessor
        else { return nil }
        let time: WallTime = Card.latestEnd(ifSentAt: old.sentAt)
        if let nextAttempt = renewalTime(of: card), nextAttempt <= time { return nil }
        return card.sentAt < time ? time : nil
    }
}
