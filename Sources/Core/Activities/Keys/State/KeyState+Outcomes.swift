package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
import LiveActivity
import Wire

/// Tracks the outcomes of a key's events, and how long its devices have lacked the newest state.
extension KeyState {
    package var hasUnsettled: Bool { !unsettled.isEmpty }

    /// Whether the newest update has no push of its own, because Android's cards got its state with their starts.
    package var startsHaveDeliveredNewest: Bool {
        guard let newest, newest.record.event == .update, newest.isReleased, newest.isUnoffered else { return false }
        return pendingSubscribers.isEmpty && subscribers.count(of: instance, at: .fcm) > 0
    }

    /// Whether the event has all its results and can be settled. If all its subscribers have left, it stays open while
    /// a token that registered later may still get it.
    package func maySettle(_ event: StoredEvent) -> Bool {
        guard event.hasResponse else { return false }
        guard event.areAllGone, event === newest || event === protected
        else { return true }
        return !subscribers.hasTokensBehind(event.record.instance)
    }

    /// Returns `unknown` instead of an `outcome` that says "not delivered" if a push may have arrived after all.
    ///
    /// That includes tokens that were reported dead, because a delivered `end` kills its own token. Other refusals
    /// remain failures, because operators need their reasons. A lost channel remains a failure too, because only a
    /// failed event is sent again and has its outcome corrected.
    package func allowingForLostResponses(_ outcome: EventOutcome, of event: StoredEvent) -> EventOutcome {
        let mayHaveArrived = event.mayHaveArrived || event.mayHaveLeftUnnoted
        // Pushes to tokens that joined after the release are not in the tally, and may have arrived too.
        if outcome == .expired || outcome == .superseded, mayHaveArrived || event.wentToOthers { return .unknown }
        guard mayHaveArrived, outcome.isFailure else { return outcome }
        return isChannel || event.tally.failed > 0 || outcome.blamesSettings ? outcome : .unknown
    }

    /// Records an event's final outcome.
    package func settle(_ event: StoredEvent, _ outcome: EventOutcome) {
        event.isSettled = true
        event.isSettledExpired = outcome == .expired
        if !event.isReleased { event.markReleased(as: 0, to: 0) }
        recent.settle(event.sequence, outcome)
        unsettled.remove(event)
    }

    /// Changes the outcome in `recent` of the event whose newest version is `sequence`. Returns false if that event is
    /// no longer remembered.
    @discardableResult package func correctOutcome(of sequence: UInt64, _ outcome: EventOutcome) -> Bool {
        recent.settle(sequence, outcome)
    }

    package func receipt(for event: StoredEvent, _ outcome: EventOutcome) -> Receipt {
        Receipt(
            producer: event.record.producer, origin: event.origin,
            key: event.record.instance == 1 ? key : key.with(instance: event.record.instance),
            eventID: event.record.eventID, outcome: outcome, tally: event.tally,
            mayHaveArrived: event.mayHaveArrivedAnywhere, firstBatch: event.firstBatch, isDemoted: event.isDemoted
        )
    }

    /// The response to `status`; nil if the event is not among the recent ones.
    package func status(of eventID: [UInt8], instance: UInt32?) -> StatusResponse? {
        // A reset frees the IDs, but the ack of an unchanged `put` still names the newest event.
        let fitsInstance: Bool = instance == nil || instance == self.instance
        let isNewest: Bool = newest?.record.eventID == eventID && fitsInstance
        guard let known = recent.find(id: eventID, instance: instance) ?? (isNewest ? recent.last : nil) else {
            return nil
        }
        let event = (unsettled + [newest, protected].compactMap(\.self)).first { $0.sequence == known.sequence }
        // If the event failed and was later resent to its channel, its tally still describes the failure, so omit it.
        let isRepaired = known.outcome == .apnsAccepted && event?.tally.accepted == 0
        let isDeferred = event?.isDeferred == true && known.outcome == .accepted
        return StatusResponse(
            eventID: eventID, key: key.with(instance: known.instance), sequence: known.sequence,
            outcome: isDeferred ? .deferred : known.outcome, tally: (isRepaired ? nil : event?.tally) ?? Tally(),
            isDemoted: event?.isDemoted ?? false)
    }

    /// How many subscribers still have no result for the latest event that is being sent. If none is being sent, the
    /// number of tokens of the newest instance.
    package var unservedCount: Int {
        unsettled.last { $0.tally.offered > 0 }.map { Int($0.tally.outstanding) } ?? tokenCount
    }

    /// Why a lane last deferred one of the key's unsettled events; nil if none is deferred. The reason also explains
    /// newer events, which wait behind that one without reports of their own.
    package var deferral: String? { unsettled.last(where: \.isDeferred)?.deferral }

    /// Whether a lane has yet to report on any event.
    package var awaitsReports: Bool { unsettled.contains { $0.inLanes > 0 } }

    /// Whether any lane may hold an offer of this key, including offers to late subscribers that no receipt waits for.
    package var hasOffersUnderWay: Bool { awaitsReports || subscribers.all.contains { $0.underWay != nil } }

    /// An event that this owner must still offer again before a handoff; nil if there is none. A lane gave it back
    /// after a recall, or after a backoff if it is an end whose alert the next owner could not send.
    package var pendingBeforeHandoff: StoredEvent? {
        guard !pendingSubscribers.isEmpty else { return nil }
        return unsettled.first { event in
            var wouldLoseAlert: Bool { event.isDeferred && event.isAlertingEnd && !isChannel && !mayPassOn(event) }
            return (event.isRecalled || wouldLoseAlert) && !event.isPassedOn && event.waitingCount > 0
        }
    }

    // MARK: The unsent mark

    /// Sets `unsentSinceMilliseconds` (the *unsent mark*), the time since which devices have lacked the newest state.
    /// Returns false, and changes nothing, if it is already that early or earlier.
    package func markUnsent(since milliseconds: BootTime) -> Bool {
        if let known = unsentSinceMilliseconds, known <= milliseconds { return false }
        unsentSinceMilliseconds = milliseconds
        return true
    }

    /// Moves `unsentSinceMilliseconds` to the time when a scheduled event became due.
    package func postponeUnsent(to milliseconds: BootTime) { unsentSinceMilliseconds = milliseconds }

    package func clearUnsent() { unsentSinceMilliseconds = nil }

    /// Clears `unsentSinceMilliseconds` if only a new token lacked the state, and that token has left again. No event's
    /// outcome would clear it.
    func clearUnsentIfNobodyWaits() {
        guard let newest, newest.isReleased, newest.isSettled || newest.isUnoffered,
            !subscribers.hasTokensBehind(instance)
        else { return }
        unsentSinceMilliseconds = nil
    }

    /// How settling an event has changed `unsentSinceMilliseconds`.
    package enum UnsentChange {
        case unchanged
        case cleared
        /// It was cleared for an older event, and the caller must set it to `since` for the newest, which is unsettled.
        case newestIsPending(since: BootTime)
    }

    /// Clears `unsentSinceMilliseconds` if devices no longer wait for a state now that `event` is settled, and returns
    /// what changed.
    package func clearUnsent(after event: StoredEvent, _ outcome: EventOutcome) -> UnsentChange {
        // APNs does not know the channel, so the devices lack the state until there is a channel again.
        if isChannel, event.tally.gone > 0, event.tally.accepted == 0 { return .unchanged }
        // A superseded event delivered nothing, so the wait goes on, unless it is a start that found its card running.
        guard outcome != .superseded || event.foundRunning, let since = unsentSinceMilliseconds, let newest
        else { return .unchanged }
        // An event whose response was lost may not have arrived. The outcome of the pending newest event decides.
        if outcome == .unknown, !newest.isSettled { return .unchanged }
        unsentSinceMilliseconds = nil
        return newest.isSettled ? .cleared : .newestIsPending(since: newest.acceptedHereAt ?? since)
    }
}
