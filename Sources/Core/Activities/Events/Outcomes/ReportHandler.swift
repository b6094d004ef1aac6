import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Applies the lanes' reports to subscribers, tokens and events.
package final class ReportHandler {
    private let context: OwnerContext
    private let keys: KeyStore
    private let tokens: UpdateTokens
    private let monitor: DeliveryMonitor
    private let settler: Settler
    private let rejections: TokenRejections
    private let handoff: EventHandoff

    init(
        context: OwnerContext, keys: KeyStore, tokens: UpdateTokens, monitor: DeliveryMonitor, settler: Settler,
        rejections: TokenRejections, handoff: EventHandoff
    ) {
        self.context = context
        self.keys = keys
        self.tokens = tokens
        self.monitor = monitor
        self.settler = settler
        self.rejections = rejections
        self.handoff = handoff
    }

    private var now: Moment { context.now }

    /// Applies the reports from `start` on that only say that one offer was accepted for further tokens, as most of a
    /// large audience's do. Returns the index of the next report, which the caller must pass to `settle`. The last of
    /// a run is always left to that, since it may settle the event.
    package func settleRun(in batch: [LaneReport], from start: Int) -> Int {
        let offer: Offer = batch[start].offer
        let keyHandle: UInt64 = batch[start].keyHandle
        func isInRun(_ index: Int) -> Bool {
            guard index < batch.count, batch[index].keyHandle == keyHandle, batch[index].offer == offer else {
                return false
            }
            return batch[index].isAccepted && !batch[index].mayHaveArrived && batch[index].destination.kind == .token
        }
        guard isInRun(start + 1), isInRun(start), offer.subject == .event, offer.counts,
            let keyState = keys.states[keyHandle: keyHandle],
            let event = keyState.storedEvent(originalSequence: offer.event),
            !event.isSettled, !event.isPassedOn, !context.shards[keyState.shard].isPaused,
            !monitor.hasStragglers(keyState)
        else { return start }
        var index: Int = start
        while isInRun(index + 1), let token = tokens.active.token(reported: batch[index].destination, for: keyState),
            keyState.takeAcceptance(of: offer, event, from: token, now: now)
        {
            rejections.noteServed(batch[index].destination, token)
            if index == start { noteResponse(batch[index], of: token, keyState) }
            index += 1
        }
        context.outbox.counters.reports += UInt64(index - start)
        return index
    }

    /// Applies a lane's report about an update token or a channel. Returns false for one about a start or a fallback
    /// notification, which the caller settles.
    ///
    /// `isInRun` means that the next report continues this one (`continuesRun`). The key is reviewed only after the
    /// last report of a run, so the caller must pass the next one at once.
    package func settle(_ report: inout LaneReport, isInRun: Bool) -> Bool {
        context.outbox.counters.reports += 1
        guard let keyState = keys.states[keyHandle: report.keyHandle] else {
            context.outbox.counters.reportsUnmatched += 1
            return true
        }
        monitor.watchStragglers(report, keyState)
        // If APNs dates the token's death before its registration, treat the report as stale, which sends the event
        // again.
        if !report.isAccepted, rejections.disputeDeath(report, keyState) { report.outcome = .stale }
        let token: TokenEntry? =
            report.destination.kind == .token ? tokens.active.token(reported: report.destination, for: keyState) : nil
        if report.isAccepted {
            rejections.noteServed(report.destination, token)
        } else {
            settler.logFeed.record(report, to: token, of: keyState)
        }
        guard report.destination.kind == .token || report.destination.kind == .channel else {
            rejections.noteDeath(report, keyState)
            return false
        }
        let subscriber = subscriber(of: report, token, keyState)
        if keyState.isReplayRecalled(report, from: subscriber, now: now) {
            report.outcome = .superseded
            report.mayHaveArrived = true
        }
        let event = keyState.applyReport(report, from: subscriber, now: now)
        if let subscriber { noteResponse(report, of: subscriber, keyState) }
        rejections.noteDeath(report, keyState)
        if let event, !event.isSettled {
            advance(event, by: report, keyState)
        } else {
            context.outbox.counters.reportsUnmatched += 1
        }
        if report.isParked, let event, let token, subscriber != nil {
            AlertBackoffs(context: context, writer: keys.writer).storeIfParked(report, on: event, for: token)
        }
        if let subscriber, event?.isPassedOn == true { handoff.noteUnalerted(subscriber, of: keyState) }
        handoff.putBack(keyState)
        if !isInRun { settler.review(keyState) }
        return true
    }

    /// The subscriber that an offer was made to; nil if it has left since, even if its destination has come back.
    private func subscriber(of report: LaneReport, _ token: TokenEntry?, _ keyState: KeyState) -> Subscriber? {
        let subscriber: Subscriber? =
            switch report.destination.kind {
            case .channel: keyState.subscribers.channel(report.destination)
            case .token: token.flatMap { $0.keyState === keyState ? $0 : nil }
            case .startToken, .ordinaryToken: nil
            }
        return subscriber.flatMap { $0.since < report.offer.number ? $0 : nil }
    }

    /// Updates an unsettled event for a report that its tally has already counted, and settles it if it is complete.
    private func advance(_ event: StoredEvent, by report: LaneReport, _ keyState: KeyState) {
        switch report.outcome {
        case .deferred(let reason) where report.offer.counts: settler.noteDeferred(event, reason, keyState)
        case .failed(let status, let reason) where report.offer.counts && event.tally.failed == 1:
            let app: UInt16 = report.destination.app
            let provider: PushProvider = report.destination.provider
            context.outbox.emit(.notice(.refused(app: app, status: status, reason: reason, provider: provider)))
        // Count the first success for a token that joined after the release. Otherwise an event whose original tokens
        // were all replaced would seem unsent.
        case .accepted where !report.offer.counts && event.tally.accepted == 0:
            event.addDestinations(1)
            event.count(.accepted)
        default: break
        }
        if keyState.maySettle(event) { settler.conclude(event, of: keyState, event.outcome) }
    }

    /// Updates the subscriber's row and the key's status for a response, whether or not that counts for a receipt.
    private func noteResponse(_ report: LaneReport, of subscriber: Subscriber, _ keyState: KeyState) {
        let isNewest = report.offer.event == keyState.newest?.originalSequence
        switch report.outcome {
        case .accepted:
            monitor.clearMiss(keyState, upTo: report.sequence)
            if isNewest { monitor.unmarkTokenless(keyState) }
            // An event that failed because APNs did not know its channel is sent again when there is one.
            guard keyState.isChannel else { break }
            // The event may have got a new version for another channel while this request was out.
            let sequence = keyState.storedEvent(originalSequence: report.offer.event)?.sequence ?? report.sequence
            guard keyState.recent.outcome(ofSequence: sequence)?.isFailure == true else { break }
            keyState.correctOutcome(of: sequence, .apnsAccepted)
            keys.writer.touchSettlement(keyState)
        case .failed(_, let reason) where !report.offer.counts:
            monitor.noteOutcome(keyState, report.sequence, .failed(reason: reason))
        // The response about an older event was lost. Wait for the report about the newest one.
        case .unknown where !isNewest && subscriber.instance == keyState.instance: return
        case .gone where keyState.isChannel: return
        case .failed, .unknown, .expired, .gone, .environmentUnavailable: break
        case .superseded, .stale, .overloaded, .deferred: return
        }
        // An event may be settled before it reaches the devices, as while APNs does not know their channel.
        if isNewest, keyState.newest?.isSettled == true { keyState.clearUnsent() }
        // Delete the subscriber's `behind` row, unless it may say that a later alert is left to the shard's next owner.
        if subscriber.isBehind, !keyState.hasPassedOn(after: report.offer.event) {
            keyState.setBehind(subscriber, false)
            context.buffer.write(keyState, .behind, tokens.tokenKey(subscriber.destination), nil)
        }
        if isNewest { monitor.noteTokensBehind(keyState) }
    }
}

extension LaneReport {
    /// Whether this report and `earlier` both say that the same event of the same key was accepted for an update token.
    package func continuesRun(of earlier: LaneReport) -> Bool {
        guard case .accepted = outcome, case .accepted = earlier.outcome, case .event = offer.subject else {
            return false
        }
        return keyHandle == earlier.keyHandle && offer.event == earlier.offer.event && destination.kind == .token
            && earlier.destination.kind == .token
    }
}
