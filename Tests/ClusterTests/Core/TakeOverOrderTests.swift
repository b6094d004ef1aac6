import Delivery
import Testing
import Wire

@testable import Cluster

/// A node that has many rows to read serves the shards that callers ask for first.
@Suite struct TakeOverOrderTests {
    private static let names = (0..<3_000).map { CoreDriver.activity("n\($0)") }

    @Test func requestsWaitForTheirShardAndKeepTheirOrder() throws {
        var node = NodeDriver()
        for key in Self.names { node.core.handle(.request(.publish(CoreDriver.event("a", key))), now: node.now) }
        node.wait(milliseconds: 100)
        node.restart()
        let unread = try #require(Self.names.last { !node.core.owner.owns(node.core.owner.shard(of: $0)) })
        #expect(node.core.route(unread, now: node.now) == .here)
        node.core.handle(.request(.publish(CoreDriver.event("b", unread))), now: node.now)
        let answers = node.publishDurably(CoreDriver.event("c", unread)).acknowledgements
        #expect(answers.map(\.version.sequence) == [2, 3] && answers.map(\.eventID) == [[98], [99]])
    }

    @Test func shardsThatWereAskedForComeFirstAndOnce() {
        var queue = ShardQueue()
        for shard: UInt16 in [1, 2, 3, 2] { queue.add(shard) }
        let held = [queue.hold(.tick, for: 3), queue.hold(.tick, for: 3), queue.hold(.tick, for: 4)]
        #expect(held == [true, true, false])
        var order: [String] = []
        while let (shard, requests) = queue.next() { order.append("\(shard): \(requests.count)") }
        #expect(order == ["3: 2", "1: 0", "2: 0"] && queue.isEmpty)
    }
}
