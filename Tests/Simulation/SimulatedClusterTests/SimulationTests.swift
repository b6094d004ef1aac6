import Glibc
import Testing

@testable import CarillonSimulatedCluster

/// Whole clusters in virtual time. `carillon simulate` runs many more of them.
@Suite struct SimulationTests {
    /// `Tests/Scripts/soak.sh --scenarios` plays every plan.
    private static let isSoak = getenv("CARILLON_SEEDS") != nil

    private func options(nodes: Int, chaos: Int64 = 15_000) -> SimulationOptions {
        var options = SimulationOptions()
        options.nodes = nodes
        options.chaosMilliseconds = chaos
        return options
    }

    @Test func promisesHoldThroughFaults() {
        for (seed, nodes) in [(1, 3), (2, 5), (3, 1)] as [(UInt64, Int)] {
            let report = Simulation.run(seed: seed, options: options(nodes: nodes))
            #expect(report.violations.isEmpty, "\(report.violations.map { "\($0.text): \($0.repetition)" })")
            #expect(report.acknowledgments > 0)
        }
    }

    /// Whatever a world has in mind, the promises hold.
    @Test(arguments: isSoak ? NemesisPlan.allCases : [.drains, .tokens, .fallbacks, .lifecycle, .futures])
    func promisesHoldThroughPlans(plan: NemesisPlan) {
        var options = options(nodes: plan.nodesMin)
        options.plan = plan
        let report = Simulation.run(seed: 1, options: options)
        #expect(report.violations.isEmpty, "\(report.violations.map { "\($0.text): \($0.repetition)" })")
    }

    @Test func impatienceTurnsSlowWorkIntoMoreWork() {
        let seed: UInt64 = 2
        var options = options(nodes: 3, chaos: 30_000)
        (options.plan, options.faults) = (.strain, [])
        let patient = Simulation.run(seed: seed, options: options)
        options.isPatient = false
        let impatient = Simulation.run(seed: seed, options: options)
        #expect(patient.violations.isEmpty, "\(patient.violations.map(\.text))")
        #expect(impatient.failovers > patient.failovers)
    }

    @Test func aChannelThatIsLostForGoodIsReplaced() {
        var options = options(nodes: 3)
        (options.plan, options.faults) = (NemesisPlan.none, .lostChannels)
        var world = World(seed: 1, options: options)
        let report = world.live()
        #expect(report.violations.isEmpty, "\(report.violations.map(\.text))")
        #expect(world.lostChannels[0]?.replacement != nil)
    }

    @Test func topicStartsReachChannelsAndTokens() {
        var options = options(nodes: 1)
        (options.plan, options.faults, options.names) = (.audiences, [], 1)
        var world = World(seed: 1, options: options)
        let report = world.live()
        #expect(report.violations.isEmpty, "\(report.violations.map(\.text))")
        let hasToken = Set<Bool>(world.phones.filter { $0.name != nil }.map { $0.token != nil })
        let guests: Int = world.fans.count { $0.isGuest && !$0.device.phones.isEmpty }
        #expect(hasToken == [true, false] && guests > 0 && report.startsOwed > 0)
    }

    @Test(arguments: [.audiences] + (isSoak ? NemesisPlan.stories : [.renewal]))
    func promisesHoldInSplitAudiences(plan: NemesisPlan) {
        var options = options(nodes: 3)
        (options.plan, options.splitThreshold, options.names) = (plan, 4, 2)
        let report = Simulation.run(seed: 2, options: options)
        #expect(report.violations.isEmpty, "\(report.violations.map(\.text))")
        #expect(report.partitionOffers > 20)
    }

    @Test(arguments: [NemesisPlan.renewal, .transfer]) func promisesHoldOnAndroid(plan: NemesisPlan) {
        var options = options(nodes: 3)
        (options.plan, options.hasAndroid) = (plan, true)
        let report = Simulation.run(seed: 3, options: options)
        #expect(report.violations.isEmpty, "\(report.violations.map(\.text))")
        #expect(report.androidMessages > 20)
    }

    /// A node stands still for 682 ms, and its clock is set back by a second before its core looks.
    @Test func aPauseThatNoClockShowsIsExcused() {
        var options = options(nodes: 3, chaos: 60_000)
        options.plan = .clocks
        var world = World(seed: 33_851, options: options)
        world.advance(to: 10_000)
        #expect(world.violation == nil)
        #expect(world.nodes[0].hiddenPause.explains(682, at: 10_000))
        #expect(!world.nodes[0].hiddenPause.explains(683, at: 10_000))
    }

    @Test func aSeedRepeatsExactly() {
        let first = Simulation.run(seed: 7, options: options(nodes: 3))
        let second = Simulation.run(seed: 7, options: options(nodes: 3))
        #expect(first.traceHash == second.traceHash)
        #expect(first.events == second.events)
        #expect(Simulation.run(seed: 8, options: options(nodes: 3)).traceHash != first.traceHash)
    }

}
