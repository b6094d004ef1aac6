package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
import LiveActivity
import Wire

/// Serves requests to publish, and publishes the automatic ends.
package final class Publisher {
    private static let idleEndsPerTurn: Int = 256
    /// How often an idle end is checked again while it waits for a scheduled start.
    private static let idlePauseMilliseconds: Int64 = 3_600_000
    /// For how long after an end a start may well be a late one of the instance that has ended.
    private static let reopeningMilliseconds: Int64 = 600_000

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let checks: PublishCheck
    private let deduplication: Deduplication

    package init(context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention) {
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
        checks = PublishCheck(context: context, keys: events.keys, cards: cards)
        deduplication = Deduplication(context: context, cards: cards)
    }

    private var now: Moment { context.now }

    package func publish(_ event: PublishInput) {
        let key = event.key.base
        let keyState = events.keys.states[key]
        if let keyState, let known = deduplication.repeated(event, keyState) {
            let response: Acknowledgement
            do { response = try known.get() } catch {
                return context.outbox.refuse(event.origin, error.code, error.detail, at: "id")
            }
            context.outbox.counters.repeated += 1
            guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(event.origin) }
            return events.writer.afterWrites(of: keyState, .reply(origin: event.origin, .acknowledged(response)))
        }
        switch checks.admit(event, key, keyState) {
        case .failure(let fault): context.outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
        case .success(let (event, instance)):
            guard let keyState = keyState ?? events.keys.makeKeyState(key, app: event.app) else {
                return context.outbox.refuseAtKeyLimit(event.origin)
            }
            let response = accept(event, keyState, instance: instance)
            context.buffer.respondAfterWrites(keyState.shard, event.origin, .acknowledged(response))
        }
    }

    /// Publishes one event to two keys. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    package func publish(_ channel: PublishInput, and activity: PublishInput) {
        var responses: [Acknowledgement] = []
        var halves: [(event: PublishInput, keyState: KeyState?, instance: UInt32)] = []
        for event in [channel, activity] {
            let key = event.key.base
            let keyState = events.keys.states[key]
            if let keyState, let known = deduplication.repeated(event, keyState) {
                guard case .success(let response) = known else {
                    return context.outbox.refuse(channel.origin, .reusedID, at: "id")
                }
                responses.append(response)
                continue
            }
            switch checks.admit(event, key, keyState) {
            case .failure(let fault):
                let place = fault.place.isEmpty ? key.kind.name : fault.place
                return context.outbox.refuse(channel.origin, fault.code, fault.detail, at: place)
            case .success(let (event, instance)): halves.append((event, keyState, instance))
            }
        }
        guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(channel.origin) }
        guard events.keys.states.count + halves.count(where: { $0.keyState == nil }) <= context.settings.keysMax else {
            return context.outbox.refuseAtKeyLimit(channel.origin)
        }
        context.outbox.counters.repeated += UInt64(responses.count)
        for half in halves {
            guard let keyState = half.keyState ?? events.keys.makeKeyState(half.event.key.base, app: half.event.app)
            else {
                continue
            }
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

    /// Ends the instances whose `end_after_idle_s` has passed. One that takes no event now is retried after a second.
    package func endIdleInstances() {
        for keyState in events.idleEnds.takeDue(now: now, atMost: Self.idleEndsPerTurn) {
            guard !cards.hasScheduledStart(keyState) else {
                events.idleEnds.watch(keyState, notBefore: now.wallMilliseconds + Self.idlePauseMilliseconds)
                continue
            }
            guard context.shards.releases(keyState.shard), let end = keyState.makeIdleEnd(now: now),
                case .success(let instance) = checks.check(end, end.key, keyState)
            else {
                events.idleEnds.watch(keyState, notBefore: now.wallMilliseconds + 1_000)
                continue
            }
            _ = accept(end, keyState, instance: instance)
        }
    }

    /// A start that only adds devices does not become the newest record, so it postpones that record's automatic end.
    /// A scheduled one does so when it is due, unless an older node could own the key by then.
    private func scheduleIdleEnd(of keyState: KeyState, at seconds: Int64, isScheduled: Bool) {
        if !isScheduled || !context.featureLevel.supports(.cardControl), let former = keyState.idleEndMilliseconds,
            former < seconds * 1000
        {
            keyState.setIdleEnd(atSeconds: seconds)
            events.writer.touchRecord(keyState)
        }
        events.idleEnds.watch(keyState)
    }

    private func accept(_ event: PublishInput, _ keyState: KeyState, instance: UInt32) -> Acknowledgement {
        let reopens: Bool = instance != keyState.instance && mayBeLateStart(event, keyState)
        var addsAudience: Bool = event.audience != nil && keyState.newest != nil && instance == keyState.instance
        if addsAudience, cards.schedules.makeWay(for: event, in: keyState) { addsAudience = false }
        let (epoch, replicaCount) = (context.shards[keyState.shard].epoch, context.shards[keyState.shard].replicaCount)
        let stored =
            addsAudience
            ? keyState.acceptAddedStart(event, epoch: epoch, now: now)
            : replaceState(with: event, keyState, instance: instance)
        stored.noteAccepted(inBatch: context.buffer.batchNumber)
        context.outbox.counters.accepted += 1
        if context.mutant != .eventIsNoUse { retention.noteUse(keyState, notBefore: event.notBeforeMilliseconds) }
        if stored.isPushToStart { cards.add(stored, event, to: keyState) }
        if stored.isEnd { cards.noteEnd(of: keyState) }
        if let lifecycle = event.storedLifecycle {
            scheduleIdleEnd(of: keyState, at: lifecycle.idleEndSeconds, isScheduled: event.waits(now))
        }
        var response = Acknowledgement(
            eventID: event.eventID, version: stored.record.version, instance: instance, replicaCount: replicaCount,
            isRepeated: false, outcome: .accepted)
        response.reopensActivity = reopens
        if context.settings.traces {
            let id = TraceID(stored, of: keyState)
            response.keyHash = id.key
            context.outbox.emit(.stage(id, .accepted(stored.record, ticket: keyState.tickets.first)))
        }
        return response
    }

    private func mayBeLateStart(_ event: PublishInput, _ keyState: KeyState) -> Bool {
        guard event.event == .start, event.instance == nil, !event.begins, let end = keyState.newest else {
            return false
        }
        return end.isDue(now: now) && now.isWithin(Self.reopeningMilliseconds, ofStored: end.record.dueAtMilliseconds)
    }

    /// Clears away what is left of an earlier instance, and makes the event the newest record.
    private func replaceState(with event: PublishInput, _ keyState: KeyState, instance: UInt32) -> StoredEvent {
        let isNext: Bool = instance != keyState.instance && keyState.newest != nil
        if isNext { retention.forgetOldQuarantined(keyState) }
        if isNext || keyState.newest == nil { retention.forgetStarts(keyState, before: instance) }
        if keyState.newest?.isPushToStart == true { cards.preserveStart(of: keyState) }
        cards.noteCreator(keyState, event.producer)
        return events.recorder.replaceState(with: event, keyState, instance: instance)
    }
}
