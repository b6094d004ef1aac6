internal import CarillonRandomness
internal import LiveActivity

/// One Firebase project as a value: its token endpoint, FCM HTTP v1 and its Android phones. The same seed and inputs
/// give the same results. `now` is in milliseconds since 1970.
package struct SimulatedFCM {
    private static let meteredDevicesMax: Int = 400_000

    package var rules = FCMRules()
    package var faults: [FCMFault.Endpoint: FCMFault] = [:]
    package private(set) var counters = FCMCounters()
    private let account: FCMAccount
    private let sendPath: String
    private var fleet: AndroidFleet
    /// When each access token expires.
    private var accessTokens: [String: Int64] = [:]
    private var projectUsage = Usage(longestWindow: Usage.minute)
    private var deviceUsage: [String: Usage] = [:]
    private var random: SplitMix64

    package init(account: FCMAccount, seed: UInt64) {
        self.account = account
        sendPath = "/v1/projects/\(account.project)/messages:send"
        var random = SplitMix64(seed: ~seed)
        fleet = AndroidFleet(seed: random.next())
        self.random = random
    }

    /// When the next delayed delivery is due.
    package var nextArrivalMilliseconds: Int64? { fleet.nextArrival }

    /// Completes the deliveries that are due.
    package mutating func advance(to now: Int64) { fleet.advance(to: now, counters: &counters) }

    /// Starts counting again. Used quota stays used, and so counts towards the new peaks for a minute.
    package mutating func resetCounters() { counters = FCMCounters() }

    private mutating func takeFault(_ endpoint: FCMFault.Endpoint) -> FCMFault? {
        guard let fault: FCMFault = faults[endpoint], fault.count != 0 else { return nil }
        faults[endpoint]?.count = fault.count.map { $0 - 1 }
        return fault
    }

    // MARK: Access tokens

    /// Serves `POST /token`. `verify` checks an RS256 signature against the account's key.
    package mutating func exchange(
        form: [UInt8], at now: Int64, verify: (_ signed: [UInt8], _ signature: [UInt8]) -> Bool
    ) -> FCMResponse {
        counters.tokenRequests += 1
        let fault: FCMFault? = takeFault(.token)
        var response: FCMResponse
        do throws(GrantError) {
            if let error: GrantError = fault?.grantError { throw error }
            let grant = try TokenGrant(form: form)
            guard verify(grant.signedBytes, grant.signature) else {
                throw GrantError(code: "invalid_grant", description: "The signature is not the account's.")
            }
            try grant.check(for: account, at: now)
            let token: JSONValue = .string(issueAccessToken(at: now))
            response = FCMResponse(
                status: 200,
                ["access_token": token, "expires_in": .count(rules.accessTokenSeconds), "token_type": "Bearer"])
        } catch { response = error.response }
        response.delayMilliseconds = fault?.delayMilliseconds ?? 0
        return response
    }

    /// Issues an access token without a grant.
    package mutating func issueAccessToken(at now: Int64) -> String {
        let token: String = "simulated." + random.text(128)
        accessTokens = accessTokens.filter { $0.value > now }
        accessTokens[token] = now + Int64(rules.accessTokenSeconds) * 1_000
        counters.accessTokens += 1
        return token
    }

    package mutating func revokeAccessTokens() { accessTokens = [:] }

    private func isAuthenticated(_ authorization: String?, at now: Int64) -> Bool {
        guard let authorization, authorization.prefix(7).lowercased() == "bearer " else { return false }
        return accessTokens[String(authorization.dropFirst(7))] ?? .min > now
    }

    // MARK: Sending

    /// Serves a request for any path under `/v1/projects/`.
    package mutating func send(
        method: String = "POST", path: String, authorization: String?, body: [UInt8], at now: Int64
    ) -> FCMResponse {
        advance(to: now)
        counters.requests += 1
        guard method == "POST", path.hasSuffix("/messages:send") else { return refuse(.notFound) }
        guard isAuthenticated(authorization, at: now) else { return refuse(.unauthenticated) }
        guard path == sendPath else { return refuse(.otherProject) }
        let fault: FCMFault? = takeFault(.send)
        var response: FCMResponse
        do throws(SendError) {
            if let error: SendError = fault?.sendError { throw error }
            if let wait: Int = projectUsage.wait(limit: rules.perMinute, per: Usage.minute, at: now) {
                throw .overProjectQuota(retryAfterSeconds: wait)
            }
            try accept(try SendRequest(body), at: now)
            let name: String = "projects/\(account.project)/messages/0:\(now)%\(String(random.next(), radix: 16))"
            response = FCMResponse(status: 200, ["name": .string(name)])
        } catch { response = refuse(error) }
        let recent: Int = projectUsage.record(isCharged: response.status < 500 && response.status != 429, at: now)
        counters.projectPeak = max(counters.projectPeak, recent)
        response.delayMilliseconds = fault?.delayMilliseconds ?? 0
        return response
    }

    private mutating func refuse(_ error: SendError) -> FCMResponse {
        counters.refused[error.name, default: 0] += 1
        return error.response
    }

    private mutating func accept(_ request: SendRequest, at now: Int64) throws(SendError) {
        if case .device(let token) = request.target {
            let index: Int? = try recipient(token)
            if !request.validatesOnly {
                try charge(token, at: now)
                if let index {
                    fleet.send(
                        request.message, to: index, jitter: rules.reorderMilliseconds, at: now, counters: &counters)
                }
            }
        }
        if request.validatesOnly { counters.validated += 1 } else { counters.accepted += 1 }
    }

    /// The phone that has this token; nil for an unknown token that the rules accept.
    private func recipient(_ token: String) throws(SendError) -> Int? {
        guard let index: Int = fleet.index(of: token) else {
            if rules.acceptsUnknownTokens { return nil }
            throw .invalidToken
        }
        guard !fleet.installations[index].isOfOtherProject else { throw .senderMismatch }
        guard fleet.installations[index].token == token else { throw .unregistered }
        return index
    }

    private mutating func charge(_ token: String, at now: Int64) throws(SendError) {
        // Only a flood of unknown tokens reaches this bound.
        if deviceUsage.count > Self.meteredDevicesMax { deviceUsage.removeAll() }
        var usage: Usage = deviceUsage.removeValue(forKey: token) ?? Usage(longestWindow: Usage.hour)
        let wait: Int? =
            usage.wait(limit: rules.devicePerHour, per: Usage.hour, at: now)
            ?? usage.wait(limit: rules.devicePerMinute, per: Usage.minute, at: now)
        counters.devicePeak = max(counters.devicePeak, usage.record(isCharged: wait == nil, at: now))
        deviceUsage[token] = usage
        if let wait { throw .overDeviceQuota(retryAfterSeconds: wait) }
    }

    // MARK: Phones

    package var installations: [Installation] { fleet.installations }

    /// The installation that has or had this token.
    package func installation(_ token: String) throws(FleetError) -> Installation {
        guard let index: Int = fleet.index(of: token) else { throw .unknownToken }
        return fleet.installations[index]
    }

    /// Adds phones and returns their tokens, or with `fid` their installation IDs.
    package mutating func addPhones(
        _ count: Int, fid: Bool = false, online: Bool = true, otherProject: Bool = false
    ) throws(FleetError) -> [String] {
        try fleet.add(count, fid: fid, online: online, otherProject: otherProject)
    }

    /// Returns what was delivered since the last call, in order. Phones added over 100 at a time keep nothing.
    package mutating func takeDeliveries(_ token: String) throws(FleetError) -> [AndroidDelivery] {
        try fleet.change(token) { $0.takeDeliveries() }
    }

    package mutating func setOnline(_ online: Bool, _ token: String, at now: Int64) throws(FleetError) {
        advance(to: now)
        guard online else { return try fleet.change(token) { $0.disconnect() } }
        guard let index: Int = fleet.index(of: token) else { throw .unknownToken }
        var counted: FCMCounters = counters
        for message in try fleet.change(token, { $0.connect(at: now, counters: &counted) }) {
            fleet.send(message, to: index, jitter: rules.reorderMilliseconds, at: now, counters: &counted)
        }
        counters = counted
    }

    package mutating func swipe(_ activity: String, _ token: String, at now: Int64) throws(FleetError) {
        guard try fleet.change(token, { $0.swipe(activity, at: now) }) else { throw .notInShade }
    }

    package mutating func uninstall(_ token: String) throws(FleetError) { try fleet.change(token) { $0.uninstall() } }

    /// Gives the phone a new token and unregisters its old one.
    package mutating func rotateToken(_ token: String) throws(FleetError) -> String { try fleet.rotate(token) }
}
