internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonDelivery
internal import CarillonGateway
import CarillonOwner
import CarillonPrimitives
internal import CarillonTelemetry
import CarillonTransfer
internal import Loops
internal import Wire

/// Records what happens to events in this node's in-memory histories, which back event traces and the console's lists
/// of recent events and its charts.
final class EventHistory {
    private let core: NodeCore
    private let apns: ProviderService
    private(set) var trace = EventTrace()
    private(set) var eventLog: EventLog = EventLog()
    private(set) var traffic: TrafficHistory = TrafficHistory()
    private(set) var sentStates = SentStates()
    private(set) var responseNanoseconds = LatencyHistogram()

    init(core: NodeCore, apns: ProviderService) {
        self.core = core
        self.apns = apns
    }

    func note(_ eventID: [UInt8], _ key: Key, _ step: EventStep, now: Moment) {
        trace.note(eventID, key, step, at: now.wallMilliseconds)
    }

    func note(_ ack: Acknowledgement, now: Moment) { trace.note(ack, at: now.wallMilliseconds) }

    func note(_ reports: [LaneReport]) {
        var last: (ticket: UInt64, sequence: UInt64) = (0, 0)
        for index in reports.indices where reports[index].isAccepted {
            guard last != (reports[index].ticket, reports[index].sequence) else { continue }
            last = (reports[index].ticket, reports[index].sequence)
            sentStates.taken(ticket: last.ticket, sequence: last.sequence)
        }
    }

    /// Records how long a request that was just answered took. `nanoseconds` is its arrival on the monotonic clock.
    func noteServed(since nanoseconds: Int64) { responseNanoseconds.record(Clock.monotonicNanoseconds() - nanoseconds) }

    func note(_ id: TraceID, _ stage: TraceStage, now: Moment) {
        if case .accepted(let record, let ticket) = stage {
            eventLog.add(record, id: id, ticket: ticket, at: now.wallMilliseconds)
        } else {
            trace.note(id, stage, at: now.wallMilliseconds)
        }
    }

    func noteOffer(_ item: PushItem, now: Moment) {
        if !item.isRecall { sentStates.offered(item, atMilliseconds: now.wallMilliseconds) }
        guard item.traceMark != 0, let id = core.owner.inspector.traceID(eventMark: item.traceMark, ticket: item.ticket)
        else {
            return
        }
        trace.note(
            id, .dispatch, at: now.wallMilliseconds,
            .dispatched(ticket: item.ticket, sequence: item.sequence, provider: item.envelope == nil ? .apns : .fcm))
    }

    func sampleTraffic(now: Moment) {
        traffic.sample(at: now.wallMilliseconds, lag: { core.ageOfNewestUnsent(now: now) }, totals: { trafficTotals() })
    }

    private func trafficTotals() -> TrafficHistory.Totals {
        var totals = TrafficHistory.Totals(events: core.owner.counters.accepted)
        let statistics = apns.statistics()
        for app in statistics.apps + statistics.android.values.map(\.sending) {
            totals.pushes += app.accepted
            totals.errors += app.responsesLost + UInt64(app.failedConnects)
            for refusal in app.refused { totals.errors += refusal.count }
        }
        return totals
    }

    func traceDocument(of id: EventID, nodeName: String) -> [UInt8] {
        TraceDocument(
            trace.notesByKey(of: id.bytes), responses: { apns.responses(tickets: $0) },
            key: { core.owner.inspector.key(ofTicket: $0) }
        ).bytes(node: nodeName)
    }
}
