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

    @Test func aStampFarAheadIsToldUntilItsNameIsForgotten() {
        var driver = CoreDriver()
        driver.now.wallMilliseconds += 86_400_000
        driver.publishDurably(CoreDriver.event("e"))
        driver.now.wallMilliseconds -= 86_400_000
        driver.restart()
        let before = driver.core.owner.stampsAhead(now: driver.now)?.names
        driver.send(.forget(origin: 9, key: CoreDriver.activity()))
        driver.commit()
        let after = driver.core.owner.stampsAhead(now: driver.now)?.names
        #expect(before == 1 && after == nil)
    }
}
