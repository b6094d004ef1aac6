import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Offers starts to the lanes, records what the lanes report, and recalls starts that are no longer wanted.
final class StartSender {
    /// Starts are marked `PushItem.isBulk` if more than this many are sent together or are in flight for their
    /// activity. They then queue apart in the lanes, and do not delay small activities.
    private static let smallChunkMax: Int = 100

    /// The activity instances with starts in the lanes, by `StartPlan.keyHandle`.
    private var busy = LargeMap<UInt64, StartPlan>()

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let records: StartRecords
    private let limits: StartLimits
    private let collector: FactCollector
    private let editor: CardEditor
    private let fallbacks: FallbackSender
    private let subscriptions: StartSubscriptions
    private let repeater: BroadcastRepeater

    init(
        context: OwnerContext, registry: DeviceRegistry, records: StartRecords, limits: StartLimits,
        collector: FactCollector, editor: CardEditor, fallbacks: FallbackSender, subscriptions: StartSubscriptions,
        repeater: BroadcastRepeater
    ) {
        self.repeater = repeater
        self.context = context
        self.registry = registry
        self.records = records
        self.limits = limits
        self.collector = collector
        self.editor = editor
        self.fallbacks = fallbacks
        self.subscriptions = subscriptions
    }

    private var now: Moment { context.now }

    var isSending: Bool { !busy.isEmpty }
    var shards: [UInt16] { Set(busy.all.map(\.value.keyState.shard)).sorted() }

    func isSending(in shard: UInt16) -> Bool { busy.all.contains { $0.value.keyState.shard == shard } }
    func isSending(for keyState: KeyState) -> Bool {
        isSending && keyState.keyHandles.all.contains(where: busy.contains)
    }

    /// Offers starts for the chosen devices to the lanes, once their `CardRecord`s are committed, so that no start is
    /// sent without its record. `counts` says whether the results count for the start's receipt.
    func send(_ choices: [StartChoice], of request: StartRequest, counts: Bool) {
        let plan = request.plan
        let keyState = request.keyState
        let event = request.storedEvent
        let policy: CardPolicy? = records.policy(of: plan)
        let update: StoredEvent? =
            stateToCarry(of: keyState)
            ?? (choices.allSatisfy { $0.generation == 1 && $0.purpose == .first } ? nil : lastState(of: keyState))
        var composer = StartComposer(
            request, update: update, storedSeconds: context.settings.storedSeconds, cardAttribute: policy?.attribute,
            now: now)
        let identifies: Bool = policy.map(request.hasRoomForLabel) ?? false
        var groups = LargeMap<StartComposer.Variant, [StartChoice]>()
        let settings: OwnerSettings = context.settings
        let isSilenced: Bool = context.silencesAlert(of: event, keyState)
        for choice in choices {
            guard !plan.attempts.contains(choice.key) else {
                yieldToFormerName(choice, of: request)
                continue
            }
            let hasChannels: Bool = !settings.isInOtherEnvironment(choice.token.destination)
            var variant = composer.variant(
                for: choice.device, token: choice.token, hasChannels: hasChannels, isMuted: choice.isMuted)
            variant.adapt(to: choice, after: plan.ledger.card(at: choice.ordinal), identifies: identifies)
            if isSilenced {
                variant.isQuiet = true
                variant.alert = nil
            }
            groups.change(variant, from: []) { $0.append(choice) }
        }
        keyState.numberOffer()
        var offers: [OwnerEffect] = []
        for (variant, group) in groups.all {
            let push: StartComposer.Push = composer.start(variant)
            var item: PushItem = push.item
            item.offer = Offer(event: event.originalSequence, number: keyState.offerCount, counts: counts)
            item.isBulk = choices.count > Self.smallChunkMax || plan.attempts.count > Self.smallChunkMax
            if context.settings.traces, counts, event.tally.offered == 0 {
                context.outbox.emit(.stage(TraceID(event, of: keyState), .admitted))
                item.traceMark = event.record.eventMark
            }
            let card: CardAddress? = subscriptions.address(of: variant, request)
            item.envelope = card.map { CardEnvelope(CardEnvelopes.content(of: $0, start: event, in: keyState)) }
            begin(group, of: request, push, offer: item.offer, card: card)
            recordOffer(to: group, of: request, variant, item, isOnChannel: push.isOnChannel)
            offers.append(.offer(item, group.map(\.token.destination)))
        }
        // The start has the alert of its call's update. If that went to nobody, only an intent tells the next owner not
        // to send the alert to the new cards.
        for case let earlier? in [keyState.protected, keyState.newest] where request.options.isLasting {
            guard earlier.isReleased, earlier.record.layout.hasAlert, earlier.precedes(start: event),
                !keyState.hasIntent(for: earlier)
            else { continue }
            subscriptions.events.writer.writeIntent(for: earlier, of: keyState)
        }
        records.flush(plan)
        if !offers.isEmpty { keyState.queueOffer(after: context.buffer.batchNumber) }
        for offer in offers { context.buffer.afterWrites(keyState.shard, offer) }
    }

    /// Handles a device whose token has moved to it while the same phone is being started under its former name. That
    /// start serves it too, unless its generation is retired.
    private func yieldToFormerName(_ choice: StartChoice, of request: StartRequest) {
        let plan: StartPlan = request.plan
        guard let card = plan.ledger.card(at: choice.ordinal), card.isRetired, choice.purpose == .first else {
            editor.apply(.answerLost, at: choice.ordinal, in: plan)
            return
        }
        editor.apply(
            .answered(.givenBack(former: card, reason: nil), .first, subscribes: true), at: choice.ordinal, in: plan)
        limits.uncount(plan.ledger.device(at: choice.ordinal), for: request, after: card)
        records.schedule.check(choice.ordinal, in: plan, at: now.wall + 1_000)
    }

    /// The update whose state the start carries, normally the newest. While that is unreleased, an older one that is
    /// still to arrive is used, since it would otherwise revert the phone's state. The newest then follows as usual.
    private func stateToCarry(of keyState: KeyState) -> StoredEvent? {
        var states: [StoredEvent?] = [
            keyState.newest?.isDue(now: now) == true ? keyState.newest : keyState.participation
        ]
        if keyState.newest?.isReleased == false {
            if keyState.protected?.isReleased == false { states.insert(keyState.protected, at: 0) }
            if let broadcast = keyState.channels(of: keyState.instance).lazy.compactMap(\.underWay).first,
                broadcast.record.timestampSeconds >= keyState.startTimestamp(now: now)
            {
                states.insert(broadcast, at: 0)
            }
        }
        return states.compactMap { $0 }.first { state in
            state.record.event == .update && state.record.instance == keyState.instance && !state.isExpired(now: now)
                && (state.isReleased || context.mayLeave(state.record, keyState))
        }
    }

    /// The activity's current update, even if it has expired, because the start's own state is older still; nil if the
    /// current state is no update.
    private func lastState(of keyState: KeyState) -> StoredEvent? {
        keyState.current.flatMap { $0.record.event == .update && $0.isDue(now: now) ? $0 : nil }
    }

    private func recordOffer(
        to group: [StartChoice], of request: StartRequest, _ variant: StartComposer.Variant, _ item: PushItem,
        isOnChannel: Bool
    ) {
        var new = Card(
            request: request.storedEvent.record.eventMark, sentAt: now.wall,
            expiresAt: max(now.wall, WallTime(seconds: item.expirationSeconds)), generation: variant.generation,
            isOnChannel: isOnChannel, isMuted: isOnChannel && variant.isMuted)
        for choice in group {
            new.notes = choice.notes
            editor.apply(.offered(new, variant.purpose), at: choice.ordinal, in: request.plan)
        }
        if isOnChannel { editor.label(group, as: variant, in: request.plan) }
        if variant.purpose == .repeated { context.outbox.counters.startsRepeated += UInt64(group.count) }
        if case .renewal = variant.purpose { context.outbox.counters.renewals += UInt64(group.count) }
    }

    private func begin(
        _ group: [StartChoice], of request: StartRequest, _ push: StartComposer.Push, offer: Offer, card: CardAddress?
    ) {
        let item: PushItem = push.item
        let state: UInt64 = push.state
        let isOnChannel: Bool = push.isOnChannel
        let plan = request.plan
        plan.keyHandle = item.keyHandle
        if push.isPostdated { plan.hasPostdatedStarts = true }
        busy.updateValue(plan, forKey: item.keyHandle)
        if state != request.storedEvent.originalSequence {
            plan.keyState.storedEvent(originalSequence: state)?.noteSentToOthers()
        }
        for choice in group {
            let attempt = StartPlan.Attempt(
                request: request, ordinal: choice.ordinal, offer: offer.number, offeredAt: now.boot,
                state: state, isPostdated: push.isPostdated,
                renewsToken: !request.hasTopics
                    || registry.needsRenewal(
                        registeredAt: choice.token.registeredAtMilliseconds, fault: choice.token.fault),
                purpose: choice.purpose, formerCard: plan.ledger.card(at: choice.ordinal), card: card,
                formerSubscriber: card == nil ? nil : editor.subscriber(at: choice.ordinal, in: plan)?.destination,
                channelStartExpiresAt: isOnChannel ? WallTime(seconds: item.expirationSeconds) : nil)
            assert(!plan.attempts.contains(choice.key), "a token has two starts in flight")
            plan.attempts.updateValue(attempt, forKey: choice.key)
            if card != nil { subscriptions.reserve(choice.token.destination, for: attempt) }
            request.windows[choice.token.destination.provider].acquire()
            plan.attemptCounts[choice.token.destination.provider] += 1
        }
        if !offer.counts { request.storedEvent.noteSentToOthers() }
        if offer.counts {
            request.storedEvent.addDestinations(group.count)
            request.storedEvent.enterLanes(group.count)
        }
        context.outbox.counters.offered += UInt64(group.count)
        context.outbox.counters.startsSent += UInt64(group.count)
        guard !isOnChannel, card == nil else { return }
        context.outbox.counters.startsByType.sent(
            group.count, app: plan.ledger.app, request.options.attributesType, now: now)
    }

    // MARK: Reports

    /// Applies a lane's report. Returns the published start that it is about; nil if the report is about no start that
    /// is in flight.
    func settle(_ report: LaneReport) -> StartRequest? {
        guard let plan = busy[report.keyHandle] else { return nil }
        let key = StartPlan.Token(report.destination)
        guard report.isFinal else { return plan.attempts[key]?.request }
        let offer: UInt64 = report.offer.number
        guard let attempt = plan.attempts.removeValue(forKey: key, if: { $0.offer == offer }) else { return nil }
        if plan.attempts.isEmpty {
            busy.removeValue(forKey: report.keyHandle)
            plan.attempts = LargeMap()
        }
        if attempt.renewsToken, report.isAccepted { noteUse(of: report.destination, by: attempt.request) }
        if !report.mayHaveArrived, hasNewToken(after: report, attempt) { return retry(attempt, after: report) }
        guard report.mayHaveArrived, !report.isAccepted else { return conclude(attempt, by: report, in: plan) }
        var doubtful: LaneReport = report
        doubtful.outcome = .unknown
        return conclude(attempt, by: doubtful, in: plan)
    }

    /// Whether a first start has failed only for its token, and the device has registered one since. The walk has
    /// skipped that registration, because this start was still in its lane.
    private func hasNewToken(after report: LaneReport, _ attempt: StartPlan.Attempt) -> Bool {
        let isDead: Bool = if case .gone = report.outcome { true } else { false }
        let request: StartRequest = attempt.request
        let plan: StartPlan = attempt.request.plan
        guard isDead || report.isGivenBack && attempt.isObsolete, attempt.purpose == .first, request.closure == nil,
            plan.isCurrent, plan.ledger.record(at: attempt.ordinal).phase == .sending,
            let token = registry.table.startToken(
                of: plan.ledger.device(at: attempt.ordinal), for: request.options.attributesType),
            token.destination.provider == report.destination.provider
        else { return false }
        guard isDead else { return true }
        return token.destination != report.destination
            && token.registeredAtMilliseconds >= now.wallTime(of: attempt.offeredAt)
    }

    /// Concludes the attempt as one that its lane gave back unsent, which queues the device again.
    private func retry(_ attempt: StartPlan.Attempt, after report: LaneReport) -> StartRequest {
        var wanted: StartPlan.Attempt = attempt
        wanted.isObsolete = false
        var givenBack: LaneReport = report
        givenBack.outcome = .superseded
        return conclude(wanted, by: givenBack, in: attempt.request.plan)
    }

    private func conclude(_ attempt: StartPlan.Attempt, by report: LaneReport, in plan: StartPlan) -> StartRequest {
        let provider: PushProvider = report.destination.provider
        plan.attemptCounts[provider] -= 1
        attempt.request.windows[provider].giveBack(
            after: now.boot - attempt.offeredAt,
            percent: context.commitDelay.windowPercent(now: now.boot))
        if report.offer.counts { tally(report, attempt) }
        let mayArrive: Bool = report.isAccepted || report.outcome == .unknown
        if mayArrive, let time = attempt.channelStartExpiresAt {
            // An audience's cards are renewed together, as they were started.
            let isLate: Bool = if case .renewal = attempt.purpose { false } else { !report.offer.counts }
            repeater.noteStart(attempt, in: plan, expiresAt: time, isLate: isLate)
        }
        defer { if provider.subscribesAtStart { subscriptions.release(report.destination, after: attempt) } }
        guard plan.isCurrent else {
            if mayArrive { subscriptions.removeCard(of: report.destination, afterOvertaken: attempt) }
            return attempt.request
        }
        record(report, attempt)
        if mayArrive, provider.subscribesAtStart { subscriptions.subscribe(report.destination, after: attempt) }
        return attempt.request
    }

    private func noteUse(of token: Destination, by request: StartRequest) {
        if token.provider == .fcm, registry.table.token(token)?.isOfOtherProject == true {
            ProjectRetests.noteAccepted(request, in: context)
        }
        registry.noteUse(of: token)
    }

    private func tally(_ report: LaneReport, _ attempt: StartPlan.Attempt) {
        let event = attempt.request.storedEvent
        event.leaveLane()
        if !report.isGivenBack {
            event.count(report.outcome)
        } else if attempt.isObsolete {
            event.countRemoved()
        } else if let closure = attempt.request.closure {
            event.count(closure == .expired ? .expired : .superseded)
        } else {
            event.removeDestination()
        }
        guard case .failed(let status, let reason) = report.outcome, event.tally.failed == 1 else { return }
        let app: UInt16 = report.destination.app
        let provider: PushProvider = report.destination.provider
        context.outbox.emit(.notice(.refused(app: app, status: status, reason: reason, provider: provider)))
    }

    private func record(_ report: LaneReport, _ attempt: StartPlan.Attempt) {
        let request = attempt.request
        let plan = attempt.request.plan
        let ordinal = attempt.ordinal
        if context.mutant == .startNotPutBack, attempt.purpose == .first, report.outcome == .superseded { return }
        let answer: StartAnswer = answer(to: attempt, report)
        let effects: CardEffects = editor.apply(
            .answered(answer, attempt.purpose, subscribes: attempt.card != nil), at: ordinal, in: plan,
            attributesType: request.options.attributesType)
        if effects.contains(.considerFallback) || context.mutant == .fallbackAfterLostAnswer && answer == .unknown {
            considerFallback(for: attempt, isFirstPass: report.offer.counts)
        }
        if attempt.purpose == .repeated, !report.isGivenBack { plan.missingSince.removeValue(forKey: ordinal) }
        guard report.isGivenBack, attempt.purpose != .first else { return }
        limits.uncount(plan.ledger.device(at: ordinal), for: request, after: attempt.formerCard)
        records.schedule.check(ordinal, in: plan, at: now.wall + 1_000)
    }

    private func answer(to attempt: StartPlan.Attempt, _ report: LaneReport) -> StartAnswer {
        switch report.outcome {
        case .accepted: return .accepted
        case .unknown, .deferred: return .unknown
        case .failed(_, let reason), .gone(_, let reason, _): return .refused(reason: reason)
        case .environmentUnavailable: return .refused(reason: TokenFault.environmentUnavailable.name)
        case .expired, .superseded, .stale, .overloaded:
            let reason: String? = attempt.purpose == .first ? takeBack(attempt, report) : nil
            return report.isGivenBack
                ? .givenBack(former: attempt.formerCard, reason: reason) : .expired(reason: reason ?? "expired")
        }
    }

    /// Handles a first start that certainly did not arrive: queues it again and returns nil, or returns why it failed.
    private func takeBack(_ attempt: StartPlan.Attempt, _ report: LaneReport) -> String? {
        let request = attempt.request
        let device = request.plan.ledger.device(at: attempt.ordinal)
        limits.uncount(device, for: request, after: attempt.formerCard)
        if attempt.isObsolete || !device.isNamed { return "unregistered" }
        guard report.outcome != .expired, request.closure == nil else {
            return request.closure == .superseded ? "ended" : "expired"
        }
        let provider: PushProvider = report.destination.provider
        if report.offer.counts {
            request.walks[provider].retry(device)
        } else {
            request.walks[provider].addLatecomer(device)
        }
        return nil
    }

    private func considerFallback(for attempt: StartPlan.Attempt, isFirstPass: Bool) {
        let request = attempt.request
        let plan = attempt.request.plan
        let ordinal = attempt.ordinal
        var wanted: Wanted = collector.wanted(by: request, in: plan)
        wanted.isFirstPass = isFirstPass
        let facts: CardFacts = collector.facts(
            of: plan.ledger.device(at: ordinal), wanted, plan.ledger.record(at: ordinal), request, in: plan)
        if facts.rules.decideFallback(for: .refused(wasRecalled: attempt.isObsolete)) {
            fallbacks.add(ordinal, of: request)
        }
    }

    // MARK: Recalls

    /// Recalls the starts of all activities for a token.
    func recall(from token: Destination) { for (_, plan) in busy.all { editor.recallStart(for: token, in: plan) } }

    /// Recalls the instance's starts from the lanes at once, and again after pending writes, since some offers may
    /// still wait for those.
    func recall(_ plan: StartPlan) {
        guard !plan.attempts.isEmpty else { return }
        let item = PushItem(recalling: plan.keyHandle, upTo: plan.keyState.offerCount)
        let recall = OwnerEffect.offer(item, plan.attempts.all.map(\.key.destination))
        if context.buffer.heldCount(of: plan.keyState.shard) > 0 {
            context.buffer.afterWrites(plan.keyState.shard, recall)
        }
        context.outbox.emit(recall)
    }

    func recall(in shard: UInt16) {
        for (_, plan) in busy.all where plan.keyState.shard == shard { recall(plan) }
    }

    /// Deletes the rows that were stored for a forgotten key's starts in flight.
    func deleteReservedRows(of keyState: KeyState) {
        guard isSending else { return }
        for case let plan? in keyState.keyHandles.all.map({ busy[$0] }) {
            for (token, attempt) in plan.attempts.all { subscriptions.deleteRow(of: token.destination, for: attempt) }
        }
    }

    /// Forgets a key's starts in flight (`StartPlan.attempts`). Call it when its offers are withdrawn from the lanes.
    func abandon(_ keyState: KeyState) {
        guard isSending else { return }
        for case let plan? in keyState.keyHandles.all.map({ busy.removeValue(forKey: $0) }) {
            plan.attempts = LargeMap()
            plan.attemptCounts = ByProvider { _ in 0 }
        }
    }
}
