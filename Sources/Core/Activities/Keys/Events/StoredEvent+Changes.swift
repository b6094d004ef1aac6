package import CarillonActivityTypes
package import CarillonPrimitives
package import LiveActivity
import Wire

/// The changes that other modules make to an event.
extension StoredEvent {
    package func noteAccepted(inBatch number: UInt64) { firstBatch = number }

    package func requireFreshTimestamp() { isTooOld = true }

    package func noteDeferral(_ reason: String) { deferral = reason }

    package func noteSentToOthers() { wentToOthers = true }

    /// Whether `PriorityAllowance` has lowered the event's priority from 10 to 5.
    package var isDemoted: Bool { record.flags.contains(.demoted) }

    /// The priority that the producer asked for.
    package var publishedPriority: UInt8 { isDemoted ? 10 : record.priority }

    package func demote() {
        var fields = record.fields
        fields.priority = 5
        fields.flags.insert(.demoted)
        record.fields = fields
    }

    package var isOfFormerRun: Bool { record.flags.contains(.ofFormerRun) }

    package func markAsOfFormerRun() { record.fields.flags.insert(.ofFormerRun) }

    // MARK: Counts

    package func enterLanes(_ count: Int) { inLanes += UInt32(count) }

    package func leaveLane() { inLanes -= min(1, inLanes) }

    /// Adds `count` destinations that the event's outcome must wait for, beyond those counted when it was released.
    package func addDestinations(_ count: Int) { tally.offered += UInt32(count) }

    package func removeDestination() { tally.offered -= min(1, tally.offered) }

    /// Counts a destination that was unregistered before it received the event.
    package func countRemoved() { tally.gone += 1 }

    package func countFallback() { tally.fallbacks += 1 }

    /// Forgets the destinations of an event that is about to be settled, because no phone was behind any of them.
    package func discardTally() { tally = Tally() }

    // MARK: Starts

    package func noteFoundRunning() { foundRunning = true }

    /// Marks as settled a start that is not in `KeyState.unsettled`, such as one that only added devices to a running
    /// instance.
    package func settleAddedStart() { isSettled = true }

    package func restoreSettled(_ results: Tally) {
        isSettled = true
        tally = results
    }

    /// The JSON of `aps.alert`; nil if there is none.
    package var alert: [UInt8]? { RawObject(RawObject(Array(record.payload))?["aps"] ?? [])?["alert"] }

    /// Gives an unsent start a payload with the alert of `update`, and that alert's age.
    package func adoptAlert(of update: StoredEvent, in payload: StartPayload, options: StartAudience) {
        var fields: EventRecordFields = record.fields
        fields.payload = payload.bytes
        fields.layout = payload.layout
        fields.audience = options.packed
        fields.acceptedAtMilliseconds = update.record.acceptedAtMilliseconds
        record.fields = fields
    }

    /// Whether the start's cards must not get this update's alert: it is older, or the start has adopted it.
    package func precedes(start: StoredEvent) -> Bool {
        if originalSequence < start.originalSequence { return true }
        let lead: Int64 = start.record.acceptedAtMilliseconds - record.acceptedAtMilliseconds
        return record.event == .update && (lead > 0 || lead == 0 && alert == start.alert)
    }

    package func narrowAudience(to audience: StartAudience) { record.fields.audience = audience.packed }

    // MARK: Schedules

    /// Replaces the not-before time, and the payload whose dates are relative to it. The payload must keep its layout.
    package func redate(to time: WallTime, payload: [UInt8]) {
        var fields: EventRecordFields = record.fields
        fields.notBeforeMilliseconds = time
        fields.payload = payload
        record.fields = fields
    }

    /// Reschedules an unsent start to `time`, and shifts its automatic end with it.
    package func reschedule(to time: WallTime, payload: [UInt8]) {
        if let idle = record.idleSeconds { record.fields.lifecycle?.idleEndSeconds = time.secondsRoundedUp + idle }
        redate(to: time, payload: payload)
        dueAtMilliseconds = time
    }

    /// Cancels an unsent start. `time` is stored as the time of its acceptance.
    package func cancel(at time: WallTime) {
        record.fields.acceptedAtMilliseconds = max(time, record.acceptedAtMilliseconds)
        apply(.cancelled)
        dueAtMilliseconds = .distantPast
        mayHaveArrived = false
    }

    // MARK: States

    /// `isSettled` says whether the event has an outcome, which a loaded event does not know yet.
    package func apply(_ event: FutureState.Event, isSettled: Bool = true) { record.apply(event, isSettled: isSettled) }

    /// Whether the event is never sent again, because it is retired, lost or cancelled.
    package var isRetired: Bool { !record.isOpen }
    package var isCancelled: Bool { record.state(isSettled: true) == .cancelled }
    package var isLost: Bool { record.isLost }

    /// Changes the event ID of a start that was lost in a recovery, so that the start which replaces it can use the
    /// original ID.
    package func giveUpID() { record.fields.eventID = Array("carillon-lost-\(originalSequence)".utf8) }

    // MARK: Handoff

    package func markRecalled() { isRecalled = true }

    package func markPassedOn() { isPassedOn = true }

    package func markStored() { isStored = true }
}

extension EventRecordFields.Flags {
    /// The event's priority was lowered from 10 to 5.
    fileprivate static let demoted = Self(rawValue: 128)
}
