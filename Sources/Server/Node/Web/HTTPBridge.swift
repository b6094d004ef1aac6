internal import CarillonAPI
internal import CarillonCluster
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonPipeline
import CarillonPrimitives
internal import CarillonWeb
internal import Codes
internal import Loops
internal import Messaging
internal import Wire

/// The core's side of the HTTP listeners: passes their requests to the gateway, and routes the responses back.
///
/// Invariants:
/// - Each credential has one gateway connection at a time, which is reused while its session lasts.
/// - The number of such a connection has its top bit set, and its route begins with `mark`. Neither can be confused
///   with those of a ZeroMQ connection.
///
/// Threads: the core's.
final class HTTPBridge {
    private let service: WebService
    private let asked: Mailbox<ListenerRequest>
    private let responses: Mailbox<ListenerResponse>
    /// A random prefix that marks the route of a gateway connection as HTTP. A ZeroMQ client chooses its own routing
    /// ID, but cannot guess this prefix.
    private let mark: [UInt8]
    private var batch: [ListenerRequest] = []
    /// The HTTP requests not yet passed to the gateway, queued fairly by caller name. The limit on each caller's
    /// requests in progress bounds the queue.
    private var waiting = FairQueue<String, (message: ProducerMessage, caller: HTTPCaller)>()
    /// Access tokens that expire soon, as last reported by the web loop.
    private var endingTokens: [AccessTokens.End] = []
    /// Why the HTTP API's certificate or key file cannot be loaded; nil if there is no such problem.
    private var identityFault: String?
    /// The validity period of the HTTP API's certificate, in milliseconds since 1970; nil without TLS.
    private var certificateValidity: ClosedRange<Int64>?
    /// One gateway connection per access token, however many HTTP connections use it; keyed by credential.
    private var callers: [String: (connection: Connection, role: Role?)] = [:]
    private var lastConnection: UInt64 = 0
    private var erasureRevision: Int = 0

    init(_ service: WebService) {
        self.service = service
        asked = service.asked
        responses = service.responses
        mark = (0..<16).map { _ in UInt8.random(in: 0...255) }
    }

    var hasRequests: Bool { !waiting.isEmpty }

    /// Empties the mailbox: queues callers' requests, and responds to probes with `probe` and `status`.
    func takeMail(probe: () -> (isReady: Bool, isLive: Bool), status: () -> [UInt8]) {
        asked.take(into: &batch)
        for request in batch {
            switch request {
            case .message(let message, let caller):
                waiting.append((message, caller), from: caller.owner.name, mayWait: caller.isDeferred(message))
            case .pulse(let number):
                let (isReady, isLive) = probe()
                responses.post(.pulse(number: number, isReady: isReady, isLive: isLive))
            case .phonePulse(let number, let thread):
                let (isReady, isLive): (Bool, Bool) = probe()
                service.responses(phoneThread: thread).post(.pulse(number: number, isReady: isReady, isLive: isLive))
            case .endingTokens(let tokens): endingTokens = tokens
            case .identityFault(let fault): identityFault = fault.map { $0.detail }
            case .certificateValidity(let validity): certificateValidity = validity
            case .status(let number): responses.post(.status(number: number, document: status()))
            }
        }
        batch.removeAll(keepingCapacity: true)
    }

    /// Passes the next request to the gateway, where it has the same rights and limits as one over ZeroMQ.
    func receive(_ gateway: inout Gateway, _ core: NodeCore, now: Moment) -> ReadStep {
        guard let (message, caller) = waiting.removeFirst() else { return ReadStep(cost: 0, hasMore: false) }
        let credential: String = caller.credential
        let connection = connection(of: caller, credential) { gateway.hasSession($0) }
        gateway.nanoseconds = Clock.monotonicNanoseconds()
        let principal = Principal(
            user: caller.owner.name, credential: credential, role: Role(rawValue: caller.owner.role),
            address: caller.address)
        if gateway.greet(principal, on: connection, client: "HTTP", sequence: message.sequence, now: now) {
            gateway.receive(
                .success(message), from: connection, core: core,
                since: caller.sinceMilliseconds.map(BootTime.init(milliseconds:)), now: now
            ) {
                principal
            }
        }
        return ReadStep(cost: max(1, message.lineCost), hasMore: hasRequests)
    }

    /// Sends a response to the HTTP caller whose route is `identity`, and returns whether its thread's mailbox had
    /// room. Returns nil, and sends nothing, if `identity` is a ZeroMQ caller's.
    func send(_ response: Response, to identity: [UInt8]) -> Bool? {
        guard identity.count > mark.count, identity.starts(with: mark) else { return nil }
        let thread: UInt8 = identity[mark.count]
        let name = String(decoding: identity[(mark.count + 1)...], as: UTF8.self)
        let mailbox: Mailbox<ListenerResponse> = service.responses(phoneThread: thread == .max ? nil : Int(thread))
        if case .message(.ack(let ack)) = response { return mailbox.post(.ack(ack, to: name)) }
        return mailbox.post(.frames(response.frames, to: name))
    }

    var phoneRefusals: PhoneRefusals? { service.phoneRefusals?.withLock { $0 } }

    /// Forgets the phones' refusals, which name their users, whenever a user has been erased.
    func followErasures(revision: Int) {
        if revision != erasureRevision { service.phoneRefusals?.withLock { $0 = PhoneRefusals() } }
        erasureRevision = revision
    }

    func use(_ keys: PhoneKeys) { service.use(keys) }

    var phoneCredentials: [CallerCredential]? { service.phoneCredentials }

    /// The connection and response counts of the HTTP API and the phone listener, as far as the node has them.
    var readings: [ListenerReading] {
        [("api", service.apiCounts), ("phones", service.phoneCounts)].compactMap { name, counts in
            counts.map { ListenerReading(name: name, counts: $0) }
        }
    }

    func addFacts(to facts: inout NodeFacts, now: Moment) {
        facts.phoneRefusal = service.phoneCounts?.lastTurnedAway.map { ($0.reason, now.boot.milliseconds - $0.at) }
        facts.endingTokens = endingTokens.map { ($0.name, $0.atMilliseconds - now.wall.milliseconds) }
        facts.identityFault = identityFault ?? service.phoneCertificate?.fault.map { "phones: " + $0.detail }
        let validities: [ClosedRange<Int64>] = [certificateValidity, service.phoneCertificate?.validity].compactMap {
            $0
        }
        let firstToExpire: ClosedRange<Int64>? = validities.min { $0.upperBound < $1.upperBound }
        facts.certificate = firstToExpire.map { CertificateAge($0, now: now.wall.milliseconds) }
    }

    /// The gateway connection for a caller. A known one is reused while `hasSession` is true for it.
    private func connection(of caller: HTTPCaller, _ credential: String, _ hasSession: (UInt64) -> Bool) -> Connection {
        let role = Role(rawValue: caller.owner.role)
        if let known = callers[credential], hasSession(known.connection.number) {
            if known.role != role { callers[credential]?.role = role }
            return known.connection
        }
        callers = callers.filter { hasSession($0.value.connection.number) }
        lastConnection += 1
        let thread: UInt8 = caller.phoneThread.map { UInt8($0) } ?? .max
        // The top bit keeps the number distinct from those of ZeroMQ connections.
        let new = Connection(number: 1 << 63 | lastConnection, route: mark + [thread] + Array(caller.owner.name.utf8))
        callers[credential] = (new, role)
        return new
    }

    /// An HTTP caller's last known role. It needs no recheck here, because the token is verified with each request.
    func role(of credential: String) -> Role? { callers[credential]?.role }
}

extension HTTPCaller {
    /// Identifies the caller's token. Two tokens with the same name are different credentials.
    var credential: String { "\(owner.name)#\(owner.mark)" }
}
