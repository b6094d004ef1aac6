import CarillonActivityTypes
import CarillonDevices
import CarillonKeys
import Wire

/// Why a device gets a start.
enum StartPurpose: Hashable {
    case first
    /// The phone has reported that it never got the previous start.
    case restart
    case renewal(attempt: UInt8)
}

extension CardPolicy {
    private static let attemptsMax: UInt8 = 6
    private static let retryMillisecondsMin: Int64 = 5_000

    /// How long a renewal's start is given before the next follows. With 7.5 hours the first gets 14 minutes, so the
    /// second still precedes the eight-hour limit.
    func timeout(ofAttempt attempt: UInt8) -> Int64 {
        max(Self.retryMillisecondsMin, renewAfterMilliseconds / 32) << Int64(min(attempt, Self.attemptsMax) - 1)
    }

    /// In milliseconds since 1970; nil if the card is not renewed.
    func renewalTime(of card: Card) -> Int64? {
        guard renews, card.attempts < Self.attemptsMax else { return nil }
        return card.sentAt + (card.isRenewing ? timeout(ofAttempt: card.attempts) : renewAfterMilliseconds)
    }
}

extension StartState {
    /// Whether a card may be on the phone, as far as Carillon knows.
    var mayHaveCard: Bool { self == .joined || self == .channel || self == .overdue || awaitsToken }
}

extension DeviceProfile {
    /// For how long a phone remembers a card.
    private static let cardMemoryMilliseconds: Int64 = 24 * 3_600_000

    /// Whether the phone's list of cards proves that a start has not arrived and no longer can.
    func hasMissed(_ card: Card, of plan: StartPlan) -> Bool {
        guard cardsReportedAt > card.expiresAt + 1_000, cardsReportedAt < card.sentAt + Self.cardMemoryMilliseconds,
            cards.count < ReportedCard.countMax
        else { return false }
        return !cards.contains { listed in
            guard listed.activity[...] == plan.keyState.stem.ownNameBytes else { return false }
            // The app has started the card itself, and need not know its instance.
            if listed.generation == 0 { return !card.isRenewing }
            return listed.instance == plan.instance && listed.generation >= card.generation
        }
    }
}
