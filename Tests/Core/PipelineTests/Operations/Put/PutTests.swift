import CarillonActivityTypes
import CarillonCoreTypes
import LiveActivity
import Testing
import Wire

/// What `put` sends, and what it leaves out.
@Suite struct PutTests {
    private let poller: Poller
    private let goal = Poller.alert("Goal")

    init() throws {
        poller = try Poller()
        try poller.startCard()
    }

    @Test func aRepeatedCallWritesAndSendsNothing() throws {
        #expect(try poller.put(1, goal) == "opened")
        #expect(poller.pushes() == ["1 update 1 Goal"])
        poller.wait(seconds: 60)
        let (rows, first) = (poller.node.rows(of: poller.cluster.key), poller.ack)
        for _ in 0..<100 { #expect(try poller.put(1, goal) == "unchanged") }
        #expect(poller.pushes() == [] && poller.node.rows(of: poller.cluster.key) == rows)
        #expect(poller.ack?.put?.id == first?.put?.id && poller.ack?.put?.cards == 1)
    }

    @Test func onlyThePreviousCallCounts() throws {
        #expect(try [1, 2, 1].map { try poller.put($0) } == ["opened", "updated", "updated"])
        #expect(poller.pushes() == ["1 update 1", "1 update 2", "1 update 1"])
    }

    @Test func theOrderOfKeysAndIgnoredKeysMakeNoChange() throws {
        let ignoring = #""ignore_changes":["at"]"#
        try poller.call("put", #"{"state":{"n":1,"at":5,"leg":{"at":1,"x":"é"}},\#(ignoring)}"#)
        #expect(
            try poller.call("put", #"{\#(ignoring), "state": {"leg": {"x": "\u00e9", "at": 1}, "at": 6, "n": 1}}"#)
                == "unchanged")
        #expect(try poller.call("put", #"{"state":{"n":1,"at":6,"leg":{"at":2,"x":"é"}},\#(ignoring)}"#) == "updated")
    }

    @Test func anOrdinaryEventOrAnotherOwnerIsAllowedFor() throws {
        try poller.put(7, goal)
        poller.cluster.moveAll()
        #expect(try poller.put(7, goal) == "unchanged")
        try poller.cluster.publish("update")
        _ = poller.pushes()
        #expect(try poller.put(7, goal) == "updated")
        #expect(poller.pushes() == ["1 update 7"])
    }

    @Test func aRestoredStateIsSentAgain() throws {
        try poller.put(1, goal)
        poller.node.move(poller.cluster.key, survivors: poller.node.rows(of: poller.cluster.key))
        _ = poller.pushes()
        #expect(try poller.put(1, goal) == "updated")
        #expect(poller.pushes() == ["1 update 1"])
    }

    @Test func anAlertIsSentWhenItIsNew() throws {
        for (state, alert) in [(1, "A"), (2, "A"), (3, "B"), (4, "A")] { try poller.put(state, Poller.alert(alert)) }
        #expect(poller.pushes() == ["1 update 1 A", "1 update 2", "1 update 3 B", "1 update 4"])
        poller.wait(seconds: 60)
        for (state, alert) in [(5, "A"), (6, "B")] { try poller.put(state, Poller.alert(alert)) }
        #expect(poller.pushes() == ["1 update 5", "1 update 6 B"])
    }

    @Test func anAlertIDIsSentOncePerRun() throws {
        try poller.put(1, goal, #""alert_id":1"#)
        try poller.put(2, goal, #""alert_id":2"#)
        try poller.put(3, Poller.alert("Other text"), #""alert_id":"1""#)
        try poller.end(goal, #""alert_id":2"#)
        #expect(poller.pushes() == ["1 update 1 Goal", "1 update 2 Goal", "1 update 3", "1 end 3"])
        try poller.startCard(2)
        try poller.put(4, goal, #""alert_id":1"#)
        #expect(poller.pushes() == ["2 update 4 Goal"])
    }

    @Test(arguments: ["stale_after_s", "end_after_idle_s"]) func anUnchangedCardIsRefreshed(setting: String) throws {
        let fields = #"\#(goal),"\#(setting)":30"#
        try poller.put(1, fields)
        _ = poller.pushes()
        var results: [String] = []
        for _ in 0..<12 {
            poller.wait(seconds: 4)
            results.append(try poller.put(1, fields))
        }
        #expect(results == Array(repeating: ["unchanged", "refreshed"], count: 6).flatMap(\.self))
        #expect(poller.pushes() == Array(repeating: "1 update 1", count: 6))
    }

    @Test func aSkippedRevisionStillCounts() throws {
        try poller.put(1, #""revision":5"#)
        #expect(try poller.put(1, #""revision":7"#) == "unchanged")
        poller.cluster.moveAll()
        #expect(try poller.put(2, #""revision":6"#) == "refused: superseded")
    }

    @Test func aClockRevisionRisesWithoutAWrite() throws {
        let clock = #""revision_is_clock":true"#
        try poller.put(1, #""revision":5"#, clock)
        poller.wait(seconds: 60)
        let rows = poller.node.rows(of: poller.cluster.key)
        try poller.put(1, #""revision":7"#, clock)
        #expect(try poller.put(2, #""revision":6"#, clock) == "refused: superseded")
        #expect(poller.node.rows(of: poller.cluster.key) == rows)
    }

    @Test func aKnownIDIsARetry() throws {
        try poller.put(1, goal, #""id":"a""#)
        try poller.put(2, goal, #""id":"b""#)
        for (state, id) in [(1, "a"), (2, "b")] {
            #expect(try poller.put(state, goal, #""id":"\#(id)""#) == "unchanged" && poller.ack?.repeated == true)
        }
        #expect(try poller.put(3, #""id":"a""#) == "refused: reused-id")
        #expect(poller.pushes() == ["1 update 1 Goal", "1 update 2"])
    }

    @Test func anUnchangedCallWaitsForTheCommitOfItsState() throws {
        poller.node.stores = false
        let call = try poller.cluster.request(#""put","activity":"match""#, lines: [#"{"state":{"n":1}}"#])
        #expect(poller.node.submit(call) == [] && poller.node.submit(call) == [])
    }

    @Test func findingsNameTheFieldsOfTheBody() throws {
        #expect(try poller.put(1, #""alert":{"title":1}"#) == "refused: lint-failed")
        #expect(poller.nack?.findings.map(\.path) == ["alert.title"] && poller.nack?.text.contains("aps") == false)
    }
}
