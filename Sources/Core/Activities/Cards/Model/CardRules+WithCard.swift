import CarillonActivityTypes
import Wire

/// The rules for a phone that may have a card, or has closed it.
extension CardRules {
    /// How long to wait after a phone's list before starting a card that it lacks. A phone that has just come online
    /// may still get the start that APNs has stored.
    static let graceMilliseconds: Int64 = 5_000
    /// For how long a phone counts as online after it has listed its cards.
    private static let freshMilliseconds: Int64 = 600_000
    /// The least time between sending a start and repeating it because the phone's list lacks its card.
    static let arrivalMilliseconds: Int64 = 15_000
    /// How many times a lost start is repeated quickly. Further repeats wait for `repeatPauseMilliseconds`, because iOS
    /// allows only about ten starts in a short time.
    private static let quickRepeatsMax: UInt8 = 3
    private static let repeatPauseMilliseconds: Int64 = 900_000
    /// For how many milliseconds after a card's time limit its renewal may still be waiting for the hourly limit.
    private static let overdueMax: Int64 = 2 * 3_600_000
    /// For how long after its start a card still appears in the phone's lists, even if it has stopped.
    private static let memoryMilliseconds: Int64 = 24 * 3_600_000

    var sighting: Sighting { Sighting(sent, seen, lead: renews ? wanted.policy?.renewAfterMilliseconds : nil) }

    /// Whether broadcasts reach a card of the device, if it has one.
    var followsChannel: Bool {
        sent.phase == .showing(.channel) || sent.card?.isOnChannel ?? sent.marks.contains(.onChannel)
    }

    /// Whether iOS has ended the card, even if it arrived as late as it can have.
    var isPastTimeLimit: Bool {
        sent.card.map { now >= max($0.sentAt, seen.tokenSince ?? $0.expiresAt) + seen.lifetime } ?? false
    }

    /// The `Seen.missingSince` to remember after a decision to wait; nil if no repeat is near. A repeat that only lacks
    /// room keeps it too, or its grace period would begin anew while other cards take the room.
    func missingSince(after decision: CardDecision) -> Int64? {
        guard case .wait(let time) = decision.action, sent.phase.mayHaveCard else { return nil }
        let isMissing: Bool = decision.reason == .startLost || obstacle == .phoneFull
        if isMissing, time ?? .max < now + Self.freshMilliseconds { return seen.missingSince ?? seen.reportedAt }
        return decision.reason == .phoneFull ? seen.missingSince : nil
    }

    func decideWithCard() -> CardDecision {
        let sighting: Sighting = sighting
        return correction(for: sighting) ?? upkeep(for: sighting)
    }

    /// Decides for a device whose card was reported closed. The phone's list can overrule that report, because it is
    /// more precise and may be newer.
    func decideAfterClosing(_ end: ActivityEnd) -> CardDecision {
        switch Sighting(sent, seen) {
        case .closed(let listed, let generation):
            let wasSwiped: Bool = end == .ended && listed == .dismissed
            let hasNewerCard: Bool = seen.hasToken && generation != sent.card?.generation
            if wasSwiped || hasNewerCard { return close(listed, generation) }
        case .running where seen.reportedAt > sent.since: return confirmation
        case .gone(let atTimeLimit) where end == .ended:
            return atTimeLimit && !renews ? .wait(.timeLimit) : withdrawal(.starting)
        default: break
        }
        if end == .dismissed { return .wait(.dismissed) }
        if wanted.audience == .dropped || wanted.audience == .left && sent.card != nil {
            return withdrawal(.unfollowed)
        }
        return .wait(hasActivitiesOff ? .activitiesOff : .endedByApp)
    }

    /// Whether an Android card needs a subscriber and has none, as after a crash, or a new FCM token, user or device
    /// ID.
    var lacksSubscriber: Bool {
        guard seen.phone.subscribesAtStart, !seen.hasToken, sent.phase.mayHaveCard, !isStartInLane,
            let card = sent.card, card.generation > 0, !card.isRetired,
            let token = wanted.startToken, token.fault == nil, wanted.reachedLimit == nil
        else { return false }
        return wanted.audience.isMember || wanted.audience == .left
    }

    // MARK: Corrections

    /// The step that brings the `CardRecord` in line with the phone's reports, or takes away a card that is no longer
    /// wanted; nil if none is needed.
    private func correction(for sighting: Sighting) -> CardDecision? {
        if case .closed(let end, let generation) = sighting { return close(end, generation) }
        let canRemoveCard: Bool = identifiesCards || seen.hasToken
        if wanted.audience == .dropped, canRemoveCard { return .record(.withdrawn(endsToken: true), .unfollowed) }
        guard identifiesCards, let card = sent.card else { return nil }
        if wanted.audience == .signedOut { return .record(.signedOut, .signedOut) }
        if hasActivitiesOff { return withdrawal(.activitiesOff) }
        // If the start takes no more devices, withdraw the card instead, which lets it return without its alert.
        if seen.wasMisdirected { return takesDevice ? .record(.misdirected, .starting) : withdrawal(.starting) }
        switch sighting {
        case .gone(atTimeLimit: true) where !renews: return .record(.listedClosed(.ended, endsToken: false), .timeLimit)
        case .gone: return withdrawal(.starting)
        case .running where awaitsListing(card): return confirmation
        default: return nil
        }
    }

    /// Whether a card that the phone lists as running has yet to be confirmed in its `CardRecord`. Without an update
    /// token, the list is the only evidence of the card, and most lists are not stored.
    private func awaitsListing(_ card: Card) -> Bool {
        if card.isRenewing || card.repeats > 0 { return true }
        if card.isOnChannel { return sent.phase != .showing(.channel) || seen.contradictsStoredList }
        return !seen.hasToken && !card.wasSeen && sent.phase != .showing(.token)
    }

    private var confirmation: CardDecision { .record(.listedRunning(hasToken: seen.hasToken), .shown) }

    private func withdrawal(_ reason: CardReason) -> CardDecision { .record(.withdrawn(endsToken: false), reason) }

    /// Records that a generation was closed. A newer card that was on its way is removed too.
    private func close(_ end: ActivityEnd, _ generation: UInt16) -> CardDecision {
        let event: CardEvent = .listedClosed(end, endsToken: generation != sent.card?.generation)
        return .record(event, end == .dismissed ? .dismissed : .endedByApp)
    }

    // MARK: Upkeep

    /// Decides whether to start a card again because it is lost, due for renewal or on the wrong channel, and otherwise
    /// waits.
    private func upkeep(for sighting: Sighting) -> CardDecision {
        if hasActivitiesOff { return .wait(.activitiesOff) }
        var showsCard: Bool { sighting == .running || obstacle == .limited && !seen.runningGenerations.isEmpty }
        if lacksSubscriber, wanted.hasUpdate || wanted.audience == .left || showsCard {
            return CardDecision(.subscribe, .tokenLost)
        }
        guard wanted.audience.isMember else { return upkeepAfterLeaving(sighting) }
        let present: CardReason = condition(sighting)
        guard let policy = wanted.policy, let card = sent.card, card.generation < .max - 1 else {
            return .wait(present)
        }
        let renewalTime: Int64? = seen.phone.limitsCardLifetime ? policy.renewalTime(of: card) : nil
        if card.fate == .restarted {
            return renewalTime ?? .max <= now ? start(.renewal(attempt: 1), .renewing) : start(.replacement, .replacing)
        }
        if let time = repeatTime(ofUnsubscribed: card) ?? (sighting == .missing ? repeatTime(ofMissing: card) : nil) {
            guard time <= now else { return .wait(obstacle == .phoneFull ? .phoneFull : .startLost, until: time) }
            if obstacle == .limited, present == .shown { return .wait(.shown, until: retryTime) }
            return obstacle == .phoneFull ? .record(.dropped, .phoneFull) : start(.repeated, .startLost)
        }
        if needsOtherChannel(card) { return start(.replacement, .replacing) }
        if sighting == .missing, let time = repeatTime(ofDroppedRenewal: card), time < renewalTime ?? .max {
            return time <= now ? start(.repeated, .startLost) : .wait(present, until: time)
        }
        guard let time = renewalTime else { return .wait(present) }
        guard time <= now else { return .wait(present, until: time) }
        if let limit = timeLimit(awaitedBy: card, sighting, renewalTime: time) { return .wait(present, until: limit) }
        return hasSign(of: card, sighting) ? start(.renewal(attempt: card.attempts + 1), .renewing) : .wait(present)
    }

    /// A card whose topic was left is neither renewed nor repeated, but still moves to and from the muted channel.
    private func upkeepAfterLeaving(_ sighting: Sighting) -> CardDecision {
        guard wanted.audience == .left, let card = sent.card, card.isOnChannel, wanted.choosesChannel,
            seen.cards.contains(where: \.isCurrent), card.generation < .max - 1
        else { return .wait(wanted.audience.reason) }
        if needsOtherChannel(card) { return start(.replacement, .replacing) }
        guard sighting == .missing, let time = repeatTime(ofMissing: card) else { return .wait(.unfollowed) }
        return time <= now ? start(.repeated, .startLost) : .wait(.startLost, until: time)
    }

    /// When to repeat the start for an Android device that has no subscriber; nil if there is no need. Until an update
    /// is published, only a start can create its card.
    private func repeatTime(ofUnsubscribed card: Card) -> Int64? {
        guard seen.phone.subscribesAtStart, !seen.hasToken, !wanted.isClosed || sent.phase == .showing(.token) else {
            return nil
        }
        return card.sentAt + (card.repeats < Self.quickRepeatsMax ? 0 : Self.repeatPauseMilliseconds)
    }

    /// When to repeat a start whose card the phone's list lacks; nil if that list is no reason to repeat it.
    private func repeatTime(ofMissing card: Card) -> Int64? {
        let hasHadCard: Bool = card.generation > UInt16(card.repeats) + 1
        let wouldRemember: Bool = seen.reportedAt < card.sentAt + Self.memoryMilliseconds
        guard !wanted.isClosed || hasHadCard, renews || wouldRemember else { return nil }
        if seen.mayLackLaterList, mayHaveBeenListedSince { return nil }
        // Starts that APNs has not accepted were probably lost in a failover, and so have used none of iOS's budget.
        let isUnaccepted: Bool = sent.phase == .sent(.unknown) || sent.phase.isSent && sent.since < card.sentAt
        let quickMax: UInt8 = Self.quickRepeatsMax * (isUnaccepted ? 2 : 1)
        let isQuick: Bool = card.repeats < quickMax || obstacle == .phoneFull
        let pause: Int64 = isQuick ? Self.arrivalMilliseconds : Self.repeatPauseMilliseconds
        let earliest: Int64 = max((seen.missingSince ?? seen.reportedAt) + Self.graceMilliseconds, card.sentAt + pause)
        // Round up to whole seconds, so that the records of many devices share one timer.
        let time: Int64 = (earliest + 999) / 1_000 * 1_000
        // A dropped renewal is repeated once the card that kept it out has stopped. Its next attempt may be far off.
        let hasOutwaitedPredecessor: Bool =
            renews && (card.isOnChannel || card.isRenewing) && seen.isCrowded && seen.runningGenerations.isEmpty
            && seen.cards.contains { $0.status == nil }
        let isListFresh: Bool = max(time, now) < seen.reportedAt + Self.freshMilliseconds
        return isListFresh || obstacle == .phoneFull || hasOutwaitedPredecessor ? time : nil
    }

    /// Whether the card must move to or from the muted channel. Only an app that lists its cards removes the old one.
    func needsOtherChannel(_ card: Card) -> Bool {
        card.isOnChannel && wanted.choosesChannel && card.isMuted != wanted.isMuted && seen.listsCards
    }

    /// Whether there is evidence of the card. Without any, the user has probably removed it or never had it.
    private func hasSign(of card: Card, _ sighting: Sighting) -> Bool {
        if card.isOnChannel || seen.hasToken || card.isRenewing { return true }
        // The card has waited on a crowded phone until iOS ended it, and APNs has refused its token since.
        let overdue: Int64 = now - card.sentAt - seen.lifetime
        let hasJustWaited: Bool = sighting == .running && seen.isCrowded && overdue < Self.overdueMax
        let hasRunOut: Bool = overdue >= 0 && (sighting == .arrived || hasJustWaited)
        return hasRunOut || card.wasSeen && sent.phase != .showing(.token)
    }

    /// Whether the token or channel that gets the updates is still that of an older card.
    private var awaitsSuccessorToken: Bool {
        sent.card.map { $0.isReplacing && !$0.isOnChannel && !seen.phone.subscribesAtStart } ?? false
    }

    var hasLostPredecessor: Bool {
        guard awaitsSuccessorToken, seen.isComplete, let card = sent.card else { return false }
        return !seen.cards.contains { $0.isCurrent && $0.generation < card.generation }
    }

    /// The `CardReason` that describes the present state of a card for which no start is due, such as `shown`.
    private func condition(_ sighting: Sighting) -> CardReason {
        let predecessorHoldsPlace: Bool = seen.isFull && !seen.runningGenerations.isEmpty
        if sighting == .missing, predecessorHoldsPlace, sent.card?.repeats ?? 0 < Self.quickRepeatsMax {
            return .phoneFull
        }
        if sighting == .missing, !seen.isFull, showsEarlierGeneration { return .shown }
        if sighting == .missing { return mayHaveComeSinceList ? condition(.unknown) : .startLost }
        if sighting == .running, hasLostPredecessor { return .noUpdateToken }
        if sent.card?.isRenewing == true { return .renewing }
        if isPastTimeLimit { return .timeLimit }
        if awaitsSuccessorToken, seen.hasToken || sent.phase == .showing(.channel) { return .replacing }
        return seen.hasToken ? .shown : conditionWithoutToken(sighting)
    }

    /// Whether the phone lists a running card of a generation that is still valid, and that gets the updates.
    private var showsEarlierGeneration: Bool {
        (seen.hasToken || followsChannel) && seen.runningGenerations.contains { $0 >= sent.card?.floor ?? 0 }
    }

    /// Whether a card that the known list lacks may have arrived after it, without a list that this owner has seen.
    private var mayHaveComeSinceList: Bool {
        guard seen.hasToken else { return seen.mayLackLaterList && sent.phase != .showing(.token) }
        guard seen.phone.subscribesAtStart else { return seen.mayLackLaterList && awaitsSuccessorToken }
        return seen.mayLackLaterList || mayHaveCrossedList
    }

    /// Whether the phone may have sent its list before the latest start had arrived.
    private var mayHaveCrossedList: Bool { seen.reportedAt < (sent.card?.sentAt ?? 0) + Self.arrivalMilliseconds }

    private func conditionWithoutToken(_ sighting: Sighting) -> CardReason {
        switch sent.phase {
        case .showing(.channel): return seen.listsCards && sighting == .unknown ? .awaitingPhone : .shown
        case .showing(.token): return sighting == .running ? .noUpdateToken : .tokenLost
        case .sent(.overdue): return .noUpdateToken
        default: return sighting == .running || wasListedWithoutToken ? .noUpdateToken : .awaitingPhone
        }
    }

    /// Whether the record suggests that a later list had the card, which the stored list lacks.
    private var mayHaveBeenListedSince: Bool {
        if sent.phase == .showing(.channel) { return sent.since > seen.reportedAt }
        guard seen.phone.subscribesAtStart, seen.hasToken else { return wasListedWithoutToken }
        let isInherited: Bool = !sent.marks.contains(.sent)
        return (isInherited || sent.marks.contains(.accepted)) && mayHaveCrossedList
    }

    /// Whether a list has confirmed a card that has no token. The record keeps this even if a failover loses the list.
    private var wasListedWithoutToken: Bool {
        guard sent.phase.isSent, !seen.hasToken, let card = sent.card else { return false }
        return !card.isOnChannel && card.generation > 0
            && (card.confirmed == card.generation || card.notes.contains(.listed))
    }
}
