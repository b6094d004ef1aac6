package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
import LiveActivity
import Wire

/// Serves requests to publish, and publishes timeline entries and automatic ends.
///
/// These invariants hold:
/// - An event is acknowledged only after its writes are committed. So is a repeated event, which stores nothing.
/// - Every new event enters a key through `store`, whether it comes from a producer, a timer or a split activity.
/// - A partition skips deduplication and `PublishCheck`, because its activity has already applied them.
package final class Publisher {
    /// The most timeline entries and automatic ends that one turn publishes. It is half the number of requests that a
    /// turn reads, so that producers are served while many timers are due.
    private static let timersPerTurn: Int = 512
    private static let retryMilliseconds: Int64 = 1_000
    /// How long an activity's automatic end is postponed while its start is scheduled or cancelled.
    private static let idlePauseMilliseconds: Int64 = 3_600_000
    /// A start within this time after an end may be a late one for the ended instance. Its ack then warns that it has
    /// reopened the activity.
    private static let reopeningMilliseconds: Int64 = 600_000

    /// Whether the last call of `publishDue` found so many timers due that more are likely to follow.
    private var isInTimerBurst: Bool = false

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let splits: SplitActivities
    let checks: PublishCheck
    let deduplication: Deduplication

    package init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention, splits: SplitActivities
    ) {
        self.splits = splits
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
        checks = PublishCheck(context: context, keys: events.keys, cards: cards, splits: splits)
        deduplication = Deduplication(context: context, writer: events.writer, cards: cards)
    }

    private var now: Moment { context.now }

    package func publish(_ input: consuming PublishInput) {
        var event: PublishInput = input
        let key = event.key.base
        let keyState = events.keys.states[key]
        if let keyState, let known = deduplication.repeated(event, keyState) {
            let response: Acknowledgment
            do { response = try known.get() } catch {
                keyState.noteRefusal(error, of: event, now: now)
                return context.outbox.refuse(event.origin, error.code, error.detail, at: "id")
            }
            context.outbox.counters.repeated += 1
            guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(event.origin) }
            events.writer.awaitSettlement(of: keyState)
            return acknowledge(event, of: keyState, with: response)
        }
        switch checks.admit(&event, key, keyState) {
        case .failure(let fault):
            keyState?.noteRefusal(fault, of: event, now: now)
            if let keyState, event.event != .update, fault.mayMeanDone {
                return context.buffer.refuseAsDone(event.origin, fault, in: keyState.shard)
            }
            context.outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
        case .success(let instance):
            guard let keyState = keyState ?? events.keys.makeKeyState(key, app: event.app, by: event.producer) else {
                return context.outbox.refuseAtKeyLimit(event.origin)
            }
            if event.replaces, let fault = endInstance(replacedBy: event, keyState, next: instance) {
                return context.outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
            }
            if keyState.hasRunMemory, event.event != .end { forgetLastPut(of: keyState) }
            let isNext: Bool = instance != keyState.instance
            if isNext, keyState.isCutShort, !keyState.isResumed(by: event) { markRunReplaced(keyState) }
            acknowledge(event, of: keyState, with: accept(event, keyState, instance: instance), isNext: isNext)
        }
    }

    /// Ends the running instance, if there is one, so that the event can begin the next. Returns a fault if the event
    /// must be refused then. The end remains, and the producer's retry begins the next instance.
    func endInstance(replacedBy event: PublishInput, _ keyState: KeyState, next instance: UInt32) -> Fault? {
        guard keyState.needsEnd(now: now) else { return nil }
        if !keyState.hasEnded { markRunReplaced(keyState) }
        _ = accept(keyState.makeEnd(replacedBy: event, now: now), keyState, instance: keyState.instance)
        return checks.reasonToWait(event, keyState, instance: instance)
    }

    private func markRunReplaced(_ keyState: KeyState) {
        guard keyState.hasRunMemory, case var memory = keyState.runMemory, memory.run != 0 else { return }
        memory.markReplaced()
        events.writer.write(runs: memory, of: keyState)
    }

    /// Lets a run of `put` go on in the instance that an event has begun after a provisional end.
    private func resume(_ run: RunMemory, in keyState: KeyState) {
        var memory: RunMemory = run.forResumedRun(in: keyState.instance)
        memory.usesPut = run.usesPut
        events.writer.write(runs: memory, of: keyState)
    }

    /// Makes the next `put` count as a change, because another event is about to replace the state of the last one.
    private func forgetLastPut(of keyState: KeyState) {
        var memory: RunMemory = keyState.runMemory
        guard memory.content != 0 else { return }
        memory.content = 0
        events.writer.write(runs: memory, of: keyState)
    }

    /// Acknowledges an event once it is committed. One that begins or ends an instance of a split activity also waits
    /// until all partitions have it, so that later requests about single devices find it there.
    private func acknowledge(
        _ event: PublishInput, of keyState: KeyState, with response: Acknowledgment, isNext: Bool = false
    ) {
        guard keyState.share != nil, event.event != .update || event.begins || isNext || response.isRepeated else {
            return context.buffer.respondAfterWrites(keyState.shard, event.origin, .acknowledged(response))
        }
        splits.respond(to: event.origin, with: .acknowledged(response), for: keyState)
    }

    /// Accepts an event in a partition, after its activity has checked it. Returns false if it has to wait, because it
    /// would displace an event that is still being sent. `isReplaced` means that the same `PartitionMessage` has a
    /// later update or end, so this one may be skipped.
    func repeatEvent(_ event: PublishInput, in keyState: KeyState, isReplaced: Bool) -> Bool {
        let instance: UInt32 = event.instance ?? keyState.instance
        if let newest = keyState.newest {
            let isNext: Bool = instance > keyState.instance
            let isState: Bool = event.audience == nil
            let isFinal: Bool = newest.isEnd && !newest.isRetired && !keyState.isOvertaken(by: event, now: now)
            // Skip an event for an instance that is over in this partition. Only an activity that has lost data sends
            // one.
            guard isNext || instance == keyState.instance && !(isState && isFinal) else { return true }
            if isNext, cards.isStillEnding(keyState) { return false }
            if isNext || isState,
                keyState.protectedSlotConflict(
                    for: event, beginsInstance: isNext, isAppPaused: context.isAppPaused(keyState), now: now) != nil
            {
                return !isNext && isReplaced
            }
        }
        _ = store(event, keyState, instance: instance)
        return true
    }

    /// Publishes one event to two keys. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    package func publish(_ channel: PublishInput, and activity: PublishInput) {
        var responses: [Acknowledgment] = []
        var halves: [(event: PublishInput, keyState: KeyState?, instance: UInt32)] = []
        for var event in [channel, activity] {
            let key = event.key.base
            let keyState = events.keys.states[key]
            if let keyState, let known = deduplication.repeated(event, keyState) {
                guard case .success(let response) = known else {
                    keyState.noteRefusal(Fault(.reusedID), of: event, now: now)
                    return context.outbox.refuse(channel.origin, .reusedID, at: "id")
                }
                responses.append(response)
                continue
            }
            switch checks.admit(&event, key, keyState) {
            case .failure(let fault):
                keyState?.noteRefusal(fault, of: event, now: now)
                let place = fault.place.isEmpty ? key.kind.name : fault.place
                guard event.event != .update, fault.mayMeanDone else {
                    return context.outbox.refuse(channel.origin, fault.code, fault.detail, at: place)
                }
                return context.buffer.refuseAsDone(
                    channel.origin, Fault(fault.code, fault.detail, at: place),
                    in: context.shards.shard(of: channel.key), and: context.shards.shard(of: activity.key))
            case .success(let instance): halves.append((event, keyState, instance))
            }
        }
        guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(channel.origin) }
        let newCount: Int = halves.count { $0.keyState == nil }
        guard newCount == 0 || events.keys.hasRoom(for: newCount, app: channel.app, by: channel.producer) else {
            return context.outbox.refuseAtKeyLimit(channel.origin)
        }
        context.outbox.counters.repeated += UInt64(responses.count)
        for half in halves {
            guard
                let keyState = half.keyState
                    ?? events.keys.makeKeyState(half.event.key.base, app: half.event.app, by: channel.producer)
            else {
                continue
            }
            if keyState.hasRunMemory, half.event.event != .end { forgetLastPut(of: keyState) }
            let response = accept(half.event, keyState, instance: half.instance)
            if half.event.key.kind == .channel { responses.insert(response, at: 0) } else { responses.append(response) }
        }
        guard responses.count == 2, let first = events.keys.states[channel.key],
            let second = events.keys.states[activity.key]
        else {
            return
        }
        for keyState in [first, second] { events.writer.awaitSettlement(of: keyState) }
        let reply = Reply.acknowledgedBoth(channel: responses[0], activity: responses[1])
        if context.mutant == .secondHalfNotAwaited {
            return context.buffer.afterWrites(first.shard, .reply(origin: channel.origin, reply))
        }
        context.buffer.afterWrites(
            first.shard, and: second.shard, .reply(origin: channel.origin, reply))
    }

    /// Publishes the timeline entries and automatic ends that are due. A key that takes no event now is retried.
    package func publishDue() {
        // Timers get no backpressure from acks, so a burst of them would queue ahead of every request's commit.
        guard !isInTimerBurst || !context.commitDelay.isOverdue(now: now.boot) else { return }
        let due: [KeyState] = events.timers.takeDue(now: now, atMost: Self.timersPerTurn)
        isInTimerBurst = due.count > Self.timersPerTurn / 2
        for keyState in due {
            guard !context.isAppPaused(keyState) else {
                events.scheduler.paused.add(keyState)
                continue
            }
            let grace: Int64 = context.pauses.idleGrace(of: keyState.account.app, now: now.wall)
            let pause: Int64 =
                if keyState.hasPendingEntry {
                    publishEntry(of: keyState)
                } else if grace > 0 {
                    grace
                } else {
                    keyState.hasEnded ? endWaitingCards(of: keyState) : endIdle(keyState)
                }
            events.timers.watch(keyState, notBefore: now.wall + pause)
        }
    }

    /// Publishes the key's due timeline entry. Returns the minimum delay until its timer fires again, in milliseconds.
    private func publishEntry(of keyState: KeyState) -> Int64 {
        guard checks.takesEntry(keyState), !events.timelines.awaitsRights(keyState) else {
            return Self.retryMilliseconds
        }
        if case let lead = events.timelines.alertLead(of: keyState), lead > 0 { return lead }
        if let event = events.timelines.takeDue(of: keyState, after: cards.latestState(of: keyState)) {
            _ = accept(event, keyState, instance: keyState.instance)
        }
        return 0
    }

    /// Ends an instance whose `end_after_idle_s` has passed. Returns the minimum delay until the key's timer fires
    /// again, in milliseconds.
    private func endIdle(_ keyState: KeyState) -> Int64 {
        // Decided only now, so that it covers events from before the channel became permanent.
        if keyState.isChannel, events.keys.channels[keyState.key]?.isPermanent == true {
            keyState.setIdleEnd(atSeconds: nil)
            return 0
        }
        guard !cards.hasScheduledStart(keyState), !cards.isCancelled(keyState) else {
            return Self.idlePauseMilliseconds
        }
        guard context.shards.releases(keyState.shard), let end = keyState.makeIdleEnd(now: now),
            case .success(let instance) = checks.check(end, end.key, keyState)
        else { return Self.retryMilliseconds }
        _ = accept(end, keyState, instance: instance)
        return 0
    }

    /// Ends the cards that have waited in vain for the key's next run. Returns the minimum delay until its timer fires
    /// again, in milliseconds.
    private func endWaitingCards(of keyState: KeyState) -> Int64 {
        guard context.shards.releases(keyState.shard), let end = keyState.makeEndForWaitingCards(now: now),
            case .success(let instance) = checks.check(end, end.key, keyState)
        else { return Self.retryMilliseconds }
        // This instance is no run of its own, so the memory stays that of the last one.
        var memory: RunMemory = keyState.runMemory
        // The cards have waited longer than any call counts as late.
        if keyState.runPhase(memory, now: now).isOver { memory.closure = .waived }
        memory.instance = instance
        _ = accept(end, keyState, instance: instance)
        events.writer.write(runs: memory, of: keyState)
        return 0
    }

    /// Sets the key's timer for its automatic end, and postpones that end to the event's if that is later, as after a
    /// start that only adds devices. A scheduled start postpones it only when it is due.
    private func scheduleIdleEnd(of keyState: KeyState, after event: StoredLifecycle, isScheduled: Bool) {
        if !isScheduled, keyState.postponeIdleEnd(to: event) {
            events.writer.touchRecord(keyState)
        }
        events.timers.watch(keyState)
    }

    func accept(_ event: PublishInput, _ keyState: KeyState, instance: UInt32) -> Acknowledgment {
        let reopens: Bool = instance != keyState.instance && mayBeLateStart(event, keyState)
        let dropsSchedule: Bool = keyState.losesSchedule(to: event, now: now)
        let resumes: Bool = instance != keyState.instance && keyState.isResumed(by: event)
        let resumedRun: RunMemory? = resumes && keyState.hasRunMemory ? keyState.runMemory : nil
        let stored: StoredEvent = store(event, keyState, instance: instance)
        if let resumedRun { resume(resumedRun, in: keyState) }
        context.outbox.counters.accepted += 1
        if keyState.share != nil || event.targets != nil { splits.noteAccepted(stored, event, by: keyState) }
        let replicaCount: Int = context.shards[keyState.shard].replicaCount
        var response = Acknowledgment(
            eventID: event.eventID, version: stored.record.version, instance: instance, replicaCount: replicaCount,
            isRepeated: false, outcome: .accepted)
        response.reopensActivity = reopens
        response.dropsScheduledEvent = dropsSchedule
        response.hasUselessFallback = cards.hasUselessFallback(event, in: keyState)
        response.followsIdleEnd = resumes && event.event == .update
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

    private func store(_ event: PublishInput, _ keyState: KeyState, instance: UInt32) -> StoredEvent {
        assert(context.shards.serves(keyState.shard), "an event is stored in a shard that is not served")
        var addsAudience: Bool = event.audience != nil && keyState.newest != nil && instance == keyState.instance
        if addsAudience { cards.clearLosses(replacedBy: event, in: keyState) }
        if addsAudience, cards.schedules.makeWay(for: event, in: keyState) { addsAudience = false }
        let epoch: UInt64 = context.shards[keyState.shard].epoch
        let stored =
            addsAudience
            ? keyState.acceptAddedStart(event, epoch: epoch, now: now)
            : replaceState(with: event, keyState, instance: instance)
        stored.noteAccepted(inBatch: context.buffer.batchNumber)
        if context.mutant != .eventIsNoUse { retention.noteUse(keyState, notBefore: event.notBeforeMilliseconds) }
        if stored.isPushToStart { cards.add(stored, event, to: keyState) }
        if stored.isEnd { cards.noteEnd(of: keyState) }
        // A timeline's entry does not show that the channel's backend gets through again.
        if stored.isEnd || keyState.isChannel && !event.isEntry, keyState.dispute != nil {
            keyState.changeCalls { $0.record(nil, now: now.wall) }
        }
        if context.isAppPaused(keyState) { cards.passAlertToHeldStarts(of: stored, keyState) }
        if stored.isAdminEnd { clearWayForAdminEnd(keyState) }
        if let lifecycle = event.storedLifecycle {
            scheduleIdleEnd(of: keyState, after: lifecycle, isScheduled: event.waits(now))
        }
        return stored
    }

    /// The producer's protected event would otherwise be sent before that end.
    private func clearWayForAdminEnd(_ keyState: KeyState) {
        if context.isAppPaused(keyState), keyState.overrideHeldEnd(now: now) { events.writer.writeProtected(keyState) }
        guard keyState.protected?.record.event == .update else { return }
        events.settler.dropProtected(keyState)
        events.settler.review(keyState)
    }

    private func mayBeLateStart(_ event: PublishInput, _ keyState: KeyState) -> Bool {
        guard event.event == .start, event.instance == nil, !event.begins, !event.replaces, let end = keyState.newest
        else { return false }
        return end.isDue(now: now) && now.isWithin(Self.reopeningMilliseconds, ofStored: end.record.dueAtMilliseconds)
    }

    /// Clears away what is left of an earlier instance, and makes the event the newest record.
    private func replaceState(with event: PublishInput, _ keyState: KeyState, instance: UInt32) -> StoredEvent {
        let isNext: Bool = instance != keyState.instance && keyState.newest != nil
        let earlier: Openings? = isNext ? deduplication.openings(of: keyState, before: event) : nil
        if isNext {
            retention.forgetOldQuarantined(keyState)
            keyState.keepLastStateOfRun(now: now)
        }
        if isNext || keyState.newest == nil { retention.forgetStarts(keyState, before: instance) }
        if keyState.newest?.isPushToStart == true { cards.preserveStart(of: keyState) }
        cards.noteCreator(keyState, event.producer)
        if keyState.isChannel {
            events.writer.write(channelOrigin: events.keys.channels[event.key.base]?.createdAt, of: keyState)
        }
        let hasHistory: Bool = event.timeline != nil && event.event == .update && !isNext
        let historyEnd: WallTime = hasHistory ? keyState.historyEnd(now: now.wall) : .distantPast
        let stored: StoredEvent = events.recorder.replaceState(with: event, keyState, instance: instance)
        events.timelines.follow(event, in: keyState, beginsInstance: isNext, historyEnd: historyEnd)
        if let earlier {
            deduplication.noteOpening(stored.record, after: earlier, of: keyState)
            retention.evictOldInstances(keyState, for: instance)
        }
        return stored
    }
}
