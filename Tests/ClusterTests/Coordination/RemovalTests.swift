import Codes
import Testing
import Wire

@testable import Cluster

/// An operator says that a member does not come back.
@Suite struct RemovalTests {
    private let three = CoordinatorWorld.id(3)
    private let four = CoordinatorWorld.id(4)

    private func settled(nodes: Int) -> CoordinatorWorld {
        var world = CoordinatorWorld(nodes: nodes)
        let isSettled = world.run(upTo: 20_000) { $0.unsettled == nil }
        #expect(isSettled && world.unsettledVoters == [], "\(world.unsettled ?? "")")
        return world
    }

    @Test func aDeadMemberGoesWithItsVoteAndItsCopies() {
        var world = settled(nodes: 4)
        world.kill(three)
        world.run(milliseconds: 5000)
        #expect(world.unsettledVoters == [three])
        #expect(world.remove("n3") == nil)
        let isWhole = world.run(upTo: 60_000) { $0.unsettled == nil && $0.unsettledVoters == [] }
        #expect(isWhole, "\(world.unsettled ?? "") \(world.unsettledVoters)")
        #expect(world.state.members[three]?.isRemoved == true)
        #expect(!world.voters.voters.contains(three) && world.voters.voters.contains(four))
        #expect(world.remove("n3")?.code == .unknownMember && world.problems == [])
    }

    @Test func whoLivesIsNotRemoved() {
        var world = settled(nodes: 3)
        #expect(world.remove("n2")?.code == .memberLives)
        #expect(world.remove("n9")?.code == .unknownMember)
        #expect(world.remove("n2")?.detail == "n2 still answers, or did some seconds ago")
        #expect(world.remove("n9")?.detail == "n9 is not a member of the cluster")
        world.kill(three)
        world.run(milliseconds: 300)
        #expect(world.remove("n3")?.code == .memberLives, "its lease may still run")
        #expect(world.problems == [])
    }

    @Test func whoMayHaveTheOnlyCopyIsNotRemovedByMistake() {
        var world = settled(nodes: 5)
        world.kill(four)
        world.kill(CoordinatorWorld.id(5))
        world.run(milliseconds: 8000)
        #expect(world.stuck.count > 0)
        #expect(world.remove("n4")?.code == .memberNeeded)
        #expect(world.remove("n4", acceptsLoss: true) == nil)
        world.run(milliseconds: 1000)
        #expect(world.state.members[four]?.isRemoved == true && world.problems == [])
    }
}
