import CarillonAPI
import Codes
import Loops
import Wire

/// Serves phones: checks their JWTs and limits, and passes their requests to the core as one caller.
///
/// Threads: one of the phone listener's, each of which has its own site.
final class PhoneSite: HTTPHandler {
    private struct Pending {
        let exchange: HTTPExchange
        var chain: PhoneChain
        let phone: PhoneClaims
        var deadline: Int64
        var submittedAt: Int64 = 0
    }

    /// How many gateway sessions the phone threads share out for each kind of request, with at least two for each
    /// thread. Several are needed because a session allows only 256 outstanding requests.
    private static let sessions: Int = 8
    /// How long the requests in `then` may delay the response to the first one.
    private static let followersMilliseconds: Int64 = 5_000

    let intake: PhoneIntake
    private let node: ListenerNode
    /// The index of the phone listener's thread that runs this site.
    private let thread: Int
    /// The caller identities that this thread's requests use in turn. Each gets its own gateway session, and
    /// requests that may wait cannot fill the sessions of urgent ones.
    private let owners: [(urgent: AccessTokens.Owner, deferrable: AccessTokens.Owner)]
    private var pending: [Int64: Pending] = [:]
    private var lastNumber: Int64 = 0

    init(_ node: ListenerNode, _ intake: PhoneIntake, thread: Int) {
        self.node = node
        self.intake = intake
        self.thread = thread
        func owner(_ number: Int) -> AccessTokens.Owner {
            AccessTokens.Owner(name: ProducerProtocol.phoneCaller, role: "producer", mark: "\(thread).\(number)")
        }
        owners = (0..<max(2, Self.sessions / intake.threads)).map { (owner(2 * $0), owner(2 * $0 + 1)) }
    }

    /// Accepts every request's body, up to the size limit. The JWT is checked only in `handle`, so that a slow body
    /// cannot outlast the JWT's expiry or its key.
    func begin(_ exchange: HTTPExchange) -> HTTPOpening { .read(bytesMax: PhoneRequest.bodyBytesMax) }

    /// Handles a complete request: returns a refusal, or nil if it was passed to the core. Under overload it is refused
    /// before its JWT is verified, and does not count against the phone's quota.
    func handle(_ exchange: HTTPExchange) -> HTTPResponse? {
        let call: PhoneRequest
        do { call = try PhoneRequest(exchange.request) } catch { return error.response }
        if let refusal = admit(call, exchange) { return refusal }
        let refusal: HTTPResponse? = authenticateAndSubmit(call, exchange)
        if refusal != nil { intake.load.withLock { $0.end() } }
        return refusal
    }

    /// Counts the request as waiting, or returns its refusal if the node is overloaded.
    private func admit(_ call: PhoneRequest, _ exchange: HTTPExchange) -> HTTPResponse? {
        let now: Int64 = Clock.bootMilliseconds()
        if intake.load.withLock({ $0.isSlow(mayWait: call.mayWait, now: now) }) {
            exchange.noteTurnedAway("requests have been waiting for several seconds")
            return spreadRefusal()
        }
        return intake.load.withLock { $0.begin(mayWait: call.mayWait) } ? nil : refuseForOverload(exchange)
    }

    private func release(_ request: Pending) {
        intake.load.withLock { load in
            load.end()
            load.noteResponse(mayWait: request.chain.call.mayWait, submittedAt: request.submittedAt)
        }
    }

    private func authenticateAndSubmit(_ call: PhoneRequest, _ exchange: HTTPExchange) -> HTTPResponse? {
        let phone: PhoneClaims
        var signed: PhoneToken?
        do throws(Fault) {
            let token: PhoneToken = try intake.keys.withLock { $0 }.verify(exchange.request, app: call.app)
            signed = token
            phone = try token.claims(for: call.app, nowMilliseconds: Clock.wallMilliseconds())
        } catch {
            exchange.isKnown = false
            node.refused(error, exchange.address)
            return record(HTTPResponse(unauthorised: error), to: call, from: signed?.sender(in: call.app))
        }
        exchange.isKnown = true
        return submit(call, of: phone, exchange).map { record($0, to: call, from: phone.sender) }
    }

    /// Returns `response`. If it is a refusal, keeps it for `carillon why` and logs it.
    private func record(
        _ response: HTTPResponse, to call: PhoneRequest, from sender: PhoneSender?, isLimit: Bool = false
    ) -> HTTPResponse {
        guard response.status != 200,
            let refusal = PhoneRefusal(call, from: sender, response, isLimit: isLimit, now: Clock.wallMilliseconds())
        else { return response }
        intake.refusals.withLock { $0.add(refusal) }
        // A refused JWT is logged as a refused connection.
        if response.status != 401 { node.phoneRefused(refusal) }
        return response
    }

    private func submit(_ call: PhoneRequest, of phone: PhoneClaims, _ exchange: HTTPExchange) -> HTTPResponse? {
        let now: Int64 = Clock.bootMilliseconds()
        if let refusal = intake.quotas.withLock({ $0.chargeRequest(phone, now: now) }) { return refusal }
        do { try exchange.decodeBody() } catch { return HTTPResponse(refusing: error.code, error.detail) }
        let chain: PhoneChain
        do { chain = try PhoneChain(call, body: exchange.request.body) } catch { return error.response }
        let deadline: Int64 = now + APICall.timeoutMilliseconds
        return submit(Pending(exchange: exchange, chain: chain, phone: phone, deadline: deadline), now: now)
    }

    /// Responds to the phone, unless `response` lets the next request of its chain begin.
    private func finish(_ finished: Pending, with response: HTTPResponse) {
        var request: Pending = finished
        if let whole = request.chain.finish(with: response) { return request.exchange.respond(whole) }
        let phone = request.phone
        let now = Clock.bootMilliseconds()
        request.deadline = min(request.deadline, now + Self.followersMilliseconds)
        if let refusal = admit(request.chain.call, request.exchange) { return finish(request, with: refusal) }
        let limit: HTTPResponse? = intake.quotas.withLock { $0.chargeRequest(phone, now: now) }
        guard let refusal = limit ?? submit(request, now: now) else { return }
        intake.load.withLock { $0.end() }
        finish(request, with: record(refusal, to: request.chain.call, from: phone.sender))
    }

    private func submit(_ request: Pending, now: Int64) -> HTTPResponse? {
        let call = request.chain.call
        let phone = request.phone
        let exchange = request.exchange
        lastNumber += 1
        let message: ProducerMessage
        do { message = try request.chain.message(phone, sequence: lastNumber) } catch { return error.response }
        if let refusal = intake.quotas.withLock({ $0.chargeStorage(for: call, phone, now: now) }) { return refusal }
        let (urgent, deferrable) = owners[Int(lastNumber) % owners.count]
        let caller = HTTPCaller(
            owner: call.mayWait ? deferrable : urgent, address: "", sinceMilliseconds: now, phoneThread: thread,
            mayWait: call.mayWait)
        guard intake.add(message, from: caller, now: now) else {
            intake.quotas.withLock { $0.settle(call, phone, by: .nack(Nack(.overloaded, sequence: lastNumber))) }
            return refuseForOverload(exchange)
        }
        exchange.isCharged = true
        pending[lastNumber] = request
        pending[lastNumber]?.submittedAt = now
        return nil
    }

    private func refuseForOverload(_ exchange: HTTPExchange) -> HTTPResponse {
        exchange.noteTurnedAway("too many requests are waiting")
        return spreadRefusal()
    }

    private func spreadRefusal() -> HTTPResponse {
        var random = SystemRandomNumberGenerator()
        return intake.load.withLock { $0.refusal(now: Clock.bootMilliseconds(), using: &random) }
    }

    /// Does nothing: a request stays in `pending` after its client has gone, so that the core's response can still
    /// refund what it took from the phone's quota.
    func end(_ exchange: HTTPExchange) {}

    /// Handles the core's response to a pending request.
    func handle(response: GatewayMessage) {
        guard let number = response.sequence, let request = pending.removeValue(forKey: number) else { return }
        release(request)
        intake.quotas.withLock { $0.settle(request.chain.call, request.phone, by: response) }
        guard !PhoneRequest.isOverload(response) else { return finish(request, with: spreadRefusal()) }
        let reply: HTTPResponse = request.chain.call.response(to: response, request.phone)
        let limit: Fault? = PhoneRequest.sharedLimit(in: response)
        if reply.status >= 500, let limit { request.exchange.noteTurnedAway(limit.detail) }
        finish(request, with: record(reply, to: request.chain.call, from: request.phone.sender, isLimit: limit != nil))
    }

    /// Times out requests that the core has not answered, and forgets the quotas of idle devices. Call it about once a
    /// second.
    func check(now: Int64) {
        for (number, request) in pending where request.deadline < now {
            pending[number] = nil
            release(request)
            finish(request, with: HTTPResponse(refusing: .noAnswer))
        }
        intake.quotas.withLock { $0.sweep(now: now) }
    }
}
