import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonKeys
@testable import CarillonOwner

/// Default dates, automatic ends and the expiration of starts.
@Suite struct LifecycleSettingsTests {
    private let zero: Int64 = CoreDriver.start / 1000

    private func make(_ options: LifecycleOptions) -> Stadium {
        var settings = OwnerSettings(apps: ["shop"])
        settings.lifecycles[0] = options
        var stadium = Stadium(driver: CoreDriver(settings: settings))
        stadium.reportToken(of: "card")
        return stadium
    }

    private func hasEnded(_ stadium: Stadium) -> Bool {
        stadium.driver.core.events.keys.newestRecord(of: CoreDriver.activity())?.event == .end
    }

    @Test(arguments: [EventKind.start, .update]) func aRetryAfterACrashIsRepeatedAndKeepsItsDate(kind: EventKind) {
        var stadium = make(LifecycleOptions(staleAfterSeconds: 60, startExpirationSeconds: 10))
        let event: PublishInput = kind == .start ? Stadium.start("e", user: "late") : Stadium.event("e")
        stadium.publish(event)
        stadium.wait(20_000)
        stadium.crash()
        #expect(stadium.publish(event).isEmpty)
        #expect(stadium.driver.core.context.outbox.counters.repeated == 1)
        stadium.add([Stadium.fan("late")])
        stadium.run()
        #expect(stadium.arrived.last?.staleDate == zero + 60)
    }

    @Test func aScheduledEventCountsFromItsTime() {
        var stadium = make(LifecycleOptions(staleAfterSeconds: 60, endAfterIdleSeconds: 60))
        var event: PublishInput = Stadium.event("e")
        event.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + 600_000)
        stadium.publish(event)
        stadium.wait(600_000)
        #expect(stadium.inLanes.map { $0.has(#""stale-date":\#(zero + 660)"#) } == [true])
    }

    @Test func theIdleEndFollowsTheLastEventOverACrash() {
        var stadium = make(LifecycleOptions(dismissAfterSeconds: 30, endAfterIdleSeconds: 600))
        for event in [Stadium.start("s", user: "a"), Stadium.event("u"), Stadium.start("more", user: "b")] {
            #expect(stadium.publish(event).isEmpty)
            stadium.run()
            stadium.wait(397_000)
        }
        stadium.crash()
        stadium.wait(199_000)
        #expect(!hasEnded(stadium))
        stadium.wait(500)
        stadium.run()
        let ends: [Stadium.Push] = stadium.arrived.filter { $0.item.event == .end }
        #expect(ends.map { $0.has("state-u") && $0.has(#""dismissal-date":\#(zero + 1_430)"#) } == [true])
        #expect(stadium.publish(Stadium.event("late")) == ["ended"])
    }

    @Test func producersGetAMinuteAfterAnOutage() {
        var stadium = make(LifecycleOptions(endAfterIdleSeconds: 600))
        stadium.publish(Stadium.event("u"))
        stadium.driver.restart(afterMilliseconds: 3_600_000)
        stadium.wait(59_000)
        #expect(!hasEnded(stadium))
        stadium.wait(1_000)
        #expect(hasEnded(stadium))
    }

    @Test(arguments: [0, 86_400] as [Int32]) func anEventOverridesTheIdleTime(seconds: Int32) {
        var stadium = make(LifecycleOptions(endAfterIdleSeconds: 600))
        stadium.publish(Stadium.event("first"))
        var event: PublishInput = Stadium.event("u")
        event.lifecycle.endAfterIdleSeconds = seconds
        stadium.publish(event)
        stadium.run()
        for _ in 0..<24 {
            #expect(!hasEnded(stadium))
            stadium.wait(3_600_000)
        }
        #expect(hasEnded(stadium) == (seconds > 0))
    }

    @Test func eachStartExpiresAfterItsOwnSend() {
        var stadium = make(LifecycleOptions(startExpirationSeconds: 300))
        stadium.add([Stadium.fan("early")])
        stadium.publish(Stadium.start())
        stadium.run()
        stadium.crash()
        stadium.wait(996_500)
        stadium.add([Stadium.fan("late")])
        stadium.run()
        #expect(stadium.starts.map { $0.item.expirationSeconds - zero } == [300, 1_300])
    }
}
