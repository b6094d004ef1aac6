import CarillonCoreTypes
import CarillonDelivery
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCluster
@testable import CarillonCoordination

/// New features wait until every member speaks their protocol, and then stay on.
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
        let minor = MeshHeader.previousMinor
        var net = NodeNet([], voters: names, placedOnly: [0])
        net.olderMinors = ["n3": minor]
        for name in names { net.start(name) }
        let isServing = net.until(20_000) { $0.up.allSatisfy($0.maySend) }
        net.kill("n3")
        net.advance(12_000)
        #expect(isServing && net.up.allSatisfy { net.nodes[$0]!.core.featureLevel == .floor })
        #expect(net.nodes["n1"]!.core.membersHoldingLevel == ["n3"])

        net.olderMinors = [:]
        net.start("n3")
        let isUpgraded = net.until(20_000) { upgraded($0) == names }
        #expect(isUpgraded)

        net.olderMinors = ["n3": minor]
        net.start("n3")
        let isKeptOut = net.until(20_000) { $0.nodes["n3"]!.core.isLeftBehind }
        #expect(isKeptOut && !net.maySend("n3") && upgraded(net).starts(with: ["n1", "n2"]))
    }

    @Test func aMemberHasTheHighestLevelThatItsProtocolCovers() {
        #expect((0...3).map(FeatureLevel.init(meshMinor:)) == [.release02, .release02, .release03, .release03])
        #expect(FeatureLevel(meshMinor: MeshHeader.minor) == .newest)
        #expect(FeatureLevel(meshMinor: MeshHeader.previousMinor) == .floor)
    }

    @Test func anUpgradeInAnEntryOfTheOldestVersionIsMalformed() {
        let entry = ClusterCommand.encode([.upgrade(.release03)])
        #expect(ClusterCommand.decode(entry) == [.upgrade(.release03)])
        #expect(ClusterCommand.decode([2] + entry.dropFirst()) == nil)
    }

    @Test(arguments: FeatureLevel.allCases.dropFirst()) func onlyTheUpgradeChangesTheStoredVersions(level: FeatureLevel)
    {
        var state = ClusterState()
        #expect(state.encode().first == 2 && ClusterCommand.encode([.remove(.none)]).first == 2)
        let entry = ClusterCommand.encode([.upgrade(level)])
        _ = state.apply(entry)
        #expect(entry.first == level.rawValue && state.encode().first == level.rawValue)
        #expect(ClusterState(bytes: state.encode())?.featureLevel == level)
    }
}
