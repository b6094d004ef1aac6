import CarillonClockLiterals
import Testing
import Wire

@testable import CarillonCluster

@Suite struct MessageAgesTests {
    private var ages = MessageAges(startedAt: 1_000)

    private func run(_ generation: UInt64) -> MeshHeader {
        MeshHeader(
            cluster: .none, sender: NodeID(high: 0, low: 7), generation: generation, target: .none, targetGeneration: 1)
    }

    @Test mutating func whatAStalledLinkDeliversIsOutdatedUntilARecentProbeIsAnswered() {
        ages.answered(5_000, header: run(1), now: 5_001)
        #expect(!ages.mayBeOutdated(run(1), now: 7_500))
        ages.answered(5_500, header: run(1), now: 10_000)
        #expect(ages.mayBeOutdated(run(1), now: 10_000), "the answer was held up too")
        ages.answered(10_000, header: run(1), now: 10_001)
        #expect(!ages.mayBeOutdated(run(1), now: 10_001))
    }

    @Test func aPeerThatHasNeverAnsweredIsJudgedFromThisNodesStart() {
        #expect(!ages.mayBeOutdated(run(1), now: 3_500))
        #expect(ages.mayBeOutdated(run(1), now: 3_501))
    }

    @Test mutating func aResponseSpeaksForLaterRunsAndNotForEarlierOnes() {
        ages.answered(5_000, header: run(2), now: 5_001)
        #expect(ages.mayBeOutdated(run(1), now: 5_001))
        #expect(!ages.mayBeOutdated(run(3), now: 7_500))
        #expect(ages.mayBeOutdated(run(3), now: 7_501))
    }

    @Test mutating func aResponseFromTheFutureProvesNothing() {
        ages.answered(.max, header: run(1), now: 5_000)
        #expect(ages.mayBeOutdated(run(1), now: 5_000))
    }

    @Test mutating func aPeerIsProbedAtPausesUntilItResponds() {
        let probes = [5_000, 5_010, 5_020].map { ages.claimProbe(run(1), now: $0) }
        ages.answered(5_020, header: run(1), now: 5_021)
        let isProbedAgain = ages.claimProbe(run(1), now: 6_000)
        #expect(probes == [true, false, true] && !isProbedAgain)
    }
}
