import Codes
import Testing

@testable import Storage

@Suite struct ChoresTests {
    @Test func aFailureStaysUntilTheSameChoreGoesWell() {
        var chores = Chores()
        chores.note(.writingBack, Fault(.storageIO), now: 1_000)
        chores.note(.writingBack, Fault(.storageFull), now: 5_000)
        #expect(chores.trouble == StoreStatistics.Trouble(fault: Fault(.storageFull), since: 1_000))
        chores.note(.sweeping, nil, now: 6_000)
        #expect(chores.trouble != nil && chores.isFailing(.writingBack) && !chores.isFailing(.sweeping))
        chores.note(.writingBack, nil, now: 7_000)
        #expect(chores.trouble == nil)
    }
}
