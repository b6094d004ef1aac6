import CarillonCluster
import CarillonCoreTypes
import Testing
import Wire

@testable import CarillonSimulatedCluster

/// Clusters that start on an earlier mesh version, and are upgraded node by node.
@Suite struct MixedVersionTests {
    @Test(arguments: MeshVersions.earlier) func putsCrossVersions(minor: UInt8) {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults, options.firstMeshMinor) = (3, .polling, .restarts, minor)
        var world = World(seed: 1, options: options)
        world.advance(to: 25_000)
        #expect(world.violation?.text == nil)
        #expect(world.report.mixedFrames > 100 && world.report.starts > 0)
    }

    /// Below the floor, the coordinator's state ignores a pause. No simulated node may acknowledge one there.
    @Test func aNewClusterOfThePreviousReleaseTakesNoPauseBeforeItsLevel() {
        var options = SimulationOptions()
        options.nodes = 3
        var world = World(seed: 20, options: options)
        world.advance(to: 20_000)
        #expect(world.violation?.text == nil)
    }

    /// The nodes begin below the floor, and are stopped and upgraded together.
    @Test func aClusterBelowTheFloorIsUpgradedAsAWhole() {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults, options.firstMeshMinor) = (3, .polling, [], 9)
        var world = World(seed: 1, options: options)
        for node in 0..<3 { world.agenda.plan(.fault(.crash(node, downMilliseconds: 500)), at: 10_000) }
        world.advance(to: 9_000)
        #expect(world.nodes.allSatisfy { $0.core.featureLevel == .release09 })
        world.advance(to: 25_000)
        #expect(world.violation?.text == nil)
        #expect(world.nodes.allSatisfy { $0.core.featureLevel == .newest })
    }

    @Test func someSeedsStartOnEachEarlierVersion() {
        let first = (1...200).map { MeshVersions(seed: $0, nodes: 3, options: SimulationOptions())[0] }
        #expect(Set(first) == Set(MeshVersions.earlier + [MeshHeader.minor]))
        #expect((130...170).contains(first.count { $0 == MeshHeader.minor }))
    }
}
