import CarillonActivityTypes

/// The rules for replacing a card on a full phone, which has room for the successor only once that card has stopped.
extension CardRules {
    /// How long after ending a card on a full phone its successor's start is sent, because APNs does not preserve
    /// order.
    private static let endLeadMilliseconds: Int64 = 3_000
    /// The delay that is allowed for a start to reach the phone, which counts the card's eight hours from that arrival.
    private static let lateArrivalMilliseconds: Int64 = 60_000
    /// A card that a phone still lists as running after its time limit, or after its successor's start, is assumed to
    /// have stopped this long after that list. The phone may not report that it has.
    private static let overdueMilliseconds: Int64 = 300_000
    /// The longest time until a lost start is first repeated: `arrivalMilliseconds`, rounded up to a whole second.
    private static let repeatMilliseconds: Int64 = 16_000

    /// On a full phone, the step that must precede the start of a card's successor: ending the old card, or waiting.
    /// Nil if the start can be sent now.
    func freeingOwnRoom(_ reason: CardReason) -> CardDecision? {
        // Only the app can remove a card without a token, and its next check tells it to.
        guard let card = sent.card, !card.isOnChannel else { return .wait(.phoneFull) }
        if seen.hasToken, sent.phase.mayHaveCard { return .record(.endedForSuccessor, reason) }
        let hasMissedEnd: Bool = !card.isRetired && Sighting(sent, seen) == .missing
        guard seen.runningGenerations.allSatisfy({ $0 < card.floor }), !hasMissedEnd else { return .wait(.phoneFull) }
        if card.isRetired, Self.neverHadToken(sent) { return .wait(.phoneFull) }
        let isEndUnderWay: Bool = card.isRetired && abs(now - sent.since) < Self.endLeadMilliseconds
        return isEndUnderWay ? .wait(reason, until: sent.since + Self.endLeadMilliseconds) : nil
    }

    /// Whether the phone is full, so that the card's next generation cannot start until the old card is removed. It
    /// looks ahead to the next repeat, because the app checks its cards right after each list, when the repeat of a
    /// dropped start is not due yet.
    func successorLacksRoom(_ reason: CardReason) -> Bool {
        guard reason == .startLost, seen.isFull else { return reason == .phoneFull }
        var later: CardRules = self
        later.now += Self.repeatMilliseconds
        return later.decideApartFromEnd().reason == .phoneFull
    }

    /// Whether the card of this generation, which its phone listed as running at `listedAt`, has since stopped.
    static func hasStopped(_ generation: UInt16, listedAt: Int64, _ sent: CardRecord, now: Int64) -> Bool {
        guard let card = sent.card, generation <= card.generation else { return false }
        let timeLimit: Int64 = card.sentAt + Sighting.lifetimeMilliseconds + lateArrivalMilliseconds
        let wasOverdue: Bool = listedAt >= (generation < card.generation ? card.sentAt : timeLimit)
        if wasOverdue, listedAt + overdueMilliseconds <= now { return true }
        guard generation == card.generation else { return false }
        if listedAt < timeLimit, timeLimit <= now { return true }
        let wasEnded: Bool = !sent.phase.mayHaveCard && sent.phase != .sending && !card.isOnChannel
        guard wasEnded, sent.phase.isClosed || !neverHadToken(sent) else { return false }
        return listedAt <= sent.since && sent.since + endLeadMilliseconds <= now
    }

    /// Whether a start may have created the card but no update token was ever reported, so that no end can have reached
    /// it. An inherited record starts without the marks `sent` and `tokenReported`.
    private static func neverHadToken(_ sent: CardRecord) -> Bool {
        !sent.marks.contains(.tokenReported) && (sent.phase.mayHaveCard || sent.marks.contains(.sent))
    }
}
