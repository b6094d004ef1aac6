import CarillonCoreFixtures
import Testing
import Wire

@testable import CarillonCoreTypes

/// The promises of consensus in a seeded world. `CARILLON_SEED=n swift test --filter ConsensusWorldTests` replays one
/// seed, `CARILLON_SEEDS=n` runs more of them.
@Suite struct ConsensusWorldTests {
    private static let seeds = Seeds.chosen(usually: 15)

    private static let activeMilliseconds: Int64 = 4_000

    @Test func votersAgreeInASeededWorld() {
        var metrics = ConsensusMetrics()
        for seed in Self.seeds {
            var world = ConsensusWorld(seed: seed)
            let problems = world.live(active: Self.activeMilliseconds)
            metrics += world.metrics
            guard problems.isEmpty else {
                Issue.record("\(problems[0])\nCARILLON_SEED=\(seed) swift test --filter ConsensusWorldTests")
                return
            }
        }
        print("\(Self.seeds.count) seeds: \(metrics)")
        #expect(metrics.acknowledged > 0 && metrics.installed > 0 && metrics.changes > 0)
    }

    /// Each known fault is found, in a seed that was seen to find it. `commitEarlierTermWithoutNoOp` is not among them:
    /// it needs many more seeds.
    @Test(arguments: [
        (Mutant.voteNotPersisted, UInt64(22)), (.ignoreLogFreshness, 5), (.majorityTooSmall, 1),
        (.staleTailAcknowledged, 21), (.truncateNotSaved, 82), (.ackBeforeSave, 35), (.doubleVote, 3),
        (.snapshotKeepsConflictingTail, 114), (.singleStepRuleDropped, 164),
    ])
    func knownFaultsAreFound(mutant: Mutant, seed: UInt64) {
        var world = ConsensusWorld(seed: seed, mutant: mutant)
        let problems = world.live(active: Self.activeMilliseconds)
        #expect(problems != [])
    }
}
