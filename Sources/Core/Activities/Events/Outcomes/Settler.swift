package import ActivityTypes
import CoreTypes
package import Delivery
package import Keys
import Primitives
import Rows
import Wire

/// Gives events their outcomes and receipts after a key or its followers have changed, and schedules its next send.
package final class Settler {
    private(set) var expiries = Expiries()

    private let context: OwnerContext
    private let writer: KeyWriter
    private let tokens: UpdateTokens
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler

    init(
        context: OwnerContext, writer: KeyWriter, tokens: UpdateTokens, monitor: DeliveryMonitor,
        scheduler: SendScheduler
    ) {
        self.context = context
        self.writer = writer
        self.tokens = tokens
        self.monitor = monitor
        self.scheduler = scheduler
    }

    private var now: Moment { context.now }

    /// Settles the events that have expired while they waited for a first follower.
    package func settleExpired() {
        for _ in 0..<context.settings.releasesPerTurn {
            guard let keyState = expiries.takeDue(now: now) else { return }
            review(keyState)
            expiries.watch(keyState)
        }
    }

    /// Notes, also on disk, that a token which has just joined lacks the state. It gets that at the key's next turn.
    package func welcome(_ token: TokenEntry) {
        let keyState = token.keyState
        if let state = token.instance == keyState.instance ? keyState.newest : keyState.beside, token.follows(state),
            !state.isExpired(now: now)
        {
            keyState.setBehind(token, true)
            context.buffer.write(keyState, .behind, token.stored.key, [1])
            if state === keyState.newest, token.doubt == nil {
                monitor.noteUnsent(keyState, since: now.bootMilliseconds)
            }
        }
        keyState.owe(token, now: now)
        scheduler.requestTurn(keyState)
    }

    /// Removes a token and reviews its key; nothing when it is not known.
    package func removeToken(_ destination: Destination) {
        if let keyState = tokens.remove(destination) { review(keyState) }
    }

    /// Draws the consequences of whatever has changed in a key: settles events, frees the place beside the newest,
    /// and asks for the next turn.
    package func review(_ keyState: KeyState) {
        guard keyState.isUsed else { return }
        settleWhatIsOver(keyState)
        scheduler.requestTurn(keyState)
    }

    package func settleWhatIsOver(_ keyState: KeyState) {
        if !keyState.unsettled.isEmpty {
            if let beside = keyState.beside, !beside.isReleased, beside.isExpired(now: now) {
                dropBeside(keyState, as: .expired)
            }
            if let beside = keyState.beside { settleIfOver(beside, of: keyState) }
            if let newest = keyState.newest { settleIfOver(newest, of: keyState) }
        }
        if let beside = keyState.beside, !beside.stands, !keyState.isAwaited(beside) { dropBeside(keyState) }
    }

    private func settleIfOver(_ sending: Sending, of keyState: KeyState) {
        guard !sending.isPushToStart else { return }
        if keyState.maySettle(sending) { conclude(sending, of: keyState, sending.outcome) }
        if sending.isExpired(now: now) { giveUp(sending, of: keyState, as: .expired) }
    }

    /// Offers an event to nobody any more. It is settled once the lanes have reported on the offers that they have.
    func giveUp(_ sending: Sending, of keyState: KeyState, as outcome: EventOutcome) {
        guard !sending.isSettled, !sending.isPushToStart else { return }
        guard !sending.isUnoffered, !sending.isDeserted else { return conclude(sending, of: keyState, outcome) }
        sending.giveUpWaiting(as: outcome)
        if sending.isAnswered { conclude(sending, of: keyState, sending.outcome) }
    }

    /// Settles an update or end whose last fallback notification has a result, unless subscribers still wait for it.
    package func noteFallbacksDone(of sending: Sending, _ keyState: KeyState) {
        if sending !== keyState.newest, sending !== keyState.beside { giveUp(sending, of: keyState, as: .superseded) }
        review(keyState)
        expiries.watch(keyState)
    }

    /// Gives up the record beside the newest, and deletes its row.
    func dropBeside(_ keyState: KeyState, as outcome: EventOutcome = .superseded) {
        guard let beside = keyState.beside else { return }
        giveUp(beside, of: keyState, as: outcome)
        keyState.clearBeside(now: now)
        guard beside.isStored else { return }
        context.buffer.writeKeyRow(keyState, .beside, nil)
        // From now on the newest record gets no intent, so it must not leave while a restart would still find this row.
        keyState.queueOffer(after: context.buffer.batchNumber)
    }

    /// Settles an event.
    package func conclude(_ sending: Sending, of keyState: KeyState, _ found: EventOutcome) {
        let outcome = keyState.allowingForLostAnswers(found, of: sending)
        keyState.settle(sending, outcome)
        // Devices may lack a state that has expired or failed, whatever its producer is told.
        monitor.noteOutcome(keyState, sending.sequence, found, isRefusal: sending.tally.failed > 0)
        if outcome == .apnsAccepted { monitor.notePartialMiss(keyState, sending) }
        writer.touchSettlement(keyState)
        announce(outcome, of: sending, keyState)
        // The devices go on waiting for the event that replaces this one, whatever its producer is told.
        monitor.noteSettled(sending, of: keyState, found == .superseded ? found : outcome)
    }

    /// Emits an event's receipt and the end of its trace.
    package func announce(_ outcome: EventOutcome, of sending: Sending, _ keyState: KeyState) {
        if sending.wantsReceipts, context.mutant != .receiptWithheld || outcome != .superseded {
            let told = context.mutant == .receiptUntrue && sending !== keyState.newest ? .superseded : outcome
            let receipt = OwnerEffect.receipt(keyState.receipt(for: sending, told))
            // Until such an outcome is committed, the next owner could send the event after all. An event that is not
            // committed itself may yet be refused, and its retry then gets an outcome of its own.
            if sending.origin != nil,
                outcome.deniesArrival || !context.buffer.isCommitted(sending.firstBatch, in: keyState.shard)
            {
                writer.afterWrites(of: keyState, receipt)
            } else {
                context.outbox.emit(receipt)
            }
        }
        if let feedback = context.feedback(on: outcome, of: sending, keyState) {
            writer.afterWrites(of: keyState, feedback)
        }
        if context.settings.traces { context.outbox.emit(.stage(TraceID(sending, of: keyState), .settled(outcome))) }
    }

    package func noteDeferred(_ sending: Sending, _ reason: String, _ keyState: KeyState) {
        let isKnown = sending.isDeferred
        sending.noteDeferral(reason)
        // Only the first is noted: thousands of tokens would push all other events out of the trace.
        guard !isKnown else { return }
        if context.settings.traces {
            context.outbox.emit(.stage(TraceID(sending, of: keyState), .retried(reason: reason)))
        }
        if sending.wantsReceipts { context.outbox.emit(.receipt(keyState.receipt(for: sending, .deferred))) }
    }

    func watchExpiry(of keyState: KeyState) { expiries.watch(keyState) }

    func unwatchExpiry(of keyState: KeyState) { expiries.remove(keyState) }
}
