import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// `notification` in `put`, `end` and a timeline's entry.
@Suite struct NotificationKeysTests {
    private static let goal = Poller.alert("Goal") + #","fallback":true"#
    private static let keys = #""notification":{"thread-id":"t","match":7,"apns-collapse-id":"score"}"#
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.addNotificationToken(user: 1)
        try poller.put(1, #""users":["u1"],"fallback":true"#)
    }

    private var notifications: [PushItem] {
        poller.node.pushes.filter { $0.destination.kind == .ordinaryToken }.map(\.item)
    }

    @Test(arguments: ["put", "end", "entry"]) func theKeysReachTheNotification(call: String) throws {
        switch call {
        case "put": try poller.put(2, Self.goal, Self.keys)
        case "end": try poller.end(Self.goal, Self.keys)
        default:
            let entry = poller.entry(10, from: poller.node.wallMilliseconds, Self.goal, Self.keys)
            try poller.put(2, #""timeline":[\#(entry)]"#)
            poller.cluster.moveAll()
            poller.wait(seconds: 12)
        }
        let item = try #require(notifications.first)
        let payload = item.payload
        let root = try JSONValue(parsing: payload.span)
        #expect(root["aps"]?["thread-id"] == .string("t") && root["match"]?.integer == 7)
        #expect(root["carillon"]?["activity"] == .string("match") && root.object?.count == 3)
        #expect(notifications.count == 1 && item.notificationID == Array("score".utf8))
    }

    @Test func otherKeysAreNoChange() throws {
        try poller.put(2, Self.goal, Self.keys)
        #expect(try poller.put(2, Self.goal, #""notification":{"badge":2}"#) == "unchanged")
    }

    @Test func theyCountTowardsTheLimit() throws {
        let large = #""notification":{"text":"\#(String(repeating: "x", count: 4_100))"}"#
        #expect(try poller.put(2, Self.goal, large) == "refused: too-large")
    }

    @Test(arguments: [#"{"aps":{}}"#, #"{"badge":"2"}"#, #"{"apns-collapse-id":"a\nb"}"#, "7"])
    func badKeysAreRefused(keys: String) throws {
        #expect(throws: WireFault.self) { try poller.put(2, Self.goal, #""notification":\#(keys)"#) }
    }

    @Test(arguments: [Self.goal + #","notification":{"thread_id":"t"}"#, Poller.alert("Goal") + "," + Self.keys])
    func keysThatDoNothingAreNoted(fields: String) throws {
        #expect(try poller.put(2, fields) == "updated" && poller.notes.contains("notification-ignored"))
    }
}
