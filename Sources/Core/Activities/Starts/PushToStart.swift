import Codes
import CoreTypes
import Delivery
import LiveActivity
import Wire

/// Push-to-start as desired state: every device in the audience of a running activity gets one start, at most once
/// (Docs/Internals/Starts.md). This type composes the parts, and follows an activity's life.
final class PushToStart {
    /// Most open requests of one activity. A failover loads them in one turn.
    private static let requestsMax: Int = 200_000

    let index: AudienceIndex = AudienceIndex()
    let records: StartRecords
    let limits: StartLimits
    let fallbacks: FallbackSender
    let eventFallbacks: EventFallbacks
    let sender: StartSender
    let reconciler: StartReconciler
    let renewer: Renewer
    let succession: CardSuccession
    let channels: ActivityChannels
    let loader: StartLoader
    private let selector: StartSelector
    let overdue: OverdueStarts
    let reports: AppReports
    private let context: OwnerContext
    private let buffer: WriteBuffer
    private let keys: KeyStore
    private let registry: DeviceRegistry

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, keys: KeyStore,
        access: RightsCheck, registry: DeviceRegistry, tokens: UpdateTokens, monitor: DeliveryMonitor,
        scheduler: SendScheduler, settler: Settler
    ) {
        (self.context, self.buffer, self.keys, self.registry) = (context, buffer, keys, registry)
        records = StartRecords(context: context, shards: shards, buffer: buffer)
        limits = StartLimits(
            context: context, shards: shards, buffer: buffer, registry: registry, records: records, index: index)
        overdue = OverdueStarts(context: context, outbox: outbox, tokens: tokens, records: records)
        fallbacks = FallbackSender(
            context: context, outbox: outbox, buffer: buffer, registry: registry, records: records, settler: settler)
        eventFallbacks = EventFallbacks(
            context: context, buffer: buffer, registry: registry, tokens: tokens, records: records,
            scheduler: scheduler, sender: fallbacks)
        channels = ActivityChannels(context: context, shards: shards, buffer: buffer, keys: keys, settler: settler)
        selector = StartSelector(
            context: context, outbox: outbox, registry: registry, tokens: tokens, records: records, index: index,
            limits: limits, fallbacks: fallbacks)
        sender = StartSender(
            context: context, outbox: outbox, buffer: buffer, access: access, registry: registry, records: records,
            limits: limits,
            overdue: overdue, fallbacks: fallbacks)
        let conditions = StartConditions(context: context, access: access, registry: registry, channels: channels)
        renewer = Renewer(
            context: context, shards: shards, access: access, registry: registry, tokens: tokens, records: records,
            limits: limits, conditions: conditions, sender: sender)
        succession = CardSuccession(context: context, registry: registry, tokens: tokens, records: records)
        reconciler = StartReconciler(
            shards: shards, buffer: buffer, access: access, registry: registry, index: index,
            queue: StartQueue(context: context, scheduler: scheduler),
            conditions: conditions,
            selector: selector, sender: sender,
            outcomes: StartOutcomes(buffer: buffer, monitor: monitor, settler: settler, records: records),
            channels: channels, renewer: renewer)
        reports = AppReports(
            context: context, outbox: outbox, shards: shards, registry: registry, tokens: tokens, records: records,
            limits: limits, sender: sender)
        loader = StartLoader(
            context: context, outbox: outbox, buffer: buffer, keys: keys, records: records, overdue: overdue,
            reconciler: reconciler, channels: channels)
    }

    /// Whether a lane has a start or a fallback alert.
    var isSending: Bool { sender.isSending || !fallbacks.inFlight.isEmpty }

    /// Whether the shard has no start or fallback alert in a lane, and no unwritten record.
    func isQuiet(_ shard: UInt16) -> Bool {
        !sender.isSending(in: shard) && !fallbacks.inFlight.hasAny(of: shard) && !records.hasUnwritten(in: shard)
    }

    func endTurn(mayRelease: Bool) {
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

    /// Sends the starts or fallback notifications that the budget has released.
    func release(_ ticket: UInt64) {
        switch ChunkKind(ticket: ticket) {
        case .starts: reconciler.release(ticket)
        case .fallbacks: eventFallbacks.release(ticket)
        case nil: break
        }
    }

    // MARK: Events

    /// The refusal of a start at a limit; nil below the limits.
    func limitFault(for event: PublishInput, _ name: Name?) -> Fault? {
        if limits.hasReached(event.startsMax, producer: event.producer, name) {
            let detail = "this node holds the producer's maximum of start records (update_tokens = \(event.startsMax))"
            return Fault(.producerLimit, detail, at: "update_tokens")
        }
        if context.settings.cardPolicies[event.app] != nil, let fault = CardLabel.sizeFault(of: event) { return fault }
        if let fault = context.memoryRoom.refusal(ofStartFor: followerCount(of: event)) { return fault }
        guard let targets = event.targets else { return nil }
        guard context.featureLevel.supports(.audiences) else {
            return Fault(.upgradeIncomplete, "audiences need all nodes to be upgraded")
        }
        let most = context.settings.topicStartsMax
        guard !targets.topics.isEmpty, records.topicCount >= most else { return nil }
        return Fault(
            .producerLimit, "this node has reached its limit of \(most) topic starts; raise limits.topic_starts")
    }

    /// How many records a topic start may add. For a large one, those that earlier starts have yet to add count too.
    private func followerCount(of event: PublishInput) -> Int {
        let table: DeviceTable = registry.table
        let own: Int = (event.targets?.topics ?? []).reduce(0) { $0 + table.slots(following: $1, app: event.app).count }
        return own < 1_000 ? own : own + index.waitingCount(app: event.app, in: table, now: context.now)
    }

    /// The refusal of a start for a running activity; nil if it adds to the audience.
    func refusal(toAdd event: PublishInput, to name: Name) -> Fault? {
        let running = Fault(.superseded, "the activity is already running; send an update, or end it first")
        guard let audience = event.audience else { return running }
        let (targets, plan) = (event.targets ?? StartTargets(audience), records[name])
        if context.featureLevel.supports(.audiences),
            selector.addsAnybody(targets, attributesType: audience.attributesType, to: name)
        {
            guard let plan,
                plan.requests.count >= Self.requestsMax || targets.topics.isEmpty && !limits.hasRoom(in: plan)
            else { return nil }
            return Fault(.producerLimit, "the activity has too many starts for single users; start it by topic")
        }
        guard let ledger = plan?.ledger else { return running }
        let devices = targets.recipients.flatMap { registry.table.devices(of: $0, app: event.app) }
        if devices.compactMap(ledger.place).contains(where: { ledger.status(at: $0).state == .dismissed }) {
            return Fault(.dismissed)
        }
        guard context.featureLevel.supports(.audiences) else { return running }
        return Fault(.superseded, "the activity is already running, and this start adds nobody to its audience")
    }

    /// Adds an accepted start to the plan of its instance.
    func add(_ sending: Sending, _ event: PublishInput, to name: Name) {
        guard let options = event.audience else { return }
        let plan = records.plan(of: name)
        let request = StartRequest(sending, options: options, targets: event.targets, in: plan)
        request.channelsMax = event.channelsMax
        if let anchor = plan.anchor, anchor.storage != .ownRow { records.store(anchor) }
        plan.anchor = plan.anchor ?? request
        records.store(request)
        reconciler.open(request)
    }

    /// Keeps a start durable whose only row is the newest record, which is about to be replaced. That happens only
    /// during and right after an upgrade from 0.2.
    func preserveStart(of name: Name) {
        guard let start = records[name]?.anchor, start.storage == .newestRecord else { return }
        guard !context.featureLevel.supports(.audiences) else { return records.store(start) }
        guard !start.outcome.isFinal, start.sending.isDue(now: context.now), name.beside == nil else { return }
        buffer.write(name.shard, name.moveIntoBesideRow(start.sending))
        start.storage = .besideRecord
    }

    /// The newest record is an end, which was just accepted or has become due.
    func noteEnd(of name: Name) {
        guard let plan = records[name] else { return }
        channels.noteEnd(of: name)
        if plan.hasEnded(now: context.now) { reconciler.close(plan) }
    }

    // MARK: Tokens

    /// Records the producer that created the name, unless one is recorded already.
    func noteCreator(_ name: Name, _ producer: [UInt8]) {
        guard name.creator.isEmpty, !producer.isEmpty else { return }
        let plan = records[name]
        if let plan { records.count(plan, -1) }
        _ = keys.setCreator(producer, of: name)
        if let plan { records.count(plan, 1) }
    }

    func joinStart(_ token: TokenEntry, of instance: UInt32, _ input: RegisterInput) {
        reports.noteToken(token, of: instance, input)
    }

    /// Records the app's report that the activity is over on a device, which a dead token alone would not prove.
    func noteEnd(_ end: ActivityEnd, _ input: RegisterInput, _ known: TokenOwner?) {
        guard let name = known?.name ?? keys.names[input.key], name.isUsed else { return }
        noteCreator(name, input.producer)
        reports.noteEnd(end, of: name, input, known)
    }

    /// Stops the starts and fallback alerts that are still being tried for a token that was removed.
    func recallStarts(from token: Destination) {
        fallbacks.recall(from: token)
        sender.recall(from: token)
    }

    // MARK: Removal

    /// Takes the other recipients out of a request and all rows that hold it.
    func narrow(_ request: StartRequest, to recipients: [StartTargets.Recipient]) {
        reconciler.narrow(request, to: recipients) { records.store(request) }
        if request.name.newest === request.sending { buffer.touchRecord(request.name) }
        if request.name.beside === request.sending { buffer.writeBeside(request.name) }
    }

    /// The name's events without an outcome, including the starts that were added to it.
    func unsettledEvents(of name: Name) -> [Sending] {
        let added = records[name]?.requests.all.map(\.value.sending) ?? []
        return name.unsettled + added.filter { start in !start.isSettled && !name.unsettled.contains { $0 === start } }
    }

    /// Removes a name's plan, and adds its rows to those that are to be deleted.
    func delete(_ plan: StartPlan, into rest: inout Remains) {
        if let anchor = plan.anchor, anchor.storage == .ownRow {
            buffer.write(plan.name, .startPlan, StartRowKey(anchor).bytes, nil)
        }
        rest.starts = Array(plan.ledger.prefix(plan.pages.firstPlace))
        rest.startRows = plan.requests.all.map(\.value).filter { $0 !== plan.anchor }.map(StartRowKey.init)
        for page in plan.pages.all {
            rest.startRows += [StartRowKey(plan, .names, page.number), StartRowKey(plan, .states, page.number)]
        }
        remove(plan)
    }

    /// Drops what is in memory of a name that is forgotten or has moved.
    func unload(_ name: Name) {
        if let plan = records[name] { remove(plan) }
        sender.abandon(name)
    }

    private func remove(_ plan: StartPlan) {
        for (_, request) in plan.requests.all {
            reconciler.stop(request, as: .superseded)
            renewer.unwatch(request)
        }
        records.remove(plan)
    }
}
