import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import Codes
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster

/// A node that has many rows to read serves the shards that callers ask for first.
@Suite struct FailoverOrderTests {
    private static let keys = (0..<3_000).map { CoreDriver.activity("n\($0)") }

    /// A node that has just restarted, and a name that it has not read yet.
    private func restarted() throws -> (NodeDriver, Key) {
        var node = NodeDriver()
        for key in Self.keys { node.core.handle(.request(.publish(CoreDriver.event("a", key))), now: node.now) }
        node.wait(milliseconds: 100)
        node.restart()
        return (node, try #require(Self.keys.last { !node.core.owner.owns(node.core.owner.shard(of: $0)) }))
    }

    @Test func requestsWaitForTheirShardAndKeepTheirOrder() throws {
        var (node, unread) = try restarted()
        #expect(node.core.route(unread, now: node.now) == .here)
        node.core.handle(.request(.publish(CoreDriver.event("b", unread))), now: node.now)
        let responses = node.publishDurably(CoreDriver.event("c", unread)).acknowledgments
        #expect(responses.map(\.version.sequence) == [2, 3] && responses.map(\.eventID) == [[98], [99]])
    }

    @Test func noDocumentSaysThatAnUnreadKeyIsUnknown() throws {
        let (node, unread) = try restarted()
        guard case .nowhere(let fault) = node.core.routeQuery(unread, now: node.now) else {
            Issue.record("the document would be made here")
            return
        }
        #expect(fault.code == .shardMoves)
    }

    @Test func shardsThatWereAskedForComeFirstAndOnce() {
        var queue = ShardQueue()
        for shard: UInt16 in [1, 2, 3, 2] { queue.add(shard) }
        #expect([3, 4].map(queue.holdsUp) == [true, false])
        queue.hold(.tick, for: [3, 4])
        #expect(queue.holdsUp(4), "an event for two names is not passed by the next one of either")
        queue.hold(.tick, for: [3])
        var order: [String] = []
        while let step = queue.next() { order.append("\(step.shards)\(step.request == nil ? "" : " request")") }
        #expect(order == ["[3] request", "[] request", "[1]", "[2]"] && queue.isEmpty && !queue.holdsUp(4))
    }
}
