internal import CarillonAPI
internal import LiveActivity
internal import Loops

/// Serves health probes and metrics. Requests go through the core, so a response proves that its loop is running.
///
/// Threads: the web loop's.
final class ProbeSite: HTTPHandler {
    /// How long the core may take to respond, in milliseconds.
    private static let timeoutMilliseconds: Int64 = 4_000
    /// How long a status document is cached. Building one takes the core milliseconds.
    private static let freshMilliseconds: Int64 = 1_000

    private struct Question {
        let probe: Probe
        let exchange: HTTPExchange
        let askedAt: Int64
    }

    private let node: ListenerNode
    private let phoneThread: Int?
    private var questions: [Int64: [Question]] = [:]
    private var lastNumber: Int64 = 0
    /// The number of the outstanding `ListenerRequest.status`, which concurrent probes share. Nil if there is none.
    private var statusNumber: Int64?
    /// The same for `ListenerRequest.pulse`, so that probes without credentials cannot fill the core's queue.
    private var pulseNumber: Int64?
    private var status: (document: JSONValue, at: Int64)?

    /// Whether the node is stopping, which makes `/ready` fail although the core still serves requests.
    var isStopping: Bool = false

    init(_ node: ListenerNode, phoneThread: Int? = nil) {
        self.node = node
        self.phoneThread = phoneThread
    }

    func begin(_ exchange: HTTPExchange) -> HTTPOpening {
        guard Probe(target: exchange.request.target) != nil else {
            return .refuse(Probe.unknown)
        }
        return .read(bytesMax: 0)
    }

    func handle(_ exchange: HTTPExchange) -> HTTPResponse? {
        guard let probe = Probe(target: exchange.request.target) else { return Probe.unknown }
        let now = Clock.bootMilliseconds()
        let question = Question(probe: probe, exchange: exchange, askedAt: now)
        guard probe.needsStatus else {
            if let pulseNumber {
                questions[pulseNumber, default: []].append(question)
                return nil
            }
            lastNumber += 1
            let ofPhones: ListenerRequest? = phoneThread.map { .phonePulse(number: lastNumber, thread: $0) }
            guard node.asked.post(ofPhones ?? .pulse(number: lastNumber)) else { return Self.silence }
            pulseNumber = lastNumber
            questions[lastNumber] = [question]
            return nil
        }
        if let status, now - status.at < Self.freshMilliseconds { return response(probe, status.document) }
        if let statusNumber {
            questions[statusNumber, default: []].append(question)
            return nil
        }
        lastNumber += 1
        guard node.asked.post(.status(number: lastNumber)) else { return Self.silence }
        statusNumber = lastNumber
        questions[lastNumber] = [question]
        return nil
    }

    func end(_ exchange: HTTPExchange) {}

    private static let silence = Probe.response(false, "the core loop is not responding")

    private func response(_ probe: Probe, _ document: JSONValue) -> HTTPResponse {
        probe == .health
            ? Probe.health(document)
            : HTTPResponse(
                200, Array(node.metrics(document).utf8), contentType: "text/plain; version=0.0.4; charset=utf-8")
    }

    /// Responds to the liveness or readiness probe that waited for the core's `ListenerResponse.pulse` with this
    /// `number`.
    func handle(_ number: Int64, isReady: Bool, isLive: Bool) {
        if pulseNumber == number { pulseNumber = nil }
        for question in questions.removeValue(forKey: number) ?? [] {
            let isWell = question.probe == .live ? isLive : isReady && !isStopping
            let condition =
                question.probe == .live ? "an APNs loop is stalled" : "the node is joining, stopping or excluded"
            question.exchange.respond(Probe.response(isWell, isWell ? "yes" : condition))
        }
    }

    /// Caches the core's status document, and responds to the probes that waited for it.
    func handle(_ number: Int64, _ bytes: [UInt8]) {
        if statusNumber == number { statusNumber = nil }
        // If the document cannot be parsed, the probes keep waiting until `check` times them out.
        guard let document = try? JSONValue(parsing: bytes.span, limits: .nodeReport) else { return }
        let waiting = questions.removeValue(forKey: number) ?? []
        status = (document, Clock.bootMilliseconds())
        for question in waiting { question.exchange.respond(response(question.probe, document)) }
    }

    /// Fails the probes that the core has not answered in time.
    func check(now: Int64) {
        let late = questions.filter { $0.value.contains { now - $0.askedAt > Self.timeoutMilliseconds } }
        for (number, waiting) in late {
            questions[number] = nil
            if statusNumber == number { statusNumber = nil }
            if pulseNumber == number { pulseNumber = nil }
            for question in waiting { question.exchange.respond(Self.silence) }
        }
        // Release the stale document, because it is large.
        if let status, now - status.at > Self.freshMilliseconds { self.status = nil }
    }
}
