import CarillonActivityTypes
import CarillonPrimitives

/// The rules for a phone that has no card and may be given one (`CardPhase.isVacant`).
extension CardRules {
    func decideWithoutCard() -> CardDecision {
        guard wanted.audience.isMember else { return .wait(isSignedOut ? .signedOut : wanted.audience.reason) }
        if isSignedOut { return .wait(hasActivitiesOff ? .activitiesOff : .signedOut) }
        if wanted.stage == .scheduled { return .wait(.scheduled, until: wanted.dueAt) }
        if let finish = wanted.finish, wanted.stage == .running { return decideAlert(after: finish) }
        // A withdrawn or restarted card is started again even after `late_start_ms`, or if its start takes no new
        // devices.
        if sent.isRetired { return firstStart }
        guard takesDevice, mayTryAgain else { return .wait(reasonForNoStart) }
        if hasOwnCard { return CardDecision(.adopt, .shown) }
        if let obstacle, isWorthRecording(obstacle) { return CardDecision(.fail(obstacle), obstacle.reason) }
        return firstStart
    }

    /// Decides how the alert of a job that has already ended reaches the phone. An iPhone gets a card for it only if it
    /// lists its cards, since another might never register the token that the end needs.
    private func decideAlert(after finish: Wanted.Finish) -> CardDecision {
        guard wanted.isOriginalMember, !sent.isRetired, takesDevice, mayTryAgain, !wanted.isMuted, deservesAlert,
            !hasOwnCard
        else { return .wait(.activityEnded) }
        // `why` names a cause that would have kept the card away anyhow.
        if let obstacle, [.activitiesOff, .noStartToken].contains(obstacle) {
            return CardDecision(.fail(obstacle), obstacle.reason)
        }
        let canBeEnded: Bool = seen.phone.subscribesAtStart || seen.listsCards && !finish.followsOwnChannel
        let takesCard: Bool = canBeEnded && obstacle == nil && seen.room != .full
        let prefersCard: Bool = seen.phone.subscribesAtStart || takesCard && finish.hasLaterAlert
        if wanted.hasFallback, finish.hasOrdinaryToken, !prefersCard {
            return CardDecision(.fail(.refused(reason: "ended")), .activityEnded)
        }
        guard takesCard else { return .wait(.activityEnded) }
        return CardDecision(.start(.first, isQuiet: false), .starting)
    }

    /// Whether a sign-out has removed the card, and the user has not returned.
    var isSignedOut: Bool { sent.phase == .signedOut && !hasSignedInAgain }

    /// Whether the device may still get a first start. If the app identifies its cards, a start that names users or
    /// devices takes, after `late_start_ms`, only phones that list their cards.
    var takesDevice: Bool {
        if wanted.isClosed { return false }
        guard identifiesCards, !wanted.isByTopic else { return true }
        if isInTime || wanted.hasGainedKey { return true }
        return seen.listsCards && (renews || startAge < Tolerance.lifetime)
    }

    var mayHaveHeardAlert: Bool { sent.mayHaveAlerted || seen.mayHaveAlertedElsewhere }

    private var awaitsRoom: Bool { sent.phase.failure == .phoneFull }
    private var startAge: Int64 { now - wanted.dueAt }

    /// Whether the device was in the audience when the start was due, or soon after.
    private var isInTime: Bool {
        let allowance: Int64 = wanted.isByTopic ? Tolerance.followerLag : wanted.lateStartMilliseconds
        return wanted.isOriginalMember || startAge < allowance
    }

    private var firstStart: CardDecision {
        // The phone has room now, but another card may have been ended to make it. Let that card's successor go first.
        if awaitsRoom, obstacle == nil, seen.room != .full, abs(now - seen.reportedAt) < Tolerance.listGrace {
            return .wait(.phoneFull, until: seen.reportedAt + Tolerance.listGrace)
        }
        return start(.first, isQuiet: wanted.isMuted || !deservesAlert, .starting)
    }

    private var deservesAlert: Bool {
        guard identifiesCards else { return !sent.isRetired }
        if wanted.hasFallback, hasHeardFallback { return false }
        return isInTime && !mayHaveHeardAlert
    }

    private var reasonForNoStart: CardReason {
        if hasActivitiesOff { return .activitiesOff }
        return switch sent.phase.failure {
        case nil, .phoneFull: .tooLate
        case let failure?: failure.reason
        }
    }

    private func isWorthRecording(_ obstacle: StartFailure) -> Bool {
        switch (sent.phase.failure, obstacle) {
        // A device that waits for room is started however late the hourly limit allows that.
        case (.phoneFull, .limited): false
        case (obstacle, _): wanted.isOriginalMember
        default: true
        }
    }

    /// Whether the app has registered the update token of a card of its own, and no later list lacks that card. A card
    /// on a channel has no token, so its report counts for as long as the card can live.
    private var hasOwnCard: Bool {
        guard seen.startedItself else { return seen.channelCardListedAt.map { now < $0 + Tolerance.lifetime } ?? false }
        guard let since = seen.tokenSince else { return true }
        return !ListReader(card: Card(sentAt: since), sent: sent, seen: seen, renewalAge: nil).presence.isMissing
    }

    /// Having a start token does not prove it: a new owner's registry may lag, and a device whose update token has
    /// passed to another user stays registered.
    private var hasSignedInAgain: Bool {
        guard let registeredAt = wanted.startToken?.registeredAt else { return false }
        guard let card = sent.card else { return true }
        guard registeredAt >= card.sentAt else { return false }
        assert(wanted.hasSignedOut != nil, "the sign-out of a device without a card was not looked up")
        if wanted.hasSignedOut == true || max(registeredAt, seen.reportedAt) >= sent.since { return true }
        // A record of 0.5 can be dated after the user's return, so a later start takes the registry at its word.
        return wanted.dueAt >= sent.since && !card.notes.contains(.tokenLeft)
    }

    // MARK: After a failure

    /// Whether a first start may be tried. After a failure, that needs a later published start or a sign that the cause
    /// has gone.
    private var mayTryAgain: Bool {
        guard let failure = sent.phase.failure else { return true }
        let isLaterRequest: Bool = wanted.isOriginalMember && sent.since < wanted.dueAt
        return isLaterRequest || wanted.hasGainedKey || mayHavePassed(failure)
    }

    private func mayHavePassed(_ failure: StartFailure) -> Bool {
        switch (failure, wanted.usableToken) {
        case (.phoneFull, _): true
        case (.activitiesOff, _): wanted.activitiesEnabled == true
        case (.refused(let reason), _) where StartLimit(rawValue: reason) != nil && wanted.reachedLimit == nil: true
        case (_, nil): false
        case (.limited, _): seen.listsCards
        case (.noStartToken, _): takesNewToken
        case (.refused, let token?): token.registeredAt > sent.since ? takesNewToken : hasListedSinceFailure
        }
    }

    private var takesNewToken: Bool { seen.listsCards || abs(now - sent.since) < wanted.lateStartMilliseconds }

    /// A list from a clock that is ahead does not count, or it would follow every further failure too.
    private var hasListedSinceFailure: Bool {
        seen.reportedAt > sent.since && seen.reportedAt <= max(sent.since + 1, now)
    }
}
