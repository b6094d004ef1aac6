import Delivery
import Wire

/// What has become of a name's events, and since when its devices have lacked the newest state.
extension KeySlot {
    /// Starts to track the event that was just accepted. Returns whether the oldest event was dropped to make room:
    /// its reports will not match, and `status` says `unknown`.
    mutating func track(_ event: PublishInput, sequence: UInt64) -> Bool {
        let content = RecentEvents.content(of: event.payload, event.layout)
        recent.append(id: event.eventID, content: content, sequence: sequence, instance: instance)
        let isFull = active.count >= RecentEvents.countMax
        if isFull { _ = settle(at: 0, .unknown) }
        active.append(
            ActiveEvent(
                sequence: sequence, instance: instance, eventID: event.eventID, producer: event.producer,
                origin: event.origin, wantsReceipts: event.wantsReceipts))
        return isFull
    }

    /// Counts the destinations that a record is offered to.
    mutating func countOffers(_ count: Int, of record: Record) {
        guard let index = active.index(of: record.version.sequence) else { return }
        active[index].tally.offered += UInt32(count)
    }

    /// Whether the record's event still waits for its outcome.
    @inline(__always) func isUnsettled(_ record: Record) -> Bool { active.index(of: record.version.sequence) != nil }

    /// Whether the record's event is unsettled and has not been offered to any destination.
    @inline(__always) func isUnoffered(_ record: Record) -> Bool {
        active.index(ofUnoffered: record.version.sequence) != nil
    }

    /// Records the final outcome of an event in `active`, and removes and returns the event.
    mutating func settle(at index: Int, _ outcome: EventOutcome) -> ActiveEvent {
        let event = active.remove(at: index)
        recent.settle(event.sequence, outcome)
        return event
    }

    @inline(__always) func receipt(for event: ActiveEvent, _ outcome: EventOutcome) -> Receipt {
        Receipt(
            producer: event.producer, origin: event.origin,
            key: event.instance == 1 ? key : key.with(instance: event.instance), eventID: event.eventID,
            outcome: outcome, tally: event.tally)
    }

    /// The answer to `status`; nil if the event is not among the recent ones.
    @inline(__always) func status(of eventID: [UInt8]) -> StatusAnswer? {
        guard let known = recent.find(id: eventID) else { return nil }
        let event = active.event(of: known.sequence)
        let isDeferred = event?.isDeferred == true && known.outcome == .accepted
        return StatusAnswer(
            eventID: eventID, key: key.with(instance: known.instance), sequence: known.sequence,
            outcome: isDeferred ? .deferred : known.outcome, tally: event?.tally ?? Tally())
    }

    /// How many destinations have no outcome for the last offered event; all tokens if no event is in flight.
    @inline(__always) var unservedCount: Int {
        if let event = active.last(where: { $0.tally.offered > 0 }) { return Int(event.tally.outstanding) }
        return tokenCount
    }

    // MARK: The unsent mark

    /// Whether the devices have lacked the newest state since exactly this time.
    @inline(__always) func isUnsent(since milliseconds: Int64) -> Bool {
        isUsed && unsentSinceMilliseconds == milliseconds
    }

    /// Records that the devices lack the newest state. Returns false if they have lacked it at least as long already.
    mutating func markUnsent(since milliseconds: Int64) -> Bool {
        if let known = unsentSinceMilliseconds, known <= milliseconds { return false }
        unsentSinceMilliseconds = milliseconds
        return true
    }

    /// What an event's outcome did to the unsent mark.
    enum UnsentChange {
        case unchanged
        case cleared
        /// The mark was cleared for an older event, and is to be set again for the newest.
        case newestIsPending(since: Int64)
    }

    /// Clears the unsent mark if the event that was just settled ends the devices' wait.
    mutating func clearUnsent(after event: ActiveEvent, _ outcome: EventOutcome) -> UnsentChange {
        // APNs does not know the channel, so the devices lack the state until there is a channel again.
        if isChannel, event.tally.gone > 0, event.tally.accepted == 0 { return .unchanged }
        // A superseded event delivered nothing either.
        guard outcome != .superseded, let since = unsentSinceMilliseconds, let newestSequence else { return .unchanged }
        let newestIsPending = newestSequence != event.sequence && recent.isPending(newestSequence)
        // An event whose answer was lost may not have arrived. The outcome of the pending newest event decides.
        if outcome == .unknown, newestIsPending { return .unchanged }
        unsentSinceMilliseconds = nil
        return newestIsPending ? .newestIsPending(since: acceptedHereAt ?? since) : .cleared
    }

    /// Clears the unsent mark once APNs has accepted or finally refused the state that was resent after a channel's
    /// loss.
    mutating func clearUnsent(afterResend report: LaneReport) {
        if report.destination.kind == .channel, report.sequence == newestSequence { unsentSinceMilliseconds = nil }
    }
}
