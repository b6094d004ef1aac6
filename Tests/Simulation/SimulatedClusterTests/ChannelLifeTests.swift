import Testing

@testable import CarillonSimulatedCluster

/// Reused names of channels, and runs that follow each other (I43). `Tests/Scripts/soak.sh` runs many more seeds.
@Suite struct ChannelLifeTests {
    @Test(arguments: [1, 2] as [UInt64]) func everyEventReachesItsOwnChannel(seed: UInt64) throws {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults, options.chaosMilliseconds) = (3, .channels, [], 25_000)
        var world = World(seed: seed, options: options)
        let report = world.live()
        try #require(report.violations.map(\.text) == [])
        let lives = try #require(world.story?.channels)
        #expect(report.cuts > 2 && lives.channels.allSatisfy { $0.deletions > 1 })
        #expect(lives.topics.allSatisfy { $0.channelRuns.count > 1 } && lives.topics.contains { $0.repairs > 0 })
    }
}
