import CarillonConsensus
import CarillonCoreTypes
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination

/// Nodes of this release in a cluster of 0.10, which n3 holds at the level of 0.2 with `mesh_protocol = "previous"`.
@Suite struct FloorTests {
    private static let names = ["n1", "n2", "n3"]
    private static let shards = Set<UInt16>(0..<12)

    private func heldCluster() -> NodeNet {
        var net = NodeNet([], voters: Self.names, placedOnly: Self.shards)
        net.olderMinors = ["n1": MeshHeader.previousMinor, "n2": MeshHeader.previousMinor, "n3": 1]
        for name in Self.names { net.start(name) }
        let isServing = net.until(30_000) { served($0, by: Self.names) == Self.shards.count }
        #expect(isServing && levels(net) == [.release02])
        return net
    }

    private func served(_ net: NodeNet, by names: [String]) -> Int {
        Self.shards.count { shard in
            names.contains { net.nodes[$0]!.core.route(shard: shard, now: net.now) == .here }
        }
    }

    private func levels(_ net: NodeNet) -> Set<FeatureLevel> { Set(net.up.map { net.nodes[$0]!.core.featureLevel }) }

    private func upgrade(_ name: String, in net: inout NodeNet) {
        net.olderMinors[name] = nil
        net.start(name)
    }

    private func isNowhere(_ way: Routing) -> Bool { if case .nowhere = way { true } else { false } }

    private func elect(_ name: String, in net: inout NodeNet) {
        let heir = net.nodes[name]!.core.id
        for node in net.nodes.values { node.core.consensus?.transfer(to: heir, now: net.now.boot) }
        net.advance(2_000)
    }

    @Test(arguments: ["n2", "n3"]) func anUpgradedNodeServesNothingAndLeavesItsShardsToTheOthers(leader: String) {
        var net = heldCluster()
        elect(leader, in: &net)
        #expect(net.nodes[leader]!.core.coordinatesTerm != nil)
        upgrade("n1", in: &net)
        var everServed = 0
        for _ in 0..<200 {
            net.advance(100)
            everServed += served(net, by: ["n1"])
        }
        let core = net.nodes["n1"]!.core
        #expect(everServed == 0 && !net.maySend("n1"))
        #expect(Self.shards.allSatisfy { isNowhere(core.route(shard: $0, now: net.now)) })
        #expect(isNowhere(core.routeCoordinator()) && levels(net) == [.release02])
        #expect(served(net, by: ["n2", "n3"]) == Self.shards.count)
        // Under n3 it gets no log, and so knows none of this.
        if leader == "n2" {
            #expect(core.isHeldBelowFloor && !core.isReadyForCallers && !isNowhere(core.routeRepair()))
            #expect(core.membersHoldingLevel == ["n3"])
        }

        net.olderMinors["n3"] = MeshHeader.previousMinor
        net.start("n3")
        let isReleased = net.until(30_000) { $0.up.allSatisfy($0.maySend) && levels($0) == [.floor] }
        #expect(isReleased)
    }

    @Test func anUpgradedNodeDoesNotLeadWhileTheOldMemberRuns() {
        var net = heldCluster()
        elect("n2", in: &net)
        upgrade("n1", in: &net)
        net.advance(15_000)
        let term = net.nodes["n2"]!.core.term
        elect("n1", in: &net)
        let core = net.nodes["n2"]!.core
        #expect(core.term == term + 2 && core.coordinatesTerm != nil && levels(net) == [.release02])
        var counts: [Int] = []
        for _ in 0..<20 {
            net.advance(1_000)
            counts.append(served(net, by: ["n2", "n3"]))
        }
        #expect(counts.allSatisfy { $0 == Self.shards.count }, "\(counts)")
    }

    @Test func theOldMemberItselfMayBeUpgraded() {
        var net = heldCluster()
        upgrade("n3", in: &net)
        let isReleased = net.until(30_000) { $0.up.allSatisfy($0.maySend) && levels($0) == [.floor] }
        #expect(isReleased)
    }

    @Test func theFloorDoesNotWaitForAStoppedMember() {
        var net = heldCluster()
        for name in Self.names { net.kill(name) }
        for name in ["n1", "n2"] { upgrade(name, in: &net) }
        let isServing = net.until(30_000) { served($0, by: ["n1", "n2"]) == Self.shards.count }
        #expect(isServing && levels(net) == [.floor] && net.nodes["n1"]!.core.membersHoldingLevel == ["n3"])

        upgrade("n3", in: &net)
        let isComplete = net.until(30_000) { $0.up.allSatisfy($0.maySend) && levels($0) == [.newest] }
        #expect(isComplete)
    }
}
