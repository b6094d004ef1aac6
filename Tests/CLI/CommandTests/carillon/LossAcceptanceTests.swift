import CarillonAPI
import Testing

@testable import carillon

/// When `shard recover` may send its acceptance again.
@Suite struct LossAcceptanceTests {
    private let epochs: [Int64: Int64] = [1: 7, 2: 7, 3: 7]

    private func stuck(_ shards: [Int64], living: [String] = ["n1"]) -> [StuckShards] {
        [StuckShards(shards: shards, living: living, missing: ["n2 (removed)"])]
    }

    @Test func shardsThatANewCoordinatorLeftOutAreAcceptedLater() {
        var loss = LossAcceptance(of: stuck([1, 2]), epochs: epochs)
        loss.confirm(stuck([1]))
        #expect(loss.shards == [1, 2])
        #expect(!loss.mayRepeat(for: [], epochs: epochs))
        #expect(loss.mayRepeat(for: stuck([2]), epochs: epochs))
        loss.confirm(stuck([1, 2]))
        #expect(loss.confirmed.flatMap(\.shards) == [1, 2])
    }

    @Test func aRepetitionGivesUpNothingMore() {
        var loss = LossAcceptance(of: stuck([1, 2]), epochs: epochs)
        #expect(!loss.mayRepeat(for: stuck([2], living: []), epochs: epochs), "a survivor has died")
        #expect(!loss.mayRepeat(for: stuck([2, 3]), epochs: epochs), "another shard is stuck")
        #expect(!loss.mayRepeat(for: stuck([2]), epochs: [2: 8]), "the new owner is reading the survivors")
        loss.confirm(stuck([2], living: ["n1", "n3"]))
        #expect(!loss.mayRepeat(for: stuck([2]), epochs: epochs), "a late survivor has died")
    }
}
