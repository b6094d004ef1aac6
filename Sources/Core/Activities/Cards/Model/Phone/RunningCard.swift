import CarillonActivityTypes
package import CarillonPrimitives

/// An entry of a phone's list of cards that has the status `running`.
package struct RunningCard {
    /// What has become of the card since that list.
    enum Fate {
        case running
        case stopped
        /// The app has had time to check the card, and has removed it if the rules say so.
        case checked
    }

    let generation: UInt16
    let listedAt: WallTime
    /// Whether the list also has a later generation.
    let hasSuccessor: Bool

    package init(generation: UInt16, listedAt: WallTime, hasSuccessor: Bool) {
        self.generation = generation
        self.listedAt = listedAt
        self.hasSuccessor = hasSuccessor
    }

    /// `beganAt` is when the activity's first start was due, and `loadedAt` when this owner loaded the activity.
    func fate(by sent: CardRecord, beganAt: WallTime, loadedAt: WallTime = .zero, now: WallTime) -> Fate {
        guard let card = sent.card, generation <= card.generation else { return .running }
        // A start that was taken for lost, and repeated, may have arrived after all. Its card is no predecessor.
        let old: (generation: Int, sentAt: WallTime) =
            card.predecessor ?? (Int(card.generation) - Int(card.repeats) - 1, beganAt)
        if generation <= old.generation {
            return fate(asPredecessorOf: card, sentAt: old.sentAt, loadedAt: loadedAt, now: now)
        }
        if hasRunOut(sentAt: card.sentAt, now: now) { return .stopped }
        guard generation == card.generation, sent.hasEndedCard, listedAt <= sent.since else { return .running }
        return max(sent.since, loadedAt) + Tolerance.endLead <= now ? .stopped : .running
    }

    private func fate(asPredecessorOf card: Card, sentAt: WallTime, loadedAt: WallTime, now: WallTime) -> Fate {
        let mayHavePassedOnItsPlace: Bool = listedAt < card.sentAt
        if mayHavePassedOnItsPlace { return .running }
        if hasRunOut(sentAt: sentAt, now: now) { return .stopped }
        guard hasHadTimeToGo(now: now) else { return .running }
        if hasSuccessor { return .stopped }
        // Only the app removes a card on a channel, and it may not have run since the restart.
        if card.isOnChannel, card.fate == .restarted { return .running }
        // The app has checked its cards right after the list. If the rules change their answer later, as when the
        // hourly limit lifts, it has not heard of that.
        let isSoonAfterCheck: Bool = now < max(listedAt + Tolerance.unreportedStop, loadedAt) + Tolerance.checkReview
        return card.hasRetired(generation) && isSoonAfterCheck ? .checked : .running
    }

    private func hasRunOut(sentAt: WallTime, now: WallTime) -> Bool {
        let limit: WallTime = Card.latestEnd(ifSentAt: sentAt)
        guard limit <= now else { return false }
        return listedAt < limit || hasHadTimeToGo(now: now)
    }

    private func hasHadTimeToGo(now: WallTime) -> Bool { listedAt + Tolerance.unreportedStop <= now }
}
