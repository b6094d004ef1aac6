import CarillonRandomness
import Testing

/// A recorded seed replays its failure only while the generator gives the same numbers.
@Suite struct SplitMix64Tests {
    @Test func givesTheNumbersOfTheReferenceImplementation() {
        var random = SplitMix64(seed: 0)
        let numbers = (0..<3).map { _ in random.next() }
        #expect(numbers == [0xe220_a839_7b1d_cdaf, 0x6e78_9e6a_a1b9_65f4, 0x06c4_5d18_8009_454f])
    }

    @Test(arguments: [(3, [0, 1, 2]), (1, [0]), (0, [0]), (-1, [0])] as [(Int64, Set<Int64>)])
    func drawsEveryNumberBelowABound(bound: Int64, expected: Set<Int64>) {
        var random = SplitMix64(seed: 1)
        let numbers = (0..<50).map { _ in random.below(bound) }
        #expect(Set(numbers) == expected)
    }
}
