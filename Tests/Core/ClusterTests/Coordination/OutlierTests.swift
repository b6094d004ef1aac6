import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster

/// A node that alone starts with other settings gets no shards.
@Suite struct OutlierTests {
    private static let names = ["n1", "n2", "n3"]
    private static let shards = Set(Array(0..<30) + [Shard.registry])
    private static let usual = SettingsOutline(["app.ride": "", "app.ride.bundle_id": "a", "producer.rides": ""])
    private static let otherBundle = SettingsOutline(["app.ride": "", "app.ride.bundle_id": "b", "producer.rides": ""])
    private static let noProducer = SettingsOutline(["app.ride": "", "app.ride.bundle_id": "a"])
    private static let noApp = SettingsOutline(["producer.rides": ""])

    private func cluster(
        _ outlines: [SettingsOutline], placedOnly: Set<UInt16>? = Self.shards
    ) -> NodeNet {
        var net = NodeNet([], voters: Self.names, placedOnly: placedOnly)
        net.outlines = Dictionary(uniqueKeysWithValues: zip(Self.names, outlines))
        for name in Self.names { net.start(name) }
        #expect(net.until(30_000) { isServed($0) })
        return net
    }

    private func served(_ net: NodeNet, by name: String) -> Int {
        Self.shards.count { net.nodes[name]!.core.route(shard: $0, now: net.now) == .here }
    }

    private func isServed(_ net: NodeNet) -> Bool {
        net.up.reduce(0) { $0 + served(net, by: $1) } == Self.shards.count
    }

    @Test(arguments: [(otherBundle, "app.ride.bundle_id"), (noProducer, "producer.rides"), (noApp, "app.ride")])
    func aQuickRestartServesNothingUntilItIsCorrected(outline: SettingsOutline, setting: String) throws {
        // With few shards placed, the plan would restore the balance among the others.
        var net = cluster([Self.usual, Self.usual, Self.usual], placedOnly: nil)
        let name = try #require(Self.names.first { ($0 == net.coordinator) == (outline == Self.noApp) })
        net.outlines[name] = outline
        net.start(name)
        for _ in 0..<600 {
            net.advance(10)
            try #require(served(net, by: name) == 0)
        }
        #expect(isServed(net) && net.maySend(name) && net.coordinator != name)
        let coordinator = try #require(net.coordinator)
        #expect(Array(net.nodes[coordinator]!.core.outliers.values) == [[setting]])
        net.nodes[name]!.core.reload(Self.usual)
        #expect(net.until(20_000) { $0.isWhole && $0.key(ownedBy: name) != nil })
    }

    @Test func reloadsMoveNothing() {
        var net = cluster([Self.usual, Self.usual, Self.usual])
        net.advance(2_000)
        let before = net.nodes["n1"]!.core.state.placement.version
        for outline in [Self.noProducer, Self.usual, Self.otherBundle] {
            for name in Self.names {
                net.nodes[name]!.core.reload(outline)
                net.advance(2_000)
            }
        }
        #expect(net.nodes["n1"]!.core.state.placement.version == before)
    }

    @Test func theLastNodeToReloadANewAppKeepsItsShards() {
        var net = cluster([Self.noApp, Self.noApp, Self.noApp])
        for name in ["n1", "n2"] { net.nodes[name]!.core.reload(Self.usual) }
        net.advance(5_000)
        #expect(served(net, by: "n3") > 0 && net.nodes["n3"]!.core.missingApps == ["ride"])
    }

    @Test func tiesMoveNothing() {
        let third = SettingsOutline(["app.ride": "", "app.ride.bundle_id": "c", "producer.rides": ""])
        for var net in [
            cluster([Self.usual, Self.otherBundle, third]), cluster([Self.usual, Self.noApp, Self.noApp]),
        ] {
            net.advance(3_000)
            #expect(Self.names.allSatisfy { served(net, by: $0) > 0 })
        }
    }

    @Test(arguments: 0..<3) func aFounderThatDiffersServesOnlyWhenNobodyElseCan(index: Int) {
        var net = cluster((0..<3).map { $0 == index ? Self.noApp : Self.usual })
        let (name, others) = (Self.names[index], Self.names.filter { $0 != Self.names[index] })
        #expect(served(net, by: name) == 0)
        net.kill(others[0])
        #expect(net.until(30_000) { isServed($0) })
        #expect(served(net, by: name) == 0)
        net.give(others[1], .reach(.lost(since: net.now.boot)))
        #expect(net.until(30_000) { served($0, by: name) == Self.shards.count })
    }

    @Test func aMemberThatIsDownAndWasNeverHeardHasNoSay() {
        var net = cluster([Self.usual, Self.usual, Self.usual])
        net.start("n4")
        #expect(net.until(10_000) { $0.maySend("n4") })
        net.kill("n4")
        net.outlines["n3"] = Self.noApp
        for name in Self.names { net.start(name) }
        #expect(net.until(60_000) { isServed($0) && served($0, by: "n3") == 0 && $0.maySend("n3") })
    }

    @Test func aSingleReplicaIsNotPlacedOnIt() {
        var net = NodeNet([], voters: Self.names, placedOnly: Self.shards)
        (net.replicas, net.outlines) = (1, ["n1": Self.usual, "n2": Self.usual, "n3": Self.noApp])
        for name in Self.names { net.start(name) }
        #expect(net.until(30_000) { isServed($0) })
        #expect(served(net, by: "n3") == 0)
    }
}
