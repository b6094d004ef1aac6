import CarillonActivityTypes
import CarillonClockLiterals
import Testing
import Wire

/// What a paused app sends, and what leaves after its resume.
@Suite struct PauseTests {
    private let poller: Poller
    private let go = Poller.alert("Go")
    private let ben = #""users":["u2"],"attributes_type":"T""#

    init() throws {
        poller = try Poller()
        try poller.cluster.addFollowers(1..<3)
        try poller.startCard()
        try poller.put(1)
        try poller.pause()
    }

    @Test(arguments: [false, true]) func onlyTheLatestStateLeaves(moves: Bool) throws {
        for state in 2...4 { #expect(try poller.put(state, ben) == "updated") }
        #expect(poller.ack?.warnings.map(\.rule) == ["pushes-paused"])
        if moves { poller.cluster.moveAll() }
        let held = try #require(try poller.list(#""status":"held""#).first)
        #expect(held.isHeld && held.cardCount == 1 && held.heldStartCount == 1 && poller.pushes() == [])
        try poller.resume()
        #expect(poller.pushes().sorted() == ["1 update 4", "2 start 4"])
        #expect(try poller.list(#""status":"held""#).isEmpty)
    }

    @Test(arguments: [
        (60, ["1 update 2 Go", "2 start 2 Go", "3 notification Go"]), (121, ["1 update 2", "2 start 2"]),
    ])
    func anOldAlertIsSilent(seconds: Int, pushes: [String]) throws {
        try poller.addNotificationToken(user: 3)
        try poller.put(2, #""users":["u2","u3"],"attributes_type":"T","fallback":true"#, go)
        poller.wait(seconds: Int64(seconds))
        #expect(poller.pushes() == [])
        try poller.resume()
        #expect(poller.pushes().sorted() == pushes)
    }

    @Test func theStateOfAnOldAlertIsSkipped() throws {
        try poller.put(2, go)
        try poller.put(3)
        poller.wait(seconds: 121)
        try poller.resume()
        #expect(poller.pushes() == ["1 update 3"])
    }

    @Test func runsThatHaveEndedStartNoCards() throws {
        try poller.end()
        for run in 2...5 {
            #expect(try poller.put(run, ben, #""run":\#(run)"#) == "opened")
            #expect(try poller.end(go, #""fallback":true"#) == "ended")
        }
        try poller.resume()
        #expect(poller.pushes() == ["1 end 1"])
    }

    @Test func aTimelineWaits() throws {
        let entry = poller.entry(5, from: poller.node.wallMilliseconds, #""state":{"n":3}"#)
        try poller.put(2, #""timeline":[\#(entry)]"#)
        poller.wait(seconds: 10)
        #expect(poller.pushes() == [])
        try poller.resume()
        #expect(poller.pushes() == ["1 update 3"])
    }

    @Test func theAutomaticEndWaitsForAMinuteMore() throws {
        try poller.put(2, #""end_after_idle_s":10"#)
        poller.wait(seconds: 20)
        try poller.resume()
        poller.wait(seconds: 50)
        #expect(poller.pushes() == ["1 update 2"])
        poller.wait(seconds: 10)
        #expect(poller.pushes() == ["1 end 2"])
    }

    @Test func aRenewalWaits() throws {
        let poller = try Poller { $0.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 600_000) }
        try poller.cluster.addFollowers(1..<2)
        try poller.put(1, Poller.anna)
        try poller.startCard(1, #","generation":1"#)
        try poller.pause()
        for _ in 0..<3 { poller.wait(seconds: 600) }
        #expect(poller.pushes() == [])
        try poller.resume()
        #expect(poller.pushes() == ["1 start 1"])
    }

    @Test func aSignOutEndsItsCardButAProducerWaits() throws {
        try poller.startCard(2, user: 2)
        try poller.cluster.ask(#""cards","action":"end","activity":"match","user":"u2""#)
        try poller.cluster.ask(#""devices","action":"remove","user":"u1","end":true"#)
        #expect(poller.pushes() == ["1 end 1"])
        try poller.resume()
        #expect(poller.pushes() == ["2 end 1"])
    }

    @Test func aCheckGetsNoPayload() throws {
        let check = #""cards","action":"check","activity":"match","user":"u1","device":"d","generation":0"#
        #expect(try poller.cluster.ask(check) == #"{"keep":true}"#)
        try poller.resume()
        #expect(try poller.cluster.ask(check).contains("payload"))
    }

    @Test func nothingCountsAsLate() throws {
        try poller.put(2)
        poller.wait(seconds: 90)
        #expect(poller.node.ageOfNewestUnsent == 0)
        poller.node.acceptsPushes = false
        try poller.resume()
        poller.wait(seconds: 90)
        #expect((15_000..<100_000).contains(poller.node.ageOfNewestUnsent))
    }

    @Test(arguments: [2, 30]) func aRunWhoseTimelineHasEndedStartsNoCards(followers: Int) throws {
        try poller.cluster.addFollowers(1..<followers + 1)
        let end = poller.entry(5, from: poller.node.wallMilliseconds, #""end":true"#)
        try poller.put(2, #""topics":["t"],"attributes_type":"T","timeline":[\#(end)]"#)
        poller.wait(seconds: 10)
        try poller.resume()
        poller.wait(seconds: 6)
        #expect(poller.pushes() == ["1 end 2"])
    }

    @Test func aDeviceThatRegistersDuringALongPauseGetsItsCard() throws {
        let poller = try Poller(identifiesCards: false)
        try poller.put(1, Poller.anna)
        poller.wait(seconds: 10)
        try poller.pause()
        try poller.cluster.addFollowers(1..<2)
        poller.wait(seconds: 1_000)
        try poller.resume()
        #expect(poller.pushes() == ["1 start 1"])
    }

    @Test func aFollowerWhoComesAfterTheResumeHearsTheAlert() throws {
        let poller = try Poller(identifiesCards: false)
        try poller.cluster.addFollowers(1..<2)
        try poller.pause()
        try poller.put(2, #""topics":["t"],"attributes_type":"T""#, go)
        try poller.resume()
        poller.wait(seconds: 200)
        _ = poller.pushes()
        try poller.cluster.addFollowers(3..<4)
        #expect(poller.pushes() == ["3 start 2 Go"])
    }
}
