import CarillonCards
import CarillonCluster
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import Testing

/// Why an activity whose card the app has started is left without one.
@Suite struct CardAbsenceTests {
    private static let unregister = #""unregister","activity":"match","token":"\#(SplitCluster.token(1))""#

    @Test(arguments: [
        (unregister + #","reason":"dismissed""#, CardAbsence.Reason?.some(.dismissed)),
        (unregister + #","reason":"ended""#, .endedByApp),
        (#""devices","action":"remove","user":"u1","end":true"#, .signedOut),
        (unregister, nil),
    ])
    func onlyAnUnexplainedLossIsUndelivered(request: String, reason: CardAbsence.Reason?) throws {
        let poller = try Poller()
        try poller.put(1)
        try poller.startCard()
        try poller.cluster.ask(request)
        try poller.put(2)
        let inspector = poller.node.core.owner.inspector
        let now = Moment(wallMilliseconds: poller.node.wallMilliseconds, bootMilliseconds: 0)
        #expect(inspector.keyRows(called: "match", now: now).map(\.absence) == [reason.map { .devices([$0: 1]) }])
        #expect(inspector.unreachedKeys(atMost: 8, now: now).count == (reason == nil ? 1 : 0))
    }

    @Test func anEndAfterEightHoursIsNoChoice() throws {
        let poller = try Poller()
        try poller.put(0)
        try poller.startCard()
        for hour in 1...8 {
            poller.wait(seconds: 3_600)
            try poller.put(hour)
        }
        try poller.cluster.ask(Self.unregister + #","reason":"ended""#)
        try poller.put(9)
        let inspector = poller.node.core.owner.inspector
        let now = Moment(wallMilliseconds: poller.node.wallMilliseconds, bootMilliseconds: 0)
        #expect(inspector.keyRows(called: "match", now: now).map(\.absence) == [.devices([.removedOrTimeLimit: 1])])
        #expect(inspector.unreachedKeys(atMost: 8, now: now).count == 1)
    }

    @Test func aTokenOfAnotherRunIsCounted() throws {
        let poller = try Poller()
        try poller.put(1, #""run":"job-7""#)
        try poller.startCard(1, user: 1, #","run":"7""#)
        let now = Moment(wallMilliseconds: poller.node.wallMilliseconds, bootMilliseconds: 0)
        #expect(poller.node.core.owner.inspector.keyRows(called: "match", now: now).map(\.awaitingRunCount) == [1])
    }
}
