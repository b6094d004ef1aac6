import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Which replicas the planner keeps, adds and moves. Members are numbered from 0, and each letter is one's zone.
@Suite struct ReplicaChoiceTests {
    private func entry(_ replicas: [UInt64], learners: [UInt64] = []) -> ShardEntry {
        ShardEntry(epoch: 1, replicas: replicas.map(id), learners: learners.map(id))
    }

    private func id(_ number: UInt64) -> NodeID { NodeID(high: 1, low: number) }

    /// The shards repeat `pattern`.
    private func planner(_ zones: String, replicas: Int, _ pattern: [ShardEntry], barred: UInt64? = nil) -> Planner {
        var current = Placement()
        for shard in 0..<Shard.registry { _ = current.place(shard, pattern[Int(shard) % pattern.count]) }
        let candidates = zip(UInt64(0)..., zones).map {
            PlacementPlan.Candidate(id: id($0), zone: String($1), mayOwn: $0 != barred)
        }
        return Planner(current: current, candidates: candidates, replicas: replicas, seed: (7, 11))
    }

    private func sets(_ planner: Planner) -> Set<[UInt64]> { Set(planner.result.map { $0.map(\.low) }) }

    @Test func surplusReplicasAndThoseSharingAZoneAreDropped() {
        #expect(sets(planner("aaa", replicas: 2, [entry([9, 2, 0, 1])])) == [[2, 0]])
        #expect(sets(planner("aab", replicas: 2, [entry([0, 1, 2])])) == [[0, 2]])
        #expect(sets(planner("aab", replicas: 3, [entry([0, 1, 2])])) == [[0, 1, 2]])
    }

    @Test(arguments: [([], 3), ([2], 2)] as [([UInt64], UInt64)])
    func aMissingReplicaGoesToALearnerOrElseToANewZone(learners: [UInt64], chosen: UInt64) {
        var planner = planner("aaab", replicas: 3, [entry([0, 1], learners: learners)])
        planner.refill()
        #expect(sets(planner) == [[0, 1, chosen]])
    }

    @Test func aMissingReplicaGoesToTheEmptiestMember() {
        var planner = planner("aaa", replicas: 2, [entry([0]), entry([1, 0])])
        planner.refill()
        #expect(sets(planner) == [[0, 2], [1, 0]])
    }

    @Test func followersMoveBeforeOwners() {
        var planner = planner("aaa", replicas: 2, [entry([0, 1]), entry([1, 0])])
        planner.balanceReplicas()
        #expect(planner.result.enumerated().allSatisfy { $1[0].low == $0 % 2 })
        #expect(sets(planner) == [[0, 1], [1, 0], [0, 2], [1, 2]])
    }

    @Test func aMovedOwnerIsSucceededByAReplicaWithData() {
        var planner = planner("aaa", replicas: 2, [entry([0, 1])])
        planner.balanceReplicas()
        #expect(sets(planner) == [[0, 1], [0, 2], [1, 2]])
    }

    @Test(arguments: [false, true]) func replicasBeingCopiedOrWithoutDataMoveFirst(hasData: Bool) {
        let cheap = hasData ? entry([0], learners: [1]) : entry([], learners: [0])
        var planner = planner("aa", replicas: 1, [entry([0]), cheap])
        planner.refill()
        planner.balanceReplicas()
        #expect(planner.result.enumerated().allSatisfy { $1[0].low == $0 % 2 })
    }

    @Test func movesKeepAShardInBothZones() {
        var planner = planner("aaabb", replicas: 3, [entry([0, 1, 3]), entry([0, 3, 4])])
        planner.balanceReplicas()
        #expect(sets(planner).allSatisfy { Set($0.map { $0 < 3 }).count == 2 })
    }

    @Test func theRegistryIsSpreadOverZonesAndGetsAnAbleOwner() {
        let planner = planner("aaaab", replicas: 2, [entry([])], barred: 0)
        #expect(planner.registry(entry([1, 2])).map(\.low) == [1, 4])
        #expect(planner.registry(entry([0, 4])).map(\.low) == [4, 0])
    }
}
