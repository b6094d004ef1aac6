import CarillonDelivery
import CarillonRows
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonOwner

/// Owners ask the coordinator to create and delete channels.
@Suite struct WantedChannelTests {
    @Test(arguments: [["n1"], ["n1", "n2", "n3"]]) func repeatedRequestsReachAPNsOnce(names: [String]) throws {
        var net = NodeNet(names, placedOnly: [0])
        let isServing = net.until(20_000) { $0.up.allSatisfy($0.maySend) }
        try #require(isServing)
        for name in names {
            let key = try #require(Key(app: "cricket", kind: .channel, name: "match/\(name)"))
            let wanted = OwnerEffect.channelWanted(key, .mostRecent, ChannelProducer())
            for effect in [wanted, .channelUnwanted(key)] {
                net.managed = []
                for _ in 0..<2 {
                    for _ in 0..<2 { net.nodes[name]!.core.owner.context.outbox.emit(effect) }
                    net.advance(300)
                }
                #expect(net.managed.count == 1)
                #expect(net.nodes.values.allSatisfy { $0.core.hasChannel(key) == (effect == wanted) })
            }
        }
    }
}
