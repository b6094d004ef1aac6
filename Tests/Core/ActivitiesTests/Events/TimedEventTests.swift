import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import CarillonPrimitives
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

/// Events that are not to be sent before a time, and the state that stands until then.
@Suite struct TimedEventTests {
    /// Seconds, microseconds and the like are taken for what they are, before phones wait for ever.
    @Test func timesThatCannotBeMeantAreRefused() {
        let now = CoreDriver.start
        let day: Int64 = 24 * 3_600_000
        let good: [(Int64?, Int64?)] = [
            (now + 90 * day, nil), (now - day, nil), (0, nil), (now + day, now + 2 * day), (nil, .max),
            (now + day, .max), (nil, 253_402_300_799_000),
        ]
        let wrong: [(Int64?, Int64?, String, String)] = [
            ((now + day) / 1_000, nil, "not_before_ms", "seconds"), (now * 1_000, nil, "not_before_ms", "microseconds"),
            (now * 1_000_000, nil, "not_before_ms", "nanoseconds"), (now + 400 * day, nil, "not_before_ms", "year"),
            (.max, nil, "not_before_ms", "year"), (now + day, now + day, "not_before_ms", "never"),
            (nil, (now + day) / 1_000, "expires_at_ms", "seconds"), (nil, now * 1_000, "expires_at_ms", "microseconds"),
            (nil, now - 1, "expires_at_ms", "past"),
        ]
        for (notBefore, expiresAt) in good {
            var driver = CoreDriver()
            let event = CoreDriver.event("a", notBefore: notBefore, expiresAt: expiresAt)
            #expect(driver.publishDurably(event).acknowledgments.count == 1, "\(notBefore ?? 0) \(expiresAt ?? 0)")
        }
        for (notBefore, expiresAt, place, word) in wrong {
            var driver = CoreDriver()
            let event = CoreDriver.event("a", notBefore: notBefore, expiresAt: expiresAt)
            guard case .refused(let fault, nil)? = driver.publish(event).replies.first else {
                Issue.record("\(notBefore ?? 0) \(expiresAt ?? 0) was taken")
                continue
            }
            #expect(fault.code == .badField && fault.place == place && fault.detail.contains(word), "\(fault.detail)")
        }
    }

    private static let hour: Int64 = 3_600_000

    /// One token has the state `a`.
    private func showing() -> CoreDriver {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a", alerts: true)).offers[0]
        driver.report(item, destinations[0], .accepted)
        driver.wait(milliseconds: 2_000)
        return driver
    }

    private func timed(_ id: String, _ driver: CoreDriver, _ kind: EventKind = .update) -> PublishInput {
        CoreDriver.event(
            id, CoreDriver.activity(), kind, alerts: true, notBefore: driver.now.wall.milliseconds + Self.hour)
    }

    @Test(arguments: [EventKind.update, .end]) func aFailoverSendsNothingBeforeItsTime(kind: EventKind) {
        var driver = showing()
        driver.publishDurably(timed("b", driver, kind))
        for pause: Int64 in [500, 60_000] {
            driver.restart(afterMilliseconds: pause)
            #expect((driver.effects.offers + driver.commit().offers).isEmpty)
            #expect(driver.wait(milliseconds: 30_000).offers.isEmpty)
        }
        // A token that registers meanwhile gets the current state.
        let late = driver.register("t2").offers + driver.wait(milliseconds: 2_000).offers
        #expect(late.map(\.item.eventName) == ["a"] && late.map(\.destinations) == [[CoreDriver.token("t2")]])
        #expect(late.map(\.item.quiet) == [true])
        driver.report(late[0].item, late[0].destinations[0], .accepted)
        let due = driver.wait(milliseconds: Self.hour).offers
        #expect(due.map(\.item.eventName) == ["b"] && due.map(\.item.quiet) == [false])
        #expect(due.first?.destinations.count == 2)
        #expect(driver.wait(milliseconds: 5_000).offers.isEmpty)
    }

    @Test func aStateThatWaitsForItsTurnLeavesBeforeOneThatWaitsForItsTime() {
        var driver = showing()
        driver.publishDurably(CoreDriver.event("b"))
        driver.publishDurably(CoreDriver.event("goal", alerts: true))
        driver.publishDurably(timed("later", driver))
        let now = driver.wait(milliseconds: 1_000).offers
        #expect(now.map(\.item.eventName) == ["goal"] && now.map(\.item.quiet) == [false])
        // Its lane comes to it late.
        driver.now = driver.now.advanced(byMilliseconds: 12_000)
        let again = driver.report(now[0].item, now[0].destinations[0], .stale).offers
        #expect(again.map(\.item.eventName) == ["goal"])
        driver.report(again[0].item, again[0].destinations[0], .accepted)
        let due = driver.wait(milliseconds: Self.hour).offers
        #expect(due.map(\.item.eventName) == ["later"])
        #expect(due[0].item.timestampSeconds > again[0].item.timestampSeconds)
    }

    /// The end of the instance before goes first, and there is one place.
    @Test func anEventWithATimeWaitsForRoomForTheStateBeforeIt() {
        var driver = showing()
        let end = driver.publishDurably(CoreDriver.event("e", .end)).offers[0]
        driver.publishDurably(CoreDriver.event("n", instance: 2))
        #expect(driver.publish(timed("later", driver)).refusals == ["overloaded"])
        driver.report(end.item, end.destinations[0], .accepted)
        #expect(driver.publishDurably(timed("later", driver)).acknowledgments.count == 1)
    }

    @Test func callersAreGivenTheStateThatCounts() {
        var driver = showing()
        driver.publishDurably(timed("b", driver))
        func current(_ driver: inout CoreDriver) -> String {
            let out = driver.send(.get(origin: 1, key: CoreDriver.activity(), instance: nil)) + driver.commit()
            guard case .state(let response)? = out.replies.first else { return "" }
            return String(decoding: response.record.eventID, as: UTF8.self)
        }
        #expect(current(&driver) == "a")
        driver.wait(milliseconds: Self.hour)
        #expect(current(&driver) == "b")
    }

    @Test func anEventWithoutATimeTakesThePlaceOfOneThatWaits() {
        var driver = showing()
        driver.publishDurably(timed("b", driver))
        let now = driver.publishDurably(CoreDriver.event("c"))
        #expect(now.offers.map(\.item.eventName) == ["c"] && now.outcomes.contains("b superseded"))
        #expect(driver.wait(milliseconds: Self.hour).offers.isEmpty)
        driver.restart()
        #expect((driver.effects.offers + driver.commit().offers).map(\.item.eventName) == ["c"])
    }

    @Test func timestampsDoNotRunAheadWhileNothingLeaves() {
        var driver = showing()
        for number in 0..<50 {
            driver.publishDurably(CoreDriver.event("now \(number)"))
            driver.publishDurably(timed("later \(number)", driver))
        }
        driver.publishDurably(CoreDriver.event("last"))
        let offers = driver.wait(milliseconds: 2_000).offers
        #expect(offers.map(\.item.eventName) == ["last"])
        #expect(offers.allSatisfy { $0.item.timestampSeconds <= driver.now.wall.seconds + 1 })
    }

    @Test func theNextInstanceBringsAnEndForward() {
        var driver = showing()
        driver.publishDurably(timed("e", driver, .end))
        var offers = driver.publishDurably(CoreDriver.event("n", instance: 2)).offers
        for _ in 0..<3 { offers += driver.wait(milliseconds: 1_000).offers }
        #expect(offers.map(\.item.eventName) == ["e"], "nobody follows the next one yet")
        #expect(offers.map(\.destinations) == [[CoreDriver.token("t1")]])
    }

    /// `unknown` would send no webhook.
    @Test(arguments: [1_000, 90_000] as [Int64]) func anUnsentEventStillExpiresAfterARestart(pause: Int64) {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a", expiresAt: CoreDriver.start + 60_000))
        driver.restart(afterMilliseconds: pause)
        driver.commit()
        for _ in 0..<70 { driver.wait(milliseconds: 1_000) }
        #expect(driver.core.events.keys.states[CoreDriver.activity()]?.recent.outcome(ofSequence: 1) == .expired)
    }
}
