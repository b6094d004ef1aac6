package import CarillonActivityTypes
package import CarillonKeys
import CarillonPrimitives

/// The operations on cards that are needed to split an activity and to sum its parts.
extension CardLayer {
    /// How many devices have a start record, and how many starts the instance keeps.
    package func size(of keyState: KeyState) -> (devices: Int, starts: Int) {
        records[keyState].map { ($0.ledger.count, $0.requests.count) } ?? (0, 0)
    }

    /// Returns and clears the list of activities that have just sent starts, and have enough devices to be split.
    package func takeGrown() -> [KeyState] { reconciler.takeGrown() }

    /// The instance's starts, as changes to send to a new partition. Those that take no more devices are
    /// retired, so that they start nobody there.
    package func changes(startsOf keyState: KeyState) -> [ActivityChange] {
        (records[keyState]?.requests.all.map(\.value) ?? []).filter { !$0.isCancelled }.map { request in
            var record: EventRecord = request.storedEvent.record
            if request.closure != nil { record.apply(.closed, isSettled: true) }
            return ActivityChange(
                .event, record, targets: request.targets, channelsMax: request.channelsMax,
                startsMax: request.storedEvent.startsMax ?? .max)
        }
    }

    /// The starts that are not due yet, for a partition that lacks them.
    package func repairs(ofScheduledStartsOf keyState: KeyState) -> [ActivityChange] {
        schedules.timetable.requests(of: keyState, atMost: .max).filter(schedules.timetable.isAhead).map {
            ActivityChange(.repair, $0.storedEvent.record, targets: $0.targets, channelsMax: $0.channelsMax)
        }
    }

    /// Up to `count` of the instance's starts, the latest last.
    package func startEvents(of keyState: KeyState, atMost count: Int) -> [StoredEvent] {
        (records[keyState]?.requests.last(count).map(\.value.storedEvent) ?? []).sorted {
            $0.originalSequence < $1.originalSequence
        }
    }

    /// How many devices are at each stage of being started. It scans neither devices nor starts, so it is cheap.
    package func counts(of keyState: KeyState) -> StartFunnel { records[keyState]?.counts ?? StartFunnel() }

    /// A start's outcome and tally in this part of a split activity; nil if the event is not one of the instance's
    /// starts.
    package func result(ofStart event: EventReference, in keyState: KeyState) -> EventResult? {
        request(event, in: keyState).map { EventResult(.active, $0.reportedOutcome, $0.storedEvent.tally) }
    }

    /// Replaces the final outcome of a start by that of all parts together.
    package func correctOutcome(ofStart event: EventReference, in keyState: KeyState, to outcome: EventOutcome) {
        guard let request = request(event, in: keyState), request.outcome.isFinal, request.outcome != outcome,
            !request.isCancelled
        else { return }
        request.outcome = outcome
        records.store(request)
    }

    private func request(_ event: EventReference, in keyState: KeyState) -> StartRequest? {
        records[keyState].flatMap { $0.instance == event.instance ? $0.requests[event.mark] : nil }
    }
}
