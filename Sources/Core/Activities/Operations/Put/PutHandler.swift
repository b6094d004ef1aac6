package import CarillonActivityTypes
package import CarillonCards
import CarillonCoreTypes
package import CarillonEvents
import CarillonKeys
package import CarillonPrimitives
package import CarillonRows
import Codes
import LiveActivity
import Wire

/// Serves `put` and `end` by publishing ordinary events (Docs/Decisions/0026).
///
/// These invariants hold:
/// - A call's update and start are both checked before either is stored, and share a batch with its `RunMemory`.
/// - A call that writes nothing is acknowledged only under a lease, and after the shard's earlier writes.
package final class PutHandler {
    /// The responses to this turn's calls that wrote nothing.
    private var unwritten: [(origin: UInt64, keyState: KeyState, response: PutResponse)] = []

    private var waiting = WaitingCalls()

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let splits: SplitActivities
    private let publisher: Publisher
    private let waitingTokens: WaitingTokens

    package init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention, splits: SplitActivities,
        publisher: Publisher, waitingTokens: WaitingTokens
    ) {
        self.waitingTokens = waitingTokens
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
        self.splits = splits
        self.publisher = publisher
    }

    /// When the calls that wait for a channel are looked at again.
    package var deadline: BootTime { waiting.deadline }

    package func serve(_ input: PutInput) { serve(input, since: context.now.boot) }

    /// Keeps an event behind the calls for its name that wait for a channel.
    package func publish(_ event: consuming PublishInput) {
        guard waiting.holdsUp(event.key) else { return publisher.publish(event) }
        hold(WaitingCalls.Call(request: .event(event), since: context.now.boot, channel: nil))
    }

    private func serve(_ input: PutInput, since: BootTime) {
        let origin: UInt64 = input.event.origin
        guard context.writableShard(of: input.event.key, origin) != nil else { return }
        guard !waiting.holdsUp(input.event.key) else {
            return hold(.init(request: .call(input), since: since, channel: nil))
        }
        let keyState: KeyState? = events.keys.states[input.event.key]
        let memory: RunMemory = keyState?.runMemory(for: input.call.digest) ?? RunMemory()
        let rules = PutRules(
            call: input.call.digest, revision: input.event.revision, memory: memory,
            phase: keyState?.runPhase(memory, now: context.now) ?? .unused, now: context.now.wall)
        let planner = PutPlanner(
            context: context, events: events, cards: cards,
            input: input.limitingClockRevision(to: context.arrival.wall), keyState: keyState, rules: rules,
            splits: splits, since: since)
        do throws(PutRefusal) {
            if let keyState, let fault = splits.refusal(toChange: keyState) { throw PutRefusal(fault, nil) }
            if let keyState, let retries = PutRetries(input, keyState, rules, publisher.deduplication, now: context.now)
            {
                try serveKnownID(retries, planner)
            } else {
                try carryOut(planner.plan(), of: planner)
            }
            keyState?.lastCallAt = context.now.wall
        } catch {
            let fault: Fault = keyState.map { disputes(planner, $0).record(error) } ?? error.fault
            context.outbox.refuse(origin, fault.code, fault.detail, at: fault.place)
        }
    }

    /// Responds to the calls that wrote nothing. No commit shows that this node still owned their keys, so it takes a
    /// lease that is valid after they were read.
    package func endTurn() {
        for call in waiting.takeDue(now: context.now.boot) { resume(call) }
        for (origin, keyState, response) in unwritten {
            if context.maySend, keyState.isUsed, !context.buffer.storeIsFailing {
                context.buffer.respondAfterWrites(keyState.shard, origin, .put(response))
            } else {
                context.outbox.refuseMoved(origin)
            }
        }
        unwritten.removeAll(keepingCapacity: true)
        events.keys.lockouts.sweep(now: context.now)
    }

    private func hold(_ call: WaitingCalls.Call) {
        guard !waiting.add(call, now: context.now.boot) else { return }
        if let channel = call.channel { events.namedChannels.withdraw(from: channel, call.activity) }
        context.outbox.refuse(call.request.event.origin, .overloaded, "too many calls are waiting for their channels")
    }

    /// A call is planned again once its wait is over, because its activity may have changed meanwhile.
    private func resume(_ call: WaitingCalls.Call) {
        if let channel = call.channel,
            events.namedChannels.access(to: channel, for: call.activity, waited: context.now.boot - call.since)
                == .pending
        {
            return hold(call)
        }
        switch call.request {
        case .call(let input): serve(input, since: call.since)
        case .event(let event): publish(event)
        }
    }

    private func disputes(_ planner: PutPlanner, _ keyState: KeyState) -> Disputes {
        Disputes(
            context: context, cards: cards, lockouts: events.keys.lockouts, input: planner.input, keyState: keyState,
            rules: planner.rules)
    }

    /// A call with a known `id` is a retry, apart from a new `run`, new names and its start time. If those cannot be
    /// served, it stays one: a call that has been accepted is never refused for good.
    private func serveKnownID(_ retries: PutRetries, _ planner: PutPlanner) throws(PutRefusal) {
        let isOfNewRun: Bool = planner.rules.outranksID(isOfEarlierRun: retries.isOfEarlierRun)
        var earlier: Acknowledgment? = isOfNewRun ? nil : try retries.earlierAck()
        do throws(PutRefusal) {
            guard earlier != nil else { return try carryOut(planner.plan(), of: planner) }
            if !retries.isOfEarlierRun, let plan = try planner.planRetry() {
                return try carryOut(plan, of: planner)
            }
        } catch {
            let passesSoon: Bool =
                [.overloaded, .shardMoves, .notStored].contains(error.fault.code) && error.cause == nil
            earlier = try? retries.earlierAck()
            if passesSoon || earlier == nil { throw error }
        }
        guard let earlier else { return }
        context.outbox.counters.repeated += 1
        let keyState: KeyState = retries.keyState
        var reply: PutResponse = response(to: planner.input, earlier, .unchanged, keyState)
        reply.warnings += disputes(planner, keyState).recordRetry(isShown: retries.isShown)
        unwritten.append((planner.input.event.origin, keyState, reply))
    }

    private func carryOut(_ plan: PutPlan, of planner: PutPlanner) throws(PutRefusal) {
        if let channel = plan.newChannel, plan.needsChannel {
            let call = WaitingCalls.Call(request: .call(planner.input), since: planner.since, channel: channel)
            switch events.namedChannels.access(to: channel, for: call.activity, waited: context.now.boot - call.since) {
            case .granted: break
            case .pending: return hold(call)
            case .refused(let fault): throw PutRefusal(fault, nil)
            }
        }
        if let keyState = planner.keyState, plan.changesOnlyMemory { return skip(plan, planner, keyState) }
        do { try publish(plan, planner) } catch { throw PutRefusal(ofEvent: error) }
    }

    private func skip(_ plan: PutPlan, _ planner: PutPlanner, _ keyState: KeyState) {
        let input: PutInput = planner.input
        if plan.result == .unchanged { context.outbox.counters.unchanged += 1 }
        // A name that is still polled is not forgotten.
        if !keyState.hasEnded { retention.noteUse(keyState) }
        var known: RunMemory = planner.rules.memory
        let highest: Int64? = input.event.revision.flatMap(plan.memory.revisions.highest)
        if input.call.digest.hasClockRevision, let revision = highest {
            keyState.raiseClockRevision(to: revision)
            known.raiseRevision(to: revision)
        }
        if plan.memory != known { store(plan.memory, of: keyState) }
        guard let newest = newestEvent(of: keyState) else { return context.outbox.refuseMoved(input.event.origin) }
        var reply: PutResponse = response(to: input, newest, plan.result, keyState)
        reply.event.omission = plan.omission
        reply.warnings += disputes(planner, keyState).record(plan)
        unwritten.append((input.event.origin, keyState, reply))
    }

    private func publish(_ plan: PutPlan, _ planner: PutPlanner) throws(Fault) {
        let input: PutInput = planner.input
        let known: KeyState? = planner.keyState
        let callHash: UInt16? = input.call.digest.hasID ? plan.event?.callHash : nil
        let key: Key = input.event.key.base
        let origin: UInt64 = input.event.origin
        var plan: PutPlan = plan
        let instance: UInt32 = try admit(&plan, input, known)
        if plan.memory.run != 0, context.featureLevel.supports(.storedIdentities) {
            plan.event?.run = plan.memory.run
            plan.start?.run = plan.memory.run
        }
        guard let keyState = known ?? events.keys.makeKeyState(key, app: input.event.app, by: input.event.producer)
        else { return context.outbox.refuseAtKeyLimit(origin) }
        var stored: Acknowledgment? = newestEvent(of: keyState)
        if context.settings.traces { traceArrival(plan, planner, keyState) }
        if plan.newChannel != nil { keyState.skipTimestamp(ofSecond: context.now) }
        if let event = plan.event {
            if event.replaces, let fault = publisher.endInstance(replacedBy: event, in: keyState, next: instance) {
                throw fault
            }
            if plan.keepsCards {
                events.endTokensOfOpenRun(of: keyState, context: context)
                cards.noteNextRunInPlace(of: keyState)
                splits.noteNextRun(in: keyState)
                keyState.changeCalls { $0.runBeganAt = keyState.lastSequence + 1 }
                keyState.clearRevision()
                events.timelines.clear(keyState)
                events.writer.write(KnownAlerts(), of: keyState)
            }
            stored = publisher.acceptor.accept(event, in: keyState, instance: instance)
            if let callHash {
                keyState.identifyNewest(by: callHash)
                publisher.deduplication.rememberAlert(event, of: keyState)
            }
        }
        plan.memory.instance = instance
        store(plan.memory, of: keyState)
        if plan.newChannel != nil { events.namedChannels.link(plan.memory.channel, to: keyState) }
        if let time = plan.movedStart { splits.moveStarts(of: keyState, to: time) }
        if let start = plan.start {
            _ = publisher.acceptor.accept(start, in: keyState, instance: instance)
            keyState.postponeCheckOfStarts(now: context.now)
        }
        guard var stored else { return context.outbox.refuseMoved(origin) }
        // Whom a fallback reaches is known only now that the audience has been added.
        stored.hasUselessFallback = [plan.event, plan.start].contains { event in
            event.map { cards.hasUselessFallback($0, in: keyState) } ?? false
        }
        // A run that is cancelled before its first `put` has no state, and usually no card.
        if known?.tokenCount ?? 0 == 0 { stored.omission = nil }
        stored.omission = plan.omission ?? stored.omission
        var ack: PutResponse = response(to: input, stored, plan.result, keyState)
        ack.warnings += disputes(planner, keyState).record(plan)
        // `PutPlanner` lowers a refresh by itself.
        if input.priority == 10, plan.event?.priority ?? 10 < 10 { ack.event.loweredPriority = .forAll }
        let reply: Reply = .put(ack)
        // Like other events, only a plain update does not wait for the partitions of a split activity.
        let isPlainUpdate: Bool =
            plan.start == nil && plan.movedStart == nil && [.updated, .refreshed].contains(plan.result)
        guard isPlainUpdate else { return splits.respond(to: origin, with: reply, for: keyState) }
        context.buffer.respondAfterWrites(keyState.shard, origin, reply)
    }

    /// Begins the traces of the events that the caller has not named.
    private func traceArrival(_ plan: PutPlan, _ planner: PutPlanner, _ keyState: KeyState) {
        let input: PutInput = planner.input
        let waited = Int32(clamping: context.now.boot - planner.since)
        func trace(_ eventID: [UInt8]?) {
            guard let eventID, !input.call.digest.hasID || eventID != input.event.eventID else { return }
            let stage: TraceStage = .called(keyState.key, producer: input.event.producer, waited: waited)
            context.outbox.emit(.stage(TraceID(eventID, keyState.key), stage))
        }
        trace(plan.event?.eventID)
        trace(plan.start?.eventID)
    }

    /// The cards that have waited for the run join it at once, so that the ack counts them.
    private func store(_ memory: RunMemory, of keyState: KeyState) {
        events.writer.write(runs: memory, of: keyState)
        waitingTokens.followNewRuns()
    }

    /// Checks the plan's events, applies the lifecycle settings to them, and returns their instance.
    private func admit(_ plan: inout PutPlan, _ input: PutInput, _ keyState: KeyState?) throws(Fault) -> UInt32 {
        // `PutRules` has checked the revision, which a new run may lower. A start alone is checked like an update too.
        var event: PublishInput = plan.event ?? input.silentEvent
        let revision: Int64? = event.revision.take()
        let instance: UInt32 = try publisher.checks.admit(&event, event.key.base, keyState).get()
        event.revision = revision
        if let time = plan.pacedUntil { event.pace(until: time) }
        if plan.event != nil { plan.event = event }
        if var start = plan.start {
            if let fault = publisher.checks.admit(following: &start, keyState, instance: instance) { throw fault }
            plan.start = start
        }
        return instance
    }

    private func newestEvent(of keyState: KeyState) -> Acknowledgment? {
        keyState.newest.map {
            Acknowledgment(
                eventID: $0.record.eventID, version: $0.record.version, instance: keyState.instance,
                replicaCount: context.shards[keyState.shard].replicaCount, isRepeated: false, outcome: .accepted)
        }
    }

    private func response(
        to input: PutInput, _ event: Acknowledgment, _ result: PutReport.Result, _ keyState: KeyState
    ) -> PutResponse {
        var response = PutResponse(event: event, result: result)
        let (count, hasPendingStarts): (Int, Bool) = cards.census(of: keyState)
        response.cards = count
        response.warnings = cards.takeFrozenWarnings(of: keyState, endsRun: result == .ended)
        guard !keyState.hasEnded else { return response }
        response.isWatched =
            PutRules.isWatched(
                keyState.runMemory, cards: count, hasPendingStarts: hasPendingStarts, now: context.now.wall)
            || cards.hasCardlessWatchers(keyState, hasFallback: input.hasFallback) || keyState.namedChannel != nil
        return response
    }
}
