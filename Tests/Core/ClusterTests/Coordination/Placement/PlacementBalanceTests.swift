import Testing

@testable import CarillonCoordination

/// How many replicas each member should hold, and which replica should own a shard.
@Suite struct PlacementBalanceTests {
    private func owners(_ sets: [[Int]], weights: [Int]) -> [Int] {
        var balance = OwnerBalance(sets: sets, weights: weights)
        balance.balance()
        return balance.owners
    }

    private func shares(_ total: Int, _ groups: [[Int]], groupMax: Int) -> [[Int]] {
        PlacementShares.split(total, groups: groups, groupMax: groupMax).map { $0.map { $0 / PlacementShares.unit } }
    }

    @Test func whatExceedsACapGoesToTheOthers() {
        #expect(shares(100, [[1, 3], [0], [6]], groupMax: 100) == [[10, 30], [0], [60]])
        #expect(shares(100, [[1, 3], [16], [80]], groupMax: 40) == [[5, 15], [40], [40]])
        #expect(shares(8192, [[1, 3, 100]], groupMax: 8192) == [[1024, 3072, 4096]])
        #expect(shares(100, [[1], [0]], groupMax: 40) == [[40], [0]])
    }

    @Test func anOwnerlessShardStartsOnItsLeastLoadedReplica() {
        let balance = OwnerBalance(sets: [[1], [0, 1, 2], [0, 1, 2], [0, 1, 2]], weights: [0, 1, 1])
        #expect(balance.owners == [1, 2, 1, 2])
    }

    @Test func aMemberWithoutWeightNeverOwns() {
        #expect(owners([[0], []], weights: [0]) == [-1, -1])
        #expect(owners(Array(repeating: [0, 1], count: 4), weights: [0, 1, 1]) == [1, 1, 1, 1])
    }

    @Test func ownershipPassesAlongAChain() {
        #expect(owners([[0], [0, 1], [1, 2]], weights: [1, 1, 1]) == [0, 1, 2])
    }

    @Test func aDifferenceOfOneShardMovesNothing() {
        #expect(owners([[1, 0], [1, 0], [0, 1]], weights: [1, 1]) == [1, 1, 0])
    }

    @Test func othersAreBalancedWhenTheFullestCannotBeRelieved() {
        #expect(owners([[0], [0], [0], [1], [1, 2]], weights: [1, 1, 1]) == [0, 0, 0, 1, 2])
    }

    @Test func ownershipFollowsTheWeights() {
        #expect(owners(Array(repeating: [0, 1, 2], count: 6), weights: [1, 2, 3]).sorted() == [0, 1, 1, 2, 2, 2])
    }
}
