import CarillonActivityTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys

/// Gives published starts their outcomes and receipts.
struct StartOutcomes {
    let events: EventLayer
    let records: StartRecords

    init(events: EventLayer, records: StartRecords) {
        self.events = events
        self.records = records
        events.monitor.failureOfStarts = { records.current(of: $0)?.failureOfAllStarts }
    }

    /// Gives a start its final outcome and receipt, once it has gone through its audience and has no push in flight.
    func conclude(_ request: StartRequest) {
        let event = request.storedEvent
        let keyState = request.keyState
        request.outcome = keyState.allowingForLostResponses(outcome(of: request), of: event)
        records.flush(request.plan)
        records.store(request)
        // Only the start that began the instance is among the key's events, and affects the key's health.
        if keyState.unsettled.contains(where: { $0 === event }) {
            events.settler.conclude(event, of: keyState, request.outcome)
        } else {
            event.settleAddedStart()
            events.settler.announce(request.outcome, of: event, keyState)
        }
        events.monitor.reviewChannels(of: keyState)
    }

    func record(_ report: LaneReport, of request: StartRequest) {
        if case .deferred(let reason) = report.outcome, report.offer.counts {
            events.settler.noteDeferred(request.storedEvent, reason, request.keyState)
        }
        if report.outcome == .accepted {
            request.noteAccepted()
            if request.plan.isCurrent { events.monitor.noteStartAccepted(for: request.keyState) }
        }
        guard report.outcome == .accepted, request.outcome.isFinal, request.outcome != .apnsAccepted else { return }
        // A late device was started after all. The status changes, but there is no second receipt.
        request.outcome = .apnsAccepted
        records.store(request)
        guard request.keyState.correctOutcome(of: request.storedEvent.sequence, .apnsAccepted) else { return }
        events.writer.touchSettlement(request.keyState)
        events.monitor.clearMiss(request.keyState, upTo: request.storedEvent.sequence)
        if request.keyState.newest === request.storedEvent { events.monitor.unmarkTokenless(request.keyState) }
    }

    private func outcome(of request: StartRequest) -> EventOutcome {
        let event = request.storedEvent
        if event.tally.accepted > 0 || request.finding == .apnsAccepted { return .apnsAccepted }
        if event.tally.unknown > 0 || request.finding == .unknown { return .unknown }
        if event.tally.offered > 0 { return event.outcome }
        if let closure = request.closure { return closure }
        if event.foundRunning { return .superseded }
        return request.finding ?? .failed(reason: request.hasTopics ? "no-follower" : StartState.tokenless.name)
    }
}
