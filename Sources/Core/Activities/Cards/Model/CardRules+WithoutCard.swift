import CarillonActivityTypes

/// The rules for a phone that has no card and may be given one (`CardPhase.isVacant`).
extension CardRules {
    /// For how long after a topic's start a new follower still gets the start's alert. The registry reaches this node
    /// with some delay, so such a device has probably followed the topic before the start.
    private static let registryLagMilliseconds: Int64 = 2_000

    func decideWithoutCard() -> CardDecision {
        if sent.phase == .signedOut, !hasSignedInAgain {
            return .wait(hasActivitiesOff && wanted.audience.isMember ? .activitiesOff : .signedOut)
        }
        guard wanted.audience.isMember else { return .wait(wanted.audience.reason) }
        if wanted.stage == .scheduled { return .wait(.scheduled, until: wanted.dueAt) }
        // A withdrawn or restarted card is started again even after `late_start_ms`, or if its start takes no new
        // devices.
        if sent.isRetired { return firstStart }
        guard takesDevice, mayTryAgain else {
            let failure: StartFailure? = awaitsRoom ? nil : sent.phase.failure
            return .wait(hasActivitiesOff ? .activitiesOff : failure?.reason ?? .tooLate)
        }
        if seen.startedItself, !lacksOwnCard { return CardDecision(.adopt, .shown) }
        if let obstacle, wanted.isFirstPass || obstacle != sent.phase.failure, !keepsWaitingForRoom {
            return CardDecision(.fail(obstacle), obstacle.reason)
        }
        return firstStart
    }

    private var firstStart: CardDecision {
        // The phone has room now, but another card may have been ended to make it. Let that card's successor go first.
        if awaitsRoom, obstacle == nil, !seen.isFull, abs(now - seen.reportedAt) < Self.graceMilliseconds {
            return .wait(.phoneFull, until: seen.reportedAt + Self.graceMilliseconds)
        }
        return start(.first, isQuiet: wanted.isMuted || !deservesAlert, .starting)
    }

    /// Whether a device that was waiting for room on its phone is now held back by its hourly limit of starts. Its
    /// record then stays `failed(.phoneFull)`, so that it is started however late the limit allows that.
    private var keepsWaitingForRoom: Bool { awaitsRoom && obstacle == .limited }

    /// Whether the phone's list lacks the card that the app started itself and registered an update token for.
    private var lacksOwnCard: Bool {
        Sighting(CardRecord(.showing(.token), card: Card(sentAt: seen.tokenSince ?? now)), seen) == .missing
    }

    private var awaitsRoom: Bool { sent.phase.failure == .phoneFull }
    private var startAge: Int64 { now - wanted.dueAt }

    /// Whether the user has signed in again since a sign-out removed the card. Having a start token does not prove it:
    /// a new owner's registry may lag, and a device whose update token has passed to another user stays registered.
    var hasSignedInAgain: Bool {
        guard let time = wanted.startToken?.registeredAt, time >= sent.card?.sentAt ?? 0 else { return false }
        // A record of 0.5 can be dated after the user's return, so a later start takes the registry at its word.
        let hasLaterStart: Bool = wanted.dueAt >= sent.since && sent.card?.notes.contains(.tokenLeft) != true
        return sent.card == nil || wanted.hasSignedOut || hasLaterStart || max(time, seen.reportedAt) >= sent.since
    }

    /// Whether the device may still get a first start. If the app identifies its cards, a start that names users or
    /// devices takes, after `late_start_ms`, only phones that list their cards.
    var takesDevice: Bool {
        if wanted.isClosed { return false }
        if !identifiesCards || wanted.isByTopic || wanted.isFirstPass { return true }
        if startAge < wanted.lateStartMilliseconds || wanted.hasGainedKey { return true }
        return seen.listsCards && (renews || startAge < Sighting.lifetimeMilliseconds)
    }

    /// Whether a first start may be tried. After a failure, that needs a later published start or a sign that the cause
    /// has gone, such as a new token.
    private var mayTryAgain: Bool {
        guard let failure = sent.phase.failure else { return true }
        let isLaterRequest: Bool = wanted.isFirstPass && sent.since < wanted.dueAt
        if isLaterRequest || wanted.hasGainedKey || awaitsRoom || isBelowLimitAgain { return true }
        if failure == .activitiesOff { return wanted.activitiesEnabled == true }
        guard let token = wanted.startToken, token.fault == nil else { return false }
        let hasNewToken: Bool = failure == .noStartToken || failure != .limited && token.registeredAt > sent.since
        guard seen.listsCards else { return hasNewToken && abs(now - sent.since) < wanted.lateStartMilliseconds }
        let hasListedSince: Bool = seen.reportedAt > sent.since && seen.reportedAt <= max(sent.since + 1, now)
        return hasNewToken || failure == .limited || hasListedSince
    }

    /// Whether the start failed at one of Carillon's limits on tokens, and there is room now.
    private var isBelowLimitAgain: Bool {
        guard case .refused(let reason) = sent.phase.failure else { return false }
        return StartLimit(rawValue: reason) != nil && wanted.reachedLimit == nil
    }

    /// Whether the device's start is sent with its alert. That is for devices that were in the audience when the start
    /// was due, or soon after, and have not had the alert yet.
    private var deservesAlert: Bool {
        guard identifiesCards else { return !sent.isRetired }
        if hasHeardAlert || wanted.hasFallback && hasHeardFallback { return false }
        let timeout: Int64 = wanted.isByTopic ? Self.registryLagMilliseconds : wanted.lateStartMilliseconds
        return wanted.isFirstPass || startAge < timeout
    }

    /// Whether the device may have had the start's alert already: an earlier start has not failed, or an earlier card
    /// was retired.
    var hasHeardAlert: Bool {
        guard let card = sent.card, card.generation > 0 else { return false }
        return card.floor > 0 || sent.phase.failure == nil
    }
}
