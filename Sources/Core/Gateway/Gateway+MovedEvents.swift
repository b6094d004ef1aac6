import CarillonActivityTypes
import CarillonCluster
import CarillonPrimitives
import Wire

/// Gets the final receipts of events whose keys have moved to another owner.
///
/// The former owner reports either the outcome or `moved`. Only the node of the producer's session follows up on
/// `moved`, so no event gets two final receipts.
extension Gateway {
    mutating func follow(_ report: EventReport, for session: Session) {
        if !movedEvents.add(report, session: session.serial, producer: session.user) { counters.receiptsLost += 1 }
    }

    mutating func askAboutMovedEvents(_ core: NodeCore, now: Moment) {
        for (number, event) in movedEvents.takeDue(now: now.boot, wallMilliseconds: now.wall) {
            guard let session = sessions[event.session] else {
                movedEvents.answered(number, isFinal: true)
                counters.receiptsLost += 1
                continue
            }
            let query = StatusQuery(sequence: 1, target: Target(key: event.key), id: event.id)
            carry(.status(query), Call(caller: .movedEvent(number), user: session.userBytes), core, now: now)
        }
    }

    /// Handles the response to a `status` query about a moved event, and sends the event's receipt if the outcome is
    /// final. If the query is refused permanently, the outcome is `unknown`.
    mutating func receiveStatus(_ response: GatewayMessage, ofMoved number: UInt64) {
        var said: (outcome: Outcome, reason: String, counts: EventReport.Counts) =
            switch response {
            case .outcome(_, let report): (report.outcome, report.reason, report.counts)
            case .nack(let nack) where nack.retryMilliseconds == nil: (.unknown, EventReport.movedReason, .init())
            default: (.accepted, "", .init())
            }
        guard let event = movedEvents.answered(number, isFinal: said.outcome.isFinal) else { return }
        guard said.outcome.isFinal, let session = sessions[event.session] else { return counters.receiptsLost += 1 }
        // The former owner's push may have arrived, so turn the new owner's "not sent" outcomes into `unknown`. A
        // refusal or a channel's failure stays `failed`, as with a single owner, because operators need the reason.
        let isRefused =
            event.key.kind == .channel || said.counts.failed > 0
            || EventOutcome.failed(reason: said.reason).blamesSettings
        let deniesArrival = said.outcome == .failed ? !isRefused : [.expired, .superseded].contains(said.outcome)
        if event.mayHaveArrived, deniesArrival { said = (.unknown, EventReport.movedReason, .init()) }
        var report = EventReport(
            key: event.key, id: event.id, outcome: said.outcome, reason: said.reason,
            atMilliseconds: event.askedAtMilliseconds.milliseconds, counts: said.counts)
        if case .outcome(_, let status) = response { report.isDemoted = status.isDemoted }
        effects.append(.receipt(.message(.receipt(report)), to: session.connection))
    }
}
