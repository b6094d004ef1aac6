import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

@testable import CarillonOwner

/// What the automatic end spares, and what may follow it. The idle time is ten minutes.
@Suite struct IdleEndTests {
    private static let day: Int64 = 86_400_000
    private let channel: Key = CoreDriver.channel()

    private func make(isBuiltIn: Bool = true, level: FeatureLevel = .newest) -> Stadium {
        var settings = OwnerSettings(apps: ["shop"])
        settings.lifecycles[0] = LifecycleOptions(endAfterIdleSeconds: 600)
        if isBuiltIn { settings.appsWithBuiltInIdleTime = [0] }
        var stadium = Stadium(driver: CoreDriver(settings: settings))
        stadium.driver.core.featureLevel = level
        stadium.driver.makeChannel()
        stadium.reportToken(of: "first")
        return stadium
    }

    private func event(_ id: String, _ kind: EventKind = .update, idle: Int32? = nil, key: Key? = nil) -> PublishInput {
        var event = Stadium.event(id, kind)
        event.key = key ?? event.key
        event.lifecycle.endAfterIdleSeconds = idle
        return event
    }

    private func hasEnded(_ stadium: Stadium, _ key: Key = CoreDriver.activity()) -> Bool {
        stadium.driver.core.events.keys.newestRecord(of: key)?.event == .end
    }

    /// Checks that the activity ends this long from now, and not two seconds sooner.
    private func expectEnd(of stadium: inout Stadium, after seconds: Int64) {
        stadium.wait((seconds - 2) * 1_000)
        #expect(!hasEnded(stadium))
        stadium.wait(3_000)
        #expect(hasEnded(stadium))
    }

    private func idled(isBuiltIn: Bool = true, idle: Int32? = nil) -> Stadium {
        var stadium = make(isBuiltIn: isBuiltIn)
        var first = event("a", idle: idle)
        first.revision = 5
        stadium.publish(first)
        stadium.run()
        expectEnd(of: &stadium, after: 597)
        stadium.run()
        return stadium
    }

    // MARK: Channels

    @Test(arguments: [false, true], [nil, 600] as [Int32?])
    func aChannelEndsOnlyIfItsEventAsks(isBuiltIn: Bool, idle: Int32?) {
        var stadium = make(isBuiltIn: isBuiltIn)
        #expect(stadium.publish(event("a", idle: idle, key: channel)).isEmpty)
        stadium.crash()
        stadium.wait(Self.day)
        #expect(hasEnded(stadium, channel) == (idle != nil))
    }

    /// Until the upgrade is complete, a node writes the rows of 0.10.
    @Test(arguments: [false, true]) func aChannelsTimerInARowOf010IsDisarmed(isLoaded: Bool) {
        var stadium = make(isBuiltIn: false, level: .release010)
        stadium.publish(event("a", idle: 600, key: channel))
        stadium.publish(event("b"))
        #expect(stadium.driver.core.events.keys.newestRecord(of: channel)?.lifecycle?.idleTime == nil)
        if isLoaded { stadium.crash() }
        stadium.wait(3_600_000)
        #expect(hasEnded(stadium, channel) == !isLoaded && hasEnded(stadium))
    }

    // MARK: New cards

    @Test func eachCardOfTheAppGetsTheWholeIdleTime() {
        var stadium = make()
        stadium.publish(event("a"))
        for user in ["second", "third"] {
            stadium.wait(500_000)
            stadium.reportToken(of: user)
        }
        stadium.wait(100_000)
        stadium.reportToken(of: "third")
        stadium.crash()
        expectEnd(of: &stadium, after: 500)
    }

    @Test func theLateTokenOfAPushedCardRestartsNothing() {
        var stadium = make()
        stadium.add([Stadium.fan("ann")])
        stadium.publish(Stadium.start("s", user: "ann"))
        stadium.run()
        stadium.wait(297_000)
        stadium.reportToken(of: "ann")
        expectEnd(of: &stadium, after: 300)
    }

    @Test func theBuiltInTimeOfAnAddedStartLeavesThatOfACall() {
        var stadium = make()
        stadium.publish(event("a", idle: 60))
        stadium.publish(Stadium.start("s", user: "ann"))
        expectEnd(of: &stadium, after: 60)
    }

    // MARK: After the end

    @Test(arguments: [(true, nil, true), (true, 600, false), (false, nil, false)] as [(Bool, Int32?, Bool)])
    func anUpdateReopensOnlyAfterTheBuiltInTime(isBuiltIn: Bool, idle: Int32?, reopens: Bool) {
        var stadium = idled(isBuiltIn: isBuiltIn, idle: idle)
        stadium.crash()
        let effects = stadium.send(.publish(event("b")))
        #expect(effects.refusals == (reopens ? [] : ["ended"]))
        #expect(effects.acknowledgments.map { $0.instance == 2 && $0.followsIdleEnd } == (reopens ? [true] : []))
    }

    @Test func anOldRevisionOrTheEndedInstanceReopensNothing() {
        var stadium = idled()
        var (old, named) = (event("old"), event("named"))
        old.revision = 4
        named.instance = 1
        #expect(stadium.publish(old) == ["superseded"])
        #expect(stadium.publish(named) == ["ended"])
    }

    @Test func theBackendsOwnEndIsAcceptedAndFinal() {
        var stadium = idled()
        #expect(stadium.publish(event("end", .end)).isEmpty)
        #expect(stadium.publish(event("late")) == ["ended"])
    }

    @Test(arguments: [false, true]) func aNewCardWaitsForTheUpdate(isTooLate: Bool) {
        var stadium = idled()
        stadium.reportToken(of: "second")
        stadium.run()
        if isTooLate { stadium.wait(600_000) }
        stadium.run()
        #expect(stadium.publish(event("b")).isEmpty)
        stadium.run()
        #expect(stadium.arrived.filter { $0.address == "tsecond" }.map(\.item.event) == [isTooLate ? .end : .update])
    }

    @Test func theBuiltInTimeWaitsForTheUpgrade() {
        var stadium = make(level: .release010)
        stadium.publish(event("a"))
        stadium.wait(3_600_000)
        #expect(!hasEnded(stadium))
    }

    @Test(arguments: [nil, 7] as [UInt64?]) func aJumpOfTheClockEndsNoWaitingCard(run: UInt64?) {
        var stadium = idled()
        var card = RegisterInput(origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("waiting"))
        card.run = run
        stadium.send(.register(card))
        stadium.driver.now.wall = stadium.driver.now.wall + 9 * 3_600_000
        stadium.run()
        #expect(!stadium.arrived.contains { $0.address == "waiting" })
        stadium.run(after: (run == nil ? 1 : 8) * 3_600_000)
        #expect(stadium.arrived.contains { $0.address == "waiting" && $0.item.event == .end })
    }
}
