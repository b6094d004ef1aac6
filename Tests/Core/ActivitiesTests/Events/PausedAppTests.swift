import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// What an owner holds back while an app is paused, and sends after the resume.
@Suite struct PausedAppTests {
    private var stadium = Stadium(driver: CoreDriver(settings: OwnerSettings(apps: ["shop", "news"])))

    private mutating func setPaused(_ isPaused: Bool, app: String = "shop") {
        let former: AppPause = stadium.driver.core.pauses.all.first ?? AppPause(app: app)
        stadium.driver.core.setPauses([former.setting(isPaused: isPaused, now: stadium.driver.now.wall.milliseconds)])
        stadium.run()
    }

    @Test(arguments: [EventKind.update, .end]) mutating func theResumeSendsOnlyTheLatestEvent(kind: EventKind) {
        stadium.reportToken(of: "ann")
        setPaused(true)
        stadium.deliver(Stadium.event("older"))
        stadium.deliver(Stadium.event("latest", kind))
        #expect(stadium.effects.acknowledgments.count == 2 && stadium.arrived.isEmpty)
        setPaused(false)
        #expect(stadium.receivers(of: "state-latest") == ["tann"] && stadium.receivers(of: "state-older").isEmpty)
    }

    @Test mutating func aTokenThatRegistersDuringAPauseGetsTheStateAfterIt() {
        stadium.reportToken(of: "ann")
        stadium.deliver(Stadium.event("shown"))
        setPaused(true)
        stadium.reportToken(of: "ben")
        stadium.run()
        #expect(stadium.receivers(of: "state-shown") == ["tann"])
        setPaused(false)
        #expect(stadium.receivers(of: "state-shown") == ["tann", "tben"])
    }

    @Test mutating func anEventThatComesDueDuringAPauseWaits() {
        stadium.reportToken(of: "ann")
        var event: PublishInput = Stadium.event("scheduled")
        event.notBeforeMilliseconds = stadium.driver.now.wall + 30_000
        stadium.deliver(event)
        setPaused(true)
        stadium.run(after: 30_000)
        #expect(stadium.arrived.isEmpty)
        setPaused(false)
        #expect(stadium.receivers(of: "state-scheduled") == ["tann"])
    }

    @Test mutating func aStartWaits() {
        stadium.add([Stadium.fan("ann")])
        setPaused(true)
        stadium.deliver(Stadium.start("s", user: "ann"))
        #expect(stadium.arrived.isEmpty)
        setPaused(false)
        #expect(stadium.started == ["ann"])
    }

    @Test mutating func anAdminsEndLeavesNoHeldStateOnTheScreen() {
        stadium.reportToken(of: "ann")
        setPaused(true)
        stadium.deliver(Stadium.event("held"))
        stadium.send(
            .adminEnd(
                AdminEndInput(origin: 1, key: CoreDriver.activity(), admin: Array("ops".utf8), removesCards: false)))
        stadium.run()
        #expect(stadium.arrived.first?.item.event == .end)
        setPaused(false)
        #expect(stadium.arrived.map { $0.has("dismissal-date") } == [true])
    }

    @Test mutating func anotherAppsPauseHoldsNothing() {
        stadium.reportToken(of: "ann")
        setPaused(true, app: "news")
        stadium.deliver(Stadium.event("free"))
        #expect(stadium.receivers(of: "state-free") == ["tann"])
    }
}
