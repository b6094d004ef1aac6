import CarillonClockLiterals
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonMembership

/// How long a suspect has to refute, and whose word shortens that.
@Suite struct SuspicionTests {
    private func id(_ number: UInt64) -> NodeID { NodeID(high: 0, low: number) }

    private func suspicion(members: Int) -> Suspicion {
        Suspicion(settings: GossipSettings(), members: members, accuser: id(1), now: 1_000)
    }

    @Test func threeOtherAccusersShortenItAndNoMoreCount() {
        var suspicion = suspicion(members: 8)
        let steps: [(accuser: UInt64, counts: Bool, deadline: Int64)] = [
            (1, false, 10_000), (2, true, 7_450), (2, false, 7_450), (3, true, 5_959), (4, true, 4_900),
            (5, false, 4_900),
        ]
        for step in steps {
            let counts = suspicion.confirm(by: id(step.accuser))
            #expect(counts == step.counts && suspicion.deadline.milliseconds == step.deadline, "\(step)")
        }
    }

    @Test func aSmallClusterWaitsForNoConfirmation() {
        var small = suspicion(members: 4)
        let counts = small.confirm(by: id(2))
        #expect(!counts && small.deadline == 4_000)
        #expect(suspicion(members: 5).deadline == 10_000)
    }

    @Test func aHundredMembersWaitTwiceAsLong() {
        #expect((18_990...19_000).contains(suspicion(members: 100).deadline))
    }

    @Test func aConfirmationKeepsTheTimeAddedForAStall() {
        var suspicion = suspicion(members: 8)
        suspicion.prolong(by: 500)
        #expect(suspicion.deadline == 10_500)
        _ = suspicion.confirm(by: id(2))
        #expect(suspicion.deadline == 7_950)
    }

    @Test func onlyAccusationsThatCountArePassedOn() {
        var bench = MembershipBench.quiet(members: 8)
        let steps: [(UInt64, Bool)] = [(3, true), (3, false), (99, false), (1, true), (4, true), (5, true), (6, false)]
        for (accuser, counts) in steps {
            let verdict = bench.verdict(.suspect, MembershipBench.member(8), by: accuser)
            bench.gossip([verdict], from: MembershipBench.member(3))
            for _ in 0..<4 { #expect(bench.updates(toldTo: 2) == (counts ? [verdict] : [])) }
        }
    }
}
