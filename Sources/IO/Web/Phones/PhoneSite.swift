import CarillonAPI
import Codes
import Loops
import Wire

/// Serves phones: checks their JWTs and limits, and passes their requests to the core as one caller.
///
/// Threads: that of the phone listener.
final class PhoneSite: HTTPHandler {
    private struct Pending {
        let exchange: HTTPExchange
        let deadline: Int64
        /// The device that was charged for a new update token.
        let charged: PhoneClaims?
        /// The device that was charged for a sign-out.
        let signingOut: PhoneClaims?
        let isAboutCard: Bool
    }

    /// Requests are spread over gateway sessions, because each takes only 256 at a time.
    private static let sessions: Int64 = 8
    private static let sweepMilliseconds: Int64 = 60_000

    private let node: ListenerNode
    private let keys: Lock<PhoneKeys>
    private var requests: PhoneQuota
    private var newTokens: PhoneQuota
    /// Every node keeps a sign-out for hours. They have their own allowance, so that tokens cannot use it up.
    private var signOuts: PhoneQuota
    private var pending: [Int64: Pending] = [:]
    private var lastNumber: Int64 = 0
    private var sweepAt: Int64 = 0

    init(_ node: ListenerNode, _ settings: WebSettings.Phones, keys: Lock<PhoneKeys>) {
        (self.node, self.keys) = (node, keys)
        requests = PhoneQuota(settings.requestsPerMinute, perMilliseconds: 60_000, setting: "phone_requests_per_minute")
        newTokens = PhoneQuota(settings.tokensPerDay, perMilliseconds: 86_400_000, setting: "phone_tokens_per_day")
        signOuts = newTokens
    }

    /// The JWT is checked when the request is complete, so a slow body cannot outlast its expiry or its key.
    func begin(_ exchange: HTTPExchange) -> HTTPOpening { .read(bytesMax: PhoneRequest.bodyBytesMax) }

    func take(_ exchange: HTTPExchange) -> HTTPResponse? {
        let call: PhoneRequest
        do { call = try PhoneRequest(exchange.request) } catch { return error.response }
        let claims: PhoneClaims
        do throws(Fault) {
            let current: PhoneKeys = keys.withLock { $0 }
            claims = try current.authenticate(
                exchange.request, app: call.app, nowMilliseconds: Clock.wallMilliseconds())
        } catch {
            exchange.isKnown = false
            node.refused(error, exchange.address)
            return HTTPResponse(unauthorised: error)
        }
        exchange.isKnown = true
        let now: Int64 = Clock.bootMilliseconds()
        return requests.charge(claims, now: now) ?? submit(call, of: claims, exchange, now: now)
    }

    private func submit(
        _ call: PhoneRequest, of claims: PhoneClaims, _ exchange: HTTPExchange, now: Int64
    ) -> HTTPResponse? {
        do { try exchange.decodeBody() } catch { return HTTPResponse(refusing: error.code, error.detail) }
        lastNumber += 1
        let message: ProducerMessage
        do { message = try call.message(body: exchange.request.body, claims, sequence: lastNumber) } catch {
            return error.response
        }
        let charged: PhoneClaims? = call.registersUpdateToken ? claims : nil
        if let charged, let refusal = newTokens.charge(charged, now: now) { return refusal }
        if call.signsOut, let refusal = signOuts.charge(claims, now: now) { return refusal }
        let owner = AccessTokens.Owner(
            name: ProducerProtocol.phoneCaller, role: "producer", mark: String(lastNumber % Self.sessions))
        guard node.asked.post([.message(message, HTTPCaller(owner: owner, address: "", sinceMilliseconds: now))]) else {
            if let charged { newTokens.refund(charged) }
            if call.signsOut { signOuts.refund(claims) }
            exchange.noteTurnedAway("too many requests are waiting")
            return HTTPResponse(refusing: .overloaded)
        }
        exchange.isCharged = true
        let deadline: Int64 = now + APICall.patienceMilliseconds
        pending[lastNumber] = Pending(
            exchange: exchange, deadline: deadline, charged: charged, signingOut: call.signsOut ? claims : nil,
            isAboutCard: call.isAboutCard)
        return nil
    }

    /// A request stays pending after its client has gone, so that its charge can be refunded.
    func end(_ exchange: HTTPExchange) {}

    /// Takes a response of the core.
    func take(response: GatewayMessage) {
        guard let number = response.sequence, let request = pending.removeValue(forKey: number) else { return }
        if let charged = request.charged, !Self.mayHaveAddedToken(response) { newTokens.refund(charged) }
        if let phone = request.signingOut, case .nack = response { signOuts.refund(phone) }
        let reply: HTTPResponse = PhoneRequest.response(response, isAboutCard: request.isAboutCard)
        if reply.status >= 500, let limit = PhoneRequest.sharedLimit(in: response) {
            request.exchange.noteTurnedAway(limit.detail)
        }
        request.exchange.respond(reply)
    }

    private static func mayHaveAddedToken(_ response: GatewayMessage) -> Bool {
        switch response {
        case .registered(let result): result.changed
        case .nack(let nack): nack.known == .noAnswer
        default: true
        }
    }

    /// Times out requests and forgets idle devices. Call it about once a second.
    func look(now: Int64) {
        for (number, request) in pending where request.deadline < now {
            pending[number] = nil
            request.exchange.respond(HTTPResponse(refusing: .noAnswer))
        }
        guard now >= sweepAt else { return }
        sweepAt = now + Self.sweepMilliseconds
        requests.forgetRefilled(now: now)
        newTokens.forgetRefilled(now: now)
        signOuts.forgetRefilled(now: now)
    }
}
