package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
package import CarillonKeys
package import CarillonRows
package import Wire

/// Decides which device should show which activity: starts, renewal and fallback notifications
/// (Docs/Internals/Starts.md). Higher layers reach them only through the types in this folder.
package final class CardLayer {
    package let reports: AppReports
    package let succession: CardSuccession
    package let queries: CardQueries
    package let erasure: CardErasure
    package let exporter: CardExporter
    package let importer: CardImporter

    let context: OwnerContext
    let registry: DeviceRegistry
    let events: EventLayer
    let index: AudienceIndex = AudienceIndex()
    let records: StartRecords
    let limits: StartLimits
    let fallbacks: FallbackSender
    let eventFallbacks: EventFallbacks
    let channels: ActivityChannels
    let selector: StartSelector
    let sender: StartSender
    let renewer: Renewer
    let reconciler: StartReconciler
    let loader: StartLoader
    private let overdue: OverdueStarts

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer) {
        (self.context, self.registry, self.events) = (context, registry, events)
        let tokens: UpdateTokens = events.tokens
        records = StartRecords(context: context)
        limits = StartLimits(context: context, records: records, index: index, registry: registry)
        overdue = OverdueStarts(context: context, tokens: tokens, records: records)
        fallbacks = FallbackSender(context: context, registry: registry, records: records, settler: events.settler)
        eventFallbacks = EventFallbacks(
            context: context, registry: registry, events: events, records: records, sender: fallbacks)
        channels = ActivityChannels(context: context, keys: events.keys, settler: events.settler)
        selector = StartSelector(
            context: context, registry: registry, tokens: tokens, records: records, index: index, limits: limits,
            fallbacks: fallbacks)
        sender = StartSender(
            context: context, registry: registry, records: records, limits: limits, overdue: overdue,
            fallbacks: fallbacks)
        let conditions: StartConditions = StartConditions(context: context, registry: registry, channels: channels)
        let queue: StartQueue = StartQueue(context: context, scheduler: events.scheduler)
        let outcomes: StartOutcomes = StartOutcomes(events: events, records: records)
        renewer = Renewer(
            context: context, registry: registry, tokens: tokens, records: records, limits: limits,
            conditions: conditions, sender: sender)
        reconciler = StartReconciler(
            context: context, registry: registry, index: index, queue: queue, conditions: conditions,
            selector: selector, sender: sender, outcomes: outcomes, renewer: renewer)
        loader = StartLoader(
            context: context, keys: events.keys, records: records, overdue: overdue, reconciler: reconciler,
            channels: channels)
        reports = AppReports(
            context: context, registry: registry, tokens: tokens, records: records, limits: limits, sender: sender)
        succession = CardSuccession(context: context, registry: registry, tokens: tokens, records: records)
        queries = CardQueries(
            registry: registry, records: records, index: index, conditions: conditions, sender: sender)
        erasure = CardErasure(
            registry: registry, writer: events.writer, records: records, limits: limits, reconciler: reconciler)
        exporter = CardExporter(records: records, channels: channels)
        importer = CardImporter(
            context: context, events: events, records: records, limits: limits, overdue: overdue,
            reconciler: reconciler, channels: channels)
    }

    // MARK: Turns

    /// Whether `followRegistry` has devices left.
    package var isBehindRegistry: Bool { reconciler.isBehindRegistry }

    /// When the next turn is due, in milliseconds since boot.
    package func deadline(mayRelease: Bool) -> Int64 {
        min(records.flushAt, mayRelease ? min(eventFallbacks.deadline, reconciler.deadline, channels.deadline) : .max)
    }

    /// Looks at the devices that have changed.
    package func followRegistry() { reconciler.followRegistry() }

    /// Asks the budgets for the starts and notifications that are due.
    package func takeTurns() {
        reconciler.takeTurns()
        eventFallbacks.takeTurns()
    }

    /// Sends the starts or fallback notifications that the budget has released.
    package func release(_ ticket: UInt64) {
        switch ChunkKind(ticket: ticket) {
        case .starts: reconciler.release(ticket)
        case .fallbacks: eventFallbacks.release(ticket)
        case nil: break
        }
    }

    package func endTurn(mayRelease: Bool) {
        fallbacks.sendQueued()
        fallbacks.reviewFinished(reconciler.review)
        if mayRelease {
            fallbacks.retry()
            channels.deleteDue()
            channels.repeatDue()
        }
        overdue.reportDue()
        limits.dropOldTimes()
        records.flushIfDue()
    }

    // MARK: Reports

    /// Whether a lane has a start or a fallback alert.
    package var isSending: Bool { sender.isSending || !fallbacks.inFlight.isEmpty }

    /// Applies a lane's report about a start or a fallback notification.
    package func settle(_ report: LaneReport) {
        guard report.destination.kind == .startToken else { return fallbacks.settle(report) }
        if let plan = reconciler.settle(report), plan.hasMissedBroadcast { channels.repeatBroadcast(for: plan) }
    }

    /// Records the app's report that the activity is over on a device, which a dead token alone would not prove.
    package func noteEnd(_ end: ActivityEnd, _ input: RegisterInput, _ known: TokenOwner?) {
        guard let keyState = known?.keyState ?? events.keys.states[input.key], keyState.isUsed else { return }
        noteCreator(keyState, input.producer)
        reports.noteEnd(end, of: keyState, input, known)
    }

    /// Stops the starts and fallback alerts that are still being tried for tokens that their users have lost.
    package func recall(from lost: [Destination]) {
        for token in lost {
            fallbacks.recall(from: token)
            sender.recall(from: token)
        }
    }

    /// The catalog's entry has changed. `isRevised` means that APNs may not have taken the last broadcast.
    package func channelChanged(_ key: Key, isRevised: Bool) { channels.channelChanged(key, isRevised: isRevised) }
}
