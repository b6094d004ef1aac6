import CarillonCoordination
import CarillonCoreTypes
import Testing
import Wire

/// Which members the coordinator waits for.
@Suite struct PatienceTests {
    private let two = CoordinatorDriver.id(2)
    private let four = CoordinatorDriver.id(4)

    private func owns(_ node: NodeID, _ driver: CoordinatorDriver) -> Bool {
        driver.state.placement.entries.contains { $0.owner == node }
    }

    @Test(arguments: [1, 2] as [UInt64]) func aLateMemberKeepsItsShardsUpToACap(number: UInt64) {
        var driver = CoordinatorDriver.settled()
        let (late, version) = (CoordinatorDriver.id(number), driver.state.placement.version)
        driver.busy = [late]
        driver.run(milliseconds: 10_000)
        #expect(!driver.holdsLease(late) && driver.state.placement.version == version)
        driver.run(milliseconds: 7_000)
        #expect(!owns(late, driver))
    }

    @Test(arguments: [false, true]) func aDeadMemberOrAWrongClockGetsNoMoreTime(isDead: Bool) {
        var driver = CoordinatorDriver.settled()
        driver.run(milliseconds: 3_000)
        if isDead { driver.kill(two) } else { driver.clocksOff[two] = 60_000 }
        let hasExpired = driver.run(upTo: 5_000) { !$0.holdsLease(two) }
        #expect(hasExpired && !owns(two, driver))
    }

    @Test func aMemberThatIsOftenLateHandsOffItsShards() {
        var driver = CoordinatorDriver.settled { $0.handoffsMax = 2_000 }
        for _ in 0..<2 {
            driver.busy = [two]
            driver.run(milliseconds: 9_000)
            driver.busy = []
            driver.run(milliseconds: 2_000)
        }
        #expect(!owns(two, driver))
    }

    @Test func aNewcomerOwnsNothingUntilItHasTheRegistry() {
        var driver = CoordinatorDriver.settled()
        driver.copyingRegistry = [four]
        driver.join(4)
        let ownedInJoin = driver.run(upTo: 15_000) { owns(four, $0) }
        #expect(!ownedInJoin && driver.state.placement.entries.contains { $0.replicas.contains(four) })
        driver.kill(two)
        let ownedInFailover = driver.run(upTo: 4_000) { owns(four, $0) }
        #expect(!ownedInFailover && !owns(two, driver))
        driver.copyingRegistry = []
        driver.settle(within: 60_000)
    }
}
