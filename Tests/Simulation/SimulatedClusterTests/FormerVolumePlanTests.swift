import Testing
import Wire

@testable import CarillonSimulatedCluster

/// The plan `volumes`, which no seed draws.
@Suite struct FormerVolumePlanTests {
    @Test func aNodeReturnsFromItsFormerVolumeWithoutAnOperator() {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults, options.firstMeshMinor) = (3, .volumes, [], MeshHeader.minor)
        var world = World(seed: 1, options: options)
        let report: SimulationReport = world.live()
        #expect(report.violations.map(\.text) == [])
        #expect(world.scheme.volumesDismissed > 0)
    }
}
