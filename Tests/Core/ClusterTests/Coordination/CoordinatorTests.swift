import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import Testing
import Wire

/// The duties of the coordinator, one after another.
@Suite struct CoordinatorTests {
    private let two = CoordinatorDriver.id(2)
    private let three = CoordinatorDriver.id(3)
    private let four = CoordinatorDriver.id(4)
    private let five = CoordinatorDriver.id(5)

    @Test(arguments: [1, 2, 3, 5] as [UInt64])
    func aClusterIsPlacedWhenItsVotersAreHere(count: UInt64) {
        let driver = CoordinatorDriver.settled(nodes: count, voters: min(3, count))
        #expect(driver.state.placement[0].epoch == 1 && driver.replicasBegun == 0)
    }

    @Test func nothingIsPlacedWhileAVoterIsMissing() {
        var driver = CoordinatorDriver(nodes: 2, voters: 3)
        driver.run(milliseconds: 10_000)
        #expect(driver.state.present.count == 2 && driver.state.placement.version == 0)
        driver.join(3)
        driver.settle(within: 5000)
    }

    @Test func aJoinMovesTheNewcomersShareStepByStep() {
        var driver = CoordinatorDriver.settled { $0.movesMax = 256 }
        driver.join(4)
        var most = 0
        let isSettled = driver.run(upTo: 120_000) { now in
            most = max(most, now.state.placement.entries.dropLast().count { !$0.learners.isEmpty })
            return now.unsettled == nil
        }
        #expect(isSettled, "\(driver.unsettled ?? "")")
        #expect(driver.replicasBegun <= 4096 * 3 / 4 + 4)
        #expect(most <= driver.settings.movesMax + 1)
        #expect(driver.voters.learners == [four])
    }

    @Test func replicasGrowWithTheMembers() {
        var driver = CoordinatorDriver.settled(nodes: 1, voters: 1)
        for number in 2...3 as ClosedRange<UInt64> {
            driver.join(number)
            driver.settle(within: 240_000)
            #expect(driver.state.placement[9].replicas.count == Int(number))
        }
    }

    /// The second newcomer may be seen when the first moves have begun: shards that move may not wait for themselves.
    @Test(arguments: [0, 500, 750] as [Int64])
    func aClusterOfOneGrowsToThree(apart milliseconds: Int64) {
        var driver = CoordinatorDriver.settled(nodes: 1, voters: 1)
        driver.run(milliseconds: driver.settings.failoverMilliseconds)
        driver.join(2)
        driver.run(milliseconds: milliseconds)
        driver.join(3)
        driver.settle(within: 480_000)
    }

    @Test func aLostOwnerIsReplacedWhenItsLeaseIsOver() {
        var driver = CoordinatorDriver.settled()
        driver.run(milliseconds: 5000)
        let owned = driver.state.placement.owned(by: two)
        driver.kill(two)
        driver.run(milliseconds: 2000)
        #expect(driver.state.placement.owned(by: two).count == owned.count)
        driver.run(milliseconds: 500)
        #expect(driver.state.placement.owned(by: two).isEmpty && driver.replicasBegun == 0)
        #expect(driver.state.placement[owned[0]].replicas.contains(two), "it may come back")
    }

    @Test func aRestartedOwnerKeepsItsShardsInANewEpoch() {
        var driver = CoordinatorDriver.settled()
        let owned = driver.state.placement.owned(by: two)
        driver.start(two)
        driver.run(milliseconds: 500)
        let areKept = owned.map { driver.state.placement[$0] }.allSatisfy { $0.owner == two && $0.epoch == 2 }
        #expect(areKept && driver.holdsLease(two))
    }

    @Test func anOwnerThatComesBackLateOwnsAgainWithoutMovingData() {
        var driver = CoordinatorDriver.settled()
        driver.kill(two)
        driver.run(milliseconds: 6000)
        driver.start(two)
        driver.run(milliseconds: 5000)
        #expect(driver.state.placement.owned(by: two).isEmpty, "it has just come back")
        driver.settle(within: 20_000)
        #expect(driver.replicasBegun == 0)
    }

    @Test func dataMovesOnlyWhenTheMemberStaysDead() {
        var driver = CoordinatorDriver.settled(nodes: 5)
        driver.kill(five)
        driver.run(milliseconds: 9000)
        #expect(driver.replicasBegun == 0)
        driver.settle(within: 120_000)
        #expect(driver.replicasBegun <= 4096 * 3 / 5 + 8)
    }

    @Test func aThirdOfTheMembersDyingAtOnceClosesShardsAndMovesNoData() {
        var driver = CoordinatorDriver.settled(nodes: 5)
        driver.kill(four)
        driver.run(milliseconds: 2000)
        driver.kill(five)
        driver.run(milliseconds: 20_000)
        #expect(driver.replicasBegun == 0 && driver.coordinator.isBraked(at: driver.now))
        let closed = driver.coordinator.closedShards
        #expect(closed > 0 && driver.notices.contains(.shardsClosed(count: closed)))
        driver.start(four, five)
        driver.settle(within: 60_000)
        #expect(driver.notices.last == .shardsClosed(count: 0))
    }

    @Test func aNewCoordinatorWaitsForTheLeasesOfTheOldOne() {
        var driver = CoordinatorDriver.settled()
        driver.elect(three)
        driver.kill(two)
        driver.run(milliseconds: 2000)
        #expect(!driver.state.placement.owned(by: two).isEmpty)
        driver.run(milliseconds: 1000)
        #expect(driver.state.placement.owned(by: two).isEmpty)
    }

    @Test func aDrainingMemberHandsOffAtOnce() {
        var driver = CoordinatorDriver.settled()
        driver.members[two]?.isDraining = true
        let isDone = driver.run(upTo: 6000) { $0.state.placement.owned(by: two).isEmpty }
        #expect(isDone && driver.replicasBegun == 0)
        #expect(driver.holdsLease(two), "no lease had to end")
    }

    /// A follower whose disk takes no writes may lack the end of the log, and know nothing of the shards that it owns.
    @Test func whoCannotServeAndDoesNotLetGoLosesItsLease() {
        var driver = CoordinatorDriver.settled()
        driver.deaf = [two]
        driver.members[two]?.disk = .full
        let isFree = driver.run(upTo: 10_000) { $0.state.placement.owned(by: two).isEmpty }
        #expect(isFree && !driver.holdsLease(two))
        driver.run(milliseconds: 3000)
        #expect(driver.holdsLease(two), "it may ask again when it owns nothing")
    }

    @Test func whoLeavesForGoodIsReplacedAndRemoved() {
        var driver = CoordinatorDriver.settled(nodes: 4)
        driver.members[four]?.isDraining = true
        driver.members[four]?.weight = 0
        let isGone = driver.run(upTo: 120_000) { $0.state.members[four]?.isRemoved == true }
        driver.run(milliseconds: 2000)
        #expect(isGone && driver.refusals[four] == .removed && driver.voters.learners.isEmpty)
        driver.kill(four)
        driver.settle(within: 20_000)
    }

    @Test func oneOfTwoLostForGoodIsReplacedWhenItsLeaseIsOver() {
        var driver = CoordinatorDriver.settled(nodes: 2, voters: 1)
        let new = NodeID(high: 2, low: 7)
        driver.kill(two)
        driver.join(2, low: 7)
        driver.run(milliseconds: 2000)
        #expect(driver.refusals[new] == .notEnrolled)
        #expect(driver.state.members[new] == nil, "the old one may still live")
        driver.settle(within: 240_000)
        #expect(driver.state.members[two]?.isRemoved == true && driver.state.placement[0].replicas.contains(new))
    }

    @Test func aClockThatIsOffGetsNoLease() {
        var driver = CoordinatorDriver.settled()
        driver.clocksOff[three] = -2500
        driver.run(milliseconds: 4000)
        #expect(driver.refusals[three] == .clockOff && !driver.holdsLease(three))
        #expect(driver.state.placement.owned(by: three).isEmpty)
        #expect(driver.notices == [.clockOff(name: "n3", milliseconds: -2500)])
        driver.clocksOff[three] = 1900
        driver.settle(within: 20_000)
    }

    @Test func lostProposalsAreOnlyLate() {
        var driver = CoordinatorDriver(nodes: 3)
        driver.losesProposals = true
        driver.run(milliseconds: 1000)
        driver.losesProposals = false
        let areEnrolled = driver.run(upTo: 2000) { $0.state.present.count == 3 }
        driver.losesProposals = true
        driver.run(milliseconds: 1000)
        #expect(areEnrolled && driver.state.placement.version == 0)
        driver.losesProposals = false
        driver.settle(within: 2000)
    }
}
