import Testing

@testable import CarillonWeb

@Suite struct ArrivalClockTests {
    /// The age at the start of each turn of what is read in it.
    private func ages(_ turns: [ClosedRange<Int64>]) -> [Int64] {
        var clock = ArrivalClock()
        return turns.map { turn in
            clock.beginTurn(now: turn.lowerBound)
            defer { clock.endTurn(now: turn.upperBound) }
            return turn.lowerBound - clock.earliest
        }
    }

    @Test func waitingMakesNothingOld() {
        #expect(ages([1_000...1_001, 2_000...2_001, 3_000...3_001]) == [0, 0, 0])
    }

    @Test func whatIsReadSoonAfterALongTurnIsOld() {
        #expect(ages([1_000...5_000, 5_000...5_001, 5_400...5_401, 5_500...5_501]) == [0, 4_000, 4_000, 0])
    }

    @Test func aSecondHangIsNoTimeForCatchingUp() {
        #expect(ages([1_000...5_000, 5_000...6_000, 6_000...6_001, 6_400...6_401]) == [0, 4_000, 4_000, 0])
    }

    @Test func slowTurnsDoNotAddUp() {
        let turns = (Int64(1)...20).map { ($0 * 600)...($0 * 600 + 600) }
        #expect(ages(turns).max() == 600)
    }
}
