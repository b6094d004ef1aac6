import Testing
import Wire

/// `put` with `min_interval_s`.
@Suite struct PaceTests {
    private static let pace = #""min_interval_s":60"#
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.startCard()
        try poller.put(1, Self.pace)
        try #require(poller.pushes() == ["1 update 1"])
    }

    @Test(arguments: [false, true]) func theLastStateFollowsAfterTheInterval(moves: Bool) throws {
        for state in 2...6 { #expect(try poller.put(state, Self.pace) == "updated") }
        if moves { poller.cluster.moveAll() }
        poller.wait(seconds: 40)
        #expect(poller.pushes() == [])
        poller.wait(seconds: 15)
        #expect(poller.pushes() == ["1 update 6"])
    }

    @Test func alertsAndEndsPassAtOnce() throws {
        try poller.put(2, Self.pace)
        try poller.put(3, Self.pace, Poller.alert("Done"))
        #expect(poller.pushes() == ["1 update 3 Done"])
        try poller.put(4, Self.pace)
        try poller.end()
        #expect(poller.pushes() == ["1 end 4"])
    }

    @Test func aNewCardDoesNotWait() throws {
        try poller.put(2, Self.pace)
        try poller.startCard(2, user: 2)
        #expect(poller.pushes().contains("2 update 2"))
    }

    @Test func aCallWithoutItIsSentAtOnce() throws {
        try poller.put(2, Self.pace)
        try poller.put(3)
        #expect(poller.pushes() == ["1 update 3"])
    }

    @Test func theFieldsWaitForTheUpgrade() throws {
        let call = try poller.cluster.request(#""put","activity":"match""#, lines: [#"{"state":{},\#(Self.pace)}"#])
        #expect(poller.node.submit(beforeUpgrade: call).joined().contains("upgrade-incomplete"))
    }

    @Test func itDoesNotLetTheCardTurnStale() throws {
        try poller.put(2, #""stale_at_ms":\#(poller.node.wallMilliseconds + 30_000)"#)
        try poller.put(3, Self.pace)
        poller.wait(seconds: 25)
        #expect(poller.pushes() == ["1 update 2", "1 update 3"])
    }
}
