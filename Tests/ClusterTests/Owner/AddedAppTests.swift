import Delivery
import LiveActivity
import Testing
import Wire

@testable import Cluster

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
            driver.core.useApps(of: driver.settings, now: driver.now)
            driver.core.adoptUnread(firstApp: known, now: driver.now)
            sent.append(driver.wait(milliseconds: 2_000).offers.map(\.item.eventName))
        }
        #expect(sent == [[], ["1"], []])
        let start = Destination(kind: .startToken, app: 2, address: Array("s1".utf8))
        #expect(driver.core.deviceTable.token(start) != nil)
        #expect(driver.core.unreadRows.isEmpty && driver.core.unreadDevices.isEmpty)
    }
}
