import Primitives
import Randomness
import Testing

@Suite struct OrderedTests {
    @Test(arguments: [0, 1, 2, 500]) func matchesTheStandardSortIncludingTies(count: Int) {
        var random = SplitMix64(seed: 1)
        let items = (0..<count).map { [random.below(10), Int64($0)] }
        #expect(items.ordered { $0[0] < $1[0] } == items.sorted { $0[0] < $1[0] })
    }
}
