import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

@Suite struct InheritedTimestampTests {
    /// The end takes the timestamp of the unsent alert that the next run's alert displaces. A phone would ignore it.
    @Test func anEndNeverInheritsATimestampBelowAStarts() throws {
        var driver = CoreDriver()
        driver.register("t1")
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("first")), seconds: 2)
        func accept(_ event: PublishInput) {
            var event = event
            event.origin = driver.origin()
            driver.core.handle(.publish(event), now: driver.now)
        }

        accept(CoreDriver.event("held", alerts: true))
        driver.now = driver.now.advanced(byMilliseconds: 5_000)
        let keyState = try #require(driver.core.events.keys.states[CoreDriver.activity()])
        let start = keyState.startTimestamp(now: driver.now)
        try #require(keyState.newest?.record.timestampSeconds ?? .max < start)
        keyState.noteStart(carrying: 0, omitting: nil, now: driver.now)
        accept(CoreDriver.event("end", .end))
        accept(CoreDriver.event("next", alerts: true, instance: 2))

        let effects = driver.wait(milliseconds: 0)
        let end = try #require(driver.deliver(effects, seconds: 3).first { $0.event == .end })
        #expect(end.timestampSeconds > start)
    }

    /// The next owner finds no row of the end, and would give its next event the timestamp of such a start.
    @Test func aStartDoesNotTakeTheTimestampOfThePreviousRunsEnd() throws {
        var driver = CoreDriver()
        driver.register("t1")
        _ = driver.deliver(driver.publishDurably(CoreDriver.event("first")), seconds: 2)
        for var event in [CoreDriver.event("end", .end), CoreDriver.event("next", instance: 2)] {
            event.origin = driver.origin()
            driver.core.handle(.publish(event), now: driver.now)
        }
        let keyState = try #require(driver.core.events.keys.states[CoreDriver.activity()])
        let (end, update) = (try #require(keyState.protected), try #require(keyState.newest))
        keyState.renewTimestamp(end, by: .next, epoch: 1, now: driver.now)
        try #require(end.record.timestampSeconds > update.record.timestampSeconds)
        #expect(keyState.startTimestamp(now: driver.now) < update.record.timestampSeconds)
        update.noteSentToOthers()
        keyState.release(update, now: driver.now)
        #expect(keyState.startTimestamp(now: driver.now) <= update.record.timestampSeconds)
    }
}
