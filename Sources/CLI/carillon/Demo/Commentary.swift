internal import CarillonClient
internal import CarillonTelemetry
internal import Codes
internal import LiveActivity
internal import Loops
internal import Wire

/// Publishes the match to its activity, and tracks the outcome of each event.
///
/// `say` runs on the demo's thread; results arrive on another.
final class Commentary: Sendable {
    /// What is known of the events so far.
    struct Ledger {
        var published = 0
        var acknowledged = 0
        var refused: [String] = []
        /// Refused only because a newer event of the same key was accepted.
        var overtaken = 0
        var ackNanoseconds = LatencyHistogram()
        /// The highest epoch of any ack, and when the first such ack came, in milliseconds since boot.
        var epoch: (number: Int64, since: Int64)?
        /// The last acknowledged ball.
        var lastAcknowledged: Int = 0
        fileprivate var endTag: UInt64 = 0
        fileprivate var sentAt: [UInt64: Int64] = [:]

        /// Whether every event has its result, so that the client retries none.
        var isAnswered: Bool { acknowledged + overtaken + refused.count >= published }
    }

    private let ledger: Lock<Ledger>
    private let client: CarillonProducer
    private let app: String
    let bundleID: String
    let activity: Target
    private static let name = "match/ipl-2024-final"
    static let topics: [String] = ["team.srh", "team.kkr"]

    /// Every third fan follows both teams.
    static func topics(ofFan index: Int) -> [String] { index % 3 == 2 ? topics : [topics[index % 3]] }

    init(_ cluster: DemoCluster) throws(Fault) {
        guard let activity = Target(app: cluster.app, kind: .activity, name: Self.name) else {
            throw Fault(.internalTrouble)
        }
        self.activity = activity
        app = cluster.app
        bundleID = cluster.bundleID
        let ledger = Lock(Ledger())
        self.ledger = ledger
        var settings = try cluster.producer()
        // Long enough to outlast several failovers on a busy machine: the client retries each request until then.
        settings.answerMilliseconds = 120_000
        settings.connectMilliseconds = 1000
        client = try CarillonProducer(settings) { results in
            let now = Clock.monotonicNanoseconds()
            ledger.withLock { for result in results { $0.record(result, now) } }
        }
    }

    /// What is known so far.
    var state: Ledger { ledger.withLock { $0 } }

    /// How long ago a ball was published; 0 if it has not been.
    func ageMilliseconds(ofBall ball: Int) -> Int64 {
        guard let sent = ledger.withLock({ $0.sentAt[UInt64(ball)] }) else { return 0 }
        return (Clock.monotonicNanoseconds() - sent) / 1_000_000
    }

    // MARK: The control plane

    /// Registers devices with their topics and push-to-start tokens.
    func register(_ devices: [DeviceRegistration]) throws(Fault) {
        try RegistrationBatches.send(devices, clock: Clock.bootMilliseconds) {
            (batch: [DeviceRegistration]) throws(Fault) in
            let result = try Waiting.value { [self] () async throws(Refusal) in
                try await client.register(devices: batch, app: app)
            }
            if let failure = result.errors.first { throw failure.fault }
        }
    }

    /// Registers update tokens of the activity.
    func register(_ tokens: [TokenRegistration]) throws(Fault) {
        try RegistrationBatches.send(tokens, clock: Clock.bootMilliseconds) {
            (batch: [TokenRegistration]) throws(Fault) in
            let result = try Waiting.value { [self] () async throws(Refusal) in
                try await client.register(tokens: batch, activity: activity)
            }
            if let failure = result.errors.first { throw failure.fault }
        }
    }

    /// Starts the match for the followers of both teams.
    func start(_ payload: [UInt8]) throws(Fault) {
        guard let id = EventID("toss") else { throw Fault(.internalTrouble) }
        let start = Publish(target: activity, id: id, payload: payload, audience: Audience(topics: Self.topics))
        _ = try Waiting.value { [self] () async throws(Refusal) in try await client.publish(start) }
    }

    /// The cluster's count of the starts.
    func funnel() throws(Fault) -> FunnelView {
        let report = try Waiting.value { [self] () async throws(Refusal) in try await client.activity(activity) }
        return report.funnel ?? FunnelView()
    }

    /// What the node says of an event; waits up to five seconds for it to be final, because a phone
    /// shows a state before APNs' answer is back.
    func finalOutcome(ball: Int) async throws(Refusal) -> Outcome {
        guard let id = EventID("ball-\(ball)") else { return .unknown }
        let deadline = Clock.bootMilliseconds() + 5000
        while true {
            let outcome = try await client.status(activity, id: id).outcome
            if outcome.isFinal || Clock.bootMilliseconds() > deadline { return outcome }
            try? await Task.sleep(nanoseconds: 50_000_000)
        }
    }

    func close() async { await client.close() }

    // MARK: Events

    /// Announces the ball that ends the match.
    func expectEnd(ball: Int) { ledger.withLock { $0.endTag = UInt64(ball) } }

    /// Publishes one event; false when the client has no room.
    func say(_ payload: [UInt8], ball: Int, important: Bool) -> Bool {
        guard let id = EventID("ball-\(ball)") else { return false }
        let now = Clock.monotonicNanoseconds()
        let event = Publish(
            target: activity, id: id, payload: payload, important: important, priority: 10, revision: Int64(ball))
        ledger.withLock { ledger in
            ledger.sentAt[UInt64(ball)] = now
            ledger.published += 1
        }
        return client.submit([(tag: UInt64(ball), event: event)])
    }
}

extension Commentary.Ledger {
    fileprivate mutating func record(_ result: PublishResult, _ now: Int64) {
        switch result.result {
        case .success(let ack):
            if ack.epoch > epoch?.number ?? .min { epoch = (ack.epoch, Clock.bootMilliseconds()) }
            acknowledged += 1
            if let sent = sentAt[result.tag] { ackNanoseconds.record(now - sent) }
            lastAcknowledged = max(lastAcknowledged, Int(result.tag))
        case .failure(let refusal) where refusal.fault.code == .superseded: overtaken += 1
        // After a failover, the end can overtake the retries of earlier balls.
        case .failure(let refusal) where refusal.fault.code == .ended && result.tag < endTag: overtaken += 1
        case .failure(let refusal): refused.append(refusal.description)
        }
    }
}
