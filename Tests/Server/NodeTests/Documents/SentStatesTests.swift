import Testing

@testable import CarillonNode

/// What phones have shown, as far as there is room for it.
@Suite struct SentStatesTests {
    private func state(_ keyHandle: UInt64, _ number: UInt64, bytes: Int = 10) -> SentStates.State {
        SentStates.State(
            keyHandle: keyHandle, sequence: number, payload: [UInt8](repeating: 1, count: bytes),
            atMilliseconds: Int64(number) * 1000)
    }

    private func numbers(_ states: SentStates, of keyHandle: UInt64) -> [UInt64] {
        states.states(of: keyHandle).map(\.sequence)
    }

    @Test func onlyWhatApnsTookIsShown() {
        var states = SentStates()
        states.offered(state(7, 1))
        #expect(states.last(of: 7) == nil)
        states.taken(keyHandle: 7, sequence: 1)
        states.offered(state(7, 2))
        states.taken(keyHandle: 7, sequence: 1)
        #expect(states.last(of: 7)?.sequence == 1 && numbers(states, of: 7) == [1])
        states.taken(keyHandle: 7, sequence: 2)
        #expect(states.last(of: 7)?.sequence == 2 && numbers(states, of: 7) == [1, 2])
        #expect(states.last(of: 8) == nil && numbers(states, of: 8).isEmpty)
    }

    /// The oldest make room, by their number and by their bytes, and the ring goes round.
    @Test(arguments: [(1 << 20, 4, [6, 7, 8, 9]), (400, 100, [7, 8, 9]), (10, 100, [9])] as [(Int, Int, [UInt64])])
    func theOldestMakeRoom(bytesMax: Int, formerMax: Int, left: [UInt64]) {
        var states = SentStates(bytesMax: bytesMax, formerMax: formerMax)
        for number in 1...UInt64(9) {
            states.offered(state(7, number))
            states.taken(keyHandle: 7, sequence: number)
        }
        #expect(numbers(states, of: 7) == left)
    }

    @Test func noStateIsLostToOthersThatLeaveBeforeItsResponse() {
        var states = SentStates()
        for keyHandle in 1...UInt64(5_000) { states.offered(state(keyHandle, 1)) }
        states.offered(state(7, 2))
        states.taken(keyHandle: 7, sequence: 1)
        #expect(numbers(states, of: 7) == [1])
    }
}
