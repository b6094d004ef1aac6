import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Collects the facts about a device and an activity, for `CardRules`. It decides and changes nothing.
final class FactCollector {
    /// An update token that was registered less than this many milliseconds before a start shows that the device has
    /// the card already. An older one does not, because few apps report that a user has closed a card.
    private static let runningMilliseconds: Int64 = 600_000
    /// The tolerance when the time of a sign-out, unfollow or list is compared with that of a start. The start may have
    /// left before this node heard of the change, and nodes' clocks differ.
    private static let lagMilliseconds: Int64 = 60_000

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let audiences: Audiences
    private let limits: StartLimits
    let projects: ProjectRetests

    init(
        context: OwnerContext, registry: DeviceRegistry, tokens: UpdateTokens, audiences: Audiences, limits: StartLimits
    ) {
        (self.context, self.registry, self.tokens, self.audiences, self.limits) = (
            context, registry, tokens, audiences, limits
        )
        projects = ProjectRetests(context: context)
    }

    /// Runs `CardRules` on the facts, and applies the device's hourly limit of starts. That is costly to count, so it
    /// is done only for a device that may need a start.
    func decision(on facts: CardFacts) -> CardDecision {
        let decision: CardDecision = facts.rules.decide()
        let mayNeedStart: Bool = if case .start = decision.action { true } else { facts.seen.isFull }
        guard mayNeedStart, let request = facts.request, !facts.isCounted,
            limits.isLimited(facts.name, request.producer)
        else { return decision }
        var rules: CardRules = facts.rules
        rules.wanted.isLimited = true
        return rules.decide()
    }

    /// The part of `Wanted` that is the same for all devices in a published start's audience. Pass nil for a device
    /// that no start includes.
    func wanted(by request: StartRequest?, in plan: StartPlan) -> Wanted {
        var wanted: Wanted = Wanted(
            policy: context.settings.cardPolicies[plan.ledger.app],
            lateStartMilliseconds: context.settings.lateStartMilliseconds, stage: .paused, isClosed: true)
        guard let request else { return wanted }
        let isAhead: Bool = request.storedEvent.record.notBeforeMilliseconds ?? .min > context.now.wallMilliseconds
        (wanted.stage, wanted.dueAt) = (isAhead ? .scheduled : .running, request.dueAt)
        wanted.isByTopic = request.hasTopics
        wanted.isClosed = request.closure != nil || request.storedEvent.isExpired(now: context.now)
        (wanted.hasFallback, wanted.choosesChannel) = (request.options.fallback, request.wantsChannel)
        return wanted
    }

    /// Collects everything that `CardRules` needs to know about a device and an activity. `stranger` is the
    /// `Wanted.Audience` to assume if the device has no `CardRecord` and no start includes it.
    func facts(of name: DeviceName, in plan: StartPlan, stranger: Wanted.Audience = .never) -> CardFacts {
        let ordinal: Int? = plan.ledger.ordinal(of: name)
        let sent: CardRecord = ordinal.map(plan.ledger.record) ?? CardRecord()
        let request: StartRequest? = audiences.request(including: name, card: sent.card, in: plan)
        var wanted: Wanted = wanted(by: request, in: plan)
        if request == nil { wanted.audience = ordinal == nil ? stranger : departure(of: name, sent, from: plan) }
        // A device that has left a topic and asked to end its cards loses this one, even if a later start includes it.
        if wanted.stage == .scheduled, sent.phase.mayHaveCard, departure(of: name, sent, from: plan) == .dropped {
            wanted.audience = .dropped
        }
        if plan.hasEnded(now: context.now) { wanted.stage = .ended }
        var facts: CardFacts = facts(of: name, wanted, sent, request, in: plan)
        facts.rules.seen.missingSince = ordinal.flatMap { plan.missingSince[$0] }
        if facts.device == nil, let signOut = registry.signOuts.covering(name),
            signOut.endsUpTo >= (sent.card?.sentAt ?? wanted.dueAt) - Self.lagMilliseconds, signOut.endsUpTo > 0
        {
            facts.rules.wanted.audience = .signedOut
        }
        // If a device signs out while outside the audience, its record is not updated until it returns, so check now.
        if sent.phase.mayHaveCard, !facts.seen.hasToken, registry.hasEndedCards(of: name, since: sent.since) {
            facts.rules.wanted.audience = .signedOut
        }
        if ordinal != nil, sent.phase.isVacant, hasMovedOn(facts, from: plan) {
            facts.rules.wanted.audience = .signedOut
        }
        if !plan.attempts.isEmpty, let token = facts.device?.token {
            facts.rules.isStartInLane = plan.attempts.contains(StartPlan.Token(token.destination))
        }
        return facts
    }

    /// Completes the shared facts in `common` with the device's own, from the registry and the update tokens.
    func facts(of name: DeviceName, _ common: Wanted, _ sent: CardRecord, _ request: StartRequest?, in plan: StartPlan)
        -> CardFacts
    {
        let table: DeviceTable = registry.table
        let device: StartCandidate? = table.candidate(
            name, attributesType: (request ?? plan.anchor)?.options.attributesType ?? [])
        var (wanted, seen): (Wanted, Seen) = (common, Seen())
        wanted.activitiesEnabled = device?.activitiesEnabled
        wanted.startToken = device?.token.map { .init(registeredAt: $0.registeredAtMilliseconds, fault: $0.fault) }
        if wanted.mayTryToken, let token = device?.token, token.fault != nil {
            wanted.mayTryToken = registry.isWorthATrial(token)
        }
        wanted.isUserRevoked = !plan.ledger.revokedUsers.isEmpty && plan.ledger.revokedUsers[name.user] != nil
        if sent.phase.isVacant, let card = sent.card {
            wanted.hasSignedOut = registry.hasEndedCards(of: name, since: card.sentAt - Self.lagMilliseconds)
        }
        let profile: CardFields? = device.flatMap(table.cardFields)
        if let profile {
            wanted.isMuted = isMuted(name, in: plan)
            seen = read(profile, for: plan)
            seen.isFull = table.isFull(name) && seen.listsCards && context.featureLevel.supports(.fullPhones)
            seen.mayLackLaterList =
                seen.reportedAt < plan.anchor?.loadedAt ?? 0 && !seen.isFull && profile.cards.allSatisfy(\.isCurrent)
            seen.hadFallbackBefore =
                wanted.hasFallback && sent.phase.isVacant && hadFallback(as: profile.formerNames, in: plan)
        }
        if device != nil, !plan.routineLists.isEmpty { applyRoutineList(of: name, in: plan, to: &seen) }
        seen.highestGeneration = seen.cards.reduce(seen.highestGeneration) { max($0, $1.generation) }
        let provider: PushProvider =
            device?.token?.destination.provider ?? (sent.marks.contains(.subscribedByStart) ? .fcm : .apns)
        seen.phone = Seen.Capabilities(provider)
        let token: Destination? =
            plan.keyState.tokenCount > 0 ? tokens.reportedToken(of: name, instance: plan.instance, plan.keyState) : nil
        let wasSubscribed: Bool = token?.provider.subscribesAtStart ?? sent.marks.contains(.subscribedByStart)
        seen.wasMisdirected = wasSubscribed && device?.token != nil && !provider.subscribesAtStart
        if provider.subscribesAtStart, let own = device?.token {
            wanted.hasUpdate = plan.keyState.current?.isStart == false
            wanted.hasGainedKey = projects.mayHaveGainedKey(since: sent, for: own, request)
            if own.isOfOtherProject {
                wanted.mayTryToken = wanted.hasGainedKey || sent.phase.isVacant && registry.isWorthATrial(own)
            }
            if token == nil {
                wanted.reachedLimit = tokens.reachedLimit(for: own.destination, plan.keyState, plan.instance)
            }
        }
        if let token {
            // An Android subscriber counts only while it has the device's current FCM token.
            if token.deviceToken.map({ $0 == device?.token?.destination ?? $0 }) != false {
                seen.tokenSince = tokens.active[token]?.followsSinceMilliseconds
            }
            if let request, seen.hasToken, sent.phase.isVacant {
                seen.startedItself = runsAlready(on: name, request, wanted.isFirstPass)
            }
        }
        if !seen.hasToken, let token = tokens.suspendedToken(of: name, instance: plan.instance, plan.keyState) {
            seen.tokenSince = tokens.quarantine[token]?.row.registeredAtMilliseconds
        }
        return CardFacts(
            rules: CardRules(wanted: wanted, sent: sent, seen: seen, now: context.now.wallMilliseconds), name: name,
            device: device, formerNames: profile?.formerNames ?? [], provider: provider, request: request)
    }

    /// Replaces the stored list in `seen` with the device's routine list, if that is newer.
    private func applyRoutineList(of name: DeviceName, in plan: StartPlan, to seen: inout Seen) {
        guard let entry = plan.ledger.ordinal(of: name).flatMap({ plan.routineLists[$0] }),
            entry.reportedAt > seen.reportedAt
        else { return }
        let card: ReportedCard = ReportedCard(
            instance: plan.instance, generation: entry.generation, status: entry.isRunning ? .running : nil)
        (seen.reportedAt, seen.cards, seen.isComplete, seen.mayLackLaterList) = (
            entry.reportedAt, entry.generation > 0 ? [card] : [], true, false
        )
    }

    /// Which of Carillon's own limits keeps the device from getting a start, given the rules' decision about it.
    func limit(on facts: CardFacts, _ decision: CardDecision, in plan: StartPlan) -> StartLimit? {
        if let limit = facts.wanted.reachedLimit, decision.reason == .refused { return limit }
        guard let request = facts.request, request.unrecordedCount > 0, plan.ledger.ordinal(of: facts.name) == nil,
            !facts.seen.hasToken
        else { return nil }
        return .records
    }

    /// Whether the device belongs to this part of a split activity. Always true if the activity is not split.
    func isServed(_ facts: CardFacts, by plan: StartPlan) -> Bool {
        plan.keyState.share?.includes(facts.device?.home ?? registry.table.home(of: facts.name)) ?? true
    }

    /// Whether another part of a split activity serves the device, as can happen when it signs in again.
    func hasMovedOn(_ facts: CardFacts, from plan: StartPlan) -> Bool {
        facts.device != nil && !facts.seen.hasToken && !isServed(facts, by: plan)
    }

    func isMuted(_ name: DeviceName, in plan: StartPlan) -> Bool {
        registry.table.isMuted((name.user[...], name.device[...]), app: name.app, topics: plan.topics)
    }

    private func hadFallback(as names: [StartTargets.Recipient], in plan: StartPlan) -> Bool {
        StartTargets(recipients: names).names(app: plan.ledger.app).compactMap(plan.ledger.ordinal).contains {
            plan.ledger.status(at: $0).marks.contains(.hadFallback)
        }
    }

    /// The audience status of a device that has a record, and that no known start includes.
    private func departure(of name: DeviceName, _ sent: CardRecord, from plan: StartPlan) -> Wanted.Audience {
        // The start of a single user may have been forgotten.
        guard sent.marks.contains(.ofTopic) || sent.card.flatMap({ plan.requests[$0.request] }) != nil else {
            return .member
        }
        let since: Int64 = (sent.card?.sentAt ?? plan.anchor?.dueAt ?? 0) - Self.lagMilliseconds
        let ended: [DeviceProfile.EndedTopic] = registry.table.profileWithoutTopics(of: name)?.endedTopics ?? []
        return ended.contains { $0.atMilliseconds >= since && plan.topics.contains($0.name) } ? .dropped : .left
    }

    private func read(_ profile: CardFields, for plan: StartPlan) -> Seen {
        // A list from before the first start may refer to an earlier activity of the same name.
        let isCurrent: Bool =
            profile.cardsReportedAt >= (plan.anchor?.storedEvent.record.acceptedAtMilliseconds ?? 0)
            - Self.lagMilliseconds
        let cards: [ReportedCard] = profile.cards.filter { card in
            // A card that the app has started itself need not know its instance.
            card.activity[...] == plan.keyState.stem.ownNameBytes
                && (card.generation == 0 || card.instance == plan.instance)
        }
        let identifies: Bool = context.settings.cardPolicies[plan.ledger.app] != nil
        return Seen(
            reportedAt: identifies ? profile.cardsReportedAt : 0,
            cards: isCurrent ? cards : cards.filter { $0.generation == 0 },
            highestGeneration: cards.reduce(0) { max($0, $1.generation) },
            isComplete: profile.cards.count < ReportedCard.countMax)
    }

    /// Whether an update token shows that the app has started this instance on the device itself.
    private func runsAlready(on device: DeviceName, _ request: StartRequest, _ isFirstPass: Bool) -> Bool {
        guard request.keyState.tokenCount > 0 else { return false }
        guard request.isSingle, request === request.plan.anchor else {
            return updateToken(of: device, user: device.user, request.keyState) != nil
        }
        let accepted = request.storedEvent.record.acceptedAtMilliseconds
        // While an activity has one user, its app may register a token without naming the user.
        return [device.user, []].contains { user in
            guard let token = updateToken(of: device, user: user, request.keyState),
                accepted - token.registeredAtMilliseconds < Self.runningMilliseconds
            else { return false }
            // A token that came right after the start without naming its instance may be one of the instance before.
            return request.plan.instance == 1 || !isFirstPass || token.forestallsStart
                || token.followsSinceMilliseconds < accepted
        }
    }

    func updateToken(of device: DeviceName, user: [UInt8], _ keyState: KeyState) -> TokenEntry? {
        tokens.active[TokenOwner(keyState: keyState, instance: keyState.instance, user: user, device: device.device)]
    }

    /// The position in `plan.ledger` of a `CardRecord` that the phone had under a former user or device ID, and that
    /// the device may inherit; nil if there is none.
    func formerOrdinal(of facts: CardFacts, in plan: StartPlan) -> Int? {
        let stored: [StartTargets.Recipient] = facts.formerNames
        guard plan.ledger.hasAnonymous || !stored.isEmpty else { return nil }
        let guest: StartTargets.Recipient = StartTargets.Recipient(user: [], device: facts.name.device)
        for former in StartTargets(recipients: stored.reversed() + [guest]).names(app: facts.name.app) {
            guard former != facts.name, let ordinal = plan.ledger.ordinal(of: former),
                !registry.table.tokens(of: former).contains(where: { $0.destination.kind == .startToken })
            else { continue }
            let record: CardRecord = plan.ledger.record(at: ordinal)
            // Skip a record from before a sign-out, which took the card away. Nor does the phone's next user inherit
            // what it had without a user.
            let isOver: Bool = record.phase.mayHaveCard || former.user.isEmpty && !stored.contains(guest)
            if isOver, registry.hasEndedCards(of: former, since: record.since) { continue }
            if CardRules.isWorthInheriting(record) { return ordinal }
        }
        return nil
    }

    /// Whether a pushed card on this device was meant for another user, who had the phone when APNs stored the start.
    func isForeign(to name: DeviceName, _ plan: StartPlan) -> Bool {
        // A card that the phone got without a user may be about to pass to this user, unless another has inherited it.
        let guest: Int? = plan.ledger.ordinal(of: name.asGuest)
        return plan.ledger.ordinal(of: name) == nil
            && guest.map { plan.ledger.storedCard(at: $0)?.fate == .withdrawn } != false && plan.hasAllRecords
            && audiences.request(including: name, card: nil, in: plan) == nil
    }
}
