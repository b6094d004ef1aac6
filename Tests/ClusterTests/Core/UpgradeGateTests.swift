import CarillonCoreTypes
import CarillonDelivery
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination

/// Features of mesh 2.2 wait until every member speaks it, and then stay on.
@Suite struct UpgradeGateTests {
    private let names: [String] = ["n1", "n2", "n3"]

    private func upgraded(_ net: NodeNet) -> [String] { net.up.filter { net.nodes[$0]!.core.featureLevel == .newest } }

    @Test(arguments: [1, 3]) func aNewClusterIsUpgradedBeforeItServesAndAfterARestart(size: Int) {
        var net = NodeNet(Array(names.prefix(size)), placedOnly: [0])
        let isPlaced = net.until(20_000) { net in
            let placed = net.up.filter { net.nodes[$0]!.core.state.placement.version > 0 }
            #expect(Set(placed).isSubset(of: upgraded(net)))
            return placed.count == size
        }
        #expect(isPlaced)
        for name in net.up { net.kill(name) }
        net.start("n1")
        #expect(upgraded(net) == ["n1"])
    }

    @Test func theLastOldMemberHoldsTheUpgradeAndCannotReturnAfterIt() {
        var net = NodeNet([], voters: names, placedOnly: [0])
        net.speaksPrevious = ["n3"]
        for name in names { net.start(name) }
        let isServing = net.until(20_000) { $0.up.allSatisfy($0.maySend) }
        net.kill("n3")
        net.advance(12_000)
        #expect(isServing && upgraded(net).isEmpty)

        net.speaksPrevious = []
        net.start("n3")
        let isUpgraded = net.until(20_000) { upgraded($0) == names }
        #expect(isUpgraded)

        net.speaksPrevious = ["n3"]
        net.start("n3")
        let isKeptOut = net.until(20_000) { $0.nodes["n3"]!.core.isLeftBehind }
        #expect(isKeptOut && !net.maySend("n3") && upgraded(net).starts(with: ["n1", "n2"]))
    }

    @Test func aMemberHasTheHighestLevelThatItsProtocolCovers() {
        #expect((0...3).map(FeatureLevel.init(meshMinor:)) == [.release02, .release02, .release03, .release03])
        #expect(FeatureLevel(meshMinor: MeshHeader.minor) == .newest)
    }

    @Test func anUpgradeInAnEntryOfTheOldestVersionIsMalformed() {
        let entry = ClusterCommand.encode([.upgrade(.release03)])
        #expect(ClusterCommand.decode(entry) == [.upgrade(.release03)])
        #expect(ClusterCommand.decode([2] + entry.dropFirst()) == nil)
    }

    @Test func onlyTheUpgradeChangesTheStoredVersions() {
        var state = ClusterState()
        #expect(state.encode().first == 2 && ClusterCommand.encode([.remove(.none)]).first == 2)
        let entry = ClusterCommand.encode([.upgrade(.release03)])
        _ = state.apply(entry)
        #expect(entry.first == 3 && state.encode().first == 3)
        #expect(ClusterState(bytes: state.encode())?.featureLevel == .release03)
    }
}
