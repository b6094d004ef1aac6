import Glibc
import Testing

@testable import CarillonSimulatedCluster

/// Whole clusters in virtual time. `carillon simulate` runs many more of them.
///
/// The comment on a large seed says how it once failed. A change to the order of a turn shifts every run, so that seed
/// may now miss the coincidence.
@Suite struct SimulationTests {
    /// `Tests/Scripts/soak.sh --scenarios` plays every plan, and the seeds of full length that once failed.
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
            #expect(report.acknowledgements > 0)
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

    @Test(
        .enabled(if: isSoak),
        arguments: [
            // A failover takes back an erasure.
            (8_200_275, .erasure),
            // An Android phone's start is accepted before its sign-out reaches the owner.
            (9_200_004, .renewal),
            // A failover takes back a reinstall.
            (9_200_187, .transfer),
            // The repeat of an end waits in its lane through an outage.
            (13_000_418, .audiences),
            // A list of cards reaches a node whose clock is an hour ahead for a moment.
            (31_000_022, .renewal),
            // Faults lose all starts of a full phone, and a long backoff delays its first list.
            (34_000_019, .renewal),
            // Tombstones outnumber a shard's rows while a replica is cut off.
            (34_004_117, .audiences),
            // An update that had timed out arrives between an erasure and its response.
            (35_002_022, .erasure),
            // A failover takes back an erasure, and the activity moves to a node that never saw it.
            (36_002_003, .erasure),
            // A node restarts while another still waits to retry its first commit.
            (88_000_064, .transfer),
            // A full phone's list crosses a start that finds room, and an outage holds its next reports back.
            (88_000_167, .lifecycle),
            // A failover advances the time of an erased user's start record, and a backup catches it before it goes.
            (179_855_697_312_671, .erasure),
        ] as [(UInt64, NemesisPlan)])
    func promisesHoldInARareCase(seed: UInt64, plan: NemesisPlan) {
        var options = SimulationOptions()
        (options.nodes, options.plan) = (5, plan)
        #expect(Simulation.run(seed: seed, options: options).violations.isEmpty)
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

    /// In both runs an owner loses a shard with an event that it has not committed, and the producer sends it again.
    @Test(
        .enabled(if: isSoak),
        arguments: [(1_200_238, 3, NemesisPlan.links), (36_732_550, 5, .none)] as [(UInt64, Int, NemesisPlan)])
    func aRetriedEventHasOneFinalOutcome(seed: UInt64, nodes: Int, plan: NemesisPlan) {
        var options = SimulationOptions()
        (options.nodes, options.plan) = (nodes, plan)
        #expect(Simulation.run(seed: seed, options: options).violations.isEmpty)
    }
}
