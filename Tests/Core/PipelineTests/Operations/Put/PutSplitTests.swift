import Testing
import Wire

/// `put` for an activity whose cards belong to partitions.
@Suite struct PutSplitTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.put(1)
        try poller.cluster.addTokens(1..<31)
        try #require(poller.cluster.split != nil)
    }

    private func pushes(to token: Int) -> [String] { poller.pushes().filter { $0.hasPrefix("\(token) ") } }

    /// User 1 had a card before the split, and so belongs to the activity itself.
    @Test(arguments: [1, 50], [false, true]) func aCardThatStartsAfterTheEndWaits(user: Int, moves: Bool) throws {
        try poller.end()
        if moves { poller.cluster.moveAll() }
        #expect(try poller.startCard(50, user: user) == 2 && pushes(to: 50) == [])
        #expect(try poller.put(2) == "opened")
        #expect(pushes(to: 50) == ["50 update 2"])
    }

    @Test(arguments: [false, true]) func aCardThatNoRunClaimsGetsTheOldEndOnce(moves: Bool) throws {
        try poller.end()
        try poller.startCard(50, user: 50)
        if moves { poller.cluster.moveAll() }
        poller.wait(seconds: 590)
        #expect(pushes(to: 50) == [])
        poller.wait(seconds: 20)
        #expect(pushes(to: 50) == ["50 end 1"])
        #expect(try poller.put(2) == "opened" && poller.ack?.instance == 3)
    }

    @Test func aWaitingCardCanBeEnded() throws {
        try poller.end()
        try poller.startCard(50, user: 50)
        try poller.cluster.ask(#""cards","action":"end","activity":"match","user":"u50""#)
        try poller.put(2, #""run":"b""#)
        #expect(pushes(to: 50) == ["50 end"])
    }

    @Test func aUserWhoReturnsAfterAnErasureGetsACard() throws {
        let audience = #""users":["u50","u51"],"attributes_type":"T""#
        try poller.cluster.addFollowers(50..<52)
        try poller.put(1, audience)
        #expect(pushes(to: 50) == ["50 start 1"])
        try poller.cluster.ask(#""devices","action":"erase","user":"u50""#)
        poller.wait(seconds: 301)
        try poller.cluster.addFollowers(50..<51)
        try poller.put(1, audience)
        #expect(poller.pushes() == ["50 start 1"])
        poller.wait(seconds: 301)
        #expect(try poller.put(1, audience) == "unchanged")
    }
}
