import CarillonActivityTypes

/// The rules for a phone that has no card and has refused none.
extension CardRules {
    /// A follower that this node learns of so soon after the start has probably followed before it.
    private static let registryLagMilliseconds: Int64 = 2_000

    func decideWithoutCard() -> CardDecision {
        if sent.phase == .signedOut, !hasSignedInAgain { return .wait(.signedOut) }
        guard wanted.audience.isMember else { return .wait(wanted.audience.reason) }
        if wanted.stage == .scheduled { return .wait(.scheduled, until: wanted.dueAt) }
        // A retired card is started again even after `late_start_ms`, or if its request is closed.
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
        // The free room in the list may have been made for another card's successor, which goes first.
        if awaitsRoom, !seen.isFull, abs(now - seen.reportedAt) < Self.graceMilliseconds {
            return .wait(.phoneFull, until: seen.reportedAt + Self.graceMilliseconds)
        }
        return start(.first, isQuiet: wanted.isMuted || !deservesAlert, .starting)
    }

    /// Whether the record keeps its `phoneFull` failure, and so its fallbacks, while the hourly limit holds it back.
    var keepsWaitingForRoom: Bool { awaitsRoom && obstacle == .limited }

    /// Whether a list has shown that the card of the update token is gone.
    private var lacksOwnCard: Bool {
        Sighting(CardRecord(.showing(.token), card: Card(sentAt: seen.tokenSince ?? now)), seen) == .missing
    }

    private var awaitsRoom: Bool { sent.phase.failure == .phoneFull }
    private var startAge: Int64 { now - wanted.dueAt }

    /// Whether the user is back. A start token does not prove it: a new owner's registry may lag, and if the update
    /// token has passed to another user, the device stays registered and the card stays on the phone.
    private var hasSignedInAgain: Bool {
        guard let time = wanted.startToken?.registeredAt, time >= sent.card?.sentAt ?? 0 else { return false }
        return sent.card == nil || wanted.hasSignedOut || max(time, seen.reportedAt) >= sent.since
    }

    /// Whether the start still accepts the device. After `late_start_ms`, a named user's app must list its cards.
    var takesDevice: Bool {
        if wanted.isClosed { return false }
        if !identifiesCards || wanted.isByTopic || wanted.isFirstPass { return true }
        if startAge < wanted.lateStartMilliseconds || wanted.hasGainedKey { return true }
        return seen.listsCards && (renews || startAge < Sighting.lifetimeMilliseconds)
    }

    /// A start that has certainly failed is tried again for a later request, or when its cause may have gone.
    private var mayTryAgain: Bool {
        guard let failure = sent.phase.failure else { return true }
        let isLaterRequest: Bool = wanted.isFirstPass && sent.since < wanted.dueAt
        if isLaterRequest || wanted.hasGainedKey || awaitsRoom { return true }
        if failure == .activitiesOff { return wanted.activitiesEnabled == true }
        guard let token = wanted.startToken, token.fault == nil else { return false }
        let hasNewToken: Bool = failure == .noStartToken || failure != .limited && token.registeredAt > sent.since
        guard seen.listsCards else { return hasNewToken && abs(now - sent.since) < wanted.lateStartMilliseconds }
        let hasListedSince: Bool = seen.reportedAt > sent.since && seen.reportedAt <= max(sent.since + 1, now)
        return hasNewToken || failure == .limited || hasListedSince
    }

    /// The alert announces the start, so it is for those who were waiting for it and have not heard it.
    private var deservesAlert: Bool {
        guard identifiesCards else { return !sent.isRetired }
        if hasHeardAlert || wanted.hasFallback && hasHeardFallback { return false }
        let timeout: Int64 = wanted.isByTopic ? Self.registryLagMilliseconds : wanted.lateStartMilliseconds
        return wanted.isFirstPass || startAge < timeout
    }

    /// Whether an earlier start may have arrived: it has not failed, or it followed a card that was retired.
    private var hasHeardAlert: Bool {
        guard let card = sent.card, card.generation > 0 else { return false }
        return card.floor > 0 || sent.phase.failure == nil
    }
}
