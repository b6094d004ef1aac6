import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

/// Tokens that APNs does not take here, and tokens that replace each other.
@Suite struct QuarantineTests {
    private static let foreign = LaneReport.Outcome.gone(
        status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil)

    private func faults(_ driver: inout CoreDriver) -> [String] {
        (driver.show()?.tokens ?? []).map { $0.fault?.name ?? "in use" }
    }

    @Test func foreignTokenIsKeptAndShownAndNotSentTo() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        let out = driver.report(item, destinations[0], Self.foreign)
        #expect(out.notices == [.tokenQuarantined(app: 0, fault: .wrongEnvironment, reason: "BadDeviceToken")])
        #expect(driver.core.status.tokenCount == 0 && driver.core.status.quarantinedCount == 1)
        #expect(driver.core.counters.tokensWrongEnvironment == 1 && driver.core.counters.tokensGone == 0)
        driver.wait(milliseconds: 2_000)
        #expect(driver.publishDurably(CoreDriver.event("b")).offers.isEmpty)
        driver.restart()
        #expect(driver.summary.tokensQuarantined == 1)
        #expect(faults(&driver) == ["wrong-environment"])
    }

    /// "Why is this phone wrong?" is asked by the names of people and devices.
    @Test func aPhoneInQuarantineIsFoundByItsDevice() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], Self.foreign)
        let found = driver.core.lookup.phones("phone", now: driver.now)
        #expect(found.rows.map { $0.token?.fault } == [.wrongEnvironment] && found.isWhole)
    }

    @Test func tokensOfInstancesBeforeThePreviousOneAreForgotten() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], Self.foreign)
        for (instance, kept) in [(UInt32(2), 1), (3, 0)] {
            driver.publishDurably(CoreDriver.event("e\(instance)", .end))
            driver.wait(milliseconds: 2_000)
            driver.publishDurably(CoreDriver.event("b\(instance)", instance: instance))
            #expect(driver.core.status.quarantinedCount == kept)
        }
        driver.restart()
        #expect(driver.core.status.quarantinedCount == 0)
    }

    @Test func registeringAgainEndsTheQuarantine() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], Self.foreign)
        driver.wait(milliseconds: 2_000)
        #expect(driver.register("t1", device: "phone").offers.count == 1)
        #expect(faults(&driver) == ["in use"])
        driver.restart()
        #expect(driver.core.status.tokenCount == 1 && driver.core.status.quarantinedCount == 0)
    }

    @Test func anotherTokenOfTheDeviceReplacesTheOneInQuarantine() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], Self.foreign)
        driver.register("t2", device: "phone")
        #expect(driver.core.status.tokenCount == 1 && driver.core.status.quarantinedCount == 0)
        driver.restart()
        #expect(driver.core.status.tokenCount == 1 && driver.core.status.quarantinedCount == 0)
    }

    @Test func newTokenOfADeviceReplacesTheOldOne() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        driver.register("t2", device: "phone")
        driver.register("t3", device: "tablet")
        #expect(driver.core.status.tokenCount == 2 && driver.core.counters.tokensReplaced == 1)
        driver.restart()
        let offers = driver.publishDurably(CoreDriver.event("a")).offers
        #expect(Set(offers.flatMap(\.destinations)) == [CoreDriver.token("t2"), CoreDriver.token("t3")])
    }

    @Test func expiredTokenIsRemovedUnlessItWasRegisteredLater() {
        func expired(_ since: Int64?) -> LaneReport.Outcome {
            .gone(status: 410, reason: "ExpiredToken", sinceMilliseconds: since.map(WallTime.init(milliseconds:)))
        }
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], expired(CoreDriver.start - 1))
        #expect(driver.core.status.tokenCount == 1)
        // It is tried once more.
        let again = driver.wait(milliseconds: 2_000).offers + driver.commit().offers
        #expect(again.map(\.item.eventName) == ["a"])
        driver.wait(milliseconds: 2_000)
        let second = driver.publishDurably(CoreDriver.event("b")).offers[0]
        driver.report(second.item, destinations[0], expired(CoreDriver.start + 1))
        #expect(driver.core.status.tokenCount == 0 && driver.core.counters.tokensExpired == 1)
    }

    @Test func foreignStartTokenIsQuarantinedToo() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = driver.publishDurably(CoreDriver.start("s")).offers[0]
        driver.report(
            offer.item, phone, .gone(status: 400, reason: "DeviceTokenNotForTopic", sinceMilliseconds: nil))
        #expect(driver.core.status.deviceTokenCount == 1 && driver.core.counters.tokensWrongTopic == 1)
        let other = CoreDriver.activity("other")
        #expect(driver.publishDurably(CoreDriver.start("s", key: other)).receipts.map(\.outcome.reason) == ["refused"])
        // Settings may have changed with the restart: the next start tries it once.
        driver.restart()
        let again = driver.publishDurably(CoreDriver.start("s", key: CoreDriver.activity("again"))).offers[0]
        driver.report(
            again.item, phone, .gone(status: 400, reason: "DeviceTokenNotForTopic", sinceMilliseconds: nil))
        let last = CoreDriver.activity("last")
        #expect(driver.publishDurably(CoreDriver.start("s", key: last)).receipts.map(\.outcome.reason) == ["refused"])
        driver.registerStart("phone", "s1")
        let third = CoreDriver.activity("third")
        #expect(driver.publishDurably(CoreDriver.start("s", key: third)).offers.count == 1)
    }

    @Test func aCardThatWasInQuarantineAtItsEndIsRemovedAtItsRetest() {
        var driver = CoreDriver()
        driver.register("t1", device: "phone")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], .environmentUnavailable)
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.publishDurably(CoreDriver.event("b", instance: 2))
        #expect(driver.deliver(seconds: 15).map(\.event) == [.end])
        #expect(driver.core.status.tokenCount == 0 && driver.core.status.quarantinedCount == 0)
    }
}
