package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonDevices
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
package import Codes
import LiveActivity
import Wire

/// The checks and updates that cards need when an event is published or released.
extension CardLayer {
    /// The most published starts that one activity may keep, because a failover loads them all in one turn.
    static let keptStartsMax: Int = 200_000
    /// The longest that the next run waits for the notifications of a job that has ended at once.
    private static let finishingMilliseconds: Int64 = 3_000

    // MARK: Checks

    /// Why a start is refused, if it exceeds a limit on records, memory or size; else nil.
    package func limitFault(for event: PublishInput, _ keyState: KeyState?) -> Fault? {
        if limits.hasReached(event.limits.starts, producer: event.producer, app: event.app, keyState) {
            let detail =
                "this node holds the producer's maximum of start records (update_tokens = \(event.limits.starts))"
            return context.settings.refusal(
                at: .producerStarts, of: event.producer, fixed: Fault(.producerLimit, detail, at: "update_tokens"))
        }
        if let policy = context.settings.cardPolicies[event.app],
            let fault = CardLabel.fault(of: event, attribute: policy.attribute, isNeeded: needsLabel(event))
        {
            return fault
        }
        if let fault = context.memoryRoom.refusal(ofStartFor: followerCount(of: event)) { return fault }
        guard let targets = event.targets else { return nil }
        let most = context.settings.topicStartsMax
        guard !targets.topics.isEmpty,
            context.isFull(.topicStarts, count: records.topicCount, own: records.topicCounts[event.app], most: most)
        else { return nil }
        let detail: String = "this node has reached its limit of \(most) topic starts; raise limits.topic_starts"
        return context.settings.refusal(at: .topicStarts, fixed: Fault(.producerLimit, detail))
    }

    /// Whether the start is only for devices that need its `CardLabel`. If it has others too, it goes to those.
    private func needsLabel(_ start: PublishInput) -> Bool {
        guard let targets = start.targets ?? start.audience.map({ StartTargets($0) }), targets.topics.isEmpty else {
            return false
        }
        let table: DeviceTable = registry.table
        let devices: [DeviceName] = targets.recipients.flatMap { table.devices(of: $0, app: start.app) }
        return !devices.isEmpty
            && devices.allSatisfy {
                table.profileWithoutTopics(of: $0)?.cardsReportedAt ?? .zero > .zero
                    || table.provider(of: $0).subscribesAtStart
            }
    }

    /// How many devices follow the start's topics, as an estimate of the start records that it will add. From 1,000 on,
    /// the followers that the app's earlier starts have not reached yet are added.
    private func followerCount(of event: PublishInput) -> Int {
        let table: DeviceTable = registry.table
        let own: Int = (event.targets?.topics ?? []).reduce(0) { $0 + table.slots(following: $1, app: event.app).count }
        return own < 1_000 ? own : own + index.waitingCount(app: event.app, in: table, now: context.now)
    }

    /// Why a start for an activity that is already running is refused; nil if it adds devices to the audience, or
    /// replaces a scheduled or lost start.
    package func refusal(toAdd event: PublishInput, to keyState: KeyState) -> Fault? {
        let remedy: String = "send an update, or begin a new run with `replace`"
        let running = Fault(.superseded, "the activity is already running; \(remedy)")
        guard let audience = event.audience else { return running }
        let targets = event.targets ?? StartTargets(audience)
        let plan = records[keyState]
        let former: StartRequest? = schedules.request(replacedBy: event, keyState)
        if let fault = former.flatMap({ schedules.refusal(toReplace: $0, with: event) }) { return fault }
        if former != nil || plan.map({ $0.lostStarts.replaced(by: event, in: $0).isEmpty }) == false
            || selector.addsAnybody(targets, attributesType: audience.attributesType, to: keyState)
        {
            return roomFault(for: targets, in: keyState)
        }
        guard let ledger = plan?.ledger else { return running }
        let devices = targets.recipients.flatMap { registry.table.devices(of: $0, app: event.app) }
        if devices.compactMap(ledger.ordinal).contains(where: { ledger.status(at: $0).state == .dismissed }) {
            return Fault(.dismissed)
        }
        let advice: String = self.remedy(forLostCardOn: devices, app: event.app, in: keyState) ?? remedy
        return Fault(.superseded, "the activity is already running, and this start adds nobody; \(advice)")
    }

    /// The running instance's earlier start with the same event ID, for detecting a retry; nil if there is none.
    package func earlierStart(withIDOf event: PublishInput, _ keyState: KeyState) -> (
        entry: RecentEvents.Entry, targets: StartTargets, isCancelled: Bool
    )? {
        guard let plan = records[keyState], event.fits(instance: keyState.instance),
            !keyState.mayReuseIDs(event, now: context.now) || plan.isJoined(by: event, now: context.now),
            let start = plan.requests[EventID.mark(of: event.eventID)]
        else { return nil }
        let record: EventRecord = start.storedEvent.record
        let entry = RecentEvents.Entry(
            sequence: record.version.sequence, instance: record.instance, outcome: start.outcome,
            content: record.publishedHash)
        return (entry, start.targets, start.isCancelled)
    }

    /// The start that began the key's newest instance; nil if it began otherwise.
    package func firstStart(of keyState: KeyState) -> EventRecord? { records[keyState]?.anchor?.storedEvent.record }

    /// Whether the event is a start that adds to the running instance although its end is scheduled.
    package func joinsInstance(_ event: PublishInput, _ keyState: KeyState) -> Bool {
        event.audience != nil && records[keyState]?.isJoined(by: event, now: context.now) == true
    }

    /// Whether phones would miss the end or its notification if the next instance began now.
    package func isStillEnding(_ keyState: KeyState) -> Bool {
        records[keyState].map { channels.needsEnd(of: $0) || eventFallbacks.needs($0) || owesFallbacks($0) } ?? false
    }

    /// Whether the notifications of a job that has ended at once are about to leave. The wait is short, because the
    /// start may also be stuck in an outage.
    private func owesFallbacks(_ plan: StartPlan) -> Bool {
        guard !plan.isPacked, let end = plan.keyState.newest, end.isEnd,
            context.now.isWithin(Self.finishingMilliseconds, ofStored: end.record.dueAtMilliseconds)
        else { return false }
        return plan.someRequests().contains { $0.isFinishing && $0.closure == nil && $0.options.fallback }
    }

    /// Whether the newest instance has reached no phone, as when it began and ended during a pause or an outage.
    package func hasNoCards(_ keyState: KeyState) -> Bool {
        // A token that comes later is ended as that of a `FormerStart`, but a card on a channel has only the end.
        if keyState.subscribers.count(of: keyState.instance) == 0, context.isAppPaused(keyState) { return true }
        if keyState.namedSubscribers.contains(where: { $0.instance == keyState.instance }) { return false }
        guard keyState.tokenCount == 0, let plan = records[keyState], plan.instance == keyState.instance,
            plan.hasAllRecords, plan.attempts.isEmpty
        else { return false }
        return plan.ledger.totals.allSatisfy { $0.status.phase == .waiting || $0.status.state.hasFailed }
    }

    package func hasScheduledStart(_ keyState: KeyState) -> Bool { schedules.count(of: keyState) > 0 }

    /// The key's newest event or, if that is a cancelled start, the latest start that has been neither cancelled nor
    /// otherwise closed for good (`StoredEvent.isRetired`).
    package func latestState(of keyState: KeyState) -> StoredEvent? {
        guard keyState.newest?.isCancelled == true, let plan = records[keyState] else { return keyState.newest }
        return plan.requests.all.map(\.value.storedEvent).filter { !$0.isRetired }.max {
            $0.originalSequence < $1.originalSequence
        }
    }

    // MARK: Changes

    /// Adds an accepted start to its instance's `StartPlan`, and begins to send it to its audience.
    package func add(_ stored: StoredEvent, _ event: PublishInput, to keyState: KeyState) {
        guard let options = event.audience else { return }
        let plan = records.plan(of: keyState)
        let request = StartRequest(stored, options: options, targets: event.targets, in: plan)
        request.channelsMax = event.limits.channels
        if let anchor = plan.anchor, !anchor.hasOwnRow { records.store(anchor) }
        // A start that is the key's newest event must be `StartPlan.anchor`, so it takes over from a cancelled one.
        let former: StartRequest? = keyState.newest === stored ? plan.anchor.take() : nil
        plan.anchor = plan.anchor ?? request
        records.store(request)
        if let former {
            records.store(former)
            context.buffer.write(
                keyState, .startPlan, StartRowKey(plan, .anchor, former.storedEvent.originalSequence).bytes, nil)
        }
        reconciler.open(request)
        largeActivities.record(keyState, count: plan.requests.count, most: Self.keptStartsMax)
    }

    /// Gives a start its own row before a new event replaces the key's newest record, if that is the start's only row.
    package func preserveStart(of keyState: KeyState) {
        if let start = records[keyState]?.anchor, !start.hasOwnRow { records.store(start) }
    }

    /// Schedules the deletion of the activity's channels and, if its end is due, stops its starts. Call it when an end
    /// has been accepted or has become due.
    package func noteEnd(of keyState: KeyState) {
        guard let plan = records[keyState] else { return }
        channels.noteEnd(of: keyState, at: keyState.newest?.dueAtMilliseconds ?? .distantPast)
        if plan.hasEnded(now: context.now) { reconciler.end(plan) }
    }

    /// Keeps the alert of the update that opens a run off the run's channels. All their cards come from later starts,
    /// which have that alert. Call it before the event is released for the first time.
    package func withholdOpeningAlert(of event: StoredEvent, _ keyState: KeyState) {
        guard !keyState.subscribers.channels.isEmpty, event.record.layout.hasAlert, !event.isStart,
            let first = records[keyState]?.anchor, first.options.isLasting,
            first.storedEvent.originalSequence > event.originalSequence
        else { return }
        for channel in keyState.channels(of: event.record.instance)
        where channel.instance == first.plan.instance && channel.lacks(event) {
            channel.markSent(upTo: event.originalSequence)
        }
    }

    /// Plans what follows an event: its repeats on the instance's channels, and the renewals that have waited for it.
    /// Call it when the event is released for the first time.
    package func noteBroadcast(of event: StoredEvent, _ keyState: KeyState) {
        guard !keyState.isChannel, event === keyState.current, !event.isStart, let plan = records[keyState] else {
            return
        }
        if !event.isEnd { reviewer.noteUpdate(event, in: plan) }
        if !keyState.subscribers.channels.isEmpty { repeater.noteBroadcast(in: plan, isEnd: event.isEnd) }
    }

    /// Settles an end that was just released, if it came before the start and so will find no card.
    package func settleIfEarly(_ end: StoredEvent, _ keyState: KeyState) {
        guard let outcome = records[keyState]?.outcome(ofEarlyEnd: end) else { return }
        events.settler.conclude(end, of: keyState, outcome)
    }

    /// Records the producer that created the key, unless one is recorded already.
    package func noteCreator(_ keyState: KeyState, _ producer: [UInt8]) {
        guard keyState.creator.isEmpty, !producer.isEmpty else { return }
        let plan = records[keyState]
        if let plan { records.count(plan, -1) }
        _ = events.keys.setCreator(producer, of: keyState)
        if let plan { records.count(plan, 1) }
    }

    /// Begins to send a just released event's alert as an ordinary notification to the devices that have no card.
    package func beginFallbacks(of event: StoredEvent, _ keyState: KeyState) {
        eventFallbacks.begin(event, of: keyState)
    }
}
