import CarillonOwner
import Testing
import Wire

@testable import CarillonCluster

@Suite struct ShardLossTests {
    @Test func aNodeRemembersWhenItLostAShard() throws {
        let shards: [UInt16] = Array(0..<12)
        var net = NodeNet(["n1", "n2", "n3"], placedOnly: Set(shards + [Shard.registry]))
        func serves(_ net: NodeNet, _ name: String) -> [UInt16] {
            shards.filter { net.nodes[name]!.core.owner.serves($0) }
        }
        try #require(net.until(20_000) { net in net.up.flatMap { serves(net, $0) }.count == shards.count })
        let name = try #require(net.up.first { $0 != net.coordinator && !serves(net, $0).isEmpty })
        let (core, owned) = (net.nodes[name]!.core, serves(net, name))
        let before = core.stateIndex
        #expect(!core.hasLost(anyOf: owned, after: before))
        net.isolate(name)
        net.advance(5_000)
        net.cut = []
        try #require(net.until(20_000) { $0.maySend(name) })
        #expect(owned.allSatisfy { core.hasLost(anyOf: [$0], after: before) })
        #expect(!core.hasLost(anyOf: shards, after: core.stateIndex))
    }
}
