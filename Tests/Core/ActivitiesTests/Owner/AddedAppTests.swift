import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonDevices
@testable import CarillonOwner
@testable import CarillonRows

/// A node takes shards over before it knows an app that has rows in them.
@Suite struct AddedAppTests {
    @Test func whatWasLeftOutIsServedOnceItsAppIsKnown() {
        var driver = CoreDriver()
        driver.register("t1")
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.event("1"))
        driver.settings.apps = ["chess"]
        driver.restart()
        var sent: [[String]] = []
        for app in ["tennis", "shop", "golf"] {
            let known = driver.settings.apps.count
            driver.settings.apps.append(app)
            driver.core.loader.useApps(of: driver.settings, now: driver.now)
            driver.core.loader.adoptUnread(firstApp: known, now: driver.now)
            sent.append(driver.wait(milliseconds: 2_000).offers.map(\.item.eventName))
        }
        #expect(sent == [[], ["1"], []])
        let start = Destination(kind: .startToken, app: 2, address: Array("s1".utf8))
        #expect(driver.core.registry.table.token(start) != nil)
        #expect(driver.core.context.unread.isEmpty)
        #expect(driver.core.loader.appsWithoutSettings(now: driver.now).isEmpty)
    }

    @Test func whatIsLeftOutIsCountedByApp() throws {
        var driver = CoreDriver()
        driver.register("t1")
        driver.register("t2", CoreDriver.activity("served"))
        driver.registerStart("phone", "s1")
        let served = CoreDriver.event("0", CoreDriver.activity("served"))
        let offer = try #require(driver.publishDurably(served).offers.first)
        driver.report(offer.item, offer.destinations[0], .accepted)
        driver.publishDurably(CoreDriver.event("1"))
        driver.settings.apps = ["chess"]
        driver.restart()
        var expected = UnknownApp(name: "shop")
        (expected.keyCount, expected.tokens, expected.unsent) = (2, 3, 1)
        #expect(driver.core.loader.appsWithoutSettings(now: driver.now) == [expected])
        expected.unsent = 0
        #expect(
            driver.core.loader.appsWithoutSettings(now: driver.now.advanced(byMilliseconds: 3_600_000)) == [expected])
        // Every node has the device tokens, whichever shards it owns.
        driver.core.handoff.relinquish(Array(0...Shard.registry))
        (expected.keyCount, expected.tokens) = (0, 1)
        #expect(driver.core.loader.appsWithoutSettings(now: driver.now) == [expected])
    }
}
