import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonOwner

/// An activity that is over is forgotten `activity_keep_ms` later, whatever it had planned before.
@Suite struct RetentionTests {
    private static let minute: Int64 = 60_000
    private static let year: Int64 = 365 * 24 * 60 * minute

    enum Course: CaseIterable {
        case end, idleEnd, overtakenEnd, replacedEnd, droppedUpdate, movedStart, cancellation, cancellationAndEnd
    }

    /// Has the lifecycle settings of `init`.
    private static func stadium(keep: Int64) -> Stadium {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: Stadium.renewalAge)
        settings.lifecycles[0] = LifecycleOptions(staleAfterSeconds: 3_600, endAfterIdleSeconds: 28_800)
        settings.activityKeepMilliseconds = keep
        var stadium = Stadium(driver: CoreDriver(settings: settings))
        stadium.add([Stadium.fan("ann")])
        return stadium
    }

    private static func play(_ course: Course, in stadium: inout Stadium) {
        func nextYear(_ event: PublishInput) -> PublishInput {
            var event: PublishInput = event
            event.notBeforeMilliseconds = WallTime(milliseconds: CoreDriver.start + year)
            return event
        }
        func change(_ operation: ScheduleInput.Operation) -> OwnerInput {
            .schedule(ScheduleInput(origin: 1, operation, key: CoreDriver.activity()))
        }
        let isScheduled: Bool = [.movedStart, .cancellation, .cancellationAndEnd].contains(course)
        stadium.deliver(isScheduled ? nextYear(Stadium.start()) : Stadium.start())
        stadium.run(after: 25 * minute)
        switch course {
        case .end: break
        case .idleEnd:
            var update: PublishInput = Stadium.event("last")
            update.lifecycle.endAfterIdleSeconds = 1
            return stadium.deliver(update)
        case .overtakenEnd: stadium.deliver(nextYear(Stadium.event("planned", .end)))
        case .replacedEnd:
            stadium.deliver(nextYear(Stadium.event("planned", .end)))
            var start: PublishInput = Stadium.start("next", user: "ann")
            start.begins = true
            stadium.deliver(start)
        case .droppedUpdate: stadium.deliver(nextYear(Stadium.event("planned")))
        case .movedStart:
            stadium.send(change(.move(notBeforeMilliseconds: WallTime(milliseconds: CoreDriver.start))))
            stadium.run()
        case .cancellation: return _ = stadium.send(change(.cancel))
        case .cancellationAndEnd: stadium.send(change(.cancel))
        }
        stadium.deliver(Stadium.event("over", .end))
    }

    @Test(arguments: Course.allCases, [false, true]) func isForgottenOnTime(course: Course, restarts: Bool) {
        var stadium: Stadium = Self.stadium(keep: 20 * Self.minute)
        Self.play(course, in: &stadium)
        #expect(stadium.effects.refusals.isEmpty)
        if restarts { stadium.crash() }
        for _ in 0..<19 { stadium.wait(Self.minute) }
        #expect(stadium.driver.core.status.keyCount == 1 && stadium.unwantedChannels.isEmpty)
        for _ in 0..<2 { stadium.wait(Self.minute) }
        #expect(stadium.driver.core.status.keyCount == 0)
        let hadChannel: Bool = course != .cancellation && course != .cancellationAndEnd
        #expect(stadium.unwantedChannels.isEmpty != hadChannel)
        for channel in stadium.unwantedChannels { stadium.send(.channelChanged(key: channel, nil)) }
        stadium.wait(Self.minute)
        let lasting: [UInt8] = [StoredKind.deviceToken, .deviceProfile, .startTimes].map(\.rawValue)
        #expect(stadium.driver.disk.keys.allSatisfy { lasting.contains($0.kind) })
    }

    @Test func noIdleEndProlongsACancelledActivity() {
        var stadium: Stadium = Self.stadium(keep: 12 * Stadium.hour)
        Self.play(.cancellation, in: &stadium)
        for _ in 0..<11 { stadium.wait(Stadium.hour) }
        #expect(stadium.driver.core.status.keyCount == 1)
        for _ in 0..<61 { stadium.wait(Self.minute) }
        #expect(stadium.driver.core.status.keyCount == 0)
    }

    @Test func aRunningActivityStillWaitsForItsIdleEnd() {
        var stadium: Stadium = Self.stadium(keep: 20 * Self.minute)
        stadium.deliver(Stadium.event("only"))
        for _ in 0..<49 { stadium.wait(10 * Self.minute) }
        #expect(stadium.publish(Stadium.event("late")) == ["ended"])
    }
}
