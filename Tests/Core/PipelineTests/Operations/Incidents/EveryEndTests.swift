import CarillonActivityTypes
import CarillonDelivery
import LiveActivity
import Testing
import Wire

/// Ends that carry a state, without which an iPhone may ignore them, and repairs that reach every card.
@Suite struct EveryEndTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.startCard()
    }

    private var removes: [Bool] {
        poller.node.pushes.map { String(decoding: $0.item.payload, as: UTF8.self).contains("dismissal-date") }
    }

    @Test(arguments: [false, true]) func aBareEndEventTakesTheLatestState(hasState: Bool) throws {
        if hasState { try poller.cluster.publish("update") }
        poller.node.pushes = []
        for _ in 0..<2 {
            try poller.cluster.ask(#""publish","activity":"match","id":"last""#, lines: [#"{"aps":{"event":"end"}}"#])
            guard case .ack(let ack) = poller.node.lastResponse else { return #expect(Bool(false)) }
            #expect(ack.notes.contains { $0.rule == "end-without-state" } == (!hasState && !ack.repeated))
        }
        #expect(poller.pushes() == [hasState ? "1 end 1" : "1 end"])
    }

    @Test(arguments: ["put", "end", "next run"]) func anAdminsEndInAPauseCarriesWhatTheCardShows(held: String) throws {
        try poller.put(1, #""run":"a""#)
        try poller.pause()
        try poller.put(2, #""run":"a""#)
        try poller.put(3, #""run":"a""#)
        if held != "put" { try poller.end(#""run":"a""#) }
        if held == "next run" { try poller.put(4, #""run":"b""#) }
        try poller.endAll()
        poller.wait(seconds: 2)
        #expect(removes == [false] && poller.pushes() == ["1 end 1"])
    }

    @Test func aNewOwnerRemovesTheCardWhoseStateItDoesNotKnow() throws {
        try poller.put(1)
        try poller.pause()
        try poller.put(2)
        poller.cluster.moveAll()
        try poller.endAll()
        #expect(removes == [true] && poller.pushes() == ["1 end 2"])
    }

    @Test(arguments: ["end", "reset", "reset after the end"], [false, true])
    func aRemovalReachesTheTokensThatWait(repair: String, isPaused: Bool) throws {
        try poller.put(1, #""run":"ride-1""#)
        try poller.startCard(2, user: 2, #","run":"RIDE-1""#)
        #expect(try poller.list(#""prefix":"m""#).map(\.cardCount) == [2])
        if repair == "reset after the end" { try poller.end() }
        if isPaused { try poller.pause() }
        if repair == "end" { try poller.endAll(removes: true) } else { try poller.reset(removes: true) }
        #expect(poller.pushes().contains("2 end"))
    }

    @Test func anAdminsPlainEndSparesTheTokensThatWait() throws {
        let poller = try Poller { $0.lifecycles[0] = LifecycleOptions(dismissAfterSeconds: 0) }
        try poller.put(1, #""run":"a""#)
        try poller.startCard(2, user: 2, #","run":"b""#)
        try poller.endAll()
        try poller.put(2, #""run":"b""#)
        #expect(poller.pushes() == ["2 update 2"])
    }

    @Test func aRemovalReachesTheTokensThatWaitInAPartition() throws {
        try poller.put(1, #""run":"a""#)
        try poller.cluster.addTokens(2..<30)
        try #require(poller.cluster.split != nil)
        for user in 40..<50 { try poller.startCard(user, user: user, #","run":"b""#) }
        poller.node.pushes = []
        try poller.endAll(removes: true)
        #expect(Set(poller.pushes()).isSuperset(of: (40..<50).map { "\($0) end" }))
    }

    @Test func aBareEndTakesNoStateOfAnotherUsersStart() throws {
        try poller.cluster.addFollowers(2..<4)
        for user in 2..<4 {
            try poller.cluster.publish("start", #","users":["u\#(user)"]"#)
            try poller.startCard(user, user: user)
        }
        poller.node.pushes = []
        try poller.cluster.ask(#""publish","activity":"match","id":"last""#, lines: [#"{"aps":{"event":"end"}}"#])
        #expect(poller.pushes().sorted() == ["1 end", "2 end", "3 end"])
    }

    @Test func aDryRunCountsTheCardsOfARunWhoseEndIsHeld() throws {
        try poller.put(1, #""run":"a""#)
        try poller.pause()
        try poller.end(#""run":"a""#)
        try poller.put(2, #""run":"b""#)
        #expect(try poller.list(#""prefix":"m""#).map(\.cardCount) == [1])
    }

    @Test func anEndForAUserReachesATokenThatWaitsBesideTheOpenRun() throws {
        try poller.put(1, #""run":"a""#)
        try poller.startCard(2, user: 2, #","run":"b""#)
        poller.node.pushes = []
        let response = try poller.cluster.ask(#""cards","action":"end","activity":"match","user":"u2""#)
        #expect(response.contains(#""devices":1"#) && poller.pushes() == ["2 end"])
        try poller.put(2, #""run":"b""#)
        #expect(poller.pushes() == ["1 update 2"])
    }

    @Test func anEndLeavesATimestampForItsAlert() throws {
        let poller = try Poller()
        try poller.startCard()
        for state in 1...3 { try poller.put(state) }
        try poller.end(Poller.alert("Done"))
        let items = poller.node.pushes.map(\.item)
        let end = try #require(items.last)
        #expect(end.event == .end && end.endAlert == .goesFirst)
        #expect(items.dropLast().allSatisfy { $0.timestampSeconds < end.timestampSeconds - 1 })
        #expect(poller.ack?.notes.map(\.rule) == ["alert-without-sound"])
    }
}
