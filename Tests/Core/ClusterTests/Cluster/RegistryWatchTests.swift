import CarillonClockLiterals
import CarillonOwner
import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCluster

/// When a node's copy of the device registry counts as complete.
@Suite struct RegistryWatchTests {
    private func version(_ count: UInt64) -> ShardVersion { ShardVersion(epoch: 3, count: count) }

    @Test func aResponseCountsOnlyOnceTheCopyHasItsVersion() {
        var watch = RegistryWatch()
        for count in UInt64(1)...100 {
            watch.receive(version(10 * count), askedAt: BootTime(milliseconds: Int64(500 * count)))
        }
        watch.noteCopy(at: version(9))
        #expect(watch.completeUntil == nil && watch.committed == .zero)
        watch.noteCopy(at: version(999))
        #expect(watch.completeUntil == 500 && watch.committed == version(10))
        watch.noteCopy(at: ShardVersion(epoch: 4, count: 1))
        #expect(watch.completeUntil == 50_000)
    }

    @Test(arguments: [(4_000, 4_000), (6_000, 0)] as [(Int64, Int64)])
    func onlyARecentCopyOutlastsTheRegistrysQuorum(lostAt: Int64, expected: Int64) {
        var watch = RegistryWatch()
        watch.noteServed(now: 0)
        watch.noteNoQuorum(now: BootTime(milliseconds: lostAt))
        #expect(watch.completeUntil?.milliseconds == expected)
    }

    @Test func aNodeThatCannotCatchUpSaysSo() throws {
        var net = NodeNet(["n1", "n2", "n3"], placedOnly: [0, Shard.registry])
        func behind(_ net: NodeNet) -> [String] {
            net.up.filter { net.nodes[$0]!.core.isRegistryBehind(now: net.moment($0)) }
        }
        net.advance(20_000)
        #expect(behind(net).isEmpty)
        let owner = try #require(net.up.first { net.nodes[$0]!.core.owner.owns(Shard.registry) })
        let other = owner == "n3" ? "n2" : "n3"
        net.cutData = [[owner, other], [other, owner]]
        #expect(net.until(20_000) { behind($0) == [other] })
        net.cutData = []
        #expect(net.until(5_000) { behind($0).isEmpty })
    }
}
