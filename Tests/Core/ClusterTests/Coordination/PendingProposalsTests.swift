import CarillonClockLiterals
import CarillonPrimitives
import Testing

@testable import CarillonCoordination

/// A proposal is repeated only when it may have been lost.
@Suite struct PendingProposalsTests {
    @Test func eachSubjectIsProposedOnceASecond() {
        var pending = PendingProposals()
        for (now, isDue): (BootTime, Bool) in [(0, true), (999, false), (1_000, true), (1_001, false)] {
            let started = [pending.start(.voters, now: now), pending.start(.upgrade, now: now)]
            #expect(started == [isDue, isDue])
        }
    }

    @Test func aShardsNextEpochDoesNotWait() {
        var pending = PendingProposals()
        let steps: [(UInt64, Int64, Bool)] = [(1, 0, true), (1, 999, false), (1, 1_000, true), (2, 1_001, true)]
        for (epoch, now, isDue) in steps {
            let started = [
                pending.startPlace(7, epoch: epoch, now: BootTime(milliseconds: now)),
                pending.startConfirm(7, epoch: epoch, now: BootTime(milliseconds: now)),
                pending.startHandoff(7, epoch: epoch, now: BootTime(milliseconds: now)),
            ]
            #expect(started == [isDue, isDue, isDue])
        }
        #expect(pending.hasProposedConfirm(7, epoch: 2) && !pending.hasProposedConfirm(7, epoch: 3))
    }
}
