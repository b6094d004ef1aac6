import CarillonCoreFixtures
import Testing

/// Alerts at handoffs in a seeded world. `CARILLON_SEED=n` replays one seed, `CARILLON_SEEDS=n` runs more of them.
@Suite struct HandoffWorldTests {
    private static let usualSeeds: UInt64 = 40
    private static let seeds = Seeds.chosen(usually: usualSeeds)

    @Test func alertsSoundOnceAndStatesKeepTheirOrder() {
        let seeds = Self.seeds
        var total = HandoffWorld.Metrics()
        for seed in seeds {
            var world = HandoffWorld(seed: seed)
            world.live(steps: 200)
            guard world.problems.isEmpty else {
                let trace = world.trace.suffix(seeds.count == 1 ? .max : 80).joined(separator: "\n")
                Issue.record("seed \(seed): \(world.problems)\n\(trace)")
                return
            }
            total.newest += world.metrics.newest
            total.protected += world.metrics.protected
            total.owed += world.metrics.owed
        }
        guard seeds.count >= Self.usualSeeds else { return }
        #expect(
            total.newest > 0 && total.protected > 0 && total.owed > 0, "the seeds miss a way of passing on: \(total)")
    }
}
