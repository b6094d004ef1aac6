import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster

/// What updates to one token write and send on three nodes, once they have reached their owner.
@Suite struct EventCostTests {
    private final class Costs {
        var rows = 0
        var flushes = 0
        var messages = 0

        func count(_ effect: NodeEffect) {
            switch effect {
            case .store(_, let writes, _):
                let kinds: [StoredKind] = [.record, .settlement, .intent]
                let count = writes.count { kinds.contains($0.kind) }
                rows += count
                flushes += min(1, count)
            case .sendReplication(.copies, _), .sendReplication(.copied, _): messages += 1
            default: break
            }
        }
    }

    @Test func anUpdateIsOneRowOnEachNodeAndSurvivesAFailover() throws {
        var net = NodeNet(["n1", "n2", "n3"], placedOnly: Set(0..<64).union([Shard.registry]))
        let isServing = net.until(30_000) { $0.maySend("n1") && $0.maySend("n2") && $0.maySend("n3") }
        try #require(isServing)
        net.advance(3_000)
        let keys = (0..<2_000).compactMap { Key(app: "cricket", kind: .activity, name: "order/\($0)") }
        let owner = try #require(net.up.first { $0 != net.coordinator })
        let key = try #require(keys.first { net.owner(of: $0) == owner })
        let token = Destination(kind: .token, app: 0, address: [97, 97])
        net.give(owner, .request(.register(RegisterInput(origin: 1, key: key, destination: token))))
        net.advance(200)

        let costs = Costs()
        net.observe = costs.count
        for number: UInt64 in 2...4 {
            net.give(owner, NodeNet.event(number, key, "e\(number)"))
            net.advance(1_100)
        }
        #expect(net.offers.count == 3)
        #expect(costs.rows == 9)
        #expect(costs.flushes == 9)
        #expect(costs.messages == 12)

        net.kill(owner)
        let isResent = net.until(15_000) { $0.offers.count > 3 }
        net.advance(1_000)
        try #require(isResent)
        #expect(net.offers.count == 4)
        #expect(net.offers[3].sequence == net.offers[2].sequence)
    }
}
