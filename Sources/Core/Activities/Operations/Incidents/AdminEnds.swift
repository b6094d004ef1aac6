package import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
import Codes
import Wire

/// Serves `carillon activity end` and `carillon activity reset`.
package struct AdminEnds {
    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let splits: SplitActivities
    private let publisher: Publisher

    package init(
        context: OwnerContext, events: EventLayer, cards: CardLayer, splits: SplitActivities, publisher: Publisher
    ) {
        self.context = context
        self.events = events
        self.cards = cards
        self.splits = splits
        self.publisher = publisher
    }

    private var keys: KeyStore { events.keys }

    /// Responds with the number of cards, or refuses as `ended` if the activity's end has been sent already.
    package func serve(_ input: AdminEndInput) {
        respond(to: input) { keyState throws(Fault) in try end(keyState, input) }
    }

    /// Responds with the number of cards. With `skipsEnded`, it refuses as `ended` if the backend has ended the run,
    /// or if a removal would drop a scheduled start, which no `put` brings back.
    package func reset(_ input: AdminEndInput, skipsEnded: Bool) {
        respond(to: input) { keyState throws(Fault) in
            guard keyState.newest != nil else { throw Fault(.unknownKey) }
            if skipsEnded, isEndedByBackend(keyState) { throw Fault(.ended) }
            if skipsEnded, input.removesCards, cards.hasScheduledStart(keyState) {
                throw Fault(.ended, "the activity has a scheduled start, which a removal would drop")
            }
            if skipsEnded, keyState.hasUnappliedEnd {
                // The backend is done with the name, so its stragglers must stay refused.
                guard input.removesCards else { throw Fault(.ended) }
                return try end(keyState, input)
            }
            if input.removesCards {
                do throws(Fault) { try end(keyState, input) } catch { guard error.code == .ended else { throw error } }
                events.removeWaitingCards(of: keyState, context: context)
            }
            var memory: RunMemory = keyState.runMemory
            let hasEnded: Bool = input.removesCards || keyState.runPhase(memory, now: context.now).isOver
            memory.reset(hasEnded: hasEnded, keepsEndedRuns: skipsEnded)
            keyState.forgetCalls()
            keys.writer.write(KnownAlerts(), of: keyState)
            keys.writer.touchRecord(keyState)
            keys.writer.write(runs: memory, of: keyState)
        }
    }

    private func respond(to input: AdminEndInput, after change: (KeyState) throws(Fault) -> Void) {
        guard let shard = context.writableShard(of: input.key, input.origin) else { return }
        guard let keyState = keys.states[input.key] else { return context.outbox.refuse(input.origin, .unknownKey) }
        let count: Int = cards.removableCount(of: keyState)
        do throws(Fault) {
            if let fault = splits.refusal(toChange: keyState) { throw fault }
            try change(keyState)
            keys.lockouts.review(keyState, now: context.now)
            splits.respond(to: input.origin, with: .cards(.changed(devices: count)), for: keyState)
        } catch {
            guard !error.mayMeanDone else { return context.buffer.refuseAsDone(input.origin, error, in: shard) }
            context.outbox.refuse(input.origin, error.code, error.detail, at: error.place)
        }
    }

    private func end(_ keyState: KeyState, _ input: AdminEndInput) throws(Fault) {
        let seconds: Int32 = context.settings.lifecycles[keyState.account.app]?.dismissAfterSeconds ?? -1
        let end: PublishInput = keyState.makeAdminEnd(
            input, dismissAfterSeconds: seconds, isAppPaused: context.isAppPaused(keyState), now: context.now)
        let instance: UInt32 = try publisher.checks.check(end, end.key, keyState).get()
        let former: RunMemory = keyState.runMemory
        var memory: RunMemory = former
        // This end stands in for an unsent or refused one of the backend, which counts as having ended its run.
        if isEndedByBackend(keyState) || keyState.hasUnappliedEnd {
            memory.closure = .confirmed(at: context.now.wall)
        }
        if keyState.hasUnsentAlert { memory.forgetLastAlert() }
        _ = publisher.acceptor.accept(end, in: keyState, instance: instance)
        if memory != former { keys.writer.write(runs: memory, of: keyState) }
    }

    private func isEndedByBackend(_ keyState: KeyState) -> Bool {
        keyState.isOver(keyState.instance, now: context.now) && !keyState.isCutShort
    }
}
