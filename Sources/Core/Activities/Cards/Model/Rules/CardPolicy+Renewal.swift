import CarillonActivityTypes
import CarillonPrimitives

/// When a card is renewed.
extension CardPolicy {
    /// How many milliseconds a renewal attempt may take before the next is sent. It doubles with each attempt. With
    /// renewal after 7.5 hours, the first gets 14 minutes, so the second still precedes iOS's eight-hour limit.
    func timeout(ofAttempt attempt: UInt8) -> Int64 {
        let first: Int64 = max(Tolerance.renewalAttemptMin, renewAfterMilliseconds / 32)
        return first << Int64(min(attempt, Tolerance.renewalAttempts) - 1)
    }

    /// When the next renewal attempt is due; nil if the card is not renewed.
    func renewalTime(of card: Card) -> WallTime? {
        guard renews, card.attempts < Tolerance.renewalAttempts else { return nil }
        return card.sentAt + (card.isRenewing ? timeout(ofAttempt: card.attempts) : renewAfterMilliseconds)
    }
}
