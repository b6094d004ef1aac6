import CarillonActivityTypes
import Wire

/// The rules for sending an alert as an ordinary notification.
extension CardRules {
    /// For how long the alert of a dropped start is still worth a notification.
    private static let alertMilliseconds: Int64 = 120_000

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
        guard wanted.hasFallback, !wanted.isMuted else { return false }
        switch start {
        case .blocked: return wanted.isFirstPass && !hasHeardFallback && !hasHeardAlert && getsFallback
        case .refused(let wasRecalled): return wanted.isFirstPass && !wasRecalled && !sent.marks.contains(.hadFallback)
        case .dropped:
            return !hasHeardFallback && sent.card?.hadAlert == true && now - wanted.dueAt < Self.alertMilliseconds
        }
    }

    var hasHeardFallback: Bool { sent.marks.contains(.hadFallback) || seen.hadFallbackBefore }

    /// Whether the alert of an update or end with `fallback` goes to the device as an ordinary notification: its user
    /// wants the activity's alerts, and the event reaches no card that could show this one.
    var getsFallback: Bool {
        let isDue: Bool = wanted.stage != .scheduled || sent.phase.mayHaveCard
        return wanted.audience.isMember && isDue && !wanted.isMuted && !isCardUnwanted && !reachesCard
    }

    /// Whether a producer, the app or the user has taken the card away on purpose.
    private var isCardUnwanted: Bool {
        if isRevoked || sent.phase == .signedOut && !hasSignedInAgain { return true }
        switch (sent.phase, sighting) {
        case (.closed(.ended), .gone): return false
        case (.closed(.ended), _): return !hasActivitiesOff
        case (.closed, _): return true
        case (_, .closed): return sent.phase.mayHaveCard
        default: return false
        }
    }

    /// Whether the event goes to a token or channel that a running card of the device follows.
    private var reachesCard: Bool {
        if hasActivitiesOff || sent.phase.isClosed { return false }
        if sent.phase.isVacant {
            return hasLiveToken && !hasTokenOfStoppedCard || mayHaveFormerStart
                || seen.cards.contains(where: mayFollowChannel)
        }
        if sighting == .running, hasLostPredecessor { return false }
        return hasLiveToken || followsChannel && !isPastTimeLimit
    }

    /// Whether the device has a token that got the event with its alert, of a card that iOS has not ended yet. The
    /// token of a later generation may have replaced one that got it.
    private var hasLiveToken: Bool {
        guard let since = seen.tokenSince, !seen.hasLateToken || sent.card?.generation ?? 0 > 1 else { return false }
        return !identifiesCards || now < since + seen.lifetime
    }

    /// Whether the token is left from a card that was retired after it, and that the phone's list no longer shows.
    private var hasTokenOfStoppedCard: Bool {
        sent.isRetired && seen.tokenSince ?? .max < min(sent.since, seen.reportedAt) && seen.isComplete
            && !seen.cards.contains(where: \.isCurrent)
    }

    /// Whether a start on a channel for the app's former installation may have arrived at the new one.
    private var mayHaveFormerStart: Bool {
        guard let card = sent.card, card.isOnChannel, card.isRetired, !seen.listsCards, !isPastTimeLimit else {
            return false
        }
        return wanted.startToken.map { abs($0.registeredAt - card.sentAt) < Self.arrivalMilliseconds } ?? false
    }

    /// An app can put a card that it starts itself on any channel, and a withdrawn card stays on its own.
    private func mayFollowChannel(_ listed: ReportedCard) -> Bool {
        listed.isCurrent && (listed.generation == 0 || sent.card?.isOnChannel != false)
    }
}
