import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination
@testable import CarillonCoreTypes

/// Shards whose copies are gone for ever, and the operator's word that sets them free.
@Suite struct StuckShardTests {
    private let leader = CoordinatorDriver.id(1)
    private let four = CoordinatorDriver.id(4)
    private let five = CoordinatorDriver.id(5)

    /// Five members, of which two die for ever at the same time: every shard that both have is stuck.
    private func halfDead() -> CoordinatorDriver {
        var driver = CoordinatorDriver.settled(nodes: 5)
        driver.kill(four, five)
        driver.run(milliseconds: 8000)
        return driver
    }

    private func isOnBoth(_ entry: ShardEntry) -> Bool { [four, five].allSatisfy(entry.replicas.contains) }

    @Test func nothingIsStuckInAClusterThatIsWell() {
        var driver = CoordinatorDriver(nodes: 3)
        driver.run(milliseconds: 12_000)
        #expect(driver.stuck.count == 0)
        #expect(driver.acceptLoss(of: nil).count == 0)
        #expect(driver.acceptLoss(of: [3, .max]).count == 0)
        let before = driver.state
        driver.run(milliseconds: 2000)
        #expect(driver.state == before)
    }

    @Test func aShardWithTooFewReplicasIsNamedWithThoseThatAreMissing() throws {
        let driver = halfDead()
        let stuck = driver.stuck
        let expected = driver.state.placement.entries.indices.filter { isOnBoth(driver.state.placement.entries[$0]) }
        let isAsExpected = stuck.map { Int($0.shard) } == expected
        #expect(!expected.isEmpty && isAsExpected)
        let first = try #require(stuck.first)
        #expect(Set(first.missing) == [four, five] && first.living.count == 1)
    }

    @Test func onlyTheShardThatWasNamedIsServedAgain() throws {
        var driver = halfDead()
        let stuck = driver.stuck
        let one = try #require(stuck.first)
        #expect(driver.acceptLoss(of: [one.shard]) == [one])
        driver.run(milliseconds: 3000)
        let entry = driver.state.placement[one.shard]
        #expect(entry.owner == one.living.first, "who has a copy that is left")
        #expect(!entry.replicas.contains(where: one.missing.contains) && !entry.isAfterLoss)
        let areLeft = driver.stuck.map(\.shard) == stuck.dropFirst().map(\.shard)
        #expect(areLeft)
    }

    @Test func everyStuckShardIsServedAgainWhenAllAreAccepted() {
        var driver = halfDead()
        #expect(driver.acceptLoss(of: nil).count > 0)
        driver.run(milliseconds: 5000)
        #expect(driver.stuck.count == 0)
        let isNobodyLeftOut = driver.state.placement.entries.allSatisfy { $0.owner != four && $0.owner != five }
        #expect(isNobodyLeftOut)
        #expect(driver.acceptLoss(of: nil).count == 0, "saying it again changes nothing")
    }

    /// Two deaths of five brake all moves for five minutes, in which a third one would cost whole shards.
    @Test func replicasGrowAtOnceAfterALossIsAccepted() {
        var driver = halfDead()
        _ = driver.acceptLoss(of: nil)
        let isWhole = driver.run(upTo: 45_000) {
            $0.state.placement.entries.allSatisfy { $0.replicas.count == 3 && !isOnBoth($0) }
        }
        #expect(isWhole)
    }

    @Test func removingADeadMemberReleasesTheBrake() {
        var driver = halfDead()
        #expect(driver.remove("n4", acceptsLoss: true) == nil)
        driver.run(milliseconds: 1000)
        #expect(!driver.coordinator.watch.isBraked(now: driver.now.boot))
    }

    @Test func aShardOfWhichNothingIsLeftBeginsEmptyOnMembersThatLive() throws {
        var driver = CoordinatorDriver(nodes: 6)
        driver.run(milliseconds: 12_000)
        let dead = try #require(driver.state.placement.entries.first { !$0.replicas.contains(leader) }).replicas
        for node in dead { driver.kill(node) }
        driver.run(milliseconds: 8000)
        let item = try #require(driver.stuck.first { $0.living.isEmpty })
        #expect(Set(item.missing) == Set(dead))
        #expect(driver.acceptLoss(of: [item.shard]) == [item])
        driver.run(milliseconds: 3000)
        let entry = driver.state.placement[item.shard]
        #expect(entry.owner != nil && !entry.replicas.contains(where: dead.contains))
        #expect(!driver.stuck.contains { $0.shard == item.shard })
    }

    /// One disk after the other is replaced, the second one while the copies of the first are still being made.
    @Test(arguments: [4000, 4250] as [Int64]) func nothingStaysStuckWhenDisksWereReplacedTooFast(apart: Int64) {
        var driver = CoordinatorDriver.settled { $0.movesMax = 256 }
        driver.kill(CoordinatorDriver.id(3))
        driver.run(milliseconds: 5000)
        driver.join(3, low: 1)
        driver.run(milliseconds: apart)
        driver.kill(CoordinatorDriver.id(2))
        driver.run(milliseconds: 5000)
        driver.join(2, low: 1)
        driver.run(milliseconds: 3000)
        #expect(driver.acceptLoss(of: nil).count > 0)
        driver.settle(within: 120_000)
        #expect(driver.stuck.count == 0)
    }

    /// The operator has accepted that two copies are lost, and then a third one is.
    @Test func theWordCountsForNoOtherNode() throws {
        var driver = halfDead()
        let one = try #require(driver.stuck.first { !$0.living.contains(leader) })
        let last = try #require(one.living.first)
        driver.losesProposals = true
        #expect(driver.acceptLoss(of: [one.shard]) == [one])
        driver.kill(last)
        driver.run(milliseconds: 8_000)
        driver.losesProposals = false
        driver.run(milliseconds: 3_000)
        let now = try #require(driver.stuck.first { $0.shard == one.shard })
        #expect(Set(now.missing) == Set(one.missing + [last]), "nobody was told of that loss")
    }

    @Test func theWordCountsForAMinuteOnly() throws {
        var driver = halfDead()
        let one = try #require(driver.stuck.first)
        driver.losesProposals = true
        #expect(driver.acceptLoss(of: [one.shard]).count == 1)
        driver.run(milliseconds: Coordinator.acceptedMilliseconds + 1000)
        driver.losesProposals = false
        driver.run(milliseconds: 2000)
        let isStuck = driver.stuck.contains { $0.shard == one.shard }
        #expect(isStuck)
    }

    @Test func anotherCoordinatorDoesNotKnowTheWord() throws {
        var driver = halfDead()
        let one = try #require(driver.stuck.first)
        driver.losesProposals = true
        _ = driver.acceptLoss(of: [one.shard])
        driver.run(milliseconds: 500)
        driver.elect(CoordinatorDriver.id(2))
        driver.losesProposals = false
        driver.run(milliseconds: 6000)
        let isStuck = driver.stuck.contains { $0.shard == one.shard }
        #expect(isStuck)
    }

    @Test func anOwnerThatCannotReadIsToldToBegin() throws {
        var driver = CoordinatorDriver(nodes: 3)
        driver.run(milliseconds: 12_000)
        driver.waiting = [7, 9]
        driver.run(milliseconds: 2000)
        let stuck = driver.acceptLoss(of: [7, 8])
        #expect(stuck.map(\.shard) == [7] && stuck.first?.missing.isEmpty == true)
        driver.run(milliseconds: driver.settings.failoverMilliseconds + 1000)
        #expect(driver.state.placement[7].isAfterLoss && driver.told.isEmpty, "the survivors are asked first")
        #expect(driver.acceptLoss(of: [7]).count == 1)
        driver.run(milliseconds: 500)
        #expect(driver.told == [7: driver.state.placement[7].epoch])
        #expect(driver.stuck.map(\.shard) == [7, 9])
        driver.waiting = []
        driver.run(milliseconds: driver.settings.waitingMilliseconds + 500)
        #expect(driver.stuck.count == 0)
    }

    @Test func aFailoverOfAMomentIsNotStuck() {
        var driver = CoordinatorDriver(nodes: 3)
        driver.run(milliseconds: 12_000)
        driver.kill(CoordinatorDriver.id(2))
        driver.run(milliseconds: 300)
        driver.start(CoordinatorDriver.id(2))
        driver.waiting = Set(driver.state.placement.owned(by: CoordinatorDriver.id(2)))
        driver.run(milliseconds: 2000)
        #expect(driver.stuck.count == 0)
    }
}
