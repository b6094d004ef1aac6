internal import CarillonAPI
internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonCluster
import CarillonCoordination
internal import CarillonDelivery
internal import CarillonGateway
import CarillonMembership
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
    /// Nil for a core that runs without its senders, which then has no traffic and no responses.
    private let apns: ProviderService?
    private(set) var trace = EventTrace()
    private(set) var acceptedEvents = AcceptedEvents()
    private(set) var traffic = TrafficHistory()
    private(set) var sentStates = SentStates()
    private(set) var responseNanoseconds = LatencyHistogram()

    init(core: NodeCore, apns: ProviderService?) {
        self.core = core
        self.apns = apns
    }

    func record(_ eventID: [UInt8], _ key: Key, _ step: EventStep, now: Moment) {
        trace.record(eventID, key, step, at: now.wall.milliseconds)
    }

    func record(_ ack: Acknowledgment, now: Moment) { trace.record(ack, at: now.wall.milliseconds) }

    func record(_ reports: [LaneReport]) {
        var last: (keyHandle: UInt64, sequence: UInt64) = (0, 0)
        for index in reports.indices where reports[index].isAccepted {
            guard last != (reports[index].keyHandle, reports[index].sequence) else { continue }
            last = (reports[index].keyHandle, reports[index].sequence)
            sentStates.taken(keyHandle: last.keyHandle, sequence: last.sequence)
        }
    }

    /// Records how long a request that was just answered took. `nanoseconds` is its arrival on the monotonic clock.
    func noteServed(since nanoseconds: Int64) { responseNanoseconds.record(Clock.monotonicNanoseconds() - nanoseconds) }

    func record(_ id: TraceID, _ stage: TraceStage, now: Moment) {
        if case .accepted(let record, let keyHandle) = stage {
            acceptedEvents.add(record, id: id, keyHandle: keyHandle, at: now.wall)
        } else {
            trace.record(id, stage, at: now.wall.milliseconds)
        }
    }

    func noteOffer(_ item: PushItem, now: Moment) {
        if !item.isRecall { sentStates.offered(item, atMilliseconds: now.wall.milliseconds) }
        guard item.traceMark != 0,
            let id = core.owner.inspector.traceID(eventMark: item.traceMark, keyHandle: item.keyHandle)
        else {
            return
        }
        trace.record(
            id, .dispatch, at: now.wall.milliseconds,
            .dispatched(
                keyHandle: item.keyHandle, sequence: item.sequence, provider: item.envelope == nil ? .apns : .fcm))
    }

    func sampleTraffic(now: Moment) {
        traffic.sample(
            at: now.wall.milliseconds, lag: { core.ageOfNewestUnsent(now: now) }, totals: { trafficTotals() })
    }

    private func trafficTotals() -> TrafficHistory.Totals {
        var totals = TrafficHistory.Totals(events: core.owner.counters.accepted)
        totals.acks = Dictionary(responseNanoseconds.counts.map { ($0.upTo, $0.times) }, uniquingKeysWith: +)
        if core.state.appPauses.contains(where: \.isPaused) { totals.marks.append(.pause) }
        if core.state.members.contains(where: { !$1.isRemoved && core.member($0)?.state != .alive }) {
            totals.marks.append(.nodeDown)
        }
        guard let statistics = apns?.statistics() else { return totals }
        for app in statistics.apps + statistics.android.values.map(\.sending) {
            totals.pushes += app.accepted
            totals.errors += app.responsesLost + UInt64(app.failedConnects)
            for refusal in app.refused { totals.errors += refusal.count }
            for (upTo, times) in app.latencyNanosecondCounts { totals.responses[upTo, default: 0] += times }
            if app.problem != nil { totals.marks.append(.outage) }
        }
        return totals
    }

    func traceDocument(of id: EventID, nodeName: String) -> [UInt8] {
        TraceDocument(
            trace.notesByKey(of: id.bytes), responses: { apns?.responses(keyHandles: $0) ?? [] },
            key: { core.owner.inspector.key(ofKeyHandle: $0) }
        ).bytes(node: nodeName)
    }
}
