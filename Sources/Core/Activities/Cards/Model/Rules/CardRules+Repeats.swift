import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// The rules for repeating a start that has created no card.
extension CardRules {
    /// Why a phone lacks the card of its latest start.
    private enum Loss {
        /// The cards of other activities fill the phone.
        case noRoom
        /// A crowded phone has dropped a renewal, and the card that kept it out has stopped since.
        case keptOutByPredecessor
        /// The start never arrived, or iOS dropped it.
        case undelivered
    }

    /// Repeats the card's start, or waits to; nil if there is no reason for a repeat.
    func decideRepeat(of card: Card, on phone: PhoneState) -> CardDecision? {
        guard let time = repeatTime(ofUnsubscribed: card) ?? repeatTime(of: card, phone.presence) else { return nil }
        guard time <= now else { return .wait(obstacle == .phoneFull ? .phoneFull : .startLost, until: time) }
        return switch obstacle {
        case .phoneFull: .record(.dropped, .phoneFull)
        case .limited where phone.condition == .shown: .wait(.shown, until: retryTime)
        default: start(.repeated, .startLost)
        }
    }

    /// Repeats a start that has expired without a sign of its card, or waits to; nil if `other` comes first. An app
    /// that lists its cards removes a second card, and reports the token of any.
    func decideOverdue(_ card: Card, on phone: PhoneState, insteadOf other: CardDecision) -> CardDecision? {
        guard let time = card.unconfirmedUntil, seen.listsCards, !seen.phone.subscribesAtStart, sent.phase.isSent,
            sent.neverHadToken, !seen.hasToken, phone.presence == .unknown || phone.presence.isMissing,
            !wanted.isClosed, !wanted.isStale, !wanted.isUnstored, now < card.sentAt + Tolerance.lifetime,
            case .wait(let otherTime) = other.action
        else { return nil }
        guard time <= now else { return .wait(other.reason, until: min(time, otherTime ?? time)) }
        // If the first start has arrived after all, a second card must not take another activity's place.
        guard !seen.room.isScarce, obstacle == nil || obstacle == .limited else { return nil }
        return start(.overdue, .startLost)
    }

    /// When to repeat a start whose card the phone's list lacks; nil if the list is no reason to repeat it.
    func repeatTime(of card: Card, _ presence: Presence) -> WallTime? {
        guard case .missing(let certainty) = presence, certainty != .outdated, mayRepeat(card) else { return nil }
        switch loss(of: card) {
        case .noRoom: return repeatTime(of: card, after: Tolerance.startArrival)
        case .keptOutByPredecessor: return repeatTime(of: card, after: pause(after: card))
        case .undelivered:
            let time: WallTime = repeatTime(of: card, after: pause(after: card))
            return seen.isOnline(at: time) && isStillOwed ? time : nil
        }
    }

    /// The `Seen.missingSince` to remember after a decision; nil if no repeat is near or held back. A repeat
    /// that only lacks room keeps it too, or its grace period would begin anew while other cards take the room.
    func missingSince(after decision: CardDecision) -> WallTime? {
        // The start may yet be postponed, or given back by its lane.
        if case .start(.repeated, _) = decision.action { return seen.missingSince }
        guard case .wait(let time) = decision.action, sent.phase.mayHaveCard else { return nil }
        if time != nil, isRepeatDue { return seen.firstMissedAt }
        let isMissing: Bool = decision.reason == .startLost || obstacle == .phoneFull
        if isMissing, let time, time < now + Tolerance.listFreshness { return seen.firstMissedAt }
        return decision.reason == .phoneFull ? seen.missingSince : nil
    }

    /// A repeat that an obstacle has held back, such as the hourly limit, needs no further list.
    private var isStillOwed: Bool {
        guard seen.missingSince != nil else { return seen.isOnline(at: now) }
        return now < seen.reportedAt + Tolerance.limitWait
    }

    private var isRepeatDue: Bool {
        guard let card = sent.card, let time = repeatTime(of: card, phone.presence) else { return false }
        return time <= now
    }

    func mayRepeat(_ card: Card) -> Bool {
        // The card is so old that a repeat would renew it.
        if wanted.isStale { return false }
        if wanted.isClosed, card.isFirstOrItsRepeat { return false }
        let wouldListStoppedCard: Bool = seen.reportedAt < card.sentAt + Tolerance.listMemory
        return renews || wouldListStoppedCard
    }

    private func loss(of card: Card) -> Loss {
        if obstacle == .phoneFull { return .noRoom }
        guard renews, card.mayBeRenewal, seen.room.isScarce else { return .undelivered }
        return seen.listsOnlyLapsedCard ? .keptOutByPredecessor : .undelivered
    }

    /// Starts that never reached the provider have used none of iOS's budget, so twice as many are repeated quickly.
    private func pause(after card: Card) -> Int64 {
        let quickRepeats: UInt8 = Tolerance.quickRepeats * (sent.isLatestStartUnaccepted ? 2 : 1)
        return card.repeats < quickRepeats ? Tolerance.startArrival : Tolerance.repeatPause
    }

    private func repeatTime(of card: Card, after pause: Int64) -> WallTime {
        let earliest: WallTime = max(seen.firstMissedAt + Tolerance.listGrace, card.sentAt + pause)
        return WallTime(
            milliseconds: (earliest + Tolerance.timerStep - 1).milliseconds / Tolerance.timerStep * Tolerance.timerStep)
    }

    /// When to repeat the start for an Android device that has no subscriber; nil if there is no need. Until an update
    /// is published, only a start can create its card.
    private func repeatTime(ofUnsubscribed card: Card) -> WallTime? {
        guard seen.isUnsubscribed, !wanted.isClosed || sent.phase == .showing(.token) else { return nil }
        return card.sentAt + (card.repeats < Tolerance.quickRepeats ? 0 : Tolerance.repeatPause)
    }
}
