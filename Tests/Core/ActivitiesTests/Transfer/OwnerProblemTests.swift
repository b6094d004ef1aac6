import CarillonActivityTypes
import CarillonClockLiterals
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

/// What an owner tells the status of its node.
@Suite struct OwnerProblemTests {
    @Test func lateDevicesAreCounted() {
        var driver = CoreDriver()
        for token in ["a", "b", "c"] { driver.register(token) }
        driver.publishDurably(CoreDriver.event("e"))
        driver.wait(milliseconds: 16_000)
        let late = driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now)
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
        let late = driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.map(\.reason) == ["TopicDisallowed"])
    }

    @Test func aServedDeviceDoesNotHideOneThatHasToWait() {
        var driver = CoreDriver()
        for token in ["served", "waiting"] { driver.register(token) }
        var last = driver.publishDurably(CoreDriver.event("first")).offers[0].item
        for id in ["a", "b", "c", "d"] {
            for token in ["served", "waiting"] {
                driver.report(last, CoreDriver.token(token), .deferred(reason: "InternalServerError"))
            }
            driver.report(last, CoreDriver.token("served"), .accepted)
            driver.wait(milliseconds: 5_000)
            let next = driver.publishDurably(CoreDriver.event(id)).offers[0].item
            driver.report(last, CoreDriver.token("waiting"), .superseded)
            last = next
        }
        let late = driver.core.inspector.lateStates(longerThan: 15_000, now: driver.now)
        #expect(late.map(\.reason) == ["InternalServerError"])
        #expect(late.map(\.destinations) == [1])
        for token in ["served", "waiting"] { driver.report(last, CoreDriver.token(token), .accepted) }
        driver.wait(milliseconds: 1_000)
        let age = driver.core.status.ageOfNewestUnsent(now: driver.now)
        #expect(age == 0)
    }

    @Test func aTimestampFarAheadIsToldUntilItsKeyIsForgotten() {
        var driver = CoreDriver()
        driver.now.wall += 86_400_000
        driver.publishDurably(CoreDriver.event("e"))
        driver.now.wall -= 86_400_000
        driver.restart()
        let before = driver.core.status.timestampsAhead(now: driver.now)?.keyCount
        driver.send(.forget(origin: 9, key: CoreDriver.activity()))
        driver.commit()
        let after = driver.core.status.timestampsAhead(now: driver.now)?.keyCount
        #expect(before == 1 && after == nil)
    }
}
