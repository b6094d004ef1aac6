import Delivery
import LiveActivity
import Testing
import Wire

@testable import Cluster

/// What an owner tells the status of its node.
@Suite struct OwnerTroubleTests {
    @Test func lateDevicesAreCounted() {
        var driver = CoreDriver()
        for token in ["a", "b", "c"] { driver.register(token) }
        driver.publishDurably(CoreDriver.event("e"))
        driver.wait(milliseconds: 16_000)
        let late = driver.core.owner.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.map(\.destinations) == [3])
    }
}
