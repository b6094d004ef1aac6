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
            guard let name = expiries.takeDue(now: now) else { return }
            review(name)
            expiries.watch(name)
        }
    }

    /// Notes, also on disk, that a token which has just joined lacks the state. It gets that at the name's next turn.
    package func welcome(_ token: TokenEntry) {
        let name = token.name
        if let state = token.instance == name.instance ? name.newest : name.beside, token.follows(state),
            !state.isExpired(now: now)
        {
            name.setBehind(token, true)
            context.buffer.write(name, .behind, token.stored.key, [1])
            if state === name.newest, token.doubt == nil { monitor.noteUnsent(name, since: now.bootMilliseconds) }
        }
        name.owe(token, now: now)
        scheduler.requestTurn(name)
    }

    /// Removes a token and reviews its key; nothing when it is not known.
    package func removeToken(_ destination: Destination) {
        if let name = tokens.remove(destination) { review(name) }
    }

    /// Draws the consequences of whatever has changed in a name: settles events, frees the place beside the newest,
    /// and asks for the next turn.
    package func review(_ name: Name) {
        guard name.isUsed else { return }
        settleWhatIsOver(name)
        scheduler.requestTurn(name)
    }

    package func settleWhatIsOver(_ name: Name) {
        if !name.unsettled.isEmpty {
            if let beside = name.beside, !beside.isReleased, beside.isExpired(now: now) {
                dropBeside(name, as: .expired)
            }
            if let beside = name.beside { settleIfOver(beside, of: name) }
            if let newest = name.newest { settleIfOver(newest, of: name) }
        }
        if let beside = name.beside, !beside.stands, !name.isAwaited(beside) { dropBeside(name) }
    }

    private func settleIfOver(_ sending: Sending, of name: Name) {
        guard !sending.isPushToStart else { return }
        if name.maySettle(sending) { conclude(sending, of: name, sending.outcome) }
        if sending.isExpired(now: now) { giveUp(sending, of: name, as: .expired) }
    }

    /// Offers an event to nobody any more. It is settled once the lanes have reported on the offers that they have.
    func giveUp(_ sending: Sending, of name: Name, as outcome: EventOutcome) {
        guard !sending.isSettled, !sending.isPushToStart else { return }
        guard !sending.isUnoffered, !sending.isDeserted else { return conclude(sending, of: name, outcome) }
        sending.giveUpWaiting(as: outcome)
        if sending.isAnswered { conclude(sending, of: name, sending.outcome) }
    }

    /// Settles an update or end whose last fallback notification has a result, unless subscribers still wait for it.
    package func noteFallbacksDone(of sending: Sending, _ name: Name) {
        if sending !== name.newest, sending !== name.beside { giveUp(sending, of: name, as: .superseded) }
        review(name)
        expiries.watch(name)
    }

    /// Gives up the record beside the newest, and deletes its row.
    func dropBeside(_ name: Name, as outcome: EventOutcome = .superseded) {
        guard let beside = name.beside else { return }
        giveUp(beside, of: name, as: outcome)
        name.clearBeside(now: now)
        guard beside.isStored else { return }
        context.buffer.writeNamed(name, .beside, nil)
        // From now on the newest record gets no intent, so it must not leave while a restart would still find this row.
        name.queueOffer(after: context.buffer.batchNumber)
    }

    /// Settles an event.
    package func conclude(_ sending: Sending, of name: Name, _ found: EventOutcome) {
        let outcome = name.allowingForLostAnswers(found, of: sending)
        name.settle(sending, outcome)
        // Devices may lack a state that has expired or failed, whatever its producer is told.
        monitor.noteOutcome(name, sending.sequence, found, isRefusal: sending.tally.failed > 0)
        if outcome == .apnsAccepted { monitor.notePartialMiss(name, sending) }
        writer.touchSettlement(name)
        announce(outcome, of: sending, name)
        // The devices go on waiting for the event that replaces this one, whatever its producer is told.
        monitor.noteSettled(sending, of: name, found == .superseded ? found : outcome)
    }

    /// Emits an event's receipt and the end of its trace.
    package func announce(_ outcome: EventOutcome, of sending: Sending, _ name: Name) {
        if sending.wantsReceipts, context.mutant != .receiptWithheld || outcome != .superseded {
            let told = context.mutant == .receiptUntrue && sending !== name.newest ? .superseded : outcome
            let receipt = OwnerEffect.receipt(name.receipt(for: sending, told))
            // Until such an outcome is committed, the next owner could send the event after all. An event that is not
            // committed itself may yet be refused, and its retry then gets an outcome of its own.
            if sending.origin != nil,
                outcome.deniesArrival || !context.buffer.isCommitted(sending.firstBatch, in: name.shard)
            {
                writer.afterWrites(of: name, receipt)
            } else {
                context.outbox.emit(receipt)
            }
        }
        if let feedback = context.feedback(on: outcome, of: sending, name) { writer.afterWrites(of: name, feedback) }
        if context.settings.traces { context.outbox.emit(.stage(TraceID(sending, of: name), .settled(outcome))) }
    }

    package func noteDeferred(_ sending: Sending, _ reason: String, _ name: Name) {
        let isKnown = sending.isDeferred
        sending.noteDeferral(reason)
        // Only the first is noted: thousands of tokens would push all other events out of the trace.
        guard !isKnown else { return }
        if context.settings.traces { context.outbox.emit(.stage(TraceID(sending, of: name), .retried(reason: reason))) }
        if sending.wantsReceipts { context.outbox.emit(.receipt(name.receipt(for: sending, .deferred))) }
    }

    func watchExpiry(of name: Name) { expiries.watch(name) }

    func unwatchExpiry(of name: Name) { expiries.remove(name) }
}
