import Testing
import Wire

@testable import CarillonSimulatedCluster

/// Two replicas of a polling backend through faults (I40). `Tests/Scripts/soak.sh` runs many more seeds.
@Suite struct PollingTests {
    @Test(arguments: [(13, 4), (2, .max)] as [(UInt64, Int)])
    func repeatedAndLateCallsChangeNothing(seed: UInt64, splitThreshold: Int) throws {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.splitThreshold) = (3, .polling, splitThreshold)
        options.chaosMilliseconds = 25_000
        var world = World(seed: seed, options: options)
        let report = world.live()
        try #require(report.violations.map(\.text) == [])
        #expect(report.failovers > 0 && report.starts > 0 && report.androidMessages > 0)
        #expect((report.partitionOffers > 0) == (splitThreshold < .max))
        #expect((world.story?.backends?.admin?.pauseCount ?? 0 > 0) == seed.isMultiple(of: 2))
        let backends = try #require(world.story?.backends)
        let ledgers = backends.activities.compactMap { ($0.caller as? PutCaller)?.ledger }
        for result in [PutReport.Result.opened, .updated, .unchanged, .refreshed] {
            #expect(ledgers.contains { $0.results[result] != nil }, "\(result.rawValue)")
        }
        #expect(ledgers.contains { $0.run > 1 && $0.refusals > 0 })
        #expect(backends.phones.iPhones.flatMap(\.activities).contains { $0.alerts.count > 1 })
        #expect(backends.phones.androids.contains { $0.alertCount > 0 })
    }

    @Test func tokensFollowTheRunsThatTheyName() throws {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.splitThreshold, options.chaosMilliseconds) = (3, .polling, 4, 45_000)
        var world = World(seed: 3, options: options)
        let report = world.live()
        try #require(report.violations.map(\.text) == [])
        let phones = try #require(world.story?.backends).phones.iPhones
        #expect(report.failovers > 0 && report.partitionOffers > 0)
        #expect(phones.contains { $0.untimelyTokens.early > 0 } && phones.contains { $0.untimelyTokens.late > 0 })
    }
}
