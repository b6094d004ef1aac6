package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
package import Wire

/// Decides which device should show which activity: starts, renewal and fallback notifications
/// (Docs/Internals/Starts.md). Higher layers reach them only through the types in this folder.
package final class CardLayer {
    package let reports: AppReports
    package let succession: CardSuccession
    package let requests: CardRequests
    package let schedules: ScheduleEditor
    package let queries: CardQueries
    package var erasure: CardErasure {
        CardErasure(
            registry: registry, events: events, records: records, editor: selector.editor, limits: limits,
            reconciler: reconciler)
    }
    package var exporter: CardExporter { CardExporter(records: records, channels: channels, frozen: frozen.counter) }
    package let importer: CardImporter

    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let index = AudienceIndex()
    let records: StartRecords
    let limits: StartLimits
    let fallbacks: FallbackSender
    let eventFallbacks: EventFallbacks
    let channels: ActivityChannels
    let repeater: BroadcastRepeater
    let staleDates: StaleDateSender
    let selector: StartSelector
    let sender: StartSender
    let audiences: Audiences
    let reviewer: CardReviewer
    let reconciler: StartReconciler
    let loader: StartLoader
    let frozen: FrozenWatch
    var largeActivities = LargeActivities()
    private let resender: StateResender
    private let overdue: OverdueStarts

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer) {
        self.context = context
        self.registry = registry
        self.events = events
        let tokens: UpdateTokens = events.tokens
        records = StartRecords(context: context)
        audiences = Audiences(
            open: index, context: context, registry: registry, events: events, schedule: records.schedule)
        limits = StartLimits(context: context, records: records, index: index, registry: registry, audiences: audiences)
        channels = ActivityChannels(context: context, keys: events.keys, settler: events.settler)
        repeater = BroadcastRepeater(context: context, channels: channels, scheduler: events.scheduler)
        staleDates = StaleDateSender(context: context, tokens: tokens, audiences: audiences)
        let timetable = Timetable(context: context, events: events)
        let conditions = StartConditions(context: context, registry: registry, channels: channels, timetable: timetable)
        let collector = FactCollector(context, registry, tokens, audiences, limits, conditions)
        let editor = CardEditor(context: context, registry: registry, events: events, records: records)
        frozen = FrozenWatch(FrozenCounter(context: context, keys: events.keys, records: records, channels: channels))
        overdue = OverdueStarts(context: context, tokens: tokens, records: records, editor: editor, frozen: frozen)
        fallbacks = FallbackSender(
            context: context, registry: registry, records: records, editor: editor, settler: events.settler)
        eventFallbacks = EventFallbacks(
            context: context, registry: registry, events: events, records: records, sender: fallbacks,
            collector: collector, conditions: conditions)
        let subscriptions = StartSubscriptions(
            context: context, registry: registry, events: events, records: records, editor: editor)
        sender = StartSender(
            context: context, registry: registry, records: records, limits: limits, collector: collector,
            editor: editor, fallbacks: fallbacks, subscriptions: subscriptions, repeater: repeater)
        selector = StartSelector(
            context: context, registry: registry, records: records, collector: collector, editor: editor, index: index,
            limits: limits, fallbacks: fallbacks)
        let queue = StartQueue(context: context, scheduler: events.scheduler)
        let outcomes = StartOutcomes(events: events, records: records)
        reconciler = StartReconciler(
            context: context, registry: registry, records: records, index: index, queue: queue, conditions: conditions,
            selector: selector, sender: sender, outcomes: outcomes, audiences: audiences, timetable: timetable)
        schedules = ScheduleEditor(
            context: context, events: events, records: records, index: index, timetable: timetable,
            reconciler: reconciler)
        reviewer = CardReviewer(
            context: context, registry: registry, records: records, audiences: audiences, collector: collector,
            editor: editor, subscriptions: subscriptions, conditions: conditions, reconciler: reconciler,
            fallbacks: fallbacks)
        resender = StateResender(context: context, registry: registry, events: events)
        requests = CardRequests(
            context: context, registry: registry, events: events, records: records, collector: collector,
            editor: editor, limits: limits)
        loader = StartLoader(
            context: context, registry: registry, keys: events.keys, records: records, editor: editor,
            reconciler: reconciler, repeater: repeater, subscriptions: subscriptions)
        reports = AppReports(
            context: context, registry: registry, tokens: tokens, records: records, limits: limits, editor: editor,
            staleDates: staleDates)
        succession = CardSuccession(tokens: tokens, records: records, collector: collector, editor: editor)
        queries = CardQueries(
            registry: registry, records: records, index: index, conditions: conditions, sender: sender,
            collector: collector, frozen: frozen.counter)
        importer = CardImporter(
            context: context, events: events, records: records, limits: limits, reconciler: reconciler,
            channels: channels, frozen: frozen)
    }

    // MARK: Turns

    /// Whether devices that have changed in the device registry still wait for `followRegistry` to process them.
    package var isBehindRegistry: Bool { reconciler.isBehindRegistry }

    /// When this layer next has work. Without `mayRelease`, only pending writes count.
    package func deadline(mayRelease: Bool) -> BootTime {
        guard !records.formerStarts.hasWork else { return context.now.boot }
        guard mayRelease else { return records.flushAt }
        let starts: BootTime = min(reconciler.deadline, reviewer.deadline, repeater.deadline, staleDates.deadline)
        return min(min(records.flushAt, starts), eventFallbacks.deadline, resender.deadline)
    }

    package func followRegistry() {
        let changed: [DeviceName] = registry.takeChangedDevices()
        reviewer.recordChanges(changed, registry.takeDepartures())
        resender.queueCheck(registry.takeReporters())
        reconciler.follow(changed)
    }

    /// Whether a phone's list of cards is *routine*, which means that it need not be stored. That is so if both it and
    /// the device's stored list show only running cards that were started by push, and the app identifies its cards.
    package func isRoutine(_ list: CardList) -> Bool {
        guard context.knowsDevices, context.settings.cardPolicies[list.device.app] != nil, list.isPlain,
            let profile = registry.table.profileWithoutTopics(of: list.device)
        else { return false }
        return profile.cards.allSatisfy { $0.isCurrent && $0.generation > 0 } && profile.cardsReportedAt > .zero
    }

    /// Handles a phone's list of cards for which `isRoutine` is true. Every node gets such a list, and none stores it.
    package func receive(_ list: CardList) {
        reviewer.receive(list)
        resender.queueCheck(list)
    }

    /// Does one turn's share of re-checking cards, and of asking `Admission` for the starts and fallback notifications
    /// that are due.
    package func takeTurns() {
        reviewer.takeTurn()
        resender.takeTurn()
        reconciler.takeTurns()
        eventFallbacks.takeTurns()
    }

    /// Sends the starts or fallback notifications that the budget has released.
    package func release(_ keyHandle: UInt64) {
        switch ChunkKind(keyHandle: keyHandle) {
        case .starts: reconciler.release(keyHandle)
        case .fallbacks: eventFallbacks.release(keyHandle)
        case nil: break
        }
    }

    package func endTurn(mayRelease: Bool) {
        fallbacks.sendQueued()
        fallbacks.reviewFinished(reconciler.review)
        if mayRelease {
            fallbacks.retry()
            channels.deleteDue()
            repeater.repeatDue()
            staleDates.sendDue()
        }
        while let holder = events.tokens.takeNewlyDead() { reports.noteDeadToken(of: holder) }
        overdue.reportDue()
        frozen.sweep()
        limits.dropOldTimes()
        continueFormerStarts()
        records.flushIfDue()
        records.finished.packAll(events.envelopes, now: context.now)
    }

    // MARK: Reports

    /// Whether any lane has a start or a fallback notification from this owner.
    package var isSending: Bool { sender.isSending || !fallbacks.inFlight.isEmpty }

    /// Applies a lane's report about a start, a fallback notification, a repeated end or a stale date.
    package func settle(_ report: LaneReport) {
        guard report.offer.subject != .reminder else {
            return report.destination.kind == .token ? staleDates.settle(report) : repeater.settle(report)
        }
        guard report.destination.kind == .startToken else { return fallbacks.settle(report) }
        reconciler.settle(report)
    }

    /// Records the app's report that the activity is over on a device, which a dead token alone would not prove.
    package func noteEnd(_ end: ActivityEnd, _ input: RegisterInput, _ known: TokenOwner?) {
        guard let keyState = known?.keyState ?? events.keys.states[input.key], keyState.isUsed else { return }
        // Several parts of a split activity may get this report, and only the one that serves the device records it.
        guard known != nil || registry.table.isServed(input.deviceName, by: keyState) else { return }
        noteCreator(keyState, input.producer)
        reports.noteEnd(end, of: keyState, input, known)
    }

    /// Recalls the starts and fallback notifications that are still being tried for device tokens which their users no
    /// longer have.
    package func recall(from lost: [Destination]) {
        for token in lost {
            fallbacks.recall(from: token)
            sender.recall(from: token)
        }
    }

    /// Updates an activity's subscribers after its automatic channel has changed in the channel catalog. `isRevised`
    /// means that APNs may not have taken the last broadcast, which is then repeated.
    package func channelChanged(_ key: Key, isRevised: Bool) {
        channels.channelChanged(key, isRevised: isRevised)
        if let keyState = channels.activity(of: key) { frozen.review(keyState) }
    }
}
