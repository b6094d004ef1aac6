import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Applies an admitted event to its key, its cards and their rows. It refuses nothing.
///
/// Every new event enters a key through `store`, whether it comes from a producer, a timer or a split activity.
final class EventAcceptor {
    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let splits: SplitActivities
    private let planner: PublishPlanner
    private let deduplication: Deduplication

    init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention, splits: SplitActivities,
        planner: PublishPlanner, deduplication: Deduplication
    ) {
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
        self.splits = splits
        self.planner = planner
        self.deduplication = deduplication
    }

    private var now: Moment { context.now }

    /// Stores an event and passes it to the key's partitions. It assumes that the event is no repeat, and that the key
    /// can take it in this instance. The caller must hold the ack back until the writes are committed.
    func accept(_ event: PublishInput, in keyState: KeyState, instance: UInt32) -> Acknowledgment {
        // These depend on the record that the event replaces.
        let change: InstanceChangeRules.Decision = planner.instanceChange(by: event, to: instance, in: keyState)
        let dropsSchedule: Bool = keyState.losesSchedule(to: event, now: now)
        let resumedRun: RunMemory? = change == .resumes && keyState.hasRunMemory ? keyState.runMemory : nil
        let stored: StoredEvent = store(event, in: keyState, instance: instance)
        if let resumedRun { resume(resumedRun, in: keyState) }
        context.outbox.counters.accepted += 1
        if keyState.share != nil || event.targets != nil { splits.noteAccepted(stored, event, by: keyState) }
        let replicaCount: Int = context.shards[keyState.shard].replicaCount
        var response = Acknowledgment(
            eventID: event.eventID, version: stored.record.version, instance: instance, replicaCount: replicaCount,
            isRepeated: false, outcome: .accepted)
        response.reopensActivity = change == .reopens
        response.dropsScheduledEvent = dropsSchedule
        response.hasUselessFallback = cards.hasUselessFallback(event, in: keyState)
        response.followsIdleEnd = change == .resumes && event.event == .update
        if event.event == .end, !TimelinePayload.Summary(event.payload).hasState { response.omission = .stateOfEnd }
        if event.priority == 10, event.event == .update, !event.waits(now) {
            response.loweredPriority = events.repeats.loweredPriority(ofNewestIn: keyState)
        }
        if context.settings.traces {
            let id = TraceID(stored, of: keyState)
            response.keyHash = id.key
            context.outbox.emit(.stage(id, .accepted(stored.record, keyHandle: keyState.keyHandles.first)))
        }
        return response
    }

    /// Stores an event without counting or acknowledging it, as a partition does. It assumes that the key can take the
    /// event in this instance.
    func store(_ event: PublishInput, in keyState: KeyState, instance: UInt32) -> StoredEvent {
        assert(context.shards.serves(keyState.shard), "an event is stored in a shard that is not served")
        var addsAudience: Bool = event.audience != nil && keyState.newest != nil && instance == keyState.instance
        if addsAudience { cards.clearLosses(replacedBy: event, in: keyState) }
        if addsAudience, cards.schedules.makeWay(for: event, in: keyState) { addsAudience = false }
        let epoch: UInt64 = context.shards[keyState.shard].epoch
        let stored =
            addsAudience
            ? keyState.acceptAddedStart(event, epoch: epoch, now: now)
            : replaceState(with: event, in: keyState, instance: instance)
        stored.noteAccepted(inBatch: context.buffer.batchNumber)
        retention.noteUse(keyState, notBefore: event.notBeforeMilliseconds)
        if stored.isPushToStart { cards.add(stored, event, to: keyState) }
        if stored.isEnd { cards.noteEnd(of: keyState) }
        // A timeline's entry does not show that the channel's backend gets through again.
        let endsDispute: Bool = stored.isEnd || keyState.isChannel && !event.isEntry
        if endsDispute, keyState.dispute != nil { keyState.changeCalls { $0.record(nil, now: now.wall) } }
        // A notification goes only to devices that a start has reached or passed over.
        if context.isAppPaused(keyState) || event.wantsFallback
            || event.layout.hasAlert && cards.hasScheduledStart(keyState)
        {
            cards.passAlertToHeldStarts(of: stored, keyState)
        }
        if stored.isAdminEnd { follow(adminEnd: event, in: keyState) }
        if let lifecycle = event.storedLifecycle {
            scheduleIdleEnd(of: keyState, after: lifecycle, isScheduled: event.waits(now))
        }
        return stored
    }

    /// Clears away what is left of an earlier instance, and makes the event the newest record.
    private func replaceState(with event: PublishInput, in keyState: KeyState, instance: UInt32) -> StoredEvent {
        let isNext: Bool = instance != keyState.instance && keyState.newest != nil
        let earlier: Openings? = isNext ? deduplication.openings(of: keyState, before: event) : nil
        if isNext {
            retention.forgetOldQuarantined(keyState)
            keyState.keepLastStateOfRun(now: now)
            if !keyState.isResumed(by: event) { events.writer.write(KnownAlerts(), of: keyState) }
        }
        if isNext || keyState.newest == nil { retention.forgetStarts(keyState, before: instance) }
        if keyState.newest?.isPushToStart == true { cards.preserveStart(of: keyState) }
        cards.noteCreator(keyState, event.producer)
        if keyState.isChannel {
            events.writer.write(channelOrigin: events.keys.channels[event.key.base]?.createdAt, of: keyState)
        }
        let hasHistory: Bool = event.timeline != nil && event.event == .update && !isNext
        let historyEnd: WallTime = hasHistory ? keyState.historyEnd(now: now.wall) : .distantPast
        let awaitedAlert: StoredEvent? = keyState.awaitedAlert
        // Read it now, because an event counts as released once it is settled.
        let wasReleased: Bool = awaitedAlert?.isReleased == true
        let stored: StoredEvent = events.recorder.replaceState(with: event, keyState, instance: instance)
        if let awaitedAlert { cards.carryIfDisplaced(awaitedAlert, wasReleased: wasReleased, in: keyState) }
        if stored.isEnd { cards.makeRoomForOwedAlert(before: stored, keyState) }
        events.timelines.follow(event, in: keyState, beginsInstance: isNext, historyEnd: historyEnd)
        if stored.isEnd || isNext { events.namedChannels.follow(keyState) }
        if let earlier {
            deduplication.noteOpening(stored.record, after: earlier, of: keyState)
            retention.evictOldInstances(keyState, for: instance)
        }
        return stored
    }

    /// Lets a run of `put` go on in the instance that an event has begun after a provisional end.
    private func resume(_ run: RunMemory, in keyState: KeyState) {
        var memory: RunMemory = run.forResumedRun(in: keyState.instance)
        memory.usesPut = run.usesPut
        events.writer.write(runs: memory, of: keyState)
        if !run.channel.isEmpty { events.namedChannels.link(run.channel, to: keyState) }
    }

    /// Extends an admin's end to the cards of other runs, and drops a protected update that would be sent before it.
    private func follow(adminEnd end: PublishInput, in keyState: KeyState) {
        if end.isAdminRemoval { events.removeWaitingCards(of: keyState, context: context) }
        if context.isAppPaused(keyState), keyState.overrideHeldEnd(now: now) { events.writer.writeProtected(keyState) }
        guard keyState.protected?.record.event == .update else { return }
        events.settler.dropProtected(keyState)
        events.settler.review(keyState)
    }

    /// Sets the key's timer for its automatic end, and postpones that end to the event's if that is later, as after a
    /// start that only adds devices. A scheduled start postpones it only when it is due.
    private func scheduleIdleEnd(of keyState: KeyState, after event: StoredLifecycle, isScheduled: Bool) {
        if !isScheduled, keyState.postponeIdleEnd(to: event) {
            events.writer.touchRecord(keyState)
        }
        events.timers.watch(keyState)
    }
}
