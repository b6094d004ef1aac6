import CarillonCluster
import CarillonCoreTypes
import CarillonOwner
import CarillonTransfer
import Testing
import Wire

/// What is shown of calls that are not carried out as stated.
@Suite struct DisputeTests {
    private let poller: Poller

    init() throws {
        poller = try Poller()
        try poller.cluster.addFollowers(1..<3)
    }

    private var lockedOut: Int { poller.node.core.owner.status.lockedOutCount }

    private func repeatForSixMinutes(_ call: () throws -> Void) rethrows {
        try call()
        for _ in 0..<3 {
            #expect(lockedOut == 0)
            poller.wait(seconds: 120)
            try call()
        }
    }

    @Test(arguments: [false, true]) func lastingRefusalsCountUntilTheyStop(isAccepted: Bool) throws {
        try poller.put(1, #""revision":100"#)
        try repeatForSixMinutes { try poller.put(2, #""revision":2"#) }
        #expect(poller.nack?.text.contains("`carillon activity reset --yes --app shop match`") == true)
        #expect(try poller.dispute()?.count == 4 && lockedOut == 1)
        if isAccepted { try poller.put(1, #""revision":100"#) } else { poller.wait(seconds: 300) }
        #expect(try (poller.dispute() == nil) == isAccepted && lockedOut == 0)
    }

    @Test(arguments: [false, true]) func stragglersAfterTheBackendsOwnEndRaiseNothing(reopens: Bool) throws {
        try poller.put(1, #""run":1"#)
        try poller.end(#""run":1"#)
        if reopens { try poller.put(1, #""run":2"#) }
        try repeatForSixMinutes { try poller.put(1, #""run":1"#) }
        #expect(try poller.dispute()?.isRoutine == true && lockedOut == 0)
    }

    @Test func aSlowerReplicaRaisesNothing() throws {
        try repeatForSixMinutes {
            try poller.put(2, #""revision":2"#)
            try poller.put(1, #""revision":1"#)
        }
        #expect(lockedOut == 0)
    }

    @Test func anOldRevisionIsUsualUntilItsRefusalsPersist() throws {
        try poller.put(5, #""revision":5"#)
        for count in 1...3 {
            try poller.put(4, #""revision":4"#)
            #expect(try poller.dispute()?.isRoutine == (count < 3))
            #expect(poller.nack?.text.contains(count < 3 ? "usual for a late call" : "activity reset") == true)
        }
        try poller.put(5, #""revision":5"#)
        try poller.end(#""revision":4"#)
        #expect(try poller.dispute()?.isRoutine == false)
    }

    @Test func namingUsersOneAtATimeIsOnlyADifference() throws {
        try poller.put(1, Poller.anna)
        #expect(try poller.dispute() == nil)
        try poller.put(1, #""users":["u2"],"attributes_type":"T""#)
        #expect(try poller.warnings == [] && poller.dispute()?.cause == .audience)
        try poller.put(1, #""users":["u2","u1"],"attributes_type":"T""#)
        #expect(try poller.dispute() == nil)
    }

    @Test func theRepairRemovesCardsThatDifferFromARefusedCall() throws {
        try poller.put(1, #""revision":9,"attributes":{"a":1}"#, Poller.anna)
        try poller.put(1, #""revision":1"#, Poller.anna)
        #expect(try poller.dispute()?.repair == .remove)
        try poller.end(#""revision":1"#)
        #expect(try poller.dispute()?.repair == .end)
    }

    @Test func aRunThatALateCallHasReplacedCounts() throws {
        try poller.put(3, #""run":3"#)
        try poller.put(2, #""run":2"#)
        try repeatForSixMinutes { try poller.put(3, #""run":3"#) }
        #expect(try poller.dispute()?.cause == .runReplaced && lockedOut == 1)
        #expect(try poller.end(#""run":3"#) == "unchanged" && poller.warnings == ["not-applied"])
    }

    @Test func anEndAfterIgnoredRetriesOfAReplacedRunNeedsAnAdminsEnd() throws {
        try poller.put(1, #""run":1,"id":"a""#)
        try poller.put(2, #""run":2"#)
        for _ in 0..<2 {
            poller.wait(seconds: 61)
            #expect(try poller.put(1, #""run":1,"id":"a""#) == "unchanged")
        }
        #expect(try poller.end(#""run":1"#) == "unchanged" && poller.dispute()?.repair == .end)
    }

    @Test func aStragglerDoesNotHideAnEndThatLeftTheCardsRunning() throws {
        for run in [3, 2, 3] { try poller.put(run, #""run":\#(run)"#) }
        try poller.end(#""run":3"#)
        try poller.put(3, #""run":3"#)
        #expect(try poller.dispute()?.repair == .end && poller.dispute()?.isRoutine == false)
    }

    @Test func callsThatGoOnLongAfterSuchAnEndNeedAReset() throws {
        for run in [3, 2, 3] { try poller.put(run, #""run":\#(run)"#) }
        try poller.end(#""run":3"#)
        try repeatForSixMinutes { try poller.put(3, #""run":3"#) }
        #expect(try poller.dispute()?.repair == .reset)
    }

    @Test func anEndAfterIgnoredRetriesOfAnEndedRunNeedsAnAdminsEnd() throws {
        try poller.put(1, #""run":1"#)
        try poller.end(#""run":1"#)
        try poller.put(2, #""run":2,"id":"a""#)
        try poller.put(3, #""run":2"#)
        for _ in 0..<2 {
            poller.wait(seconds: 61)
            #expect(try poller.put(2, #""run":1,"id":"a""#) == "unchanged")
        }
        #expect(try poller.end(#""run":1"#) == "unchanged" && poller.dispute()?.repair == .end)
    }

    @Test(arguments: [false, true]) func aRunThatAnEventHasFollowedCounts(afterAdmin: Bool) throws {
        try poller.put(1, #""run":1"#)
        if afterAdmin { try poller.endAll() }
        let start = #""event":"start","content-state":{},"attributes-type":"T","attributes":{},\#(Poller.alert("Go"))"#
        let fields = #""publish","activity":"match","id":"e","user":"u1","replace":true"#
        try poller.cluster.ask(fields, lines: [#"{"aps":{\#(start)}}"#])
        #expect(try poller.put(2, #""run":1"#) == "refused: ended" && poller.dispute()?.cause == .runReplaced)
    }

    @Test func aRetryThatIsNoLongerShownWarnsOnceAMinuteIfTheBackendInsists() throws {
        try poller.put(1, #""id":"a""#)
        try poller.put(2)
        for (seconds, warnings) in [(0, []), (61, ["not-applied"]), (0, []), (61, ["not-applied"])]
            as [(Int64, [String])]
        {
            poller.wait(seconds: seconds)
            #expect(try poller.put(1, #""id":"a""#) == "unchanged" && poller.warnings == warnings)
        }
    }

    @Test func anEndOfAnEarlierRunIsStatedWithoutAWarning() throws {
        for run in 1...2 { try poller.put(run, #""run":\#(run)"#) }
        #expect(try poller.end(#""run":1"#) == "unchanged" && poller.warnings == [])
        #expect(try poller.dispute()?.cause == .otherRun && poller.dispute()?.isRoutine == true)
    }

    @Test func insistingOnARetryOfAnEndedRunWarnsWhileAnotherIsOpen() throws {
        try poller.end(#""run":1"#)
        try poller.put(1, #""run":2,"id":"a""#)
        try poller.put(2, #""run":2"#)
        try poller.put(1, #""run":1,"id":"a""#)
        poller.wait(seconds: 61)
        #expect(try poller.put(1, #""run":1,"id":"a""#) == "unchanged" && poller.warnings == ["not-applied"])
    }

    @Test func aRefusalThatNeedsAResumeSaysSoAndMayBeRetried() throws {
        try poller.pause()
        for run in 1...2 {
            try poller.startCard(run)
            try poller.put(run, #""run":\#(run)"#)
            try poller.end(#""run":\#(run)"#)
        }
        #expect(try poller.put(3, #""run":3"#) == "refused: overloaded")
        let nack = try #require(poller.nack)
        #expect(nack.text.contains("paused") && nack.field == "app" && nack.retryMilliseconds != nil)
        #expect(try poller.dispute()?.repair == .resume)
    }
}
