import CarillonCluster
import Testing
import Wire

@testable import CarillonSimulatedCluster

@Suite struct LeaseChecksTests {
    private func leader(heardFrom followers: [Int]) -> LeaseChecks {
        var checks = LeaseChecks(nodes: 5)
        for follower in followers {
            checks.arrived(
                .consensus(.appended(term: 1, matched: 1, isRejected: false, hint: 0, round: 1)), from: follower,
                to: 0, at: 10_000)
        }
        return checks
    }

    @Test func aLeaderMayActAsLongAsAMajorityAnswered() {
        #expect(leader(heardFrom: [1, 2]).excess(0, voters: 5, at: 14_000) == nil)
        #expect(leader(heardFrom: [1, 2]).excess(0, voters: 5, at: 15_000) ?? 0 > 0)
        #expect(leader(heardFrom: [1]).excess(0, voters: 5, at: 10_001) ?? 0 > 0)
    }

    @Test func whoHasLeftForGoodIsNotCounted() {
        #expect(leader(heardFrom: [1]).excess(0, voters: 3, at: 14_000) == nil)
        #expect(leader(heardFrom: []).excess(0, voters: 3, at: 14_000) ?? 0 > 0)
        #expect(leader(heardFrom: []).excess(0, voters: 1, at: 14_000) == nil)
    }

    @Test(arguments: [false, true]) func onlyAMembersRequestShowsItsClock(isMember: Bool) throws {
        var options = SimulationOptions()
        (options.nodes, options.plan, options.faults) = (3, NemesisPlan.none, [])
        var world = World(seed: 1, options: options)
        world.advance(to: 5_000)
        let pairs = (0..<3).flatMap { node in (0..<3).map { (node, $0) } }
        let (leader, asker) = try #require(pairs.first { world.checks.leases.asked($0, by: $1, from: 0, until: .max) })
        // A node of a cluster that has not formed knows no member.
        let reader = isMember ? world.nodes[leader] : World(seed: 1, options: options).nodes[leader]
        let id = try #require(world.nodes[asker].core.identity?.id)
        world.noteLeaseRequest(from: id, to: reader, reader.now(world.time))
        #expect(world.checks.leases.asked(leader, by: asker, from: 0, until: .max) == isMember)
    }

    @Test func aLeaseCountsFromItsRequest() {
        var checks = LeaseChecks(nodes: 5)
        checks.asks(0, 7, at: 10_000)
        checks.arrived(
            .coordination(.lease(request: 7, term: 1, milliseconds: 2000, index: 1)), from: 1, to: 0, at: 10_500)
        #expect(checks.excess(0, voters: 5, at: 12_000) == nil)
        #expect(checks.excess(0, voters: 5, at: 12_100) ?? 0 > 0)
        checks.started(0)
        #expect(checks.excess(0, voters: 5, at: 11_000) ?? 0 > 0)
    }
}
