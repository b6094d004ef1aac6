import Testing

/// A quiet call follows an alert at once, while the previous run's end has the protected slot.
@Suite struct DisplacedAlertTests {
    private let poller: Poller

    /// User 1 has a card of the second run, and user 2 only a token for notifications.
    init() throws {
        poller = try Poller()
        try poller.addNotificationToken(user: 2)
        try poller.put(1, #""run":"a""#)
        try poller.startCard(1, user: 1, #","run":"a""#)
        try poller.end(#""run":"a""#)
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
}
