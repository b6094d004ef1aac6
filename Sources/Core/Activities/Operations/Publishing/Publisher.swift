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

/// Serves requests to publish. `PublishPlanner` decides, and `EventAcceptor` changes the key.
///
/// These invariants hold:
/// - An event is acknowledged only after its writes are committed. So is a repeated event, which stores nothing.
/// - A partition skips deduplication and `PublishCheck`, because its activity has already applied them.
package final class Publisher {
    /// An event that is to be accepted once the other half of its request is admitted too.
    private struct AdmittedHalf {
        let event: PublishInput
        /// Nil for a new key.
        let keyState: KeyState?
        let instance: UInt32
    }

    private let context: OwnerContext
    private let events: EventLayer
    private let splits: SplitActivities
    private let timers: TimerPublisher
    let checks: PublishCheck
    let deduplication: Deduplication
    let planner: PublishPlanner
    let acceptor: EventAcceptor

    package init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention, splits: SplitActivities
    ) {
        self.context = context
        self.events = events
        self.splits = splits
        checks = PublishCheck(context: context, keys: events.keys, cards: cards, splits: splits)
        deduplication = Deduplication(context: context, writer: events.writer, cards: cards)
        planner = PublishPlanner(
            context: context, events: events, cards: cards, checks: checks, deduplication: deduplication)
        acceptor = EventAcceptor(
            context: context, events: events, cards: cards, retention: retention, splits: splits, planner: planner,
            deduplication: deduplication)
        timers = TimerPublisher(
            context: context, events: events, cards: cards, checks: checks, planner: planner, acceptor: acceptor)
    }

    private var now: Moment { context.now }

    /// Publishes the timeline entries and automatic ends that are due. A key that takes no event now is retried.
    package func publishDue() { timers.publishDue() }

    // MARK: One key

    package func publish(_ input: consuming PublishInput) {
        var event: PublishInput = input
        let key: Key = event.key.base
        let keyState: KeyState? = events.keys.states[key]
        switch planner.decide(&event, for: key, keyState: keyState) {
        case .accept(let instance):
            guard let keyState = keyState ?? events.keys.makeKeyState(key, app: event.app, by: event.producer) else {
                return context.outbox.refuseAtKeyLimit(event.origin)
            }
            apply(event, to: keyState, instance: instance)
        case .acknowledgeAgain(let response, let keyState):
            keyState.noteRepeat(response)
            context.outbox.counters.repeated += 1
            guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(event.origin) }
            events.writer.awaitSettlement(of: keyState)
            acknowledge(event, of: keyState, with: response, beginsInstance: false)
        case .refuseReusedID(let fault):
            keyState?.noteRefusal(fault, of: event, now: now)
            context.outbox.refuse(event.origin, fault.code, fault.detail, at: "id")
        case .refuse(let fault, let mayBeDone):
            keyState?.noteRefusal(fault, of: event, now: now)
            if mayBeDone, let keyState { return context.buffer.refuseAsDone(event.origin, fault, in: keyState.shard) }
            context.outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
        }
    }

    /// It assumes that the event was admitted to this instance, and that its key has not changed since. An event with
    /// `replace` can still be refused, because only the end of the running instance shows whether it has to wait.
    private func apply(_ event: PublishInput, to keyState: KeyState, instance: UInt32) {
        assert(!context.buffer.storeIsFailing, "an event is admitted although it cannot be stored")
        if event.replaces, let fault = endInstance(replacedBy: event, in: keyState, next: instance) {
            return context.outbox.refuse(event.origin, fault.code, fault.detail, at: fault.place)
        }
        if keyState.hasRunMemory, event.event != .end { forgetLastPut(of: keyState) }
        let isNext: Bool = instance != keyState.instance
        if isNext, keyState.isCutShort, !keyState.isResumed(by: event) { markRunReplaced(keyState) }
        let response: Acknowledgment = acceptor.accept(event, in: keyState, instance: instance)
        deduplication.rememberAlert(event, of: keyState)
        acknowledge(event, of: keyState, with: response, beginsInstance: isNext)
    }

    /// Ends the running instance, if there is one, so that the event can begin the next. Returns a fault if the event
    /// must be refused then. The end remains, and the producer's retry begins the next instance.
    func endInstance(replacedBy event: PublishInput, in keyState: KeyState, next instance: UInt32) -> Fault? {
        guard keyState.needsEnd(now: now) else { return nil }
        if !keyState.hasEnded { markRunReplaced(keyState) }
        _ = acceptor.accept(keyState.makeEnd(replacedBy: event, now: now), in: keyState, instance: keyState.instance)
        return checks.reasonToWait(event, keyState, instance: instance)
    }

    private func markRunReplaced(_ keyState: KeyState) {
        guard keyState.hasRunMemory, case var memory = keyState.runMemory, memory.run != 0 else { return }
        memory.markReplaced()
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
        _ event: PublishInput, of keyState: KeyState, with response: Acknowledgment, beginsInstance: Bool
    ) {
        let isPlainUpdate: Bool = event.event == .update && !event.begins && !beginsInstance && !response.isRepeated
        guard !isPlainUpdate, keyState.share != nil else {
            return context.buffer.respondAfterWrites(keyState.shard, event.origin, .acknowledged(response))
        }
        splits.respond(to: event.origin, with: .acknowledged(response), for: keyState)
    }

    // MARK: Partitions

    /// Accepts an event in a partition, after its activity has checked it. Returns false if it has to wait, because it
    /// would displace an event that is still being sent. `isReplaced` means that the same `PartitionMessage` has a
    /// later update or end, so this one may be skipped.
    func repeatEvent(_ event: PublishInput, in keyState: KeyState, isReplaced: Bool) -> Bool {
        let instance: UInt32 = event.instance ?? keyState.instance
        let decision: PartitionEventRules.Decision = planner.decide(
            event, inPartition: keyState, instance: instance, isReplaced: isReplaced)
        if decision == .store { _ = acceptor.store(event, in: keyState, instance: instance) }
        return decision != .wait
    }

    // MARK: Two keys

    /// Publishes one event to two keys. Both are checked before either accepts it, and the reply waits for both
    /// commits.
    package func publish(_ channel: PublishInput, and activity: PublishInput) {
        var repeats: [Acknowledgment] = []
        var halves: [AdmittedHalf] = []
        for var event in [channel, activity] {
            let key: Key = event.key.base
            let keyState: KeyState? = events.keys.states[key]
            switch planner.decide(&event, for: key, keyState: keyState) {
            case .accept(let instance):
                halves.append(AdmittedHalf(event: event, keyState: keyState, instance: instance))
            case .acknowledgeAgain(let response, let keyState):
                keyState.noteRepeat(response)
                repeats.append(response)
            case .refuseReusedID:
                keyState?.noteRefusal(Fault(.reusedID), of: event, now: now)
                return context.outbox.refuse(channel.origin, .reusedID, at: "id")
            case .refuse(let fault, let mayBeDone):
                keyState?.noteRefusal(fault, of: event, now: now)
                let place: String = fault.place.isEmpty ? key.kind.name : fault.place
                guard mayBeDone else {
                    return context.outbox.refuse(channel.origin, fault.code, fault.detail, at: place)
                }
                return context.buffer.refuseAsDone(
                    channel.origin, Fault(fault.code, fault.detail, at: place),
                    in: context.shards.shard(of: channel.key), and: context.shards.shard(of: activity.key))
            }
        }
        guard !context.buffer.storeIsFailing else { return context.outbox.refuseNotStored(channel.origin) }
        let newCount: Int = halves.count { $0.keyState == nil }
        guard newCount == 0 || events.keys.hasRoom(for: newCount, app: channel.app, by: channel.producer) else {
            return context.outbox.refuseAtKeyLimit(channel.origin)
        }
        apply(halves, repeats: repeats, channel: channel, activity: activity)
    }

    /// It assumes that each half is either admitted or a repeat, and that the node has room for the new keys.
    private func apply(
        _ halves: [AdmittedHalf], repeats: [Acknowledgment], channel: PublishInput, activity: PublishInput
    ) {
        var responses: [Acknowledgment] = repeats
        assert(halves.count + responses.count == 2, "a half is neither admitted nor a repeat")
        context.outbox.counters.repeated += UInt64(responses.count)
        for half in halves {
            guard
                let keyState = half.keyState
                    ?? events.keys.makeKeyState(half.event.key.base, app: half.event.app, by: channel.producer)
            else {
                continue
            }
            if keyState.hasRunMemory, half.event.event != .end { forgetLastPut(of: keyState) }
            let response: Acknowledgment = acceptor.accept(half.event, in: keyState, instance: half.instance)
            deduplication.rememberAlert(half.event, of: keyState)
            if half.event.key.kind == .channel { responses.insert(response, at: 0) } else { responses.append(response) }
        }
        guard responses.count == 2, let first = events.keys.states[channel.key],
            let second = events.keys.states[activity.key]
        else {
            return
        }
        for keyState in [first, second] { events.writer.awaitSettlement(of: keyState) }
        let reply = Reply.acknowledgedBoth(channel: responses[0], activity: responses[1])
        context.buffer.afterWrites(first.shard, and: second.shard, .reply(origin: channel.origin, reply))
    }
}
