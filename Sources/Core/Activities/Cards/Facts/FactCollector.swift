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
    /// The facts while they are being collected. Once they are `CardFacts`, nothing can change them.
    private struct Draft {
        var wanted: Wanted
        var seen: Seen
        let device: StartCandidate?
        let formerNames: [StartTargets.Recipient]
        let provider: PushProvider
        var token: Destination?
    }

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let tokens: UpdateTokens
    private let audiences: Audiences
    private let limits: StartLimits
    private let conditions: StartConditions
    let projects: ProjectRetests

    init(
        _ context: OwnerContext, _ registry: DeviceRegistry, _ tokens: UpdateTokens, _ audiences: Audiences,
        _ limits: StartLimits, _ conditions: StartConditions
    ) {
        self.context = context
        self.registry = registry
        self.tokens = tokens
        self.audiences = audiences
        self.limits = limits
        self.conditions = conditions
        projects = ProjectRetests(context: context)
    }

    /// Runs `CardRules` on the facts, and applies the device's hourly limit of starts. That is costly to count, so it
    /// is done only for a device that may need a start.
    func decision(on facts: CardFacts) -> CardDecision {
        let decision: CardDecision = facts.rules.decide()
        guard case .start = decision.action, let request = facts.request, !facts.isCounted,
            limits.isLimited(facts.name, request.producer)
        else { return decision }
        var rules: CardRules = facts.rules
        rules.wanted.isLimited = true
        return rules.decide()
    }

    private var now: WallTime { context.now.wall }

    private func isAhead(_ start: StartRequest) -> Bool {
        start.storedEvent.record.notBeforeMilliseconds ?? .distantPast > now
    }

    /// The part of `Wanted` that is the same for all devices in a published start's audience. Pass nil for a device
    /// that no start includes.
    func wanted(by request: StartRequest?, in plan: StartPlan) -> Wanted {
        var wanted = Wanted(
            policy: plan.policy(context.settings),
            lateStartMilliseconds: context.settings.lateStartMilliseconds, stage: .paused, isClosed: true)
        guard let request else { return wanted }
        wanted.stage = isAhead(request) ? .scheduled : .running
        wanted.dueAt = request.dueAt
        wanted.isByTopic = request.hasTopics
        wanted.loadedAt = request.loadedAt ?? .zero
        wanted.isClosed = request.closure != nil || request.storedEvent.isExpired(now: context.now)
        wanted.hasFallback = request.options.fallback
        wanted.isUnstored = request.storedEvent.record.flags.contains(.unstored)
        if request.isFinishing {
            wanted.finish = Wanted.Finish(
                followsOwnChannel: request.options.followsChannel, hasLaterAlert: request.hasLaterAlertForCards)
        }
        wanted.choosesChannel = request.wantsChannel
        if let policy = wanted.policy { wanted.lacksRoomForLabel = !request.hasRoomForLabel(under: policy) }
        return wanted
    }

    /// Collects everything that `CardRules` needs to know about a device and an activity. `stranger` is the
    /// `Wanted.Audience` to assume if the device has no `CardRecord` and no start includes it. `event` is the update or
    /// end whose fallback is to be decided, if any.
    func facts(
        of name: DeviceName, in plan: StartPlan, stranger: Wanted.Audience = .never,
        fallbackOf event: StoredEvent? = nil
    ) -> CardFacts {
        let ordinal: Int? = plan.ledger.ordinal(of: name)
        let sent: CardRecord = ordinal.map(plan.ledger.record) ?? CardRecord()
        var request: StartRequest? = audiences.request(including: name, card: sent.card, in: plan)
        let audience: Wanted.Audience =
            request != nil ? .member : ordinal == nil ? stranger : departure(of: name, sent, from: plan)
        // A card on a channel is muted by repeating its own start, also after its topic was left.
        if let card = sent.card, card.isOnChannel, sent.phase.mayHaveCard {
            let isIncludedOtherwise: Bool = request.map { !$0.wantsChannel && !isAhead($0) } ?? false
            if audience == .left || isIncludedOtherwise && card.isMuted != isMuted(name, in: plan) {
                request = plan.requests[card.request] ?? request
            }
        }
        var wanted: Wanted = wanted(by: request, in: plan)
        wanted.audience = audience
        // A device that has left a topic and asked to end its cards loses this one, even if a later start includes it.
        if wanted.stage == .scheduled, sent.phase.mayHaveCard, departure(of: name, sent, from: plan) == .dropped {
            wanted.audience = .dropped
        }
        if plan.hasEnded(now: context.now) { wanted.stage = .ended }
        var draft: Draft = draft(of: name, wanted, sent, request, in: plan)
        draft.seen.missingSince = ordinal.flatMap { plan.missingSince[$0] }
        if let ordinal, let card = sent.card, let request { addStaleness(of: card, at: ordinal, request, to: &draft) }
        if let event, let token = draft.token.flatMap({ tokens.active[$0] }) {
            draft.seen.hasLateToken =
                !event.counts(token) && token.followsSinceMilliseconds >= event.record.dueAtMilliseconds
        }
        if hasSignedOut(name, sent, draft) { draft.wanted.audience = .signedOut }
        if ordinal != nil, sent.phase.isVacant, let device = draft.device, !draft.seen.hasToken,
            plan.keyState.share?.includes(device.home ?? registry.table.home(of: name)) == false
        {
            draft.wanted.audience = .elsewhere
        }
        let startToken: Destination? = plan.attempts.isEmpty ? nil : draft.device?.token?.destination
        let isStartInLane: Bool = startToken.map { plan.attempts.contains(StartPlan.Token($0)) } ?? false
        return facts(draft, of: name, sent, request, isStartInLane: isStartInLane)
    }

    /// Completes the shared facts in `common` with the device's own. `isHeir` means that `sent` was just inherited, so
    /// that the records of the phone's former names no longer count.
    func facts(
        of name: DeviceName, _ common: Wanted, _ sent: CardRecord, _ request: StartRequest?, in plan: StartPlan,
        isHeir: Bool = false
    ) -> CardFacts {
        var draft: Draft = draft(of: name, common, sent, request, in: plan)
        if isHeir { draft.seen.hadFallbackBefore = false }
        return facts(draft, of: name, sent, request, isStartInLane: false)
    }

    private func facts(
        _ draft: consuming Draft, of name: DeviceName, _ sent: CardRecord, _ request: StartRequest?, isStartInLane: Bool
    ) -> CardFacts {
        CardFacts(
            rules: CardRules(
                wanted: draft.wanted, sent: sent, seen: draft.seen, isStartInLane: isStartInLane, now: now),
            name: name, device: draft.device, formerNames: draft.formerNames, provider: draft.provider, request: request
        )
    }

    /// Adds what decides whether an old card's renewal waits for the activity's next event.
    private func addStaleness(of card: Card, at ordinal: Int, _ request: StartRequest, to draft: inout Draft) {
        guard let policy = draft.wanted.policy, policy.renews, draft.seen.phone.limitsCardLifetime else { return }
        let age: Int64 = min(policy.renewAfterMilliseconds, Tolerance.lifetime - Tolerance.lifetimeMargin)
        guard card.isRenewing || card.sentAt + age <= now else { return }
        draft.wanted.isStale = StaleDate.time(in: request.latestState.record) ?? .distantFuture <= now
        draft.seen.hadTokenWhenDue = request.plan.heldRenewals[ordinal] == card.generation
    }

    /// Whether a sign-out has taken the card away. If a device signs out while it is outside the audience, its record
    /// is not updated until it returns.
    private func hasSignedOut(_ name: DeviceName, _ sent: CardRecord, _ draft: Draft) -> Bool {
        if sent.phase.mayHaveCard, !draft.seen.hasToken, registry.hasEndedCards(of: name, since: sent.lastSignAt) {
            return true
        }
        guard draft.device == nil, let time = registry.signOuts.covering(name)?.endsUpTo, time > .zero else {
            return false
        }
        // A guest also leaves the registry by signing in.
        if let card = sent.card, card.notes.contains(.afterSignOut) { return time >= card.sentAt }
        return time >= (sent.card?.sentAt ?? draft.wanted.dueAt) - Tolerance.registryLag
    }

    func isReturningGuest(_ name: DeviceName) -> Bool {
        name.user.isEmpty && registry.signOuts.covering(name)?.endsUpTo ?? .distantPast >= now - Tolerance.registryLag
    }

    /// Adds the device's own facts to `common`, from the registry and the update tokens.
    private func draft(
        of name: DeviceName, _ common: Wanted, _ sent: CardRecord, _ request: StartRequest?, in plan: StartPlan
    ) -> Draft {
        let table: DeviceTable = registry.table
        let device: StartCandidate? = table.candidate(
            name, attributesType: (request ?? plan.anchor)?.options.attributesType ?? [])
        var wanted: Wanted = common
        var seen = Seen()
        wanted.activitiesEnabled = device?.activitiesEnabled
        wanted.finish?.hasOrdinaryToken = table.token(of: name, .ordinaryToken, []) != nil
        if wanted.isFirstPass, let time = request?.lateSplitAt, let profile = table.profileWithoutTopics(of: name) {
            wanted.joinedDuringSplit = profile.updatedAtMilliseconds > time - Tolerance.splitLag
        }
        var provider: PushProvider = sent.marks.contains(.subscribedByStart) ? .fcm : .apns
        if let token = device?.token {
            provider = token.destination.provider
            wanted.startToken = .init(registeredAt: token.registeredAtMilliseconds, fault: token.fault)
            if wanted.mayTryToken, token.fault != nil { wanted.mayTryToken = registry.isWorthATrial(token) }
        }
        if wanted.stage == .running, !wanted.isOriginalMember, let time = wanted.startToken?.registeredAt,
            isBeingMoved(name, sent: sent, registeredAt: time, in: plan)
        {
            wanted.stage = .paused
        }
        wanted.isUserRevoked = !plan.ledger.revokedUsers.isEmpty && plan.ledger.revokedUsers[name.user] != nil
        if sent.phase.isVacant, let card = sent.card {
            wanted.hasSignedOut = registry.hasEndedCards(of: name, since: card.sentAt - Tolerance.registryLag)
        }
        let profile: CardFields? = device.flatMap(table.cardFields)
        if let profile {
            wanted.isMuted = isMuted(name, in: plan)
            seen = read(profile, for: plan)
            if sent.phase.isVacant, seen.cards.contains(where: { $0.generation == 0 && $0.isCurrent }), let request,
                provider.hasChannels, device?.osMajor ?? .max >= StartComposer.channelsSince,
                profile.cardsReportedAt > request.channelCardsSince ?? .distantFuture
            {
                seen.channelCardListedAt = profile.cardsReportedAt
            }
            if seen.listsCards { wanted.policy = wanted.policy?.renewing }
            if table.isFull(name), seen.listsCards { seen.room = .full }
            let predatesLoad: Bool = seen.reportedAt < (plan.anchor?.loadedAt ?? .zero)
            seen.mayLackLaterList = predatesLoad && seen.room != .full && profile.cards.allSatisfy(\.isCurrent)
            seen.hadFallbackBefore =
                wanted.hasFallback && sent.phase.isVacant && hadFallback(as: profile.formerNames, in: plan)
        }
        if seen.room == .full, let request {
            wanted.isLimited = limits.isLimited(name, request.producer)
            wanted.mayStartAgain = sent.card == nil || conditions.mayStartAgain(request)
        }
        if device != nil, !plan.routineLists.isEmpty { applyRoutineList(of: name, sent, in: plan, to: &seen) }
        seen.highestGeneration = seen.cards.reduce(seen.highestGeneration) { max($0, $1.generation) }
        if plan.keyState.share != nil, sent.phase == .waiting, let signOut = registry.signOuts.covering(name) {
            seen.mayHaveAlertedElsewhere = signOut.stopsUpTo >= wanted.dueAt - Tolerance.followerLag
        }
        seen.phone = Seen.Capabilities(provider)
        // Only its activity's end ends an Android card, so this one is of a forgotten activity of the same name.
        if provider.subscribesAtStart, wanted.stage != .ended { seen.cards.removeAll { $0.status == .ended } }
        var draft = Draft(
            wanted: wanted, seen: seen, device: device, formerNames: profile?.formerNames ?? [], provider: provider)
        addToken(of: name, sent, request, in: plan, to: &draft)
        return draft
    }

    /// Whether a failover has just taken back the phone's move to another name, which may have had a start already.
    private func isBeingMoved(_ name: DeviceName, sent: CardRecord, registeredAt: WallTime, in plan: StartPlan) -> Bool
    {
        guard sent.phase == .withdrawn, now - sent.since < Tolerance.requestRetry else { return false }
        guard let movedAt = plan.ledger.ordinal(of: name).flatMap({ plan.moves[$0]?.tokenMovedAt }) else {
            return false
        }
        return registeredAt <= movedAt
    }

    /// Adds what follows from the device's update token, or from its subscriber on Android.
    private func addToken(
        of name: DeviceName, _ sent: CardRecord, _ request: StartRequest?, in plan: StartPlan, to draft: inout Draft
    ) {
        let keyState: KeyState = plan.keyState
        let provider: PushProvider = draft.provider
        let device: StartCandidate? = draft.device
        var own: DeviceToken? { device?.token }
        draft.token = keyState.tokenCount > 0 ? tokens.reportedToken(of: name, instance: plan.instance, keyState) : nil
        let wasSubscribed: Bool = draft.token?.provider.subscribesAtStart ?? sent.marks.contains(.subscribedByStart)
        draft.seen.wasMisdirected = wasSubscribed && own != nil && !provider.subscribesAtStart
        if provider.subscribesAtStart, let own {
            draft.wanted.hasUpdate = keyState.current?.isStart == false
            draft.wanted.hasGainedKey = projects.mayHaveGainedKey(since: sent, for: own, request)
            if own.isOfOtherProject {
                let isWorthATrial: Bool = sent.phase.isVacant && registry.isWorthATrial(own)
                draft.wanted.mayTryToken = draft.wanted.hasGainedKey || isWorthATrial
            }
            if draft.token == nil {
                draft.wanted.reachedLimit = tokens.reachedLimit(for: own.destination, keyState, plan.instance)
            }
        }
        if let token = draft.token {
            // An Android subscriber counts only while it has the device's current FCM token.
            let isCurrent: Bool = token.deviceToken.map { $0 == own?.destination ?? $0 } != false
            if isCurrent, CardAddress(token).map({ sent.hasSubscribed($0.generation) }) != false {
                draft.seen.tokenSince = tokens.active[token]?.followsSinceMilliseconds
            }
            if let since = draft.seen.tokenSince, let time = draft.wanted.startToken?.registeredAt {
                draft.seen.hasTokenBeforeList = since < time && time < draft.seen.reportedAt
            }
            if let request, draft.seen.hasToken, sent.phase.isVacant {
                draft.seen.startedItself = runsAlready(on: name, request, draft.wanted.isOriginalMember)
            }
        }
        if !draft.seen.hasToken, let token = tokens.suspendedToken(of: name, instance: plan.instance, keyState) {
            draft.seen.tokenSince = tokens.quarantine[token]?.row.registeredAtMilliseconds
        }
    }

    /// Replaces the stored list in `seen` with the device's routine list, if that is newer.
    private func applyRoutineList(of name: DeviceName, _ sent: CardRecord, in plan: StartPlan, to seen: inout Seen) {
        guard let entry = plan.ledger.ordinal(of: name).flatMap({ plan.routineLists[$0] }) else { return }
        // A routine list is dated back by its time in transit, so only its card shows that it came just after another.
        let hasNewerCard: Bool =
            entry.generation > seen.highestGeneration
            && entry.reportedAt > seen.reportedAt - RoutineLists.datingMilliseconds
        guard entry.reportedAt > seen.reportedAt || hasNewerCard else { return }
        let card = ReportedCard(
            instance: plan.instance, generation: entry.generation, status: entry.isRunning ? .running : nil)
        seen.contradictsStoredList =
            seen.reportedAt >= sent.since && !seen.cards.contains { $0.generation == entry.generation }
        seen.reportedAt = max(entry.reportedAt, seen.reportedAt)
        seen.cards = entry.generation > 0 ? [card] : []
        seen.isComplete = true
        seen.mayLackLaterList = false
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
        guard sent.marks.contains(.ofTopic) || sent.card.flatMap({ plan.requests[$0.request] }) != nil else {
            // The start of a single user may have been forgotten. A producer's restart alone creates a record too.
            let isOnlyRestart: Bool = sent.phase == .withdrawn && sent.card?.generation == 0 && sent.card?.request == 0
            return isOnlyRestart && context.settings.cardPolicies[name.app] != nil ? .never : .member
        }
        let since: WallTime = (sent.card?.sentAt ?? plan.anchor?.dueAt ?? .zero) - Tolerance.registryLag
        let ended: [DeviceProfile.EndedTopic] = registry.table.profileWithoutTopics(of: name)?.endedTopics ?? []
        return ended.contains { $0.atMilliseconds >= since && plan.topics.contains($0.name) } ? .dropped : .left
    }

    private func read(_ profile: CardFields, for plan: StartPlan) -> Seen {
        // A list from before the first start may refer to an earlier activity of the same name.
        let isCurrent: Bool =
            profile.cardsReportedAt >= (plan.anchor?.storedEvent.record.acceptedAtMilliseconds ?? .zero)
            - Tolerance.registryLag
        let cards: [ReportedCard] = profile.cards.filter { card in
            // A card that the app has started itself need not know its instance.
            card.activity[...] == plan.keyState.stem.ownNameBytes
                && (card.generation == 0 || card.instance == plan.instance)
        }
        let identifies: Bool = context.settings.cardPolicies[plan.ledger.app] != nil
        return Seen(
            reportedAt: identifies ? profile.cardsReportedAt : .zero,
            cards: isCurrent ? cards : cards.filter { $0.generation == 0 },
            highestGeneration: cards.reduce(0) { max($0, $1.generation) },
            isComplete: profile.cards.count < ReportedCard.countMax,
            room: Room(beside: profile.cards))
    }

    /// Whether an update token shows that the app has started this instance on the device itself.
    private func runsAlready(on device: DeviceName, _ request: StartRequest, _ isOriginalMember: Bool) -> Bool {
        guard request.keyState.tokenCount > 0 else { return false }
        guard request.isSingle, request === request.plan.anchor else {
            return updateToken(of: device, user: device.user, request.keyState) != nil
        }
        let accepted = request.storedEvent.record.acceptedAtMilliseconds
        // While an activity has one user, its app may register a token without naming the user.
        return [device.user, []].contains { user in
            guard let token = updateToken(of: device, user: user, request.keyState),
                request.options.isLasting || accepted - token.registeredAtMilliseconds < Tolerance.ownCardAge
            else { return false }
            // A token that came right after the start without naming its instance may be one of the instance before.
            return request.plan.instance == 1 || !isOriginalMember || token.forestallsStart
                || token.followsSinceMilliseconds < accepted
        }
    }

    func updateToken(of device: DeviceName, user: [UInt8], _ keyState: KeyState) -> TokenEntry? {
        tokens.active[TokenOwner(keyState: keyState, instance: keyState.instance, user: user, device: device.device)]
    }

    /// Whether a pushed card on this device was meant for another user, who had the phone when APNs stored the start.
    func isForeign(to name: DeviceName, _ plan: StartPlan) -> Bool {
        switch plan.holders.holder(ofCardOn: name) {
        case .own, .heir, .guest: false
        case .namesake, .withdrawnGuest, .nobody:
            plan.hasAllRecords && audiences.request(including: name, card: nil, in: plan).map(isAhead) != false
        }
    }
}
