import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing

/// A name has one place beside its newest record, and what is in it must not be lost to later events.
@Suite struct PlaceTests {
    private func offers(_ driver: inout CoreDriver, seconds: Int) -> [PushItem] {
        (0..<seconds).flatMap { _ in driver.wait(milliseconds: 1_000).offers.map(\.item) }
    }

    @Test(arguments: [false, true]) func aScheduledEndDoesNotCancelTheStart(hasUpdate: Bool) {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.core.maySend = false
        driver.publishDurably(CoreDriver.start("s"))
        if hasUpdate { driver.publishDurably(CoreDriver.event("u")) }
        let later = driver.now.wall.milliseconds + 600_000
        driver.publishDurably(CoreDriver.event("e", CoreDriver.activity(), .end, notBefore: later))
        driver.core.maySend = true
        #expect(offers(&driver, seconds: 3).map(\.event) == [.start])
    }

    @Test func aScheduledEndIsAcceptedBesideAStartAndAnEarlierEnd() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.register("t")
        driver.publishDurably(CoreDriver.event("e1", .end))
        driver.publishDurably(CoreDriver.start("s"))
        let later = driver.now.wall.milliseconds + 600_000
        let out = driver.publishDurably(CoreDriver.event("e2", CoreDriver.activity(), .end, notBefore: later))
        #expect(out.acknowledgments.count == 1 && driver.starts() == ["phone sending"])
    }

    @Test func aStartInItsLaneKeepsItsPlaceAgainstAnImportantUpdate() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        driver.publishDurably(CoreDriver.event("goal", important: true))
        driver.publishDurably(CoreDriver.event("u"))
        let again = driver.report(start, phone, .stale).offers.map(\.item) + offers(&driver, seconds: 3)
        #expect(again.map(\.event) == [.start])
    }

    @Test(arguments: [false, true])
    func aTokenThatComesLongAfterTheEndGetsItAlthoughTheNextInstanceBegins(isInLane: Bool) throws {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.register("early")
        let end = try #require(driver.publishDurably(CoreDriver.event("e", .end)).offers.first).item
        driver.report(end, CoreDriver.token("early"), .accepted)
        driver.wait(milliseconds: 61_000)
        driver.core.maySend = isInLane
        let inLane = driver.register("late").offers
        driver.core.maySend = false
        driver.publishDurably(CoreDriver.start("s"))
        driver.publishDurably(CoreDriver.event("u"))
        for offer in inLane { driver.report(offer.item, CoreDriver.token("late"), .stale) }
        driver.core.maySend = true
        #expect(offers(&driver, seconds: 3).map(\.event) == [.end, .start] && inLane.isEmpty != isInLane)
    }

    @Test(arguments: [false, true]) func anEventThatCameBeforeItsTokenHasThatTokensOutcome(isRefused: Bool) throws {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("u"))
        let late = try #require((driver.register("t") + driver.wait(milliseconds: 2_000)).offers.first).item
        var out = isRefused ? [] : driver.publishDurably(CoreDriver.event("v"))
        out += driver.report(late, CoreDriver.token("t"), isRefused ? .failed(status: 413, reason: "Big") : .accepted)
        #expect(out.receipts.map(\.outcome) == [isRefused ? .failed(reason: "Big") : .apnsAccepted])
    }
}
