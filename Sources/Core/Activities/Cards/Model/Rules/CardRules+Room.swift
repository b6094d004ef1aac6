import CarillonActivityTypes
import CarillonPrimitives

/// The rules for replacing a card on a full phone, which has room for the successor only once that card has stopped.
extension CardRules {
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
            assert(wanted.mayStartAgain != nil, "a full phone's next start was not looked up")
            guard wanted.mayStartAgain == true else { return .wait(reason, until: retryTime) }
            return .record(.endedForSuccessor, reason)
        }
        guard card.isRetired else {
            let hasMissedEnd: Bool = phone.presence.isMissing
            return hasMissedEnd ? .wait(.phoneFull) : nil
        }
        if sent.neverHadToken { return .wait(.phoneFull) }
        let endedAt: WallTime = max(sent.since, wanted.loadedAt)
        return abs(now - endedAt) < Tolerance.endLead ? .wait(reason, until: endedAt + Tolerance.endLead) : nil
    }

    /// Whether the phone has dropped the latest start, but still shows the card before it, which has no token.
    var showsOlderCardWithoutToken: Bool {
        guard let card = sent.card, now < (card.predecessor?.sentAt ?? card.sentAt) + Tolerance.lifetime else {
            return false
        }
        return seen.listsRunningCard && !phone.getsUpdates && !sent.isOnChannel && !seen.phone.subscribesAtStart
    }

    /// Whether the app is to remove its running card of this generation, to make room for the successor.
    func givesWay(_ generation: UInt16, _ decision: CardDecision) -> Bool {
        guard wanted.stage == .running, seen.runningGenerations.contains(generation) else { return false }
        // Keep the card if it is known to get no successor.
        if wanted.mayStartAgain == false { return false }
        return successorLacksRoom(decision) && !isOnlyDueForRenewal(generation)
    }

    /// Whether the card of this generation gets its updates as it should, so that only its age calls for a successor.
    private func isOnlyDueForRenewal(_ generation: UInt16) -> Bool {
        guard let card = sent.card, generation >= card.floor, !needsOtherChannel(card) else { return false }
        let hasDroppedSuccessor: Bool = card.isOnChannel && generation < card.generation
        return hasDroppedSuccessor ? wasSentAsRenewal(card) : phone.getsUpdates
    }

    /// The record does not say whether a start on a channel was to renew a card or to mute it, so its time must tell.
    private func wasSentAsRenewal(_ card: Card) -> Bool {
        guard let renewalAge else { return false }
        let latestOrigin: WallTime = card.sentAt - renewalAge + Card.predecessorAgeUnit
        guard let old = card.predecessor else { return wanted.dueAt <= latestOrigin && !card.isMuted }
        return old.sentAt <= latestOrigin
    }

    /// Whether the phone is full, so that the card's next generation cannot start until the old card is removed. A
    /// start that is about to be due counts too, because the app checks its cards right after each list, when the
    /// repeat of a dropped start is not due yet.
    private func successorLacksRoom(_ decision: CardDecision) -> Bool {
        guard decision.reason == .startLost, seen.room == .full else { return decision.reason == .phoneFull }
        return isAboutToStart(decision) && start(.repeated, .startLost).reason == .phoneFull
    }

    /// Whether the decision waits for a repeat or a renewal, and no longer than a quick repeat can take.
    private func isAboutToStart(_ decision: CardDecision) -> Bool {
        guard case .wait(until: let time?) = decision.action, let card = sent.card else { return false }
        guard time <= now + Tolerance.startArrival + Tolerance.timerStep else { return false }
        let phone: PhoneState = phone
        // Without a repeat, the wait is for a renewal, which needs a sign of the card.
        return decideRepeat(of: card, on: phone) != nil || phone.hasSignOfCard
    }
}
