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

    @Test func theReasonOutlivesTheEventThatMetIt() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], .deferred(reason: "TopicDisallowed"))
        driver.wait(milliseconds: 16_000)
        driver.publishDurably(CoreDriver.event("b"))
        driver.report(item, destinations[0], .superseded)
        let late = driver.core.owner.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.map(\.reason) == ["TopicDisallowed"])
    }

    @Test func aServedDeviceDoesNotHideOneThatHasToWait() {
        var driver = CoreDriver()
        for token in ["served", "waiting"] { driver.register(token) }
        var items: [PushItem] = []
        for id in ["a", "b", "c"] {
            driver.wait(milliseconds: 10_000)
            let item = driver.publishDurably(CoreDriver.event(id)).offers[0].item
            driver.report(item, CoreDriver.token("served"), .accepted)
            items.append(item)
        }
        driver.report(items[0], CoreDriver.token("waiting"), .deferred(reason: "Retry-After"))
        driver.report(items[1], CoreDriver.token("waiting"), .superseded)
        let late = driver.core.owner.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.map(\.reason) == ["Retry-After"])
        driver.report(items[0], CoreDriver.token("waiting"), .superseded)
        driver.report(items[2], CoreDriver.token("waiting"), .accepted)
        driver.wait(milliseconds: 1_000)
        let age = driver.core.ageOfNewestUnsent(now: driver.now)
        #expect(age == 0)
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
