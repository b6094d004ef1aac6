internal import Codes
internal import LiveActivity
internal import Wire

/// Two replicas of a backend that poll an activity's data, and call `put` and `end`.
final class PutCaller: BackendCaller {
    private(set) var ledger = CallLedger()
    private(set) var problem: String?
    private var replicas: [PollingReplica] = []
    private var feed: Feed?
    private let context: CallerContext

    init(_ context: CallerContext) {
        self.context = context
        restart(keepsCards: true)
    }

    var openedRun: Int { ledger.run }
    var acknowledgedNumber: Int? { ledger.newestNumber }

    func step(_ feed: Feed, _ dice: inout Dice) {
        guard let latest = feed.readings.last else { return }
        self.feed = feed
        for replica in replicas.indices {
            for call in replicas[replica].step(latest: latest, now: context.requests.now, &dice) {
                // A reset forgets the ended runs, so the first call of one that comes after its successor looks like a
                // new run (Docs/Reference/Rules.md).
                let looksNew: Bool = call.reading.run < latest.run && !ledger.knownRuns.contains(call.reading.run)
                if looksNew, !call.reading.isEnd {
                    replicas[replica].complete(call)
                } else {
                    send(call, from: replica)
                }
            }
        }
    }

    func sendTooHighRevision(_ feed: Feed) {
        guard let latest = feed.readings.last, !latest.isEnd,
            var request = request(for: PollingReplica.Call(reading: latest, revision: CallerContext.tooHighRevision))
        else { return }
        recordAlerts(in: latest)
        context.requests.send(expecting: [.ended, .channelInUse]) { sequence in
            request.sequence = sequence
            return .publish(request)
        }
    }

    func restart(keepsCards: Bool) {
        let replica = PollingReplica(
            revisesEveryPoll: context.style.revisesEveryPoll, isEager: context.use.drawn.contains(.shortJobs))
        replicas = [replica, replica]
        ledger.restart()
        // Only a fault that a loss of data has excused can still be here.
        problem = nil
    }

    func removeUnproven() -> Int? { ledger.removeUnproven() }

    private func send(_ call: PollingReplica.Call, from replica: Int) {
        guard var request = request(for: call) else { return problem = problem ?? "has a call that cannot be read" }
        var floor: Int64 = .min
        let sentAt: Int64 = context.requests.now
        ledger.recordSending(call)
        recordAlerts(in: call.reading)
        var refusals: [Code] = call.reading.isEnd ? [] : [.ended, .superseded]
        if context.uses(.namedChannels, at: call.reading), !call.reading.isEnd { refusals.append(.channelInUse) }
        context.requests.send(expecting: refusals) { [unowned self] sequence in
            request.sequence = sequence
            floor = ledger.revision
            return .publish(request)
        } completion: { [unowned self] response in
            replicas[replica].complete(call)
            if case .ack(let ack) = response {
                context.recordAck(ofCallSentAt: sentAt)
                for option in [Feature.startTimes, .minIntervals] where context.uses(option, at: call.reading) {
                    context.use.record(option)
                }
                recordAlert(of: call.reading, acknowledgedAs: ack.put?.result)
            }
            let found: String? =
                switch response {
                case .ack(let ack): ledger.problem(with: ack, for: call, floor: floor, context.interruptions)
                case .nack(let nack) where nack.known == .channelInUse: nil
                case .nack(let nack):
                    ledger.problem(with: nack, for: call, isRunOver: feed?.isOver(call.reading.run) == true)
                default: "has a response that is neither an ack nor a refusal"
                }
            problem = problem ?? found
        }
    }

    private func recordAlerts(in reading: Feed.Reading) {
        let planned: [Int] = context.style.hasTimeline ? reading.entries.map(\.alertID) : []
        for id in planned + [reading.alertID].compactMap(\.self) {
            let number: Int = Feed.alertNumber(id, run: reading.run)
            context.alerts.recordSending(of: number, in: reading, now: context.requests.now)
        }
    }

    private func recordAlert(of reading: Feed.Reading, acknowledgedAs result: PutReport.Result?) {
        // An end that changes nothing may have come after another's.
        guard let id = reading.alertID, !reading.isEnd || result == .ended else { return }
        context.alerts.recordAck(
            of: Feed.alertNumber(id, run: reading.run), in: reading, opensRun: result == .opened,
            now: context.requests.now)
    }

    // MARK: The body of a call

    private func request(for call: PollingReplica.Call) -> Publish? {
        let reading: Feed.Reading = call.reading
        var fields: [String] = [#""state":\#(context.state(reading.number))"#, #""revision":\#(call.revision)"#]
        if context.style.namesRuns { fields.append(#""run":"\#(BackendStyle.run(reading.run))""#) }
        if let id = reading.alertID { fields.append(alert(id, in: reading)) }
        if !reading.isEnd { fields += runningFields(of: reading) }
        let body: [UInt8] = Array("{\(fields.joined(separator: ","))}".utf8)
        return context.target().flatMap { try? PutBody.decode(body, as: reading.isEnd ? .end : .update, for: $0) }
    }

    private func runningFields(of reading: Feed.Reading) -> [String] {
        var fields: [String] = context.style.turnsStale ? [#""stale_after_s":\#(BackendStyle.staleSeconds)"#] : []
        if context.style.isUrgent { fields.append(#""priority":10"#) }
        if context.uses(.namedChannels, at: reading) { fields.append(#""channel":"\#(SharedChannel.name)""#) }
        if context.uses(.minIntervals, at: reading) {
            fields.append(#""min_interval_s":\#(BackendStyle.minIntervalSeconds)"#)
        }
        if context.uses(.startTimes, at: reading) {
            fields.append(#""start_at_ms":\#(SimulatedClock.start + BackendStyle.startTime(at: reading))"#)
        }
        if context.style.hasTimeline {
            let entries: [String] = reading.entries.map {
                #"{"at_ms":\#(SimulatedClock.start + $0.at),\#(alert($0.alertID, in: reading))}"#
            }
            fields.append(#""timeline":[\#(entries.joined(separator: ","))]"#)
        }
        guard let audience = context.audience(at: reading) else { return fields }
        let (name, list) = audience.topics.isEmpty ? ("users", audience.users) : ("topics", audience.topics)
        let names: String = JSONValue.array(list.map { .string($0) }).line
        return fields + [#""\#(name)":\#(names)"#, #""attributes_type":"Score""#]
    }

    /// The title changes with each reading, so only the ID shows that two alerts are the same.
    private func alert(_ id: Int, in reading: Feed.Reading) -> String {
        let number: Int = Feed.alertNumber(id, run: reading.run)
        let alert = #""alert":{"title":"at \#(reading.number)","body":"\#(number)"},"alert_id":"alert\#(id)""#
        guard context.uses(.notifications, at: reading) else { return alert }
        return alert + #","fallback":true,"notification":\#(CardlessDevice.keys(ofAlert: number))"#
    }
}
