import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonReplication

/// The memory that a node keeps free for its peers' shards.
@Suite struct FailoverReserveTests {
    @Test func twoOfThreeNodesReserveNothingForASecondFailure() throws {
        var net = NodeNet(["n1", "n2", "n3"])
        #expect(net.until(60_000) { $0.isWhole })
        try net.publish(at: "n2", origin: 1)
        net.advance(1_000)
        let core: NodeCore = try #require(net.nodes["n1"]?.core)
        let shards: ShardSet = try #require(core.run?.shards)
        #expect(core.failoverReserve == shards.failoverBytes)
        net.kill("n3")
        net.advance(10_000)
        #expect(shards.failoverBytes > 0 && core.failoverReserve == shards.failoverBytes * 2 / 3)
    }
}
