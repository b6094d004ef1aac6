import Testing
import Wire

@testable import CarillonSimulatedCluster

/// I38's rule that an import names every entry that it revives.
@Suite struct FutureLedgerTests {
    @Test(arguments: [nil, true, false] as [Bool?]) func aRevivalMayBeNamedAfterItsPush(isNamedAsLost: Bool?) {
        let ledger = FutureLedger()
        let future = Future(7, of: 0, id: "e~1", carrier: 6, sentAt: 0, dueAt: 1_000)
        (future.isAcknowledged, future.awaitsRevival) = (true, true)
        ledger.add(future)
        let push = StoryPush(to: "t", body: Array(#"{"aps":{"event":"update","content-state":{"n":7}}}"#.utf8))
        #expect(ledger.problem(with: push, user: nil, now: 1_010) == nil)
        if let isNamedAsLost {
            let plan = PlanView(PlanView.Kind.timeline, id: Array("e~1".utf8), dueAt: SimulatedClock.start + 1_000)
            #expect(
                ledger.problem(withReport: plan, of: StoryActivity.name(0), isLost: isNamedAsLost, now: 1_020) == nil)
        }
        let problem = ledger.problemAtRest { _ in false }
        #expect(problem?.hasSuffix("did not name it") == (isNamedAsLost == false ? nil : true))
    }
}
