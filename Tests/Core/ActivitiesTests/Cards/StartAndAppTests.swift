import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

/// Starts that meet what the app does itself: it begins activities, and reports their end.
@Suite struct StartAndAppTests {
    @Test(arguments: ["u1", ""]) func aDeviceThatHasTheActivityIsNotStarted(user: String) {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        let tablet = driver.registerStart("tablet", "s2")
        register(&driver, user: user)
        #expect(driver.publishDurably(CoreDriver.start("s")).offers.map(\.destinations) == [[tablet]])
        #expect(driver.starts() == ["phone joined", "tablet sending"])
    }

    @Test func anOldTokenDoesNotKeepAStartAway() {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        register(&driver)
        driver.wait(milliseconds: 600_000)
        #expect(driver.publishDurably(CoreDriver.start("s")).offers.map(\.destinations) == [[phone]])
    }

    @Test func aStartThatNoDeviceNeedsIsNeitherAFailureNorLate() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        register(&driver)
        let out = driver.publishDurably(CoreDriver.start("s"))
        #expect(out.offers.isEmpty && out.outcomes == ["s superseded"])
        #expect(driver.core.status.missedCount == 0 && !isUnsent(driver))
        #expect(driver.publishDurably(CoreDriver.start("again")).refusals == ["superseded"])
    }

    @Test(arguments: [true, false]) func onlyATokenThatNamesALaterInstanceKeepsItsStartAway(isNamed: Bool) {
        var driver = afterFirstInstance()
        driver.core.knowsDevices = false
        driver.publishDurably(CoreDriver.start("s"))
        register(&driver, instance: isNamed ? 2 : nil)
        driver.core.knowsDevices = true
        #expect(driver.wait(milliseconds: 2_000).offers.count == (isNamed ? 0 : 1))
        #expect(driver.starts() == [isNamed ? "phone joined" : "phone sending"])
    }

    @Test func aTokenThatCameBeforeItsInstanceCountsAfterARestart() {
        var driver = afterFirstInstance()
        register(&driver, instance: 2)
        driver.restart()
        let out = driver.publishDurably(CoreDriver.start("s")) + driver.wait(milliseconds: 2_000)
        #expect(out.offers.isEmpty && driver.starts() == ["phone joined"])
    }

    @Test(arguments: [true, false]) func aStartThatWasPutOffIsRecalledWhenTheAppBeginsItself(isInLane: Bool) throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        driver.report(start, phone, isInLane ? .deferred(reason: "503") : .overloaded)
        var out = register(&driver)
        if isInLane { out += driver.report(start, phone, .superseded) }
        out += driver.wait(milliseconds: 5_000)
        #expect(out.offers.map(\.item.isRecall) == (isInLane ? [true] : []))
        #expect(out.outcomes == ["s superseded"] && driver.starts() == ["phone joined"])
        #expect(driver.core.status.missedCount == 0 && !isUnsent(driver))
    }

    @Test func aTokenThatBeatsTheResponseLeavesTheReceiptTrue() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        #expect(register(&driver).outcomes.isEmpty)
        #expect(driver.report(start, phone, .accepted).outcomes == ["s apns_accepted"])
        #expect(driver.starts() == ["phone joined"])
    }

    @Test(arguments: [true, false]) func onlyATokenThatNamesALaterInstanceRecallsItsStart(isNamed: Bool) {
        var driver = afterFirstInstance()
        #expect(driver.publishDurably(CoreDriver.start("s")).offers.count == 1)
        #expect(register(&driver, instance: isNamed ? 2 : nil).offers.map(\.item.isRecall) == (isNamed ? [true] : []))
    }

    @Test func aStartIsRepeatedOnlyWhereTheFirstHasCertainlyFailed() throws {
        let refusal = LaneReport.Outcome.failed(status: 400, reason: "BadPayload")
        for outcome in [refusal, .accepted, .unknown] {
            var driver = CoreDriver()
            let phone = driver.registerStart("phone", "s1")
            let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
            #expect(driver.publishDurably(CoreDriver.start("early")).refusals == ["superseded"])
            driver.report(start, phone, outcome)
            driver.wait(milliseconds: 100)
            let out = driver.publishDurably(CoreDriver.start("again"))
            #expect([out.offers.count, out.refusals.count] == (outcome == refusal ? [1, 0] : [0, 1]))
        }
    }

    @Test(arguments: [true, false]) func aLateDismissalDoesNotKeepTheNextStartAway(isQuarantined: Bool) throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        register(&driver)
        let end = try #require(driver.publishDurably(CoreDriver.event("e", .end)).offers.first).item
        let foreign = LaneReport.Outcome.gone(status: 400, reason: "DeviceTokenNotForTopic", sinceMilliseconds: nil)
        driver.report(end, CoreDriver.token("t1"), isQuarantined ? foreign : .accepted)
        if !isQuarantined { driver.send(.unregister(token(), end: .ended)) }
        driver.wait(milliseconds: 2_000)
        driver.core.knowsDevices = false
        driver.publishDurably(CoreDriver.start("s"))
        driver.send(.unregister(token(), end: .dismissed))
        driver.core.knowsDevices = true
        #expect(driver.wait(milliseconds: 2_000).offers.map(\.destinations) == [[phone]])
        #expect(driver.starts() == ["phone sending"])
        driver.send(.unregister(token(instance: 2), end: .dismissed))
        #expect(driver.starts() == ["phone dismissed"])
    }

    @Test func aDismissalWithoutAUserFindsTheStartOfItsDevice() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        driver.report(start, phone, .accepted)
        register(&driver, user: "")
        driver.unregister("t1", end: .dismissed)
        #expect(driver.starts() == ["phone dismissed"])
        #expect(driver.publishDurably(CoreDriver.start("again")).refusals == ["dismissed"])
    }

    // MARK: Shorthands

    /// Makes a name whose first instance has ended, and a phone that can be started.
    private func afterFirstInstance() -> CoreDriver {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.event("e", .end))
        driver.wait(milliseconds: 2_000)
        return driver
    }

    private func token(user: String = "u1", instance: UInt32? = nil) -> RegisterInput {
        RegisterInput(
            origin: 1, key: CoreDriver.activity(), instance: instance, destination: CoreDriver.token("t1"),
            user: Array(user.utf8), device: Array("phone".utf8))
    }

    @discardableResult private func register(
        _ driver: inout CoreDriver, user: String = "u1", instance: UInt32? = nil
    ) -> [OwnerEffect] {
        driver.send(.register(token(user: user, instance: instance))) + driver.commit()
    }

    private func isUnsent(_ driver: CoreDriver) -> Bool {
        driver.core.events.keys.states[CoreDriver.activity()]?.unsentSinceMilliseconds != nil
    }
}
