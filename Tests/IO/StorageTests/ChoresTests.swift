import Codes
import Testing

@testable import CarillonStorage

@Suite struct ChoresTests {
    @Test func aFailureStaysUntilTheSameChoreGoesWell() {
        var chores = Chores()
        chores.record(.writingBack, Fault(.storageIO), now: 1_000)
        chores.record(.writingBack, Fault(.storageFull), now: 5_000)
        #expect(
            chores.problem == StoreStatistics.Problem(chore: .writingBack, fault: Fault(.storageFull), since: 1_000))
        chores.record(.sweeping, nil, now: 6_000)
        #expect(chores.problem != nil && chores.isFailing(.writingBack) && !chores.isFailing(.sweeping))
        chores.record(.writingBack, nil, now: 7_000)
        #expect(chores.problem == nil)
    }

    @Test func damageIsToldBeforeAnOlderFailure() {
        var chores = Chores()
        chores.record(.writingBack, Fault(.storageFull), now: 1_000)
        chores.record(.sweeping, Fault(.storageCorrupt), now: 5_000)
        #expect(chores.problem?.chore == .sweeping && chores.problem?.fault.code == .storageCorrupt)
    }
}
