import CarillonActivityTypes
import CarillonPrimitives
import Wire

/// The rules for sending an alert as an ordinary notification.
extension CardRules {
    enum FailedStart {
        /// The start was not sent, for a reason that `CardRules.obstacle` gives.
        case blocked
        /// The provider has refused the start. `wasRecalled` means that it was no longer wanted by then.
        case refused(wasRecalled: Bool)
        /// A full phone has dropped the start.
        case dropped
    }

    /// Whether the alert of a failed start is sent as an ordinary notification instead. A phone gets one for each
    /// instance at most.
    func decideFallback(for start: FailedStart) -> Bool {
        guard wanted.hasFallback, !wanted.isMuted, !hasHeardFallback else { return false }
        return switch start {
        case .blocked: wanted.isOriginalMember && !mayHaveHeardAlert && getsFallback
        case .refused(let wasRecalled):
            wanted.isOriginalMember && !wasRecalled && sent.card?.notes.contains(.quiet) != true
        case .dropped: hasSurelyDroppedAlert && now - wanted.dueAt < Tolerance.alertFreshness
        }
    }

    var hasHeardFallback: Bool { sent.marks.contains(.hadFallback) || seen.hadFallbackBefore }

    /// Whether the alert of an update or end with `fallback` goes to the device as an ordinary notification: its user
    /// wants the activity's alerts, and the event reaches no card that could show this one.
    var getsFallback: Bool {
        guard wantsAlerts else { return false }
        let phone: PhoneState = phone
        if hasRefusedCard(phone.presence) { return false }
        return hasActivitiesOff || !reachesCard(on: phone)
    }

    /// A list that may have crossed the start proves its loss only if the phone could have corrected that list since.
    /// It could not if the activity was without an owner, which also shows in a decision that comes late.
    private var hasSurelyDroppedAlert: Bool {
        guard let card = sent.card, card.hadAlert else { return false }
        let arrivesBy: WallTime = card.sentAt + Tolerance.startArrival
        guard (card.sentAt..<arrivesBy).contains(seen.reportedAt) else { return true }
        return wanted.loadedAt <= card.sentAt && now < arrivesBy + Tolerance.listTransit
    }

    private var wantsAlerts: Bool {
        guard wanted.audience.isMember, !wanted.isMuted, !isRevoked, !isSignedOut else { return false }
        return wanted.stage != .scheduled || sent.phase.mayHaveCard
    }

    /// Whether the app or the user has taken the card away on purpose.
    private func hasRefusedCard(_ presence: Presence) -> Bool {
        switch (sent.phase, presence) {
        case (.closed(.ended), .gone): false
        case (.closed(.ended), _): !hasActivitiesOff
        case (.closed, _): true
        case (_, .closed): sent.phase.mayHaveCard
        default: false
        }
    }

    /// Whether the event goes to a token or channel that a running card of the device follows.
    private func reachesCard(on phone: PhoneState) -> Bool {
        switch sent.phase {
        case .closed, .revoked: return false
        case .sending, .sent, .showing:
            if phone.hasLostPredecessor || phone.isListedAsRunOut { return false }
            return hasLiveToken || sent.followsChannel && !phone.isPastTimeLimit
        case .waiting, .failed, .withdrawn, .signedOut:
            if hasLiveToken, !hasTokenOfStoppedCard { return true }
            return mayHaveFormerStart(on: phone) || seen.cards.contains(where: mayFollowChannel)
        }
    }

    /// Whether the device has a token that got the event with its alert, of a card that iOS has not ended yet. The
    /// token of a later generation may have replaced one that got it.
    private var hasLiveToken: Bool {
        guard let since = seen.tokenSince, !seen.hasLateToken || sent.generation > 1 else { return false }
        return !identifiesCards || !seen.phone.hasEnded(cardStartedAt: since, by: now)
    }

    /// Whether the token is left from a card that was retired after it, and that the phone's list no longer shows.
    private var hasTokenOfStoppedCard: Bool {
        guard sent.isRetired, let since = seen.tokenSince, since < min(sent.since, seen.reportedAt) else {
            return false
        }
        return seen.isComplete && !seen.listsCurrentCard
    }

    /// Whether a start on a channel for the app's former installation may have arrived at the new one.
    private func mayHaveFormerStart(on phone: PhoneState) -> Bool {
        guard let card = sent.card, card.isOnChannel, card.isRetired, !phone.isPastTimeLimit else { return false }
        // A list proves nothing while the start may still be on its way.
        guard !seen.listsCards || now < card.sentAt + Tolerance.startArrival else { return false }
        return wanted.startToken.map { abs($0.registeredAt - card.sentAt) < Tolerance.startArrival } ?? false
    }

    /// An app can put a card that it starts itself on any channel, and a withdrawn card stays on its own.
    private func mayFollowChannel(_ listed: ReportedCard) -> Bool {
        listed.isCurrent && (listed.generation == 0 || sent.card?.isOnChannel != false)
    }
}
