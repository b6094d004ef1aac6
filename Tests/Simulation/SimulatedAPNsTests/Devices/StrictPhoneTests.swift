import CarillonSimulatedAPNs
import LiveActivity
import Testing

/// Each doubt on a strict phone, beside an ordinary one.
@Suite struct StrictPhoneTests {
    private static let state = #""content-state":{"ball":1}"#
    private static let full = #""alert":{"title":"t","body":"b","sound":"default"}"#

    private func world(isStrict: Bool) throws -> TestWorld {
        var rules = Rules()
        rules.phones.isStrict = isStrict
        return try TestWorld(rules: rules)
    }

    @Test(arguments: [
        ("update", "\(state),\(full)", "rings"), ("start", "\(state),\(full)", "rings"),
        ("update", state + #","alert":{"body":"b","sound":"default"}"#, "dropped"),
        ("update", state + #","alert":{"title":"t","sound":"default"}"#, "silent"),
        ("start", state + #","alert":{"title":"t","sound":"default"}"#, "dropped"),
        ("update", state + #","alert":{"title":"t","body":"b"}"#, "silent"),
        ("start", state + #","alert":{"title":"t","body":"b"}"#, "silent"),
        ("start", #"\#(state),\#(full),"stale-date":1789999999"#, "dropped"),
        ("end", "\(state),\(full)", "silent"), ("end", full, "dropped"),
    ])
    func aStrictPhoneTakesTheWorseReading(event: String, fields: String, expected: String) throws {
        for isStrict in [false, true] {
            var world = try world(isStrict: isStrict)
            let holder = try world.holder()
            let start = try world.apns.addStartToken(bundleID: TestWorld.bundle, device: 0, attributesType: "Match")
            let rest = event == "start" ? #","attributes-type":"Match","attributes":{"id":"a"}"# : ""
            let body = #"{"aps":{"timestamp":\#(TestWorld.timestamp(1)),"event":"\#(event)",\#(fields)\#(rest)}}"#
            #expect(world.push(event == "start" ? start : holder.token, body) == 200)
            let counters = world.apns.counters
            let result = counters.shown == 0 ? "dropped" : counters.alerts == 0 ? "silent" : "rings"
            #expect(result == (isStrict ? expected : "rings"))
            let doubts = world.apns.doubts(on: try #require(world.apns.device(0)), now: world.now)
            #expect(doubts.isEmpty == (expected == "rings"))
        }
    }

    @Test(arguments: [false, true]) func priorityFiveWaitsForTheUser(isStrict: Bool) throws {
        var world = try world(isStrict: isStrict)
        let holder = try world.holder()
        let fields = TestWorld.deviceFields(holder.token).map { $0.0 == "apns-priority" ? ($0.0, "5") : $0 }
        _ = world.send(fields, body: TestWorld.body(1, ball: 1))
        #expect(world.shown(holder.activity) == (isStrict ? nil : 1))
        world.apns.unlock(device: holder.device, now: world.now)
        #expect(world.shown(holder.activity) == 1)
    }
}
