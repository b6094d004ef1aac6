import Codes
package import Wire

/// All allowances of the devices on one node. Times are in milliseconds since boot.
package struct PhoneQuotas: Sendable {
    private static let sweepMilliseconds: Int64 = 60_000

    private var requests: PhoneQuota
    private var newTokens: PhoneQuota
    /// Sign-outs are limited because every node keeps each for hours. Their allowance is separate, so that new tokens
    /// cannot use it up.
    private var signOuts: PhoneQuota
    private var sweepAt: Int64 = 0

    package init(requestsPerMinute: Int, tokensPerDay: Int) {
        requests = PhoneQuota(requestsPerMinute, perMilliseconds: 60_000, setting: "phone_requests_per_minute")
        newTokens = PhoneQuota(tokensPerDay, perMilliseconds: 86_400_000, setting: "phone_tokens_per_day")
        signOuts = newTokens
    }

    /// Counts an authenticated request, valid or not, or returns the refusal.
    package mutating func chargeRequest(_ phone: PhoneClaims, now: Int64) -> HTTPResponse? {
        requests.charge(phone, now: now)
    }

    /// Counts what a valid request may make the cluster store, or returns the refusal.
    package mutating func chargeStorage(for call: PhoneRequest, _ phone: PhoneClaims, now: Int64) -> HTTPResponse? {
        if call.registersUpdateToken { return newTokens.charge(phone, now: now) }
        return call.signsOut ? signOuts.charge(phone, now: now) : nil
    }

    /// Refunds that charge if the response shows that nothing was stored.
    package mutating func settle(_ call: PhoneRequest, _ phone: PhoneClaims, by response: GatewayMessage) {
        if call.registersUpdateToken, !Self.mayHaveAddedToken(response) { newTokens.refund(phone) }
        if call.signsOut, case .nack = response { signOuts.refund(phone) }
    }

    /// Forgets idle devices, once a minute.
    package mutating func sweep(now: Int64) {
        guard now >= sweepAt else { return }
        sweepAt = now + Self.sweepMilliseconds
        requests.forgetRefilled(now: now)
        newTokens.forgetRefilled(now: now)
        signOuts.forgetRefilled(now: now)
    }

    private static func mayHaveAddedToken(_ response: GatewayMessage) -> Bool {
        switch response {
        case .registered(let result): result.changed
        case .nack(let nack): nack.known == .noAnswer
        default: true
        }
    }
}
