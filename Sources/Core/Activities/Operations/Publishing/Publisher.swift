package import ActivityTypes
package import Cards
import Codes
import CoreTypes
package import Events
import Keys
import LiveActivity
import Primitives
package import Rows
import Wire

/// Serves requests to publish, and publishes the automatic ends.
package final class Publisher {
    private static let idleEndsPerTurn: Int = 256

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
        let name = events.keys.names[key]
        if let name, let known = deduplication.repeated(event, name) {
            let answer: Acknowledgement
            do { answer = try known.get() } catch {
                return context.outbox.refuse(event.origin, error.code, error.detail, at: "id")
            }
            context.outbox.counters.repeated += 1
            guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(event.origin) }
            return events.writer.afterWrites(of: name, .reply(origin: event.origin, .acknowledged(answer)))
        }
        switch checks.admit(event, key, name) {
        case .failure(let fault): context.outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
        case .success(let (event, instance)):
            guard let name = name ?? events.keys.makeName(key, app: event.app) else {
                return context.outbox.refuseAtKeyLimit(event.origin)
            }
            let answer = accept(event, name, instance: instance)
            context.buffer.answerAfterWrites(name.shard, event.origin, .acknowledged(answer))
        }
    }

    /// Publishes one event to two names. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    package func publish(_ channel: PublishInput, and activity: PublishInput) {
        var answers: [Acknowledgement] = []
        var halves: [(event: PublishInput, name: Name?, instance: UInt32)] = []
        for event in [channel, activity] {
            let key = event.key.base
            let name = events.keys.names[key]
            if let name, let known = deduplication.repeated(event, name) {
                guard case .success(let answer) = known else {
                    return context.outbox.refuse(channel.origin, .reusedID, at: "id")
                }
                answers.append(answer)
                continue
            }
            switch checks.admit(event, key, name) {
            case .failure(let fault):
                let place = fault.place.isEmpty ? key.kind.name : fault.place
                return context.outbox.refuse(channel.origin, fault.code, fault.detail, at: place)
            case .success(let (event, instance)): halves.append((event, name, instance))
            }
        }
        guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(channel.origin) }
        guard events.keys.names.count + halves.count(where: { $0.name == nil }) <= context.settings.keysMax else {
            return context.outbox.refuseAtKeyLimit(channel.origin)
        }
        context.outbox.counters.repeated += UInt64(answers.count)
        for half in halves {
            guard let name = half.name ?? events.keys.makeName(half.event.key.base, app: half.event.app) else {
                continue
            }
            let answer = accept(half.event, name, instance: half.instance)
            if half.event.key.kind == .channel { answers.insert(answer, at: 0) } else { answers.append(answer) }
        }
        guard answers.count == 2, let first = events.keys.names[channel.key],
            let second = events.keys.names[activity.key]
        else {
            return
        }
        for name in [first, second] { events.writer.awaitSettlement(of: name) }
        let reply = Reply.acknowledgedBoth(channel: answers[0], activity: answers[1])
        if context.mutant == .secondHalfNotAwaited {
            return context.buffer.afterWrites(first.shard, .reply(origin: channel.origin, reply))
        }
        context.buffer.afterWrites(
            first.shard, and: second.shard, .reply(origin: channel.origin, reply))
    }

    /// Ends the instances whose `end_after_idle_s` has passed. One that takes no event now is retried after a second.
    package func endIdleInstances() {
        for name in events.idleEnds.takeDue(now: now, atMost: Self.idleEndsPerTurn) {
            guard context.shards.releases(name.shard), let end = name.makeIdleEnd(now: now),
                case .success(let instance) = checks.check(end, end.key, name)
            else {
                events.idleEnds.watch(name, notBefore: now.wallMilliseconds + 1_000)
                continue
            }
            _ = accept(end, name, instance: instance)
        }
    }

    /// A start that only adds devices does not become the newest record, so it postpones that record's automatic end.
    private func scheduleIdleEnd(of name: Name, at seconds: Int64) {
        if let former = name.idleEndMilliseconds, former < seconds * 1000 {
            name.setIdleEnd(atSeconds: seconds)
            events.writer.touchRecord(name)
        }
        events.idleEnds.watch(name)
    }

    private func accept(_ event: PublishInput, _ name: Name, instance: UInt32) -> Acknowledgement {
        let addsAudience = event.audience != nil && name.newest != nil && instance == name.instance
        let (epoch, copies) = (context.shards[name.shard].epoch, context.shards[name.shard].copies)
        let sending =
            addsAudience
            ? name.acceptAddedStart(event, epoch: epoch, now: now)
            : replaceState(with: event, name, instance: instance)
        sending.noteAccepted(inBatch: context.buffer.batchNumber)
        context.outbox.counters.accepted += 1
        if context.mutant != .eventIsNoUse { retention.noteUse(name, notBefore: event.notBeforeMilliseconds) }
        if sending.isPushToStart { cards.add(sending, event, to: name) }
        if sending.isEnd { cards.noteEnd(of: name) }
        if let lifecycle = event.storedLifecycle { scheduleIdleEnd(of: name, at: lifecycle.idleEndSeconds) }
        var answer = Acknowledgement(
            eventID: event.eventID, version: sending.record.version, instance: instance, copies: copies,
            isRepeated: false, outcome: .accepted)
        if context.settings.traces {
            let id = TraceID(sending, of: name)
            answer.keyHash = id.key
            context.outbox.emit(.stage(id, .accepted(sending.record, ticket: name.tickets.first)))
        }
        return answer
    }

    /// Clears away what is left of an earlier instance, and makes the event the newest record.
    private func replaceState(with event: PublishInput, _ name: Name, instance: UInt32) -> Sending {
        let isNext: Bool = instance != name.instance && name.newest != nil
        if isNext { retention.forgetOldQuarantined(name) }
        if isNext || name.newest == nil { retention.forgetStarts(name, before: instance) }
        if name.newest?.isPushToStart == true { cards.preserveStart(of: name) }
        cards.noteCreator(name, event.producer)
        return events.recorder.replaceState(with: event, name, instance: instance)
    }
}
