import Codes
package import Wire

/// One node's rate limits for each phone: on requests, on new update tokens and on sign-outs. Times are in milliseconds
/// since boot.
package struct PhoneQuotas: Sendable {
    private static let sweepMilliseconds: Int64 = 60_000

    private var requests: PhoneQuota
    private var newTokens: PhoneQuota
    /// The daily limit on sign-outs, which exists because every node must remember each sign-out for hours. The limit
    /// is as large as `newTokens` but separate, so that registering tokens cannot prevent a sign-out.
    private var signOuts: PhoneQuota
    private var sweepAt: Int64 = 0

    package init(requestsPerMinute: Int, tokensPerDay: Int) {
        requests = PhoneQuota(requestsPerMinute, perMilliseconds: 60_000, setting: "phone_requests_per_minute")
        newTokens = PhoneQuota(tokensPerDay, perMilliseconds: 86_400_000, setting: "phone_tokens_per_day")
        signOuts = newTokens
    }

    /// Charges an authenticated request, valid or not, to the phone's per-minute limit. Returns the error response if
    /// the limit is reached, and otherwise nil.
    package mutating func chargeRequest(_ phone: PhoneClaims, now: Int64) -> HTTPResponse? {
        requests.charge(phone, now: now)
    }

    /// Charges an update-token registration or a sign-out to its daily limit; other requests are free. Returns the
    /// error response if the limit is reached, and otherwise nil.
    package mutating func chargeStorage(for call: PhoneRequest, _ phone: PhoneClaims, now: Int64) -> HTTPResponse? {
        if call.registersUpdateToken { return newTokens.charge(phone, now: now) }
        return call.signsOut ? signOuts.charge(phone, now: now) : nil
    }

    /// Refunds what `chargeStorage` charged for `call`, if the cluster's response shows that nothing was stored.
    package mutating func settle(_ call: PhoneRequest, _ phone: PhoneClaims, by response: GatewayMessage) {
        if call.registersUpdateToken, !Self.mayHaveAddedToken(response) { newTokens.refund(phone) }
        if call.signsOut, case .nack = response { signOuts.refund(phone) }
    }

    /// Frees the entries of allowances that have refilled completely. Does nothing if it last ran within a minute.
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
