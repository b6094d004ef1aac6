import CarillonActivityTypes

/// An entry of a phone's list of cards that has the status `running`.
package struct RunningCard {
    let generation: UInt16
    /// In milliseconds since 1970.
    let listedAt: Int64
    /// Whether the list also has a later generation.
    let hasSuccessor: Bool

    package init(generation: UInt16, listedAt: Int64, hasSuccessor: Bool) {
        (self.generation, self.listedAt, self.hasSuccessor) = (generation, listedAt, hasSuccessor)
    }
}

/// The rules for replacing a card on a full phone, which has room for the successor only once that card has stopped.
extension CardRules {
    /// How long after ending a card on a full phone its successor's start is sent, because APNs does not preserve
    /// order.
    private static let endLeadMilliseconds: Int64 = 3_000
    /// The delay that is allowed for a start to reach the phone, which counts the card's eight hours from that arrival.
    private static let lateArrivalMilliseconds: Int64 = 60_000
    private static let lastStretchMilliseconds: Int64 = 1_800_000
    /// A card that a phone still lists as running after its time limit, or after its successor's start, is assumed to
    /// have stopped this long after that list. The phone may not report that it has.
    private static let overdueMilliseconds: Int64 = 300_000
    /// The longest time until a lost start is first repeated: `arrivalMilliseconds`, rounded up to a whole second.
    private static let repeatMilliseconds: Int64 = 16_000

    /// On a full phone, the step that must precede the start of a card's successor: ending the old card, or waiting.
    /// Nil if the start can be sent now.
    ///
    /// Only a retired card is ended, as after a restart. One that is merely due for renewal works until its time limit,
    /// whereas its end and the next start could arrive in either order, or displace each other.
    func freeingOwnRoom(_ reason: CardReason) -> CardDecision? {
        // Only the app can remove a card without a token, and its next check tells it to.
        guard let card = sent.card, !card.isOnChannel, seen.runningGenerations.allSatisfy({ $0 < card.floor }) else {
            return .wait(.phoneFull)
        }
        if seen.hasToken, sent.phase.mayHaveCard {
            return wanted.mayStartAgain ? .record(.endedForSuccessor, reason) : .wait(reason, until: retryTime)
        }
        let hasMissedEnd: Bool = !card.isRetired && Sighting(sent, seen) == .missing
        if hasMissedEnd || card.isRetired && Self.neverHadToken(sent) { return .wait(.phoneFull) }
        let endedAt: Int64 = max(sent.since, wanted.loadedAt)
        let isEndUnderWay: Bool = card.isRetired && abs(now - endedAt) < Self.endLeadMilliseconds
        return isEndUnderWay ? .wait(reason, until: endedAt + Self.endLeadMilliseconds) : nil
    }

    /// Until when a running card that has missed its renewal goes on waiting; nil if it is renewed now. On a crowded
    /// phone, a place that becomes free in its last half hour is left to the card whose time has run out. Otherwise all
    /// five would be started for each place, and use up the phone's budget of starts.
    func timeLimit(awaitedBy card: Card, _ sighting: Sighting, renewalTime: Int64) -> Int64? {
        let hasContestedPlace: Bool = seen.isCrowded && seen.mayHaveBeenFull && !seen.isFull
        guard hasContestedPlace, sighting == .running, !card.isRenewing else { return nil }
        let limit: Int64 = card.sentAt + Sighting.lifetimeMilliseconds
        let window: Range<Int64> = limit - Self.lastStretchMilliseconds..<limit + Self.lateArrivalMilliseconds
        return window.contains(now) && now > renewalTime + Self.lateArrivalMilliseconds ? window.upperBound : nil
    }

    /// When to repeat a renewal that a full phone has dropped, if another card has stopped since its list.
    /// The phone then no longer counts as full, so nothing else notices the old card's time limit.
    func repeatTime(ofDroppedRenewal card: Card) -> Int64? {
        guard renews, seen.mayHaveBeenFull, !seen.isFull, !seen.runningGenerations.isEmpty,
            let old = card.predecessor
        else { return nil }
        let time: Int64 = old.sentAt + Sighting.lifetimeMilliseconds + Self.lateArrivalMilliseconds
        return card.sentAt < time && sent.since <= seen.reportedAt ? time : nil
    }

    /// Whether the app is to remove its running card of this generation, to make room for the successor.
    func givesWay(_ generation: UInt16, _ reason: CardReason) -> Bool {
        guard wanted.stage == .running, wanted.mayStartAgain, seen.runningGenerations.contains(generation) else {
            return false
        }
        return !isOnlyDueForRenewal(generation) && successorLacksRoom(reason)
    }

    /// Whether the card of this generation gets its updates as it should, so that only its age calls for a successor.
    private func isOnlyDueForRenewal(_ generation: UInt16) -> Bool {
        guard let card = sent.card, generation >= card.floor, !needsOtherChannel(card) else { return false }
        guard card.isOnChannel, generation < card.generation else { return seen.hasToken || followsChannel }
        // The successor was dropped. The record does not say whether it was to renew the card, or to mute or unmute it.
        let age: Int64 = card.sentAt - (card.predecessor?.sentAt ?? wanted.dueAt) + 1_000
        return renews && age >= wanted.policy?.renewAfterMilliseconds ?? 0 && (!card.isMuted || card.predecessor != nil)
    }

    /// Whether the phone is full, so that the card's next generation cannot start until the old card is removed. It
    /// looks ahead to the next repeat, because the app checks its cards right after each list, when the repeat of a
    /// dropped start is not due yet.
    private func successorLacksRoom(_ reason: CardReason) -> Bool {
        guard reason == .startLost, seen.isFull else { return reason == .phoneFull }
        var later: CardRules = self
        later.now += Self.repeatMilliseconds
        return later.decideApartFromEnd().reason == .phoneFull
    }

    /// Whether a card that its phone listed as running has since stopped. `beganAt` is when its activity's first start
    /// was due, and `isToldToGo` says whether the app's check of the card removes it.
    static func hasStopped(
        _ listed: RunningCard, _ sent: CardRecord, beganAt: Int64, loadedAt: Int64 = 0, now: Int64,
        isToldToGo: () -> Bool = { true }
    ) -> Bool {
        let (generation, listedAt): (UInt16, Int64) = (listed.generation, listed.listedAt)
        guard let card = sent.card, generation <= card.generation else { return false }
        // A start that was taken for lost, and repeated, may have arrived after all. Its card is not an old one.
        let old: (generation: Int, sentAt: Int64) =
            card.predecessor ?? (Int(card.generation) - Int(card.repeats) - 1, beganAt)
        let isOld: Bool = generation <= old.generation
        let mayHavePassedOnItsPlace: Bool = isOld && listedAt < card.sentAt
        if mayHavePassedOnItsPlace { return false }
        let limit: Int64 = (isOld ? old.sentAt : card.sentAt) + Sighting.lifetimeMilliseconds + lateArrivalMilliseconds
        let hasHadTimeToGo: Bool = listedAt + overdueMilliseconds <= now
        if limit <= now, listedAt < limit || hasHadTimeToGo { return true }
        // Only the app removes a card on a channel, and it may not have run since the restart.
        let mayBeTold: Bool = card.hasRetired(generation) && !(card.isOnChannel && card.fate == .restarted)
        if isOld { return hasHadTimeToGo && (listed.hasSuccessor || mayBeTold && isToldToGo()) }
        guard generation == card.generation else { return false }
        let wasEnded: Bool = !sent.phase.mayHaveCard && sent.phase != .sending && !card.isOnChannel
        guard wasEnded, sent.phase.isClosed || !neverHadToken(sent) else { return false }
        return listedAt <= sent.since && max(sent.since, loadedAt) + endLeadMilliseconds <= now
    }

    /// Whether a start may have created the card but no update token was ever reported, so that no end can have reached
    /// it. An inherited record starts without the marks `sent` and `tokenReported`, so its card must tell: only a list
    /// confirms a first generation, and only if it has no token.
    private static func neverHadToken(_ sent: CardRecord) -> Bool {
        let wasOnlyListed: Bool = sent.card?.generation == 1 && sent.card?.confirmed == 1
        return !sent.marks.contains(.tokenReported)
            && (sent.phase.mayHaveCard || sent.marks.contains(.sent) || wasOnlyListed)
    }
}
