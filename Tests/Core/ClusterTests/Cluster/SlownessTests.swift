import CarillonCluster
import CarillonConsensus
import Testing
import Wire

/// Disks and networks that do everything they are asked, late.
@Suite struct SlownessTests {
    private func whole() -> NodeNet {
        var net = NodeNet(["n1", "n2", "n3"])
        let isWhole = net.until(60_000) { $0.isWhole }
        #expect(isWhole)
        return net
    }

    @Test(arguments: [[1_500, 1_500], [10, 2_000]] as [[Int64]])
    func aCoordinatorIsElectedOnDisksSlowerThanElections(milliseconds: [Int64]) throws {
        var net = whole()
        let leader = net.up.first { net.nodes[$0]!.core.isLeader }
        net.kill(try #require(leader))
        net.slow = Dictionary(uniqueKeysWithValues: zip(net.up, milliseconds))
        #expect(net.until(30_000) { net in net.up.allSatisfy { net.nodes[$0]!.core.term > 1 && net.maySend($0) } })
        #expect(net.until(60_000) { $0.isWhole })
    }

    @Test func aWayThatIsTooLongForLeasesIsMeasured() throws {
        var net = whole()
        let found = net.nodes["n2"]!.core.id
        let other = try #require(found)
        let most = net.settings("n1").consensus.roundTripMax
        net.delayMilliseconds = 250
        #expect(net.until(20_000) { $0.nodes["n1"]!.core.roundTrip(to: other) ?? 0 > most })
    }
}
