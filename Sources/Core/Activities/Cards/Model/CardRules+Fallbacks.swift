import CarillonActivityTypes

/// The rules for sending an alert as an ordinary notification.
extension CardRules {
    private static let alertMilliseconds: Int64 = 120_000

    enum FailedStart {
        /// The start was not sent, for a reason that `CardRules.obstacle` gives.
        case blocked
        /// The provider has refused the start. `wasRecalled` means that it was no longer wanted by then.
        case refused(wasRecalled: Bool)
    }

    /// Whether the alert of a failed start is sent as an ordinary notification instead. A phone gets one for each
    /// instance at most.
    func decideFallback(for start: FailedStart) -> Bool {
        guard wanted.hasFallback, wanted.isFirstPass, !wanted.isMuted else { return false }
        switch start {
        case .blocked: return !hasHeardFallback && decide().getsFallback
        case .refused(let wasRecalled): return !wasRecalled && !sent.marks.contains(.hadFallback)
        }
    }

    /// Whether the alert of a start that a full phone has dropped is to be sent as a fallback notification. The start
    /// must be less than two minutes old, and of generation 1, since only that has an alert.
    var owesAlertOfDroppedStart: Bool {
        let isRecent: Bool = now - wanted.dueAt < Self.alertMilliseconds
        return wanted.hasFallback && !wanted.isMuted && !hasHeardFallback && sent.card?.generation == 1 && isRecent
    }

    var hasHeardFallback: Bool { sent.marks.contains(.hadFallback) || seen.hadFallbackBefore }

    /// Whether the device gets alerts as ordinary notifications, given the reason of the rules' decision about its
    /// card.
    func getsFallback(_ reason: CardReason) -> Bool { wanted.audience.isMember && !wanted.isMuted && lacksCard(reason) }

    /// Whether the phone certainly has no working card to show an alert on, and not because the user has closed it.
    private func lacksCard(_ reason: CardReason) -> Bool {
        if reason == .activitiesOff || reason == .noUpdateToken { return true }
        if sent.phase.isVacant {
            let getsNoStart: Bool =
                reason == .noStartToken || reason == .refused || reason == .tooLate || reason == .phoneFull
            let hasOwnCard: Bool = seen.hasToken || seen.cards.contains(where: \.isCurrent)
            return (getsNoStart || reason == .limited && keepsWaitingForRoom) && !hasOwnCard
        }
        let isOnChannel: Bool = sent.phase == .showing(.channel) || sent.card?.isOnChannel == true
        if sent.phase.isClosed || isOnChannel { return reason == .timeLimit }
        guard let since = seen.tokenSince else {
            return sent.phase == .sent(.overdue) || reason == .renewing || reason == .startLost || reason == .phoneFull
        }
        return identifiesCards && now >= since + seen.lifetime
    }
}
