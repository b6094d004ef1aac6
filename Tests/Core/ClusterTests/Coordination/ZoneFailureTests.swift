import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Where replicas are rebuilt when a zone is down. Members are numbered from 1, and each letter is one's zone.
@Suite struct ZoneFailureTests {
    private static let shards: [UInt16] = Array(0..<48) + [Shard.registry]

    private func id(_ number: UInt64) -> NodeID { CoordinatorDriver.id(number) }

    private func cluster(_ zones: String, replicas: Int = 3) -> CoordinatorDriver {
        var driver = CoordinatorDriver(nodes: UInt64(zones.count)) {
            $0.replicas = replicas
            $0.placedOnly = Set(Self.shards)
        }
        for (number, zone) in zip(UInt64(1)..., zones) { driver.members[id(number)]?.zone = String(zone) }
        driver.run(milliseconds: 3_000)
        return driver
    }

    /// The zones of each shard's replicas, such as `aab`.
    private func layouts(_ driver: CoordinatorDriver) -> Set<String> {
        Set(
            Self.shards.map { shard in
                driver.state.placement[shard].replicas.compactMap { driver.members[$0]?.zone }.sorted().joined()
            })
    }

    /// Runs until lost replicas are rebuilt, and returns all layouts that there were meanwhile.
    private func watch(_ driver: inout CoordinatorDriver) -> Set<String> {
        var seen: Set<String> = []
        _ = driver.run(upTo: 16_000) {
            seen.formUnion(layouts($0))
            return false
        }
        return seen
    }

    @Test func theTwoZonesThatAreLeftGetTwoReplicasEach() {
        var driver = cluster("abcab")
        driver.kill(id(3))
        let during = watch(&driver)
        #expect(during == ["abc", "aabb"] && layouts(driver) == ["aabb"])

        driver.kill(id(5))
        let after = watch(&driver)
        #expect(after == ["aabb"] && driver.stuck.isEmpty, "one more node may fail")

        driver.start(id(3), id(5))
        let back = watch(&driver)
        #expect(back == ["aabb", "abc"] && layouts(driver) == ["abc"])
    }

    @Test func withoutTheNodesForThatNothingIsRebuiltUntilTheZoneIsRemoved() {
        var driver = cluster("abca")
        driver.kill(id(3))
        let during = watch(&driver)
        #expect(during == ["abc"] && driver.replicasBegun == 0 && driver.stuck.isEmpty)

        let fault = driver.remove("n3")
        _ = watch(&driver)
        #expect(fault == nil && layouts(driver) == ["aab"])
    }

    @Test func aNodeThatLeavesMeanwhileIsReplacedInItsZone() {
        var driver = cluster("abca")
        driver.kill(id(3))
        _ = watch(&driver)
        driver.members[id(4)]?.drain(forGood: true)
        let during = watch(&driver)
        #expect(during == ["abc"] && driver.state.placement.replicated(on: id(4)).isEmpty)
    }

    @Test(arguments: [("abcd", 3, ["abd"]), ("abab", 3, ["abb"]), ("aba", 2, ["ab"]), ("aab", 2, ["aa"])])
    func otherClustersRebuildAsFarAsTheyCan(zones: String, replicas: Int, expected: [String]) {
        var driver = cluster(zones, replicas: replicas)
        driver.kill(id(3))
        _ = watch(&driver)
        #expect(layouts(driver) == Set(expected) && driver.state.placement.replicated(on: id(3)).isEmpty)
    }

    @Test func noZoneGetsThreeOfFiveReplicas() {
        var driver = cluster("abcaabc", replicas: 5)
        #expect(layouts(driver).isSubset(of: ["aabbc", "aabcc", "abbcc"]))
        driver.kill(id(7))
        _ = watch(&driver)
        #expect(layouts(driver) == ["aabbc"])
    }

    @Test func aShardThatMovesAsAWholeStaysSpread() {
        let driver = cluster("abcabc")
        let able: Situation.Ability = [.alive, .mayAct, .takesShards, .present]
        let situation = Situation(
            now: driver.now.boot, state: driver.state, present: driver.state.present,
            abilities: driver.members.mapValues { _ in able }, isPastWait: true)
        var judge = ShardJudge(situation: situation, settings: driver.settings, replicas: 3, owned: [:])
        let (old, new) = ([id(1), id(2), id(3)], [id(4), id(5), id(6)])
        let facts = ShardFacts.Row(epoch: 9, isActive: true, isReleased: false, synced: new)
        let step = judge.step(7, ShardEntry(epoch: 9, replicas: old, learners: new), facts, goal: new)
        let next = ShardEntry(epoch: 10, replicas: [id(1), id(5), id(6)], learners: [id(4)], former: old)
        #expect(step == .place(next, isMove: false))
    }

    @Test func aLoneZoneRebuildsWhatAnOperatorHasRecovered() {
        let members = ["a", "a", "a", "b", "c"]
        let layout = ReplicaLayout(wanted: 3, members: members, candidates: ["a", "a", "a"], living: ["a", "a", "a"])
        #expect(layout == ReplicaLayout(replicas: 3))
    }
}
