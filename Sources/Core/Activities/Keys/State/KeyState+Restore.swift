package import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import LiveActivity
package import Wire

/// Restores a key from its rows after a restart or failover. An unsettled record waits for its release again.
extension KeyState {
    /// Loads the newest record, which was decoded from `row`.
    package func restore(_ record: EventRecord, recent: RecentEvents, from row: RowContent) {
        restore(record, recent: recent)
        stem.share(row)
    }

    /// Loads the newest record from an export.
    package func restore(imported record: EventRecord, recent: RecentEvents) {
        restore(record, recent: recent)
        lastSequence = recent.items.reduce(lastSequence) { max($0, $1.sequence) }
    }

    package func restore(intent originalSequence: UInt64) { intended = originalSequence }

    private func restore(_ record: EventRecord, recent: RecentEvents) {
        newest = StoredEvent(loaded: record, keyHandle: keyHandles.current)
        self.recent = recent
        instance = record.instance
        lastSequence = record.version.sequence
        timestamps.resume(after: record.timestampSeconds)
        lifetime.noteUse(stored: max(record.acceptedAtMilliseconds, record.notBeforeMilliseconds ?? .distantPast))
    }

    /// Loads the record of the protected slot. The key's later versions and timestamps will be higher than this
    /// record's.
    package func restoreProtected(_ record: EventRecord) {
        guard newest != nil else { return }
        lastSequence = max(lastSequence, record.version.sequence)
        timestamps.resume(after: record.timestampSeconds)
        protected = StoredEvent(loaded: record, keyHandle: keyHandles.current)
        protected?.isStored = true
    }

    /// Loads an outcome, and advances `lastSequence` to it.
    ///
    /// The outcome may be the only trace of the highest version, if that belonged to an end in the protected slot. A
    /// later version that reused its sequence would appear settled after the next restart.
    package func restore(_ outcome: EventOutcome, ofSequence sequence: UInt64) {
        recent.settle(sequence, outcome)
        if sequence < Version.sequenceMax { lastSequence = max(lastSequence, sequence) }
    }

    /// Loads a start that has a row of its own.
    package func restore(start: StoredEvent, outcome: EventOutcome, mayHaveArrived: Bool) {
        start.isSettled = outcome.isFinal
        start.mayHaveArrived = mayHaveArrived
        if !outcome.isFinal, recent.isPending(start.sequence) { unsettled.append(start) }
        lastSequence = max(lastSequence, start.sequence)
        noteVersion(ofStart: start.originalSequence)
    }

    /// Loads a start from an export. Returns whether it is in `recent`, which has then changed and must be written.
    package func restore(importedStart start: StoredEvent, outcome: EventOutcome, replacing known: StoredEvent?) -> Bool
    {
        start.isSettled = outcome.isFinal
        if newest === known {
            start.hasLaterStarts = known?.hasLaterStarts == true
            newest = start
        }
        noteVersion(ofStart: start.originalSequence)
        if !outcome.isFinal { start.dueAtMilliseconds = start.record.notBeforeMilliseconds ?? .distantPast }
        guard recent.settle(start.sequence, outcome) else { return false }
        if !outcome.isFinal { unsettled.append(start) }
        return true
    }

    /// Schedules the loaded newest record again, if it is not due yet and was never sent. A loaded protected update
    /// then remains the current state until that time.
    package func resumeSchedule(now: Moment) {
        guard let newest, let due = newest.record.notBeforeMilliseconds, due > now.wall,
            recent.isPending(newest.sequence), !hasIntent(for: newest)
        else { return }
        newest.dueAtMilliseconds = due
        if let protected { protected.stands = protected.record.event == .update }
    }

    /// Gives the newest instance its own lane handle (see `KeyHandles`). Call it if the loaded protected record belongs
    /// to an earlier instance.
    package func resumeInstance(keyHandle: UInt64) {
        keyHandles.renew(keyHandle)
        newest?.keyHandle = keyHandle
    }

    /// Restarts the period in which event IDs of the previous instance count as repeats. The time of that instance's
    /// end is unknown, and producers resend events that got no response.
    package func resumeRepetitions(now: Moment) {
        if instance > 1 { formerRepeatsUntil = now.boot + Self.repetitionMilliseconds }
    }

    /// Removes and returns the loaded protected record. Call it only before any subscriber waits for that record.
    package func takeLoadedProtected() -> StoredEvent? { protected.take() }

    /// Whether the loaded protected record should still be sent.
    ///
    /// An older state must not follow a newer one, and is useless without its alert, so an update is kept only if
    /// neither record can have been sent, or if it is the standing state. An end is useful even without its alert. On a
    /// channel it is sent again unless a newer record may have been sent. The tokens of its own instance always get it.
    package var needsLoadedProtected: Bool {
        guard let protected, let newest else { return false }
        if protected.stands { return true }
        let isOpen = !isLoadedSettled(protected)
        if protected.isEnd, isApart(protected) {
            return isOpen || subscribers.hasTokensBehind(protected.record.instance)
        }
        return isOpen && protected.sequence < newest.sequence
            && (protected.isEnd ? intended <= protected.originalSequence : !hasIntent(for: protected))
    }

    /// The loaded protected event, if its alert may have been sent and it has no outcome.
    package var loadedProtectedAlert: StoredEvent? {
        guard let protected, protected.record.layout.hasAlert, !protected.isStart, hasIntent(for: protected) else {
            return nil
        }
        return isLoadedSettled(protected) ? nil : protected
    }

    /// Whether a loaded record is settled.
    ///
    /// If `recent` no longer has its outcome, the newest or standing record counts as settled. Any other protected
    /// record counts as unsettled, because settling would have deleted its row.
    private func isLoadedSettled(_ event: StoredEvent) -> Bool {
        recent.outcome(ofSequence: event.sequence)?.isFinal ?? (event === newest || event.stands)
    }

    /// Adds the loaded records without an outcome to `unsettled`. Other events in `recent` that have no outcome become
    /// `unknown`, since they may have been sent. Returns whether any became `unknown`.
    package func resumeEvents() -> Bool {
        for case let event? in [protected, newest] where !event.isPushToStart {
            if isLoadedSettled(event) {
                event.isSettled = true
                event.release = 0
                event.isSettledExpired = recent.outcome(ofSequence: event.sequence) == .expired
            } else {
                // If the intent row covers the record, a former owner may have sent it.
                event.mayHaveArrived = hasIntent(for: event)
                let isStillToCome = event.dueAtMilliseconds > .distantPast
                event.mayHaveLeftUnnoted = event === newest && !event.needsIntent && !isStillToCome
                unsettled.append(event)
            }
        }
        let lost = recent.entries.filter { entry in
            !entry.outcome.isFinal && !unsettled.contains { $0.sequence == entry.sequence }
        }
        for entry in lost { recent.settle(entry.sequence, .unknown) }
        return !lost.isEmpty
    }

    /// Initializes each subscriber's progress after a load, and returns how many tokens are behind.
    ///
    /// Subscribers are assumed to have every settled record, except for tokens whose rows say that they are behind.
    /// With `sendsAgain`, all subscribers are assumed to lack the records.
    package func resumeSubscribers(sendsAgain: Bool, now: Moment) -> Int {
        var behind = 0
        for subscriber in subscribers.all {
            catchUp(subscriber, hasSettled: !sendsAgain && !subscriber.isBehind)
            markPending(subscriber, now: now)
            guard subscriber.isBehind else { continue }
            if [protected, newest].contains(where: { $0.map(subscriber.follows) ?? false }) {
                behind += 1
            } else {
                subscribers.setBehind(subscriber, false)
            }
        }
        return behind
    }
}

/// Decides what a key saves for its next owner during a handoff (see `EventHandoff`).
extension KeyState {
    /// The effect that recalls this key's offers from a subscriber's lane; nil if the lane has none.
    package func recall(from subscriber: Subscriber) -> OwnerEffect? {
        subscriber.underWay.map {
            .offer(PushItem(recalling: $0.keyHandle, upTo: offerCount), [subscriber.destination])
        }
    }

    /// Whether the report says that a response was lost, and a handoff's recall has stopped the lane from retrying. The
    /// event must then stay unsettled, so that it is sent again.
    package func isReplayRecalled(_ report: LaneReport, from subscriber: Subscriber?, now: Moment) -> Bool {
        guard report.outcome == .unknown, let subscriber, subscriber.awaits(report.offer),
            let event = subscriber.underWay
        else { return false }
        return event.isRecalled && isWanted(event, by: subscriber, now: now)
    }

    /// Whether an alert or important event (`StoredEvent.isFragile`) is still being delivered, and its release cannot
    /// be undone for the next owner (see `recordToPutBack`).
    package var isSendingFragile: Bool {
        unsettled.contains { $0.isFragile && $0.tally.outstanding > 0 && $0 !== recordToPutBack }
    }

    /// The alert or important event whose release a handoff can undo, so that the next owner sends it in full; nil if
    /// there is none. Its only subscriber's lane has deferred it, it has reached no device, and no later event has an
    /// intent row.
    package var recordToPutBack: StoredEvent? {
        unsettled.first { event in
            let isKept: Bool = event === newest || event === protected
            let hasLaterIntent: Bool = intended > event.originalSequence
            let mayHaveReachedDevice: Bool =
                event.tally.accepted != 0 || event.tally.unknown != 0 || event.mayHaveArrived
            guard isKept, !hasLaterIntent, event.tally.outstanding > 0, !mayHaveReachedDevice else { return false }
            return isPutOffForOnlySubscriber(event)
        }
    }

    /// Whether an alert or important event has a single subscriber, whose lane has deferred it or an older event ahead
    /// of it.
    ///
    /// An event with several subscribers does not qualify, because a recall would delay those that APNs does accept.
    private func isPutOffForOnlySubscriber(_ event: StoredEvent) -> Bool {
        guard event.isFragile, event.tally.offered == 1, !event.wentToOthers, !event.isPassedOn,
            event.isRecalled || unsettled.contains(where: { $0.isDeferred && $0.keyHandle == event.keyHandle })
        else { return false }
        let audience = audience(of: event)
        return audience.count == 1 && event.counts(audience[0]) && audience[0].isNew(to: event)
    }

    package func takeBackRelease(of event: StoredEvent, now: Moment) {
        event.release = nil
        event.tally = Tally()
        event.isStored = event === protected
        intended = min(intended, event.originalSequence - 1)
        takePendingSubscribers(nil, now: now)
    }

    /// The records that were recalled for the next owner to send with their alerts, the older one first.
    package var passedOnAlerts: [StoredEvent] { [protected, newest].compactMap { $0?.isPassedOn == true ? $0 : nil } }

    /// Whether the newest record is an important alert that was passed on to the next owner.
    ///
    /// A later event would invalidate the tokens' `UnalertedRow`s, so it has to wait for the next owner.
    package var isLeavingWithAlert: Bool { newest.map { $0.isPassedOn && $0.isImportant } ?? false }

    /// Whether a handoff has left an alert for the next owner to send that is newer than the event `originalSequence`.
    package func hasPassedOn(after originalSequence: UInt64) -> Bool {
        newest.map { $0.isPassedOn && $0.originalSequence > originalSequence } == true
            || protected.map { $0.isPassedOn && $0.originalSequence > originalSequence } == true
    }

    /// Whether a handoff can leave an event's alert for the next owner to send to the tokens that have not had it.
    ///
    /// It must be for tokens and have an intent, and be either the newest record or a protected one that holds back the
    /// newest.
    package func mayPassOn(_ event: StoredEvent) -> Bool {
        let isAlertForTokens: Bool = !isChannel && event.record.layout.hasAlert && !event.isStart
        guard isAlertForTokens, hasIntent(for: event) else { return false }
        var holdsBackNewest: Bool { event === protected && holdsBack(event) && !event.stands }
        return event === newest || holdsBackNewest
    }

    /// The unsettled alerts that a handoff can leave for the next owner to send (`mayPassOn`), the older one first.
    package var unfinishedAlerts: [StoredEvent] { unsettled.filter(mayPassOn) }

    /// Releases `older`, the protected event that was loaded from storage, only to the tokens in `unalerted`. Any other
    /// token may already show a newer state. Tokens that register from now on skip it.
    package func releaseLoaded(_ older: StoredEvent, onlyTo unalerted: [Subscriber], now: Moment) {
        for subscriber in audience(of: older) { subscriber.settledThrough = older.originalSequence }
        for subscriber in unalerted { subscriber.settledThrough = 0 }
        release(older, now: now)
        for subscriber in audience(of: older) { catchUp(subscriber, hasSettled: false) }
    }
}
