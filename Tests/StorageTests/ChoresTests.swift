import Codes
import Testing

@testable import CarillonStorage

@Suite struct ChoresTests {
    @Test func aFailureStaysUntilTheSameChoreGoesWell() {
        var chores = Chores()
        chores.note(.writingBack, Fault(.storageIO), now: 1_000)
        chores.note(.writingBack, Fault(.storageFull), now: 5_000)
        #expect(
            chores.problem == StoreStatistics.Problem(chore: .writingBack, fault: Fault(.storageFull), since: 1_000))
        chores.note(.sweeping, nil, now: 6_000)
        #expect(chores.problem != nil && chores.isFailing(.writingBack) && !chores.isFailing(.sweeping))
        chores.note(.writingBack, nil, now: 7_000)
        #expect(chores.problem == nil)
    }

    @Test func damageIsToldBeforeAnOlderFailure() {
        var chores = Chores()
        chores.note(.writingBack, Fault(.storageFull), now: 1_000)
        chores.note(.sweeping, Fault(.storageCorrupt), now: 5_000)
        #expect(chores.problem?.chore == .sweeping && chores.problem?.fault.code == .storageCorrupt)
    }
}
