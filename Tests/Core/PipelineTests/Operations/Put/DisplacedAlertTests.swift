import CarillonDelivery
import Testing

/// A quiet call follows an alert at once, while the previous run's end has the protected slot.
@Suite struct DisplacedAlertTests {
    private let poller: Poller

    /// User 1 has a card of the second run, and user 2 only a token for notifications.
    init() throws {
        poller = try Poller()
        try poller.addNotificationToken(user: 2)
        try poller.put(1, #""run":"a""#)
        try poller.startCard(1, user: 3, #","run":"a""#)
        poller.node.slowOffers = []
        try poller.end(#""run":"a""#)
        poller.wait(seconds: 1)
        // The end stays in its lane for the rest of the test.
        try #require(poller.node.slowOffers.take()?.count == 1)
        try poller.put(2, #""run":"b","users":["u1","u2"],"fallback":true"#)
        try poller.startCard(2, user: 1, #","run":"b""#)
        poller.wait(seconds: 3)
        _ = poller.pushes()
    }

    @Test(arguments: [["put"], ["end"], ["put", "put", "end"]], [false, true])
    func itRingsOnce(commands: [String], hasFallback: Bool) throws {
        let alert = #"{"run":"b","state":{"n":3},"fallback":\#(hasFallback),\#(Poller.alert("Goal"))}"#
        let calls = [("put", alert)] + commands.enumerated().map { ($1, #"{"run":"b","state":{"n":\#($0 + 4)}}"#) }
        let requests = try calls.enumerated().map {
            try poller.cluster.request(#""\#($1.0)","activity":"match""#, lines: [$1.1], sequence: $0 + 1)
        }
        _ = poller.node.submit(together: requests)
        poller.wait(seconds: 5)
        let pushes = poller.pushes()
        let rings = pushes.filter { $0.hasSuffix("Goal") }
        #expect(rings.count { !$0.contains("notification") } == 1, "\(pushes)")
        #expect(rings.count { $0.contains("notification") } == (hasFallback ? 1 : 0), "\(pushes)")
        #expect(
            pushes.contains { $0.hasPrefix("2 \(commands.last == "end" ? "end" : "update") \(commands.count + 3)") })
    }

    /// A lane holds one waiting item, so the quiet push would replace the alert there.
    @Test(arguments: ["put", "end"], [LaneReport.Outcome.accepted, .stale])
    func aQuietCallWaitsForTheSlowLaneThatHasIt(command: String, outcome: LaneReport.Outcome) throws {
        poller.node.slowOffers = []
        try poller.put(3, #""run":"b","fallback":false"#, Poller.alert("Goal"))
        try poller.call(command, #"{"run":"b","state":{"n":4}}"#)
        poller.wait(seconds: 3)
        #expect(poller.pushes() == ["2 update 3 Goal"])
        poller.node.finishLanes(as: outcome)
        poller.wait(seconds: 3)
        let quiet = command == "end" ? "2 end 4" : "2 update 4"
        #expect(poller.pushes() == [outcome == .stale ? quiet + " Goal" : quiet])
    }
}
