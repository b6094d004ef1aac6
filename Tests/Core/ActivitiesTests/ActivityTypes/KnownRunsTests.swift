import CarillonActivityTypes
import Testing
import Wire

/// What a partition knows of its activity's runs.
@Suite struct KnownRunsTests {
    @Test(arguments: [KnownRuns.Latest.unnamed, .named(7), .suspended(7)])
    func aPartitionIsToldAndKeepsTheRuns(latest: KnownRuns.Latest) throws {
        let runs = KnownRuns(latest: latest, finished: [5, 6])
        #expect(KnownRuns(runs.memory(of: 2), hasLapsed: false) == runs)
        var feed = PartitionMessage.Feed()
        feed.runs = runs
        let key = try #require(Key(app: "shop", kind: .activity, name: "a")).with(partitionShard: 3)
        #expect(PartitionMessage(PartitionMessage(for: key, splitID: 1, feed: feed).bytes)?.feed == feed)
    }
}
