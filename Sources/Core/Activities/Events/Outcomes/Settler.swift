package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Wire

/// Gives events their outcomes and receipts after a key or its subscribers have changed, and schedules its next send.
package final class Settler {
    private(set) var expiries = Expiries()
    package let logFeed: LogFeed

    private let context: OwnerContext
    private let writer: KeyWriter
    private let splits: SplitTable
    private let tokens: UpdateTokens
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler

    init(
        context: OwnerContext, keys: KeyStore, tokens: UpdateTokens, monitor: DeliveryMonitor,
        scheduler: SendScheduler, logFeed: LogFeed
    ) {
        self.logFeed = logFeed
        self.context = context
        writer = keys.writer
        splits = keys.splits
        self.tokens = tokens
        self.monitor = monitor
        self.scheduler = scheduler
    }

    private var now: Moment { context.now }

    /// Settles the events that have expired while they waited for a first subscriber.
    package func settleExpired() {
        for _ in 0..<context.settings.releasesPerTurn {
            guard let keyState = expiries.takeDue(now: now) else { return }
            review(keyState)
            expiries.watch(keyState)
        }
    }

    /// Notes, also on disk, that a newly added token lacks the key's state, and asks `Admission` to let the key send
    /// it.
    package func welcome(_ token: TokenEntry) {
        let keyState = token.keyState
        if let state = token.instance == keyState.instance ? keyState.newest : keyState.protected, token.follows(state),
            !state.isExpired(now: now)
        {
            keyState.setBehind(token, true)
            context.buffer.write(keyState, .behind, token.stored.key, [1])
            if state === keyState.newest, token.rejection == nil {
                monitor.noteUnsent(keyState, since: now.boot)
            }
        }
        keyState.liftPaceForNewCard()
        keyState.markPending(token, now: now)
        scheduler.requestTurn(keyState)
    }

    /// Removes an update token and calls `review` for its key. Does nothing if the token is unknown.
    package func removeToken(_ destination: Destination) {
        if let keyState = tokens.remove(destination) { review(keyState) }
    }

    /// Brings a key up to date after any change: settles finished events, frees the protected slot, and requests the
    /// next turn.
    package func review(_ keyState: KeyState) {
        guard keyState.isUsed else { return }
        settleWhatIsOver(keyState)
        assert(keyState.keepsInvariants, "the records of \(keyState.key) are out of order")
        // A later owner could not resend the event, and would wait for a token instead of settling it.
        if keyState.tokenCount == 0 { writer.stopDeferring(keyState) }
        scheduler.requestTurn(keyState)
    }

    package func settleWhatIsOver(_ keyState: KeyState) {
        if keyState.hasUnsettled {
            if let protected = keyState.protected, !protected.isReleased, protected.isExpired(now: now) {
                dropProtected(keyState, as: .expired)
            }
            if let protected = keyState.protected { settleIfOver(protected, of: keyState) }
            if let newest = keyState.newest { settleIfOver(newest, of: keyState) }
        }
        if let protected = keyState.protected, !protected.stands, !keyState.isAwaited(protected) {
            dropProtected(keyState)
        }
    }

    private func settleIfOver(_ event: StoredEvent, of keyState: KeyState) {
        guard !event.isPushToStart else { return }
        if keyState.maySettle(event) { conclude(event, of: keyState, event.outcome) }
        if event.isExpired(now: now) { giveUp(event, of: keyState, as: .expired) }
    }

    /// Stops offering an event, and counts `outcome` for the subscribers that still lack it. It is settled once the
    /// lanes have reported on the offers that they already have.
    func giveUp(_ event: StoredEvent, of keyState: KeyState, as outcome: EventOutcome) {
        guard !event.isSettled, !event.isPushToStart else { return }
        guard !event.isUnoffered, !event.isDeserted else { return conclude(event, of: keyState, outcome) }
        let expiredBefore = Int(event.tally.expired)
        event.giveUpWaiting(as: outcome)
        logFeed.recordUnsent(Int(event.tally.expired) - expiredBefore, as: .expired, of: event, keyState)
        if event.hasResponse { conclude(event, of: keyState, event.outcome) }
    }

    /// Settles an update or end whose last fallback notification has a result, unless subscribers still wait for it.
    package func noteFallbacksDone(of event: StoredEvent, _ keyState: KeyState) {
        if event !== keyState.newest, event !== keyState.protected { giveUp(event, of: keyState, as: .superseded) }
        review(keyState)
        expiries.watch(keyState)
    }

    /// Empties the key's protected slot: stops offering that event, and deletes its row.
    package func dropProtected(_ keyState: KeyState, as outcome: EventOutcome = .superseded) {
        guard let protected = keyState.protected else { return }
        giveUp(protected, of: keyState, as: outcome)
        keyState.clearProtected(now: now)
        guard protected.isStored else { return }
        context.buffer.writeKeyRow(keyState, .beside, nil)
        // Make later offers wait until the deletion is committed. The newest event may now be sent without an intent,
        // which is safe only if a restart cannot find the protected row.
        keyState.queueOffer(after: context.buffer.batchNumber)
    }

    package func conclude(_ event: StoredEvent, of keyState: KeyState, _ reported: EventOutcome) {
        let found: EventOutcome = discountingEmptyChannels(reported, of: event, keyState)
        let outcome = keyState.allowingForLostResponses(found, of: event)
        keyState.settle(event, outcome)
        // Pass `found`, the outcome before allowing for lost responses, because devices may lack a state that has
        // expired or failed even if the receipt says `unknown`.
        monitor.noteOutcome(keyState, event.sequence, found, isRefusal: event.tally.failed > 0)
        if outcome == .apnsAccepted {
            monitor.notePartialMiss(keyState, event)
            monitor.reviewChannels(of: keyState)
            writer.noteAccepted(event, of: keyState)
        } else {
            writer.touchSettlement(keyState)
        }
        announce(outcome, of: event, keyState)
        // A superseded event keeps its key late until its replacement is sent, even if the receipt says `unknown`.
        monitor.noteSettled(event, of: keyState, found == .superseded ? found : outcome)
    }

    /// A `put` states its audience, so if it was only broadcast to empty channels, it fails as its start has. A
    /// published update has no audience of its own, and keeps the outcome that APNs gave it.
    private func discountingEmptyChannels(_ outcome: EventOutcome, of event: StoredEvent, _ keyState: KeyState)
        -> EventOutcome
    {
        guard outcome == .apnsAccepted, let failure = monitor.emptyChannelFailure(keyState), keyState.usesPut,
            event.record.instance == keyState.instance, !event.isStart, event.tally.fallbacks == 0,
            event.tally.offered <= keyState.channels(of: keyState.instance).count
        else { return outcome }
        event.discardTally()
        return failure
    }

    /// Emits an event's receipt and feedback, and the end of its trace. A part of a split activity only records the
    /// outcome, which is announced once all parts' outcomes are summed.
    package func announce(_ outcome: EventOutcome, of event: StoredEvent, _ keyState: KeyState) {
        guard keyState.share == nil else { return splits.record(outcome, of: event, keyState) }
        logFeed.record(outcome, event.tally, of: event, keyState)
        if event.wantsReceipts {
            let receipt = OwnerEffect.receipt(keyState.receipt(for: event, outcome))
            // Hold back a receipt that says "not delivered" until the outcome is committed, because the next owner
            // could otherwise send the event after all. Also wait if the event itself is uncommitted: it may yet be
            // refused, and its retry then gets an outcome of its own.
            if event.origin != nil,
                outcome.deniesArrival || !context.buffer.isCommitted(event.firstBatch, in: keyState.shard)
            {
                writer.afterWrites(of: keyState, receipt)
            } else {
                context.outbox.emit(receipt)
            }
        }
        if let feedback = context.feedback(on: outcome, of: event, keyState) {
            writer.afterWrites(of: keyState, feedback)
        }
        if context.settings.traces { context.outbox.emit(.stage(TraceID(event, of: keyState), .settled(outcome))) }
    }

    package func noteDeferred(_ event: StoredEvent, _ reason: String, _ keyState: KeyState) {
        let isKnown = event.isDeferred
        event.noteDeferral(reason)
        // Only the first deferral is traced and reported: thousands of tokens would push all else out of the trace.
        guard !isKnown else { return }
        guard keyState.share == nil else { return splits.noteChange(of: keyState) }
        if context.settings.traces {
            context.outbox.emit(.stage(TraceID(event, of: keyState), .retried(reason: reason)))
        }
        if event.wantsReceipts { context.outbox.emit(.receipt(keyState.receipt(for: event, .deferred))) }
    }

    func watchExpiry(of keyState: KeyState) { expiries.watch(keyState) }

    func unwatchExpiry(of keyState: KeyState) { expiries.remove(keyState) }
}
