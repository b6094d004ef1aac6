import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

/// A shard that commits nothing takes no more requests, and what waits for it is no burden to the others.
@Suite struct StuckGateTests {
    private let one = CoreDriver.activity("one")
    private let two = CoreDriver.activity("two")

    /// An owner of two followed activities. The ack and the offer of event "a" of the first wait for their commit.
    private func owner(_ change: (inout OwnerSettings) -> Void = { _ in }) -> OwnerDriver {
        var settings = OwnerSettings(apps: ["shop"])
        change(&settings)
        var driver = OwnerDriver(settings: settings)
        driver.adopt([driver.shard(one), driver.shard(two), Shard.registry])
        driver.register("t1", one)
        driver.register("t2", two)
        driver.commitAll()
        driver.publish(CoreDriver.event("a", one))
        return driver
    }

    private func pass(seconds: Int, _ driver: inout OwnerDriver) {
        for _ in 0..<seconds { driver.wait(milliseconds: 1_000) }
    }

    @Test func everyRequestIsRefusedUntilTheShardCommits() {
        var driver = owner()
        pass(seconds: 6, &driver)
        let token = RegisterInput(origin: 1, key: one, destination: CoreDriver.token("t1"))
        let requests: [OwnerInput] = [
            .publish(CoreDriver.event("a", one)), .publish(CoreDriver.event("b", one)),
            .publishToBoth(channel: CoreDriver.event("b", CoreDriver.channel()), activity: CoreDriver.event("b", one)),
            .register(token), .unregister(token, end: nil), .get(origin: 1, key: one, instance: nil),
            .status(origin: 1, eventID: Array("a".utf8), key: one),
            .status(origin: 1, eventID: Array("a".utf8), key: nil),
            .showActivity(origin: 1, key: one), .forget(origin: 1, key: one),
        ]
        for request in requests {
            let out = driver.send(request)
            #expect(out.refusals == ["no-answer"] && out.writes.isEmpty, "\(request)")
            guard case .refused(let fault, let retry)? = out.replies.first else { continue }
            #expect(retry != nil && fault.detail.contains("carillon status"))
        }
        pass(seconds: 60, &driver)
        #expect(driver.core.heldBackCount == 2 && driver.core.backlog == 0)
        let late = driver.commit(driver.shard(one))
        #expect(late.acknowledgments.map(\.eventID) == [Array("a".utf8)] && late.offered == ["a"])
        #expect(driver.publish(CoreDriver.event("b", one)).refusals.isEmpty)
        #expect(driver.core.backlog == driver.core.heldBackCount)
    }

    @Test func stuckRegistryRefusesDevices() {
        var driver = owner()
        let device = DeviceTokenInput(
            origin: 1, name: DeviceName(app: 0, user: [1], device: [2]),
            destination: Destination(kind: .ordinaryToken, app: 0, address: [3]), attributesType: [])
        #expect(driver.send(.registerDevice(device)).replies.isEmpty)
        pass(seconds: 6, &driver)
        #expect(driver.send(.registerDevice(device)).refusals == ["no-answer"])
        #expect(driver.send(.unregisterDevice(device)).refusals == ["no-answer"])
    }

    @Test func othersAreAcceptedAndReleased() {
        var driver = owner { ($0.pendingRepliesMax, $0.pendingOffersMax) = (2, 0) }
        #expect(driver.publish(CoreDriver.event("b", two)).refusals == ["overloaded"])
        pass(seconds: 6, &driver)
        #expect(driver.publish(CoreDriver.event("b", two)).refusals.isEmpty)
        let out = driver.commit(driver.shard(two))
        #expect(out.acknowledgments.count == 1 && out.offered == ["b"])
    }

    @Test func whatIsLeftOutIsBounded() {
        var driver = owner { ($0.pendingRepliesMax, $0.stuckEffectsMax) = (1, 0) }
        pass(seconds: 6, &driver)
        #expect(driver.publish(CoreDriver.event("b", two)).refusals == ["overloaded"])
    }

    @Test func releaseInAStuckShardIsLeftOutAndKept() {
        var driver = owner()
        driver.publish(CoreDriver.event("b", one, notBefore: driver.now.wall.milliseconds + 8_000))
        pass(seconds: 6, &driver)
        let held = driver.core.heldBackCount
        pass(seconds: 60, &driver)
        #expect(driver.core.heldBackCount > held && driver.core.backlog == 0)
        #expect(driver.commit(driver.shard(one)).offered == ["a", "b"])
    }

    @Test func slowShardKeepsWorking() {
        var driver = owner()
        for number in 0..<10 {
            let batch = driver.uncommitted.last!.batch
            pass(seconds: 4, &driver)
            #expect(driver.publish(CoreDriver.event("b\(number)", one)).refusals.isEmpty)
            // The newest event always waits, so the queue is never empty.
            driver.send(.committed(shard: driver.shard(one), upTo: batch))
        }
    }

    @Test func pauseOfTheProcessMakesNoShardStuck() {
        var driver = owner()
        driver.wait(milliseconds: 60_000)
        #expect(driver.publish(CoreDriver.event("b", one)).refusals.isEmpty)
    }

    @Test func failingDiskIsNamedAndAdoptionBeginsAfresh() {
        var driver = owner()
        pass(seconds: 6, &driver)
        driver.send(.storeFailed(batch: 1))
        #expect(driver.core.heldBackCount == 1 && driver.core.backlog == 0)
        #expect(driver.publish(CoreDriver.event("b", one)).refusals == ["not-stored"])
        driver.send(.storeRecovered)
        driver.relinquish([driver.shard(one)])
        driver.adopt([driver.shard(one)], epoch: 2)
        #expect(driver.publish(CoreDriver.event("b", one)).refusals.isEmpty)
        #expect(driver.core.backlog == driver.core.heldBackCount)
    }
}
