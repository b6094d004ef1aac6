import CarillonSimulatedFCM
import LiveActivity
import Testing

@Suite struct SendTests {
    private let project: Project

    init() throws { project = try Project() }

    @Test(arguments: [
        (#""data":{}"#, "message"), (#""token":"TOKEN","topic":"t""#, "message"),
        (#""token":"TOKEN","ttl":"1s""#, "message"), (#""fid":"TOKEN""#, "message.fid"),
        (#""token":"TOKEN","data":{"a":1}"#, "message.data[0].value"),
        (#""token":"TOKEN","data":{"from":""}"#, "message.data"),
        (#""token":"TOKEN","data":{"google.x":""}"#, "message.data"),
        (#""token":"TOKEN","android":{"ttl":60}"#, "message.android.ttl"),
        (#""token":"TOKEN","android":{"ttl":"-1s"}"#, "message.android.ttl"),
        (#""token":"TOKEN","android":{"ttl":"2419201s"}"#, "message.android.ttl"),
        (#""token":"TOKEN","android":{"priority":"10"}"#, "message.android.priority"),
    ])
    func anInvalidMessageNamesItsField(message: String, field: String) {
        let response: FCMResponse = project.post("{\"message\":{\(message)}}")
        #expect(response.status == 400 && response.errorCode == "INVALID_ARGUMENT")
        #expect(response.field == field)
    }

    @Test func anUnknownTokenIsNamedOnlyInTheMessage() {
        let response: FCMResponse = project.send(to: "never-issued-by-fcm")
        #expect(response.status == 400 && response.errorCode == "INVALID_ARGUMENT" && response.field == nil)
        #expect(response.json["error"]?["message"]?.string?.contains("registration token") == true)
    }

    @Test(arguments: [("k", 200), ("kk", 400)]) func keysAndValuesShare4096Bytes(key: String, status: Int) {
        let value = String(repeating: "é", count: 2_047) + #"\""#
        #expect(project.post(#"{"message":{"token":"TOKEN","data":{"\#(key)":"\#(value)"}}}"#).status == status)
    }

    @Test(arguments: ["validate_only", "validateOnly"]) func aValidationDeliversNothing(name: String) throws {
        #expect(project.post(#"{"\#(name)":true,"message":{"token":"TOKEN"}}"#).status == 200)
        #expect(try project.delivered().isEmpty)
        #expect(project.fcm.counters.validated == 1 && project.fcm.counters.accepted == 0)
    }

    @Test func anInstallationIDIsATargetInBothFields() throws {
        let fid: String = try project.fcm.addPhones(1, fid: true)[0]
        #expect(project.post(#"{"message":{"fid":"\#(fid)"}}"#).json["name"]?.string?.hasPrefix("projects/p/") == true)
        #expect(project.send(to: fid).status == 200)
        #expect(project.fcm.counters.delivered == 2)
    }

    @Test func deadAndForeignTokensAreRefused() throws {
        let foreign: String = try project.fcm.addPhones(1, otherProject: true)[0]
        let rotated: String = try project.fcm.rotateToken(project.token)
        #expect(
            [project.send(), project.send(to: rotated), project.send(to: foreign)].map(\.status) == [404, 200, 403])
        try project.fcm.uninstall(rotated)
        #expect(project.send(to: rotated).errorCode == "UNREGISTERED")
        #expect(project.fcm.counters.refused == ["UNREGISTERED": 2, "SENDER_ID_MISMATCH": 1])
    }

    @Test func projectAndAccessErrorsHaveNoCode() {
        var responses: [FCMResponse] = ["/v1/projects/q/messages:send", "/v1/projects/p/other"].map {
            project.post("{}", path: $0)
        }
        project.now += 3_600_000
        responses.append(project.send())
        #expect(responses.map(\.status) == [403, 404, 401])
        #expect(responses.allSatisfy { $0.errorCode == nil })
    }

    @Test func theProjectQuotaSlidesAndChargesClientErrors() {
        project.fcm.rules.perMinute = 2
        #expect(project.post("[").status == 400)
        project.now += 20_000
        #expect(project.send().status == 200)
        let refused: FCMResponse = project.send()
        #expect(refused.errorCode == nil && refused.subject == nil && refused.reason == "RATE_LIMIT_EXCEEDED")
        #expect(refused.retryAfterSeconds == 40 && project.fcm.counters.projectPeak == 3)
        project.now += 40_000
        #expect([project.send().status, project.send().status] == [200, 429])
    }

    @Test func aDeviceHasLimitsPerMinuteAndHour() throws {
        #expect((0..<241).count { project.send($0).status == 200 } == 240)
        #expect(project.send().errorCode == "QUOTA_EXCEEDED")
        #expect(project.fcm.counters.devicePeak == 242)
        #expect(project.send(to: try project.fcm.addPhones(1)[0]).status == 200)
        project.fcm.rules.devicePerHour = 241
        project.now += 60_000
        #expect(project.send().status == 200)
        #expect(project.send().retryAfterSeconds == 3_540)
    }

    @Test func anOfflinePhoneGetsWhatHasNotExpired() throws {
        try project.fcm.setOnline(false, project.token, at: project.now)
        for ttl in [0, 61, 60, 62] { project.send(ttl, ttl: ttl) }
        try project.fcm.setOnline(true, project.token, at: project.now + 60_000)
        #expect(try project.delivered() == [61, 62])
        #expect(project.fcm.counters.expired == 2)
    }

    @Test(arguments: [(100, Array(0..<100)), (102, [-1, 101])])
    func tooManyStoredMessagesAreDiscarded(count: Int, expected: [Int]) throws {
        try project.fcm.setOnline(false, project.token, at: project.now)
        for number in 0..<count { project.send(number) }
        try project.fcm.setOnline(true, project.token, at: project.now)
        #expect(try project.delivered() == expected)
    }

    @Test func reorderingFollowsTheSeed() throws {
        let orders: [[Int]] = try [1, 1, 2].map { (seed: UInt64) in
            let project = try Project(seed: seed)
            project.fcm.rules.reorderMilliseconds = 500
            for number in 0..<20 { project.send(number) }
            project.fcm.advance(to: project.now + 500)
            return try project.delivered()
        }
        #expect(orders[0] == orders[1] && orders[0] != orders[2])
        #expect(orders[0].sorted() == Array(0..<20))
    }

    @Test func aFaultEndsAfterItsCount() throws {
        project.fcm.faults[.send] = FCMFault(status: 503, error: "UNAVAILABLE", retryAfterSeconds: 7, count: 2)
        let responses: [FCMResponse] = (0..<3).map { project.send($0) }
        #expect(responses.map(\.status) == [503, 503, 200])
        #expect(responses[0].errorCode == "UNAVAILABLE" && responses[0].retryAfterSeconds == 7)
        #expect(try project.delivered() == [2])
    }
}
