import Testing
import Wire

/// What each kind of request says about its right, weight, order, audit and app.
@Suite struct RequestTraitsTests {
    /// The audit text, and then the right, weight, app, whose requests are audited, and `ordered` if order matters.
    private func summary(_ message: ProducerMessage) -> String {
        let traits = message.traits
        let app = traits.app.map { String(decoding: $0, as: UTF8.self) } ?? "-"
        let audit = traits.isAudited(ofAdmin: false) ? "always" : traits.isAudited(ofAdmin: true) ? "admins" : "never"
        return "\(traits.command) [\(traits.auditSubject { "~\($0.count)" })] \(traits.right) \(traits.weight) \(app) "
            + audit + (traits.dependsOnOrder ? " ordered" : "")
    }

    @Test(arguments: [
        ("hello", "session [] speak 1 - never"),
        ("batch", "session [] speak 1 - never ordered"),
        ("publish-timeline", "publish [cricket/activity/order/4711] publish 3 cricket never ordered"),
        ("get", "get [cricket/channel/match/ipl-2024-final] publish 1 cricket never"),
        ("status", "event show [cricket/channel/match/ipl-2024-final] publish 1 cricket never"),
        ("activity", "activity show [cricket/activity/order/4711] publish 10 cricket never"),
        ("forget", "forget [cricket/activity/order/4711] publish 1 cricket always ordered"),
        ("unregister", "unregister [cricket/activity/order/4711, update token ~30] publish 1 cricket admins ordered"),
        ("register-start", "register [cricket, start token ~8] publish 1 cricket admins ordered"),
        ("channel-list", "channel list [cricket/channel/] publish 500 cricket never"),
        ("channel-reconcile", "channel reconcile [cricket/channel/] administer 500 cricket never"),
        ("node-status", "status [] inspect 2500 - never"),
        ("node-status-trace", "status [] inspect 1000 - never"),
        ("node-status-name", "status [] inspect 100 - never"),
        ("shard-recover-all", "shard recover [all stuck shards] administer 1 - always ordered"),
        ("reload", "reload [check] administer 1 - always"),
    ])
    func samplesHaveTheirTraits(name: String, expected: String) throws {
        let sample = try #require(try Samples.producer().first { $0.name == name })
        #expect(summary(sample.message) == expected)
    }

    @Test func aPlacementRequestIsAuditedIfItChangesSomething() {
        #expect(summary(.placement(PlacementRequest(.status))) == "rebalance [] inspect 2500 - never")
        let drain = PlacementRequest(.drain, nodes: ["n1", "n2"], isDryRun: true)
        #expect(summary(.placement(drain)) == "node drain [n1 n2] administer 2500 - never")
        let reset = PlacementRequest(.resetWeight, nodes: ["n1"])
        #expect(summary(.placement(reset)) == "node weight [n1 default] administer 2500 - always ordered")
    }

    @Test func aDeviceRequestNamesNoUser() throws {
        let target = try Samples.target(.activity)
        let rows: [(DeviceRequest.Action, String)] = [
            (.erase, "user erase [cricket] publish 1 cricket always ordered"),
            (.remove(ends: true), "device remove [cricket] publish 1 cricket admins ordered"),
            (.list(topic: "", cursor: 0, limit: 100), "device list [cricket] publish 11 cricket never"),
            (
                .operate(target, .restartCards),
                "card restart [cricket/activity/order/4711] publish 1 cricket admins ordered"
            ),
            (.transfer(.restore(JSONLines(), ImportOptions())), "import [cricket] administer 1 - always ordered"),
        ]
        for (action, expected) in rows {
            #expect(summary(.devices(DeviceRequest(app: "cricket", action, user: "anna"))) == expected)
        }
    }
}
