import CarillonCoreTypes
import LiveActivity
import Testing
import Wire

/// `carillon activity reset`.
@Suite struct ResetTests {
    private let poller: Poller
    private let run = #""run":9"#

    init() throws {
        poller = try Poller()
        try poller.cluster.addFollowers(1..<3)
    }

    @Test(arguments: [false, true]) func itForgetsTheRevisionAndIDsButSendsNothing(moves: Bool) throws {
        try poller.startCard()
        try poller.put(1, run, #""revision":1000,"id":"a""#, Poller.alert("Go"))
        #expect(poller.pushes() == ["1 update 1 Go"])
        try poller.reset()
        #expect(poller.pushes() == [])
        if moves { poller.cluster.moveAll() }
        #expect(try poller.put(2, run, #""revision":2,"id":"a""#, Poller.alert("Go")) == "updated")
        #expect(poller.pushes().last == "1 update 2")
        #expect(try poller.put(3, run, #""revision":1"#) == "refused: superseded")
    }

    @Test func itReopensARunThatAnAdminHasEnded() throws {
        try poller.put(1, run, Poller.anna)
        try poller.endAll(removes: true)
        #expect(try poller.put(2, run, Poller.anna) == "refused: ended")
        #expect(try poller.list(#""status":"ended""#).map(\.isCutShort) == [true])
        try poller.reset(skipsEnded: true)
        #expect(try poller.put(2, run, Poller.anna) == "opened" && poller.pushes().last == "1 start 2")
    }

    @Test(arguments: [0, 300]) func theBackendsEndKeepsLateCallsOutAgain(resetAfter seconds: Int64) throws {
        try poller.put(1, Poller.anna)
        try poller.endAll()
        poller.wait(seconds: seconds)
        try poller.reset()
        #expect(try poller.end() == "unchanged")
        #expect(try poller.put(1, Poller.anna) == "refused: ended")
    }

    @Test func withRemoveOnlyTheNextCallsAudienceStartsAfterAPause() throws {
        try poller.pause()
        try poller.put(1, run, #""topics":["t"],"attributes_type":"T""#)
        try poller.reset(removes: true, skipsEnded: true)
        #expect(try poller.put(2, run, Poller.anna) == "opened")
        try poller.resume()
        #expect(poller.pushes().filter { $0.contains("start") } == ["1 start 2"])
    }

    @Test(arguments: ["backend", "admin backend", "pause backend admin"])
    func aSelectionSparesWhatTheBackendHasEnded(steps: String) throws {
        try poller.startCard()
        try poller.put(1, run)
        for step in steps.split(separator: " ") {
            if step == "pause" {
                try poller.pause()
            } else if step == "admin" {
                try poller.endAll()
            } else {
                try poller.end(run)
            }
        }
        #expect(try poller.reset(skipsEnded: true) == "ended")
        #expect(try poller.put(1, run) == "refused: ended")
        try poller.reset()
        #expect(try poller.put(1, run) == "opened")
    }

    @Test(arguments: [Poller.anna, #""priority":10"#], [1, 3])
    func aRepeatedSelectionFreesReplacedRunsButNoEndedOne(fields: String, wrongRuns: Int) throws {
        try poller.put(1, #""run":8"#, fields)
        try poller.end(#""run":8"#)
        try poller.put(2, run, fields)
        for wrong in 1...wrongRuns { try poller.put(3, #""run":"wrong\#(wrong)""#, fields) }
        poller.cluster.moveAll()
        #expect(try poller.put(4, run, fields) == "refused: ended" && poller.dispute()?.cause == .runReplaced)
        for _ in 0..<2 { try poller.reset(skipsEnded: true) }
        #expect(try poller.put(1, #""run":8"#, fields) == "refused: ended" && poller.dispute()?.isLate == true)
        #expect(try poller.put(4, run, fields) == "opened")
    }

    @Test func aSelectionSparesAReplacedRunThatTheBackendHasEndedSince() throws {
        try poller.put(1, #""run":8"#, Poller.anna)
        try poller.put(2, run, Poller.anna)
        try poller.end(#""run":8"#)
        try poller.reset(skipsEnded: true)
        #expect(try poller.put(1, #""run":8"#, Poller.anna) == "refused: ended" && poller.dispute()?.isLate == true)
    }

    @Test(arguments: [false, true], [false, true])
    func onlyARemovalSettlesARefusedEnd(removes: Bool, skipsEnded: Bool) throws {
        try poller.put(1, run, #""revision":1000"#)
        #expect(try poller.end(run, #""revision":5"#) == "refused: superseded")
        try poller.reset(removes: removes, skipsEnded: skipsEnded)
        #expect(try poller.dispute()?.repair == (removes ? nil : .end))
        guard skipsEnded else { return }
        try poller.reset(removes: true, skipsEnded: true)
        #expect(try poller.put(2, run, #""revision":4"#) == "refused: ended")
    }

    @Test(arguments: [false, true]) func afterTheAutomaticEndTheRunsAlertStaysUsedUp(removes: Bool) throws {
        try poller.put(1, run, Poller.anna, Poller.alert("Go"), #""alert_id":"a","end_after_idle_s":10"#)
        poller.wait(seconds: 20)
        try poller.reset(removes: removes)
        #expect(try poller.put(2, run, Poller.anna, Poller.alert("Go"), #""alert_id":"a""#) == "opened")
        #expect(poller.pushes().last == "1 start 2")
    }

    @Test(arguments: ["end", "remove"], [9, 10]) func onlyAnotherRunRingsAgain(repair: String, next: Int) throws {
        let alert = Poller.alert("Go") + #","alert_id":"a""#
        try poller.put(1, run, Poller.anna, alert)
        #expect(poller.pushes().contains("1 start 1 Go"))
        if repair == "end" { try poller.endAll(removes: true) }
        for _ in 0..<2 { try poller.reset(removes: repair == "remove") }
        poller.cluster.moveAll()
        #expect(try poller.put(1, #""run":\#(next)"#, Poller.anna, alert) == "opened")
        #expect(poller.pushes().last == (next == 9 ? "1 start 1" : "1 start 1 Go"))
    }

    @Test func theRightAudienceHearsWhatRangForTheWrongOne() throws {
        let alert = Poller.alert("Go") + #","alert_id":"a""#
        try poller.put(1, run, #""users":["u2"],"attributes_type":"T""#, alert)
        try poller.reset(removes: true)
        #expect(try poller.put(1, run, Poller.anna, alert) == "opened" && poller.pushes().last == "1 start 1 Go")
    }

    @Test(arguments: [false, true], 1...2) func anAlertThatAPauseHeldBackRingsLater(ends: Bool, calls: Int) throws {
        let alert = Poller.alert("Go") + #","alert_id":"a""#
        try poller.pause()
        for state in 1...calls { try poller.put(state, run, Poller.anna, alert) }
        if ends { try poller.endAll() }
        try poller.reset(removes: !ends)
        try poller.resume()
        #expect(try poller.put(1, run, Poller.anna, alert) == "opened" && poller.pushes().last == "1 start 1 Go")
    }

    @Test(arguments: [false, true]) func anEndOfAnEarlierRunDoesNotCloseTheCurrentOne(removes: Bool) throws {
        try poller.put(1, #""run":8"#, Poller.anna)
        try poller.put(2, run, Poller.anna)
        #expect(try poller.put(1, #""run":8"#, Poller.anna) == "refused: ended")
        try poller.end(#""run":8"#)
        try poller.reset(removes: removes, skipsEnded: true)
        #expect(try poller.put(3, run, Poller.anna) == (removes ? "opened" : "updated"))
        #expect(try poller.put(1, #""run":8"#, Poller.anna) == "refused: ended")
    }

    @Test(arguments: [false, true]) func aSelectionsRemovalSparesAScheduledStart(skipsEnded: Bool) throws {
        try poller.cluster.publish("start", #","user":"u1","not_before_ms":1789000030000"#)
        #expect(try poller.list(#""status":"scheduled""#).map(\.usesEvents) == [true])
        #expect(try (poller.reset(removes: true, skipsEnded: skipsEnded) == "ended") == skipsEnded)
        poller.wait(seconds: 40)
        #expect(poller.cluster.takePushes(.start).count == (skipsEnded ? 1 : 0))
    }

    @Test func anEndAfterARemovalKeepsLateCallsOut() throws {
        try poller.put(1, Poller.anna)
        try poller.reset(removes: true)
        try poller.end()
        #expect(try poller.put(1, Poller.anna) == "refused: ended")
    }
}
