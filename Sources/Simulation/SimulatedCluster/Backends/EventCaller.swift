internal import Codes
internal import LiveActivity
internal import Wire

/// A backend that publishes an activity's data as events, one at a time, and keeps the instance from each start's ack.
final class EventCaller: BackendCaller {
    /// How often it repeats an unchanged state, where activities end when they are idle.
    private static let keepAliveMilliseconds: Int64 = 3_000

    private(set) var openedRun: Int = 0
    private(set) var acknowledgedNumber: Int?
    private(set) var problem: String?
    /// The instance that is running; nil after an end or a removal.
    private(set) var instance: UInt32?
    /// The instance that each start has begun, by the number in its attributes.
    private(set) var instancesByStart: [Int: UInt32] = [:]
    /// Counts the events. It is their ID, their revision and the number in their alert.
    private var count: Int = 0
    private var isBusy: Bool = false
    private var sentAt: Int64 = 0
    private let context: CallerContext

    init(_ context: CallerContext) { self.context = context }

    private var expectsIdleEnds: Bool { context.use.drawn.contains(.idleEnds) }

    func step(_ feed: Feed, _ dice: inout Dice) {
        guard !isBusy, let latest = feed.readings.last else { return }
        let isNew: Bool = latest.number > acknowledgedNumber ?? -1
        if latest.isEnd {
            if instance != nil { publish(.end, latest, alerts: latest.alertID != nil) }
        } else if instance == nil || latest.run > openedRun {
            publish(context.style.cards == .startedByApp ? .update : .start, latest, alerts: true, opens: true)
        } else if isNew || expectsIdleEnds && context.requests.now >= sentAt + Self.keepAliveMilliseconds {
            publish(.update, latest, alerts: isNew && latest.alertID != nil)
        }
    }

    func sendTooHighRevision(_ feed: Feed) {
        guard instance != nil, let latest = feed.readings.last(where: { $0.number == acknowledgedNumber }),
            var request = request(.update, latest, alerts: false, opens: false)
        else { return }
        request.revision = CallerContext.tooHighRevision
        context.requests.send(expecting: [.ended]) { sequence in
            request.sequence = sequence
            return .publish(request)
        }
    }

    func restart(keepsCards: Bool) {
        if !keepsCards { instance = nil }
        // Only a fault that a loss of data has excused can still be here.
        problem = nil
    }

    private func publish(_ kind: EventKind, _ reading: Feed.Reading, alerts: Bool, opens: Bool = false) {
        guard var request = request(kind, reading, alerts: alerts, opens: opens) else { return }
        let number: Int = count
        isBusy = true
        sentAt = context.requests.now
        if alerts { context.alerts.recordSending(of: 2 * number, in: reading, now: sentAt) }
        context.requests.send(expecting: [.ended]) { sequence in
            request.sequence = sequence
            return .publish(request)
        } completion: { [unowned self] response in
            isBusy = false
            guard case .ack(let ack) = response else {
                instance = nil
                if !context.interruptions.mayHaveIdled {
                    problem = problem ?? "refuses event \(number) as ended without cause"
                }
                return
            }
            context.recordAck(ofCallSentAt: sentAt)
            context.alerts.recordAck(of: 2 * number, in: reading, opensRun: opens, now: context.requests.now)
            if kind == .start { instancesByStart[number] = ack.instance }
            instance = kind == .end ? nil : ack.instance
            openedRun = reading.run
            if !Self.isBare(kind, number: number) { acknowledgedNumber = reading.number }
        }
    }

    private func request(_ kind: EventKind, _ reading: Feed.Reading, alerts: Bool, opens: Bool) -> Publish? {
        count += 1
        guard let target = context.target(instance: opens ? nil : instance), let id = EventID("e\(count)") else {
            return nil
        }
        var request = Publish(
            target: target, id: id, payload: payload(kind, reading, alert: alerts ? 2 * count : nil), event: kind,
            priority: context.style.isUrgent ? 10 : nil, revision: Int64(count), begin: opens && kind == .update,
            audience: kind == .start ? context.audience(at: reading) : nil)
        request.replace = kind == .start
        if context.style.hasTimeline, kind != .end {
            // Every event replaces the timeline, so no entry can bring an older state back.
            request.timeline = reading.entries.filter { $0.at > context.requests.now }.prefix(1).map {
                TimelineEntry(
                    atMilliseconds: SimulatedClock.start + $0.at,
                    payload: payload(.update, reading, alert: 2 * count + 1))
            }
        }
        return request
    }

    /// Every other end leaves its state to the cluster.
    private static func isBare(_ kind: EventKind, number: Int) -> Bool { kind == .end && number % 2 == 0 }

    private func payload(_ kind: EventKind, _ reading: Feed.Reading, alert: Int?) -> [UInt8] {
        var fields: String = #""event":"\#(kind.name)""#
        if !Self.isBare(kind, number: count) { fields += #","content-state":\#(context.state(reading.number))"# }
        if let alert { fields += #","alert":{"title":"at \#(reading.number)","body":"\#(alert)"}"# }
        if kind == .start { fields += #","attributes-type":"Score","attributes":{"start":\#(count)}"# }
        return Array(#"{"aps":{\#(fields)}}"#.utf8)
    }
}
