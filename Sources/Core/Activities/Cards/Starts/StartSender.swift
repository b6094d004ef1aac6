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

/// Offers starts to the lanes, keeps them until their final report, and recalls those that are no longer wanted.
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
    private let editor: CardEditor
    private let subscriptions: StartSubscriptions
    private let reports: StartReportHandler

    init(
        context: OwnerContext, registry: DeviceRegistry, records: StartRecords, limits: StartLimits,
        collector: FactCollector, editor: CardEditor, fallbacks: FallbackSender, subscriptions: StartSubscriptions,
        repeater: BroadcastRepeater
    ) {
        self.context = context
        self.registry = registry
        self.records = records
        self.limits = limits
        self.editor = editor
        self.subscriptions = subscriptions
        reports = StartReportHandler(
            context: context, registry: registry, records: records, limits: limits, collector: collector,
            editor: editor, fallbacks: fallbacks, subscriptions: subscriptions, repeater: repeater)
    }

    private var now: Moment { context.now }

    var isSending: Bool { !busy.isEmpty }
    var shards: [UInt16] { Set(busy.all.map(\.value.keyState.shard)).sorted() }

    func isSending(in shard: UInt16) -> Bool { busy.all.contains { $0.value.keyState.shard == shard } }
    func isSending(for keyState: KeyState) -> Bool {
        isSending && keyState.keyHandles.all.contains(where: busy.contains)
    }

    // MARK: Offers

    /// Offers starts for the chosen devices to the lanes, once their `CardRecord`s are committed, so that no start is
    /// sent without its record. `counts` says whether the results count for the start's receipt.
    func send(_ choices: [StartChoice], of request: StartRequest, counts: Bool) {
        let plan: StartPlan = request.plan
        let keyState: KeyState = request.keyState
        let event: StoredEvent = request.storedEvent
        let policy: CardPolicy? = records.policy(of: plan)
        let update: StoredEvent? = CarriedState(context: context, keyState: keyState).update(for: choices)
        var composer = StartComposer(
            request, update: update, storedSeconds: context.settings.storedSeconds, cardAttribute: policy?.attribute,
            now: now)
        let identifies: Bool = policy.map(request.hasRoomForLabel) ?? false
        var groups = LargeMap<StartComposer.Variant, [StartChoice]>()
        let settings: OwnerSettings = context.settings
        let isSilenced: Bool = context.silencesAlert(of: event, keyState)
        // A device that gets no offer has its record changed at once, before the next device is decided.
        for choice in choices {
            let decision: StartOfferRules.Decision = StartOfferRules.decide(
                purpose: choice.purpose, isTokenInFlight: plan.attempts.contains(choice.key),
                card: plan.ledger.card(at: choice.ordinal))
            switch decision {
            case .offer: break
            case .shareStartInFlight:
                editor.apply(.answerLost, at: choice.ordinal, in: plan)
                continue
            case .decideAgain(let former):
                giveBack(choice, of: request, former: former)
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
            // A closed request offers no start again that comes back.
            let isFirstCard: Bool = variant.purpose == .first && variant.generation <= 1
            item.parksInBackoff = isFirstCard && variant.provider == .apns && request.closure == nil
            let card: CardAddress? = subscriptions.address(of: variant, request)
            item.envelope = card.map { CardEnvelope(CardEnvelopes.content(of: $0, start: event, in: keyState)) }
            begin(group, of: request, push: push, offer: item.offer, card: card)
            recordOffer(to: group, of: request, variant: variant, item: item, isOnChannel: push.isOnChannel)
            offers.append(.offer(item, group.map(\.token.destination)))
        }
        if request.options.isLasting { writeIntents(forAlertsBefore: event, of: keyState) }
        records.flush(plan)
        if !offers.isEmpty { keyState.queueOffer(after: context.buffer.batchNumber) }
        for offer in offers { context.buffer.afterWrites(keyState.shard, offer) }
    }

    /// Undoes the choice of a device, which returns to its `former` card until it is decided again.
    private func giveBack(_ choice: StartChoice, of request: StartRequest, former: Card) {
        let plan: StartPlan = request.plan
        let answer: StartAnswer = .givenBack(former: former, reason: nil)
        editor.apply(.answered(answer, .first, subscribes: true), at: choice.ordinal, in: plan)
        limits.uncount(plan.ledger.device(at: choice.ordinal), for: request, after: former)
        records.schedule.check(choice.ordinal, in: plan, at: now.wall + StartReportHandler.reviewMilliseconds)
    }

    /// A lasting start has the alert of its call's update. If that went to nobody, only an intent tells the next
    /// owner not to send the alert to the new cards.
    private func writeIntents(forAlertsBefore start: StoredEvent, of keyState: KeyState) {
        for case let earlier? in [keyState.protected, keyState.newest] {
            guard earlier.isReleased, earlier.record.layout.hasAlert, earlier.precedes(start: start),
                !keyState.hasIntent(for: earlier)
            else { continue }
            subscriptions.events.writer.writeIntent(for: earlier, of: keyState)
        }
    }

    private func recordOffer(
        to group: [StartChoice], of request: StartRequest, variant: StartComposer.Variant, item: PushItem,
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
        if variant.purpose.isRepeat { context.outbox.counters.startsRepeated += UInt64(group.count) }
        if case .renewal = variant.purpose { context.outbox.counters.renewals += UInt64(group.count) }
    }

    /// Puts the starts in flight. It assumes that none of their tokens has another.
    private func begin(
        _ group: [StartChoice], of request: StartRequest, push: StartComposer.Push, offer: Offer, card: CardAddress?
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
        let retryCount: Int = min(group.count, request.parkedCount)
        request.parkedCount -= retryCount
        context.outbox.counters.startsSent += UInt64(group.count - retryCount)
        guard !isOnChannel, card == nil else { return }
        context.outbox.counters.startsByType.sent(
            group.count - retryCount, app: plan.ledger.app, request.options.attributesType, now: now)
    }

    // MARK: Reports

    /// Applies a lane's report. Returns the published start that it is about; nil if the report is about no start that
    /// is in flight.
    func settle(_ report: LaneReport) -> StartRequest? {
        guard let plan = busy[report.keyHandle] else { return nil }
        let key = StartPlan.Token(report.destination)
        guard report.isFinal else {
            if let attempt = plan.attempts[key] { storeIfParked(attempt, by: report) }
            return plan.attempts[key]?.request
        }
        let offer: UInt64 = report.offer.number
        guard let attempt = plan.attempts.removeValue(forKey: key, if: { $0.offer == offer }) else { return nil }
        if plan.attempts.isEmpty {
            busy.removeValue(forKey: report.keyHandle)
            plan.attempts = LargeMap()
        }
        if report.isParked { attempt.request.parkedCount += 1 }
        reports.handle(report, on: attempt, in: plan)
        return attempt.request
    }

    /// Lets a first start that APNs has put off outlast a crash. No row has the card that an earlier start would return
    /// to, so a device with one is left out.
    private func storeIfParked(_ attempt: StartPlan.Attempt, by report: LaneReport) {
        let plan: StartPlan = attempt.request.plan
        guard report.isParked, report.offer.number == attempt.offer, attempt.formerCard == nil, !attempt.isObsolete,
            plan.isCurrent
        else { return }
        editor.apply(.parked, at: attempt.ordinal, in: plan)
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
