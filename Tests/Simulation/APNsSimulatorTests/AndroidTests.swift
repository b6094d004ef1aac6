import CLinux
import CarillonAPNsSimulator
import CarillonHTTP2
import CarillonSimulatedAPNs
import CarillonSimulatedFCM
import Codes
import LiveActivity
import Loops
import Testing

/// FCM over HTTP/2, and its control commands.
@Suite struct AndroidTests {
    private let test: TestSimulator
    private let client: TestClient
    private let token: String
    private var control: SimulatorControl { test.control }

    init() throws {
        test = try TestSimulator()
        client = try test.connect()
        token = try test.control.addAndroidPhones(1)[0]
    }

    private func json(_ bytes: [UInt8]) throws -> JSONValue { try JSONValue(parsing: bytes.span) }

    private func exchange(forged: Bool = false) throws -> ClientResponse {
        let account: JSONValue = try json(TestFile.contents(test.simulator.credentials.serviceAccountPath))
        let now: Int64 = Clock.wallMilliseconds() / 1_000
        let header: JSONValue = ["alg": "RS256", "kid": account["private_key_id"] ?? .null]
        let claims: JSONValue = [
            "iss": account["client_email"] ?? .null, "aud": "https://oauth2.googleapis.com/token", "iat": .count(now),
            "exp": .count(now + 3_600), "scope": "https://www.googleapis.com/auth/firebase.messaging",
        ]
        let text: String = [header, claims].map { TestSigner.encode(Array($0.line.utf8)) }.joined(separator: ".")
        try TestFile.write(account["private_key"]?.string ?? "", to: test.directory + "/rsa.pem")
        let signature: [UInt8] = try TestSigner(pemFile: test.directory + "/rsa.pem")
            .sign(Array((forged ? "other" : text).utf8))
        let form: String = "grant_type=urn:ietf:params:oauth:grant-type:jwt-bearer&assertion="
        return try client.send("POST", "/token", [], body: form + text + "." + TestSigner.encode(signature))
    }

    private func bearer() throws -> String {
        "Bearer " + (try #require(try json(exchange().body)["access_token"]?.string))
    }

    private func send(_ bearer: String, to target: String? = nil, state: String = #"{"ball":1}"#) throws
        -> ClientResponse
    {
        let data: JSONValue = [
            "carillon": "start", "activity": "match", "instance": "1", "generation": "1", "timestamp": "9999999999",
            "attributes": "{}", "state": .string(state), "alert": #"{"title":"Toss"}"#,
        ]
        let body: JSONValue = ["message": ["token": .string(target ?? token), "data": data]]
        return try client.send(
            "POST", "/v1/projects/carillon-simulator/messages:send", [("authorization", bearer)], body: body.line)
    }

    private func pushToAPNs(over client: TestClient) throws -> Int {
        let token: String = try control.addDevices(1, app: TestSimulator.bundle, .activityTokens()).tokens[0]
        return try client.send(
            "POST", "/3/device/" + token, TestSimulator.deviceFields(try test.authorization()),
            body: TestSimulator.body(1, ball: 1)
        ).status
    }

    @Test func aMessageReachesTheShade() throws {
        try control.setOnline(false, android: token)
        #expect(try send(bearer()).status == 200)
        #expect(client.limits.last == 100)
        #expect(try control.takeAndroidMessages(token).isEmpty)
        try control.setOnline(true, android: token)
        #expect(try control.takeAndroidMessages(token).map { $0["data"]?["carillon"]?.string } == ["start"])
        let phone: JSONValue = try control.androidPhone(token)
        #expect(phone["shade"]?[0]?["state"]?["ball"]?.integer == 1)
        #expect(phone["alerts"]?[0]?["alert"]?["title"]?.string == "Toss")
        #expect(try control.androidState()["activities"]?[0]?["current"]?.integer == 1)
        try control.swipe("match", android: token)
        #expect(try control.androidPhone(token)["cards"]?[0]?["status"]?.string == "dismissed")
    }

    @Test func escapesDoNotCountTowardsTheSize() throws {
        #expect(try send(bearer(), state: String(repeating: "\u{1}", count: 3_900)).status == 200)
    }

    @Test func onlyTheAccountsKeyGetsATokenUntilItIsRevoked() throws {
        #expect(try json(exchange(forged: true).body)["error"]?.string == "invalid_grant")
        let bearer: String = try bearer()
        try control.revokeAccessTokens()
        #expect(try send(bearer).status == 401)
        let counters: FCMCounters = try control.fcmCounters()
        #expect(counters.accessTokens == 1 && counters.refused == ["UNAUTHENTICATED": 1])
        try control.resetCounters()
        #expect(try control.fcmCounters() == FCMCounters())
    }

    @Test func commandsChangeTokensAndQuotas() throws {
        let bearer: String = try bearer()
        let rotated: String = try control.rotateToken(android: token)
        #expect(try [send(bearer).status, send(bearer, to: rotated).status] == [404, 200])
        try control.uninstall(android: rotated)
        #expect(
            try [send(bearer, to: rotated).status, send(bearer, to: "unknown-but-well-formed").status] == [404, 400])
        try control.setRules([.isOn(.acceptsUnknownTokens, true)])
        #expect(try send(bearer, to: "unknown-but-well-formed").status == 200)
        try control.setFCMRules([.perMinute: 5])
        #expect(try send(bearer).status == 429)
    }

    @Test func faultsOfAPNsDoNotReachFCM() throws {
        try control.setFaults([.burst(9), .delayMilliseconds(60_000), .cutAfter(1), .streams(0), .refusedOneIn(1)])
        #expect(try send(bearer()).status == 200)
        #expect(try control.state().counter("requests") == 0)
    }

    @Test func faultsOfFCMDoNotReachAPNs() throws {
        let bearer: String = try bearer()
        try control.setFCMFault(
            FCMFault(status: 503, error: "UNAVAILABLE", retryAfterSeconds: 7, delayMilliseconds: 50))
        try control.setFCMFault(FCMFault(status: 500, count: 1), on: .token)
        let before: Int64 = Clock.bootMilliseconds()
        let response: ClientResponse = try send(bearer)
        #expect(Clock.bootMilliseconds() - before >= 50)
        #expect(response.status == 503 && response.headers.text("retry-after") == "7")
        #expect(try [pushToAPNs(over: test.connect()), pushToAPNs(over: client)] == [200, 200])
        #expect(try [exchange().status, exchange().status] == [500, 200])
        try control.setFCMFault(nil)
        #expect(try send(bearer).status == 200)
    }

    @Test(arguments: [
        ("fcm-fault", "status"), ("fcm-fault", "endpoint"), ("fcm-rules", "quota"), ("android-add", "fid"),
        ("android-phone", "token"),
    ])
    func aWrongFieldIsNamed(command: String, field: String) {
        let fault: Fault? = #expect(throws: Fault.self) { try control.send(command, [.init(field, 200)]) }
        #expect(fault?.place == field)
    }

    @Test func credentialsOfAnEarlierReleaseGainAServiceAccount() throws {
        let credentials: SimulatorCredentials = test.simulator.credentials
        let authority: [UInt8] = try TestFile.contents(credentials.authorityPath)
        unlink(credentials.serviceAccountPath)
        try credentials.prepare(serverNames: ["localhost"])
        var status = stat()
        #expect(stat(credentials.serviceAccountPath, &status) == 0 && status.st_mode & 0o777 == 0o600)
        #expect(try TestFile.contents(credentials.authorityPath) == authority)
    }
}
