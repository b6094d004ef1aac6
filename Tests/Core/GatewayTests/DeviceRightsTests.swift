import Testing
import Wire

@testable import CarillonGateway

/// Who may change, list and start devices and topics.
@Suite struct DeviceRightsTests {
    private static let access = AccessControl(
        producers: [
            "all": .init(apps: ["shop"], prefixes: [], devices: [""], starts: [""]),
            "fans": .init(apps: ["shop"], prefixes: [], devices: ["fan-"], starts: ["fan-"]),
            "teams": .init(apps: ["shop"], prefixes: [], devices: ["fan-"], starts: [], topics: ["team."]),
            "none": .init(apps: ["shop"], prefixes: [], devices: [""], starts: [""], topics: []),
        ], admins: ["teams": .init(apps: ["*"], prefixes: [""], devices: [""], starts: [""])], insecure: false)
    private let node: LoneNode = LoneNode { $0.access = Self.access }

    private func ask(_ caller: String, _ action: DeviceRequest.Action, user: String = "") -> String {
        node.change { $0.ended(1) }
        _ = node.greet(Principal(user: caller, credential: caller, role: .producer))
        var request = DeviceRequest(sequence: 1, app: "shop", action, user: user)
        // A caller's own claim must not count.
        request.isFromAdmin = true
        return node.submit(.devices(request)).joined()
    }

    private func update(_ devices: (user: String, topic: String)...) -> DeviceRequest.Action {
        var lines = JSONLines()
        for (user, topic) in devices { lines.append(DeviceRegistration(user: user, device: "d", topics: [topic]).line) }
        return .update(lines)
    }

    @Test(arguments: [
        ("all", "x", true), ("fans", "fan-", false), ("teams", "team.red", true), ("teams", "x", false),
        ("none", "x", false),
    ])
    func topicsNeedAGrantOrAllUsers(caller: String, topic: String, isAllowed: Bool) {
        #expect(
            Self.access.allows(user: caller, role: .producer, app: "shop", startsTopic: Array(topic.utf8)) == isAllowed)
        for action in [.topic(topic), .list(topic: topic, cursor: 0, limit: 9), update(("fan-1", topic))] {
            #expect(ask(caller, action).contains("not-allowed") != isAllowed)
        }
    }

    @Test func aLimitedProducerReachesOnlyItsUsers() {
        let list = DeviceRequest.Action.list(topic: "", cursor: 0, limit: 9)
        for action in [list, .remove(ends: true), .removeDeviceTokens(.start, attributesType: "")] {
            #expect(ask("fans", action, user: "anna") == "1/1 not-allowed")
            #expect(ask("fans", action, user: "fan-1").hasPrefix(#"1/1 {"devices":"#))
        }
        #expect(ask("fans", list) == "1/1 not-allowed")
    }

    @Test func topicsOutsideTheScopeAreNeitherReplacedNorShown() {
        _ = ask("all", update(("fan-1", "news")))
        _ = ask("teams", update(("fan-1", "team.red")))
        let list = DeviceRequest.Action.list(topic: "", cursor: 0, limit: 9)
        #expect(ask("all", list).contains(#""topics":["news","team.red"]"#))
        #expect(ask("teams", list, user: "fan-1").contains(#""topics":["team.red"]"#))
    }

    @Test func forwardedRequestsAreCheckedAgain() {
        let batch = update(("anna", "team.red"), ("fan-1", "team.red"), ("fan-2", "news"))
        node.hand(.devices(DeviceRequest(app: "shop", batch)), of: "teams")
        #expect(ask("all", .list(topic: "", cursor: 0, limit: 9)).contains(#""total":1"#))
        node.hand(.devices(DeviceRequest(app: "shop", .remove(ends: true), user: "anna")), of: "teams")
        #expect(node.gateway.counters.forwardsNotAllowed == 1)
    }
}
