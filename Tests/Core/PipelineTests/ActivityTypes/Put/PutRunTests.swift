import CarillonActivityTypes
import LiveActivity
import Testing
import Wire

/// How `put` and `end` tell a late call from the next run.
@Suite struct PutRunTests {
    private let poller: Poller
    private let first = #""run":"a""#
    private let second = #""run":"b""#

    init() throws {
        poller = try Poller()
        try poller.startCard()
    }

    @Test func aRepeatedEndSucceeds() throws {
        try poller.put(1)
        #expect(try [poller.end(), poller.end()] == ["ended", "unchanged"])
        #expect(poller.pushes() == ["1 update 1", "1 end 1"] && poller.ack?.put?.isWatched == false)
    }

    @Test(arguments: [#"{"id":"last"}"#, #"{"id":"last","dismiss_after_s":60}"#])
    func anEndWithoutAStateShowsTheUpdateThatItReplaces(end: String) throws {
        for (command, body) in [("put", #"{"state":{"n":1}}"#), ("put", #"{"state":{"n":2}}"#), ("end", end)] {
            _ = poller.node.submit(try poller.cluster.request(#""\#(command)","activity":"match""#, lines: [body]))
        }
        poller.wait(seconds: 3)
        #expect(poller.pushes() == ["1 update 1", "1 end 2"])
        poller.cluster.moveAll()
        #expect(try poller.call("end", end) == "unchanged")
    }

    @Test func withoutARunACallIsLateForAMinute() throws {
        try poller.put(1)
        try poller.end()
        #expect(try poller.put(1) == "refused: ended" && poller.nack?.retryMilliseconds == nil)
        poller.wait(seconds: 60)
        #expect(try poller.put(1) == "opened" && poller.ack?.instance == 2)
    }

    @Test func anEndedRunStaysEnded() throws {
        try poller.put(1, first)
        try poller.end(first)
        poller.wait(seconds: 61)
        #expect(try poller.put(2, first) == "refused: ended")
        #expect(try poller.put(3, second) == "opened")
        poller.cluster.moveAll()
        #expect(
            try [poller.put(2, first), poller.end(first), poller.put(3, second)] == [
                "refused: ended", "unchanged", "unchanged",
            ])
    }

    @Test func anEndThatOvertakesItsRunIsRemembered() throws {
        try poller.put(1, first)
        #expect(try [poller.end(second), poller.put(2, second)] == ["unchanged", "refused: ended"])
        #expect(poller.pushes() == ["1 update 1"])
    }

    @Test func anOpenRunAdoptsItsFirstName() throws {
        try poller.put(1)
        #expect(
            try [poller.put(1, first), poller.end(second), poller.end(first)] == ["unchanged", "unchanged", "ended"])
    }

    @Test func onlyANewRunNumbersAnew() throws {
        try poller.put(1, #""revision":9"#)
        try poller.end()
        poller.wait(seconds: 61)
        #expect(try poller.put(1, #""revision":9"#) == "refused: superseded")
        #expect(try poller.put(2, first, #""revision":4"#) == "opened")
        #expect(try [1, 2].map { try poller.put($0, second, #""revision":\#($0)"#) } == ["opened", "updated"])
    }

    @Test func aNewRunKeepsTheCardsThatTheAppStarted() throws {
        try poller.put(1, first, Poller.alert("Go"))
        #expect(try poller.put(1, second, Poller.alert("Go")) == "opened" && poller.ack?.instance == 1)
        #expect(poller.pushes() == ["1 update 1 Go", "1 update 1 Go"])
        #expect(try poller.put(2, first) == "refused: ended")
    }

    @Test func theAutomaticEndIsNoEnd() throws {
        let fields = #"\#(first),\#(Poller.alert("Go")),"end_after_idle_s":10"#
        try poller.put(1, fields)
        poller.wait(seconds: 11)
        #expect(poller.pushes() == ["1 update 1 Go", "1 end 1"])
        try poller.startCard(2)
        #expect(try poller.put(1, fields) == "opened")
        #expect(poller.pushes() == ["2 update 1"])
        poller.wait(seconds: 11)
        #expect(try [poller.end(first), poller.put(1, fields)] == ["ended", "refused: ended"])
    }

    @Test func aCardThatStartsAfterTheEndWaitsForTheNextRun() throws {
        try poller.put(1)
        try poller.end()
        _ = poller.pushes()
        #expect(try poller.startCard(2) == 2)
        #expect(try poller.end() == "unchanged")
        let check = #""cards","action":"check","activity":"match","user":"u1","device":"d","generation":0"#
        #expect(try poller.cluster.ask(check) == #"{"keep":true}"# && poller.pushes() == [])
        #expect(try poller.put(1) == "opened")
        #expect(poller.pushes() == ["2 update 1"])
    }

    @Test(arguments: [false, true]) func aCardThatNoRunClaimsGetsTheOldEnd(moves: Bool) throws {
        try poller.put(1, first)
        try poller.end(#""state":{"n":9}"#, Poller.alert("Over"))
        try poller.startCard(2)
        if moves { poller.cluster.moveAll() }
        poller.wait(seconds: 590)
        #expect(poller.pushes().filter { $0.hasPrefix("2") } == [])
        poller.wait(seconds: 10)
        #expect(poller.pushes() == ["2 end 9"])
        #expect(try [poller.put(1, first), poller.put(1)] == ["refused: ended", "opened"])
    }

    @Test(arguments: [(#""unregister""#, []), (#""cards","action":"end""#, ["2 end"])])
    func aWaitingCardCanBeRemoved(command: String, pushes: [String]) throws {
        try poller.put(1)
        try poller.end()
        try poller.startCard(2)
        _ = poller.pushes()
        try poller.cluster.ask(#"\#(command),"activity":"match","user":"u1""#)
        try poller.put(2, first)
        #expect(poller.pushes() == pushes && poller.ack?.put?.cards == 0)
    }

    @Test func aLaterWaitingCardGetsItsFullTime() throws {
        try poller.put(1)
        try poller.end()
        try poller.startCard(2)
        poller.wait(seconds: 590)
        try poller.startCard(3, user: 3)
        poller.wait(seconds: 60)
        try poller.put(2)
        #expect(poller.pushes().suffix(2).sorted() == ["2 update 2", "3 update 2"])
    }

    @Test(arguments: [false, true]) func anEndBeforeAnyPutSparesTheNextCard(hasRun: Bool) throws {
        #expect(try (hasRun ? poller.end(first) : poller.end()) == "ended")
        _ = poller.pushes()
        #expect(try poller.startCard(2) == 2 && poller.pushes() == [])
        #expect(try poller.put(1, second) == "opened" && poller.pushes() == ["2 update 1"])
    }

    @Test func aNameWithoutPutGivesALateTokenItsEnd() throws {
        try poller.cluster.publish("update")
        try poller.end()
        _ = poller.pushes()
        #expect(try poller.startCard(2) == 1 && poller.pushes() == ["2 end 1"])
    }

    @Test func aNameServesAHundredRuns() throws {
        for run in 1...100 {
            try poller.startCard(run)
            #expect(try poller.put(run, #""run":\#(run)"#, Poller.alert("Go")) == "opened")
            #expect(try poller.end(#""run":\#(run)"#) == "ended")
            #expect(poller.pushes() == ["\(run) update \(run) Go", "\(run) end \(run)"])
        }
    }

    @Test func forgettingLeavesNoRow() throws {
        try poller.put(1, first)
        try poller.cluster.ask(#""forget","activity":"match""#)
        #expect(poller.node.rowCount(of: poller.cluster.key, []) == 0)
    }
}
