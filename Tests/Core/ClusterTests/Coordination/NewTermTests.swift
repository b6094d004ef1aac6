import CarillonPrimitives
import Testing
import Wire

@testable import CarillonCoordination

/// A node that is elected again carries nothing over from its earlier term.
@Suite struct NewTermTests {
    private let one = CoordinatorDriver.id(1)
    private let two = CoordinatorDriver.id(2)
    private let three = CoordinatorDriver.id(3)

    private func running() -> CoordinatorDriver {
        var driver = CoordinatorDriver(nodes: 3) { $0.placedOnly = Set(0..<12) }
        driver.run(milliseconds: 3_000)
        return driver
    }

    @Test func aWithheldLeaseIsGrantedAgain() {
        var driver = running()
        driver.deaf = [two]
        driver.members[two]?.disk = .full
        let isWithheld = driver.run(upTo: 10_000) { $0.coordinator.withheld == [two] }
        #expect(isWithheld)
        driver.elect(one)
        #expect(driver.coordinator.degraded.isEmpty, "its grace period starts again")
        driver.run(milliseconds: 250)
        #expect(driver.holdsLease(two))
    }

    @Test func requestsClocksAndThePlanAreForgotten() {
        let driver = running()
        let coordinator = driver.coordinator
        #expect(coordinator.isAtRest && coordinator.clock(of: two, now: driver.now) != nil)
        coordinator.begin(term: 2, now: driver.now)
        #expect(!coordinator.isAtRest && coordinator.clock(of: two, now: driver.now) == nil)
        #expect(!driver.holdsLease(two) && coordinator.asks.isEmpty && coordinator.heard.isEmpty)
        #expect(coordinator.candidates.isEmpty && coordinator.plan == nil)
        #expect(coordinator.nextDeadline == driver.now.boot)
    }

    @Test func aFormerCoordinatorReportsNoOutage() {
        var driver = running()
        driver.kill(two, three)
        driver.run(milliseconds: 3_000)
        #expect(driver.coordinator.isBraked(at: driver.now) && driver.coordinator.closedShards > 0)
        driver.coordinator.end()
        #expect(!driver.coordinator.isBraked(at: driver.now) && driver.coordinator.closedShards == 0)
    }

    @Test func aLostProposalIsRepeatedAtOnce() {
        var driver = CoordinatorDriver(nodes: 3)
        driver.losesProposals = true
        driver.run(milliseconds: 250)
        driver.losesProposals = false
        driver.run(milliseconds: 250)
        #expect(driver.state.members.isEmpty)
        driver.elect(one)
        driver.run(milliseconds: 250)
        #expect(driver.state.members.count == 3)
    }

    @Test(arguments: [(1_000, 2_300), (10_000, 10_700)]) func theLongerLeaseIsWaitedOut(former: Int64, wait: Int64) {
        let driver = CoordinatorDriver(nodes: 3)
        driver.coordinator.begin(term: 2, formerLease: former, now: driver.now)
        let end = driver.now.boot + wait
        #expect(!driver.coordinator.situation(driver.state, view: [], now: end - 1).hasLapsed(two))
        #expect(driver.coordinator.situation(driver.state, view: [], now: end).hasLapsed(two))
    }
}
