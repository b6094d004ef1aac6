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

/// Serves `put` and `end` by publishing ordinary events (Docs/Decisions/0026).
///
/// These invariants hold:
/// - A call's update and start are both checked before either is stored, and share a batch with its `RunMemory`.
/// - A call that writes nothing is acknowledged only under a lease, and after the shard's earlier writes.
package final class Putter {
    /// The responses to this turn's calls that wrote nothing.
    private var unwritten: [(origin: UInt64, keyState: KeyState, response: PutResponse)] = []

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let splits: SplitActivities
    private let publisher: Publisher

    package init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention, splits: SplitActivities,
        publisher: Publisher
    ) {
        (self.context, self.events, self.cards) = (context, events, cards)
        (self.retention, self.splits, self.publisher) = (retention, splits, publisher)
    }

    package func serve(_ input: PutInput) {
        let origin: UInt64 = input.event.origin
        guard context.writableShard(of: input.event.key, origin) != nil else { return }
        let keyState: KeyState? = events.keys.states[input.event.key]
        do throws(Fault) {
            guard context.featureLevel.supports(.put) else { throw Fault(.upgradeIncomplete) }
            if let keyState, let fault = splits.refusal(toChange: keyState) { throw fault }
            if let keyState, let known = try earlierEvent(withIDOf: input, keyState) {
                context.outbox.counters.repeated += 1
                return unwritten.append((origin, keyState, response(known, .unchanged, keyState)))
            }
            let plan: PutPlan = try PutPlanner(context: context, cards: cards, input: input, keyState: keyState).plan()
            if let keyState, plan.event == nil, plan.start == nil { return skip(input, plan, keyState) }
            try publish(input, plan, keyState)
        } catch {
            context.outbox.refuse(origin, error.code, error.detail, at: error.place)
        }
    }

    /// Responds to the calls that wrote nothing. No commit shows that this node still owned their keys, so it takes a
    /// lease that is valid after they were read.
    package func endTurn() {
        for (origin, keyState, response) in unwritten {
            if context.maySend, keyState.isUsed, !context.buffer.storeIsFailing {
                context.buffer.respondAfterWrites(keyState.shard, origin, .put(response))
            } else {
                context.outbox.refuseMoved(origin)
            }
        }
        unwritten.removeAll(keepingCapacity: true)
    }

    /// The event that an earlier call with the same `id` has stored, with or without the call's alert.
    private func earlierEvent(withIDOf input: PutInput, _ keyState: KeyState) throws(Fault) -> Acknowledgement? {
        guard input.call.digest.hasID else { return nil }
        var fault: Fault?
        for var event in [input.event, input.silentEvent] {
            event.begins = event.event != .end
            // The call may have cleared an earlier timeline, which its event's hash then covers.
            for timeline in event.timeline == nil ? [nil, []] : [event.timeline] {
                event.timeline = timeline
                switch publisher.deduplication.repeated(event, keyState) {
                case .success(let known): return known
                case .failure(let reuse): fault = Fault(reuse.code, reuse.detail, at: "id")
                case nil: break
                }
            }
        }
        if let fault { throw fault }
        return nil
    }

    private func skip(_ input: PutInput, _ plan: PutPlan, _ keyState: KeyState) {
        if plan.result == .unchanged { context.outbox.counters.unchanged += 1 }
        // A name that is still polled is not forgotten.
        if !keyState.hasEnded { retention.noteUse(keyState) }
        var known: RunMemory = keyState.runMemory
        if input.call.digest.hasClockRevision, let revision = plan.memory.revision {
            keyState.raiseClockRevision(to: revision)
            known.revision = revision
        }
        if plan.memory != known { events.writer.write(runs: plan.memory, of: keyState) }
        guard let newest = newestEvent(of: keyState) else { return context.outbox.refuseMoved(input.event.origin) }
        unwritten.append((input.event.origin, keyState, response(newest, plan.result, keyState, plan.warnings)))
    }

    private func publish(_ input: PutInput, _ plan: PutPlan, _ known: KeyState?) throws(Fault) {
        let (key, origin): (Key, UInt64) = (input.event.key.base, input.event.origin)
        var plan: PutPlan = plan
        let instance: UInt32 = try admit(&plan, input, known)
        guard let keyState = known ?? events.keys.makeKeyState(key, app: input.event.app, by: input.event.producer)
        else { return context.outbox.refuseAtKeyLimit(origin) }
        var stored: Acknowledgement? = newestEvent(of: keyState)
        if let event = plan.event {
            if event.replaces, !publisher.endInstance(replacedBy: event, keyState, next: instance) { return }
            if plan.keepsCards {
                keyState.clearRevision()
                events.timelines.clear(keyState)
            }
            stored = publisher.accept(event, keyState, instance: instance)
        }
        plan.memory.instance = instance
        events.writer.write(runs: plan.memory, of: keyState)
        if let start = plan.start {
            _ = publisher.accept(start, keyState, instance: instance)
            keyState.postponeCheckOfStarts(now: context.now)
        }
        guard var stored else { return context.outbox.refuseMoved(origin) }
        // Whom a fallback reaches is known only now that the audience has been added.
        stored.hasUselessFallback = [plan.event, plan.start].contains { event in
            event.map { cards.hasUselessFallback($0, in: keyState) } ?? false
        }
        let reply: Reply = .put(response(stored, plan.result, keyState, plan.warnings))
        // Like other events, only a plain update does not wait for the partitions of a split activity.
        let isPlainUpdate: Bool = plan.start == nil && [.updated, .refreshed].contains(plan.result)
        guard isPlainUpdate else { return splits.respond(to: origin, with: reply, for: keyState) }
        context.buffer.respondAfterWrites(keyState.shard, origin, reply)
    }

    /// Checks the plan's events, applies the lifecycle settings to them, and returns their instance.
    private func admit(_ plan: inout PutPlan, _ input: PutInput, _ keyState: KeyState?) throws(Fault) -> UInt32 {
        // `PutRules` has checked the revision, which a new run may lower. A start alone is checked like an update too.
        var event: PublishInput = plan.event ?? input.silentEvent
        let revision: Int64? = event.revision.take()
        let instance: UInt32 = try publisher.checks.admit(&event, event.key.base, keyState).get()
        event.revision = revision
        if event.event == .end { keyState?.addShownState(to: &event, now: context.now) }
        if plan.event != nil { plan.event = event }
        if var start = plan.start {
            if let fault = publisher.checks.admit(following: &start, keyState, instance: instance) { throw fault }
            plan.start = start
        }
        return instance
    }

    private func newestEvent(of keyState: KeyState) -> Acknowledgement? {
        keyState.newest.map {
            Acknowledgement(
                eventID: $0.record.eventID, version: $0.record.version, instance: keyState.instance,
                replicaCount: context.shards[keyState.shard].replicaCount, isRepeated: false, outcome: .accepted)
        }
    }

    private func response(
        _ event: Acknowledgement, _ result: PutReport.Result, _ keyState: KeyState, _ warnings: [Code] = []
    ) -> PutResponse {
        var response: PutResponse = PutResponse(event: event, result: result)
        let (count, hasPendingStarts): (Int, Bool) = cards.census(of: keyState)
        (response.cards, response.warnings) = (count, warnings)
        response.isWatched =
            !keyState.hasEnded
            && PutRules.isWatched(
                keyState.runMemory, cards: count, hasPendingStarts: hasPendingStarts, now: context.now.wallMilliseconds)
        return response
    }
}
