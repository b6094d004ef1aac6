import Testing
import Wire

/// Calls with a known `id`, and calls right after an end.
@Suite struct PutRetryTests {
    private let poller: Poller
    private let id = #""id":"a""#

    init() throws {
        poller = try Poller()
        try poller.cluster.addFollowers(1..<3)
    }

    @Test(arguments: ["put", "end"]) func aRetryMaySpellItsJSONDifferently(command: String) throws {
        try poller.call(command, #"{"id":"a","state":{"a":1,"b":"ä"}}"#)
        if command == "put" { try poller.put(2) }
        poller.cluster.moveAll()
        #expect(try poller.call(command, #"{"state": {"b": "\u00e4", "a": 1}, "id": "a"}"#) == "unchanged")
        #expect(try poller.call(command, #"{"id":"a","state":{"a":2,"b":"ä"}}"#) == "refused: reused-id")
    }

    @Test func aRetryMayDifferInWhatNoCardShows() throws {
        try poller.put(1, id, #""ignore_changes":["n"]"#)
        #expect(try poller.put(2, id, #""ignore_changes":["n"]"#) == "unchanged")
        try poller.put(3, #""revision":5"#)
        #expect(try poller.put(1, id, #""stale_after_s":60,"revision":1"#, Poller.alert("Go")) == "unchanged")
    }

    @Test(arguments: [false, true]) func eachRunMayUseTheSameIDs(ends: Bool) throws {
        for run in (1...3).map({ #""run":\#($0)"# }) {
            #expect(try poller.put(1, id, run) == "opened")
            #expect(try poller.put(2, #""id":"b""#, run) == "updated")
            #expect(try poller.put(1, id, run) == "unchanged")
            if ends { #expect(try poller.end(#""id":"c""#, run) == "ended") }
        }
        #expect(try poller.put(1, id, #""run":1"#) == "unchanged")
    }

    @Test func aRetryStartsOnlyItsNewcomersOnTheCurrentState() throws {
        try poller.put(1, id, Poller.anna, Poller.alert("Go"))
        try poller.put(2)
        #expect(try poller.put(1, id, #""users":["u1","u2"],"attributes_type":"T""#, Poller.alert("Go")) == "updated")
        #expect(poller.pushes() == ["1 start 1 Go", "2 start 2"])
    }

    @Test func anUnnamedRunGivesWayToARunOfAnotherType() throws {
        try poller.put(1, Poller.anna)
        #expect(try poller.put(2, #""users":["u1"],"attributes_type":"U","run":"b""#) == "opened")
    }

    @Test(arguments: [false, true]) func anEndCanWaiveItsMinute(waives: Bool) throws {
        try poller.put(1, Poller.anna)
        try poller.end(#""allow_reopen":\#(waives)"#)
        poller.cluster.moveAll()
        #expect(try poller.put(2, Poller.anna) == (waives ? "opened" : "refused: ended"))
        #expect(poller.pushes().contains("1 start 2") == waives)
    }

    @Test func anEarlierIDWithTheCurrentStateIsNoRetry() throws {
        try poller.put(1, id)
        try poller.put(2)
        #expect(try poller.put(2, id) == "refused: reused-id")
    }

    @Test func withAWaitingCardAnotherStateStartsTheAudienceAtOnce() throws {
        try poller.put(1, Poller.anna)
        try poller.end()
        try poller.startCard(7, user: 7)
        #expect(try poller.put(2, Poller.anna) == "opened" && poller.pushes().contains("1 start 2"))
    }

    @Test func aWaitingCardLetsNoStragglerStartTheAudience() throws {
        try poller.put(1, Poller.anna)
        try poller.end()
        try poller.startCard(7, user: 7)
        _ = poller.pushes()
        #expect(try [poller.put(1, Poller.anna), poller.put(1, Poller.anna)] == ["opened", "unchanged"])
        #expect(poller.pushes() == ["7 update 1"])
        poller.wait(seconds: 60)
        try poller.put(1, Poller.anna)
        #expect(poller.pushes() == ["1 start 1"])
    }
}
