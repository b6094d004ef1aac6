import CarillonDelivery
import Testing
import Wire

@testable import CarillonCluster
@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Who may make a cluster, and what becomes of one whose only voter has lost its disk.
@Suite struct FoundingTests {
    private static let names = ["n1", "n2", "n3"]

    /// The file of one node named its only voter, and two others were added later.
    private func grown() -> NodeNet {
        var net = NodeNet(Self.names, voters: ["n1"], seeds: Self.names)
        let isWhole = net.until(60_000) { $0.isWhole && $0.nodes["n1"]!.core.state.present.count == 3 }
        #expect(isWhole, "\(net.notices.suffix(20))")
        return net
    }

    @Test func aLoneVoterWaitsUntilEverybodyHasSaidThatThereIsNoCluster() {
        var net = NodeNet(["n1", "n2"], voters: ["n1"], seeds: Self.names)
        net.advance(20_000)
        #expect(net.nodes["n1"]!.core.bootstrapConfig == nil, "n3 may know one")
        net.start("n3")
        #expect(net.until(20_000) { $0.nodes["n3"]!.core.bootstrapConfig != nil })
    }

    @Test func aVoterThatHasLostItsDiskMakesNoSecondCluster() throws {
        var net = grown()
        let cluster = net.nodes["n1"]!.core.bootstrapConfig?.cluster
        for name in Self.names { net.kill(name) }
        net.wipe("n1")
        net.start("n1")
        net.advance(10_000)
        #expect(net.nodes["n1"]!.core.bootstrapConfig == nil, "nobody has answered")
        for name in ["n2", "n3"] { net.start(name) }
        #expect(net.until(20_000) { $0.nodes["n1"]!.core.bootstrapConfig?.cluster == cluster })
        #expect(net.nodes["n1"]!.core.coordinatesTerm == nil)
    }

    @Test func theClusterGoesOnFromACopyWhenItsOnlyVoterIsLost() throws {
        var net = grown()
        for name in Self.names { net.kill(name) }
        net.wipe("n1")
        var recovery = ClusterRecovery()
        for row in net.nodes["n2"]!.disk.values {
            recovery.restore(kind: row.kind.rawValue, key: row.key, value: row.value ?? [])
        }
        for write in try recovery.plan().writes {
            net.nodes["n2"]!.disk[.init(kind: write.kind, key: write.key)] = write.value == nil ? nil : write
        }
        for name in ["n2", "n3", "n1"] { net.start(name) }
        let isLed = net.until(60_000) { net in Self.names.allSatisfy { net.maySend($0) } }
        #expect(isLed, "\(net.notices.suffix(20))")
        net.advance(8_000)
        let leader = try #require(Self.names.first { net.nodes[$0]!.core.coordinatesTerm != nil })
        net.give(leader, .acceptLoss(origin: 900, of: nil))
        #expect(net.until(60_000) { $0.isWhole }, "\(net.notices.suffix(20))")
    }
}
