import Loops
import Testing

@Suite struct ReadAheadTests {
    private struct Spoilt: Error {}

    @Test(arguments: [0, 1, 512, 513, 50_000]) func everyElementArrivesInOrder(count: Int) {
        var used: [Int] = []
        ReadAhead.run(name: "test", read: { (0..<count).forEach($0) }, use: { used.append($0) })
        #expect(used == Array(0..<count))
    }

    @Test func aFailureComesAfterWhatWasReadBeforeIt() {
        var used: [Int] = []
        #expect(throws: Spoilt.self) {
            try ReadAhead.run(name: "test") { (hand: (Int) -> Void) in
                (0..<700).forEach(hand)
                throw Spoilt()
            } use: {
                used.append($0)
            }
        }
        #expect(used == Array(0..<700))
    }
}
