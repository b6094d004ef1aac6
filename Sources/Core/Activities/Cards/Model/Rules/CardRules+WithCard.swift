import CarillonActivityTypes
import Wire

/// The rules for a phone that may have a card, or has closed it.
extension CardRules {
    func decideWithCard(on phone: PhoneState) -> CardDecision { correction(for: phone.presence) ?? upkeep(on: phone) }

    /// Decides for a device whose card was reported closed. The phone's list can overrule that report, because it is
    /// more precise and may be newer.
    func decideAfterClosing(_ end: ActivityEnd, _ presence: Presence) -> CardDecision {
        switch (end, presence) {
        case (.ended, .closed(.dismissed, let generation)): close(.dismissed, generation)
        case (_, .closed(let listed, let generation)) where seen.hasToken && generation != sent.generation:
            close(listed, generation)
        case (_, .running) where seen.reportedAt > sent.since: confirmation
        case (.dismissed, _): .wait(.dismissed)
        case (.ended, .gone(atTimeLimit: true)) where !renews || wanted.isStale: .wait(.timeLimit)
        case (.ended, .gone): withdrawal(.starting)
        case (.ended, _): decideAfterEndByApp()
        }
    }

    /// Whether an Android card needs a subscriber and has none, as after a crash, or a new FCM token, user or device
    /// ID.
    var lacksSubscriber: Bool {
        guard seen.isUnsubscribed, sent.phase.mayHaveCard, sent.generation > 0, !sent.isRetired else { return false }
        guard !isStartInLane, wanted.usableToken != nil, wanted.reachedLimit == nil else { return false }
        return wanted.audience.keepsCard
    }

    /// Whether the card must move to or from the muted channel. Only an app that lists its cards removes the old one.
    func needsOtherChannel(_ card: Card) -> Bool { canChangeChannel(card) && card.isMuted != wanted.isMuted }

    private func canChangeChannel(_ card: Card) -> Bool {
        card.isOnChannel && !card.isStartedByApp && wanted.choosesChannel && seen.listsCards
    }

    /// An app that leaves a topic ends its cards itself, and wants them back when it follows again.
    private func decideAfterEndByApp() -> CardDecision {
        switch wanted.audience {
        case .dropped: withdrawal(.unfollowed)
        case .left where sent.card != nil: withdrawal(.unfollowed)
        default: .wait(hasActivitiesOff ? .activitiesOff : .endedByApp)
        }
    }

    // MARK: Corrections

    /// The step that brings the `CardRecord` in line with the phone's reports, or takes away a card that is no longer
    /// wanted; nil if none is needed.
    private func correction(for presence: Presence) -> CardDecision? {
        if case .closed(let end, let generation) = presence { return close(end, generation) }
        let canRemoveCard: Bool = identifiesCards || seen.hasToken
        if wanted.audience == .dropped, canRemoveCard { return .record(.withdrawn(endsToken: true), .unfollowed) }
        guard identifiesCards, let card = sent.card else { return nil }
        if wanted.audience == .signedOut { return .record(.signedOut, .signedOut) }
        if hasActivitiesOff { return withdrawal(.activitiesOff) }
        // If the start takes no more devices, withdraw the card instead, which lets it return without its alert.
        if seen.wasMisdirected { return takesDevice ? .record(.misdirected, .starting) : withdrawal(.starting) }
        switch presence {
        case .gone(atTimeLimit: true) where !renews: return .record(.listedClosed(.ended, endsToken: false), .timeLimit)
        case .gone(atTimeLimit: true) where wanted.isStale && !card.isRetired: return .wait(.timeLimit)
        case .gone: return withdrawal(.starting)
        case .running where awaitsListing(card): return confirmation
        default: return nil
        }
    }

    /// Whether a card that the phone lists as running has yet to be confirmed in its `CardRecord`. Without an update
    /// token, the list is the only evidence of the card, and most lists are not stored.
    private func awaitsListing(_ card: Card) -> Bool {
        if card.isRetried { return true }
        if card.isOnChannel { return sent.phase != .showing(.channel) || seen.contradictsStoredList }
        return !seen.hasToken && !card.wasSeen && sent.phase != .showing(.token)
    }

    private var confirmation: CardDecision { .record(.listedRunning(hasToken: seen.hasToken), .shown) }

    private func withdrawal(_ reason: CardReason) -> CardDecision { .record(.withdrawn(endsToken: false), reason) }

    /// Records that a generation was closed. A newer card that was on its way is removed too.
    private func close(_ end: ActivityEnd, _ generation: UInt16) -> CardDecision {
        let event: CardEvent = .listedClosed(end, endsToken: generation != sent.generation)
        return .record(event, end == .dismissed ? .dismissed : .endedByApp)
    }

    // MARK: Upkeep

    /// Decides whether a card is started again. The first reason wins: a restart, a loss, a mute, a dead token, and
    /// then its age.
    private func upkeep(on phone: PhoneState) -> CardDecision {
        if hasActivitiesOff { return .wait(.activitiesOff) }
        if lacksSubscriber, prefersSubscriptionToStart(phone.presence) { return CardDecision(.subscribe, .tokenLost) }
        guard wanted.audience.isMember else { return upkeepAfterLeaving(phone.presence) }
        guard identifiesCards, let card = sent.card, card.hasGenerationsLeft else { return .wait(phone.condition) }
        if card.fate == .restarted { return restart(card) }
        if let decision = decideRepeat(of: card, on: phone) { return decision }
        if needsOtherChannel(card) { return start(.replacement, .replacing) }
        if phone.hasOutlivedToken, !wanted.isStale { return start(.replacement, .tokenLost) }
        let renewal: CardDecision = decideRenewal(of: card, on: phone)
        return decideOverdue(card, on: phone, insteadOf: renewal) ?? renewal
    }

    /// An update creates an Android card too, and a card that runs needs no start.
    private func prefersSubscriptionToStart(_ presence: Presence) -> Bool {
        if wanted.hasUpdate || presence == .running { return true }
        if wanted.audience == .left { return true }
        return obstacle == .limited && seen.listsRunningCard
    }

    private func restart(_ card: Card) -> CardDecision {
        guard let time = renewalTime(of: card), time <= now else { return start(.replacement, .replacing) }
        return start(.renewal(attempt: 1), .renewing)
    }

    /// A card whose topic was left is neither renewed nor repeated, but still moves to and from the muted channel.
    private func upkeepAfterLeaving(_ presence: Presence) -> CardDecision {
        guard wanted.audience == .left, let card = sent.card, canChangeChannel(card), seen.listsCurrentCard,
            card.hasGenerationsLeft
        else { return .wait(wanted.audience.reason) }
        if needsOtherChannel(card) { return start(.replacement, .replacing) }
        guard let time = repeatTime(of: card, presence) else { return .wait(.unfollowed) }
        return time <= now ? start(.repeated, .startLost) : .wait(.startLost, until: time)
    }
}
