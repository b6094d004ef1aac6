import CarillonActivityTypes
import CarillonCoreFixtures
import Testing
import Wire

@testable import CarillonChannels

@Suite struct ChannelQueueTests {
    @Test func callersComeFirstThenDueStartsThenScheduledOnesEachBySize() {
        var queue = ChannelQueue()
        for (name, followers, isDue) in [
            ("soon", 9, false), ("moved", 5, false), ("small", 2, true), ("final", 10_000, false), ("large", 900, true),
        ] {
            queue.add(CoreDriver.channel(name), of: [], rank: ChannelNeed(followers: followers, isDue: isDue).rank)
        }
        queue.add(CoreDriver.channel("own"), of: [])
        queue.setRank(ChannelNeed(followers: 5, isDue: true).rank, of: CoreDriver.channel("moved"), producer: [])
        let names = (0..<7).compactMap { _ in queue.next { _ in true }?.name }
        #expect(names == ["own", "large", "moved", "small", "final", "soon"])
    }
}
