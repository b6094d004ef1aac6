import CarillonActivityTypes
import Wire

/// What the phone's list of cards says about the card of the device's latest start.
enum Sighting: Equatable {
    case unknown
    /// The card is listed without a status, so it has arrived but may no longer run.
    case arrived
    case running
    /// The user or the app has removed this generation, which may precede the latest.
    case closed(ActivityEnd, generation: UInt16)
    /// The card has stopped, but neither the user nor the app chose that.
    case gone(atTimeLimit: Bool)
    /// The phone has listed its cards since the start was sent, and this card is not among them.
    case missing

    /// iOS ends a card after this time.
    static let lifetimeMilliseconds: Int64 = 8 * 3_600_000
    private static let lifetimeMarginMilliseconds: Int64 = 600_000
    /// How long a list may be in transit. A token registered in that time may be newer than the list.
    private static let transitMilliseconds: Int64 = 10_000

    /// Finds the card of `sent` in the phone's list. For a renewal, `lead` is how many milliseconds earlier the
    /// previous card is assumed to have started, which tells whether that one has reached its time limit.
    init(_ sent: CardRecord, _ seen: Seen, lead: Int64? = nil) {
        self = sent.card.map { Self.read($0, sent, seen, lead) } ?? .unknown
    }

    private static func read(_ card: Card, _ sent: CardRecord, _ seen: Seen, _ lead: Int64?) -> Sighting {
        let noticedAt: Int64 = sent.phase == .closed(.ended) ? min(sent.since, seen.reportedAt) : seen.reportedAt
        let timeLeft: Int64 = card.sentAt + seen.lifetime - lifetimeMarginMilliseconds - noticedAt
        let earlier: Int64 = max(lead ?? .min, card.predecessor.map { card.sentAt - $0.sentAt } ?? .min)
        let (isOld, isPredecessorOld): (Bool, Bool) = (timeLeft <= 0, timeLeft <= earlier)
        // Generation 0 is a card that the app has started itself.
        let current: [ReportedCard] = seen.cards.filter {
            $0.generation >= card.generation || $0.generation == 0 && !card.isReplacing
        }
        let stopped: [ReportedCard] = seen.cards.filter { entry in
            entry.generation >= max(card.floor, min(1, card.generation)) && entry.generation <= card.generation
                && !seen.cards.contains { $0.status == .running && [0, entry.generation].contains($0.generation) }
        }
        for entry in stopped {
            let isLatest: Bool = entry.generation == card.generation
            if entry.status == .dismissed || entry.status == .vanished && !(isLatest ? isOld : isPredecessorOld) {
                return .closed(.dismissed, generation: entry.generation)
            }
            if entry.status == .closed || entry.status == .ended && isLatest && !isOld {
                return .closed(.ended, generation: entry.generation)
            }
        }
        if current.contains(where: { $0.status == .running }) { return .running }
        if current.contains(where: { $0.status == nil }) { return .arrived }
        if stopped.contains(where: { $0.generation == card.generation }) { return .gone(atTimeLimit: isOld) }
        let hasNewerToken: Bool =
            !card.isReplacing && !seen.phone.subscribesAtStart && !(card.generation == 0 && seen.hasTokenBeforeList)
            && seen.tokenSince ?? .min > seen.reportedAt - transitMilliseconds
        let isExpected: Bool = card.generation > 0 || seen.hasToken && !card.isRetired
        let shouldBeListed: Bool = isExpected && seen.reportedAt > card.sentAt && seen.isComplete
        return shouldBeListed && !hasNewerToken ? .missing : .unknown
    }
}
