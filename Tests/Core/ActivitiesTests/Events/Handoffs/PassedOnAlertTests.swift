import CarillonCoreFixtures
import CarillonDelivery
import CarillonEvents
import Testing

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonKeys
@testable import CarillonOwner
@testable import CarillonRows

/// A shard is handed over while an alert has reached only some tokens. A restart stands for the next owner.
@Suite struct PassedOnAlertTests {
    private func passOn(_ driver: inout CoreDriver) -> Bool {
        let shard = driver.core.shard(of: CoreDriver.activity())
        driver.core.handoff.pause(shard)
        let passesOn = driver.core.handoff.passOnAlerts(of: shard)
        let effects = driver.endTurn() + driver.commit()
        driver.effects = effects
        return passesOn
    }

    /// The alert has rung on one token and may have on two. Two lanes give it back, one of them before the recall.
    private func handOff(tokensMax: Int = 4) throws -> CoreDriver {
        var settings = OwnerSettings(apps: ["shop"])
        settings.passedOnTokensMax = tokensMax
        var driver = CoreDriver(settings: settings)
        for token in ["rung", "lost", "flying", "early", "late"] { driver.register(token) }
        let goal = try #require(driver.publishDurably(CoreDriver.event("goal", alerts: true)).offers.first).item
        driver.report(goal, CoreDriver.token("rung"), .accepted)
        driver.core.handoff.pause(driver.core.shard(of: CoreDriver.activity()))
        driver.report(goal, CoreDriver.token("early"), .overloaded)
        #expect(passOn(&driver) == (tokensMax >= 4))
        driver.report(goal, CoreDriver.token("lost"), .unknown, mayHaveArrived: true)
        driver.report(goal, CoreDriver.token("late"), .superseded)
        #expect(driver.wait(milliseconds: 2_000).offers.isEmpty)
        return driver
    }

    private func alerting(_ effects: [OwnerEffect]) -> [String] {
        let destinations = effects.offers.filter { !$0.item.quiet && !$0.item.isRecall }.flatMap(\.destinations)
        return destinations.map { String(decoding: $0.address, as: UTF8.self) }.sorted()
    }

    private func alertingAtNextOwner(_ driver: inout CoreDriver) -> [String] {
        driver.restart()
        #expect(alerting(driver.effects).isEmpty, "nothing rings before the rows are replaced")
        return alerting(driver.commit() + driver.wait(milliseconds: 2_000))
    }

    @Test func onlyTheNextOwnerAlertsAndOnlyWhereTheAlertHasNotArrived() throws {
        var driver = try handOff()
        #expect(alertingAtNextOwner(&driver) == ["early", "late"] && driver.summary.quieted == 0)
        #expect(alertingAtNextOwner(&driver).isEmpty && driver.summary.quieted == 1)
    }

    @Test func aCrashBeforeTheRowsAreReplacedLosesNothing() throws {
        var driver = try handOff()
        driver.restart()
        #expect(alertingAtNextOwner(&driver) == ["early", "late"])
    }

    @Test func theResponseToAnOlderEventLeavesTheRow() throws {
        var driver = CoreDriver()
        driver.register("phone")
        let older = try #require(driver.publishDurably(CoreDriver.event("older")).offers.first).item
        let published = driver.publishDurably(CoreDriver.event("goal", alerts: true))
        let goal = try #require((published + driver.wait(milliseconds: 2_000)).offers.first).item
        #expect(passOn(&driver))
        driver.report(goal, CoreDriver.token("phone"), .superseded)
        driver.report(older, CoreDriver.token("phone"), .accepted)
        #expect(alertingAtNextOwner(&driver) == ["phone"])
    }

    @Test func aSecondHandoffPassesOnWhatIsLeft() throws {
        var driver = try handOff()
        driver.restart()
        let offers = (driver.commit() + driver.wait(milliseconds: 2_000)).offers
        let goal = try #require(offers.first { !$0.item.quiet }).item
        #expect(passOn(&driver), "five tokens lack the state, but only two count against the bound")
        let recalled = driver.effects.offers.filter(\.item.isRecall).flatMap(\.destinations)
        #expect(Set(recalled) == [CoreDriver.token("early"), CoreDriver.token("late")])
        driver.report(goal, CoreDriver.token("early"), .accepted)
        driver.report(goal, CoreDriver.token("late"), .superseded)
        #expect(alertingAtNextOwner(&driver) == ["late"])
    }

    /// An important alert has reached two tokens, and the next update one of them, when the shard is handed over.
    private func handOffProtected(clockAlerts: Bool = false, tokensMax: Int = 8) throws -> CoreDriver {
        var settings = OwnerSettings(apps: ["shop"])
        settings.passedOnTokensMax = tokensMax
        var driver = CoreDriver(settings: settings)
        for token in ["ahead", "rung", "slow"] { driver.register(token) }
        let event = CoreDriver.event("goal", alerts: true, important: true)
        let goal = try #require(driver.publishDurably(event).offers.first).item
        driver.report(goal, CoreDriver.token("ahead"), .accepted)
        let published = driver.publishDurably(CoreDriver.event("clock", alerts: clockAlerts))
        let clock = try #require((published + driver.wait(milliseconds: 2_000)).offers.first).item
        driver.report(clock, CoreDriver.token("ahead"), .accepted)
        #expect(passOn(&driver))
        driver.report(goal, CoreDriver.token("rung"), .accepted)
        driver.report(goal, CoreDriver.token("slow"), .superseded)
        return driver
    }

    @Test(arguments: [false, true], [Int64(500), 20_000])
    func aProtectedAlertGoesOnlyWhereNeitherEventHasArrived(clockAlerts: Bool, pause: Int64) throws {
        var driver = try handOffProtected(clockAlerts: clockAlerts)
        driver.restart(afterMilliseconds: pause)
        #expect(driver.effects.offers.isEmpty && driver.summary.quieted == 0)
        let first = driver.commit() + driver.wait(milliseconds: 2_000)
        let goals = first.offers.filter { $0.item.eventName == "goal" }
        #expect(goals.flatMap(\.destinations) == [CoreDriver.token("slow")])
        #expect(alerting(first).filter { $0 != "rung" } == ["slow"])
        #expect(!clockAlerts || alerting(first).contains("rung"))
        let goal = try #require(goals.first).item
        let answered = driver.report(goal, CoreDriver.token("slow"), .accepted)
        let clock = try #require((answered + driver.wait(milliseconds: 2_000)).offers.first)
        #expect(clock.item.eventName == "clock" && clock.destinations == [CoreDriver.token("slow")])
        #expect(clock.item.timestampSeconds > goal.timestampSeconds && !clock.item.quiet)
    }

    @Test func aProtectedAlertIsCountedIfItIsBeyondTheBoundOrItsRowsAreUsedUp() throws {
        var beyond = try handOffProtected(tokensMax: 1)
        #expect(alertingAtNextOwner(&beyond).allSatisfy { $0 != "ahead" } && beyond.summary.quieted == 1)
        #expect(beyond.core.events.keys.states[CoreDriver.activity()]?.protected == nil)
        var twice = try handOffProtected()
        #expect(alertingAtNextOwner(&twice).contains("slow"))
        _ = alertingAtNextOwner(&twice)
        #expect(twice.core.events.keys.states[CoreDriver.activity()]?.protected == nil && twice.summary.quieted == 1)
    }

    @Test func aRowAboutTheProtectedEventHoldsOnlyForTheVeryNextOwner() throws {
        let rows = try handOffProtected().disk.filter { $0.key.kind == StoredKind.behind.rawValue }
        let row = try #require(rows.values.compactMap(UnalertedRow.init(bytes:)).first)
        #expect(row.holdsForProtected(in: 2) && !row.holdsForProtected(in: 3))
    }

    @Test func anAlertBeyondTheBoundIsCutShort() throws {
        var driver = try handOff(tokensMax: 3)
        #expect(alertingAtNextOwner(&driver).isEmpty && driver.summary.quieted == 1)
    }

    @Test func aRowThatWasLeftOverSaysNothingOfALaterAlert() throws {
        var driver = try handOff()
        let rows = driver.disk.filter { $0.key.kind == StoredKind.behind.rawValue }
        #expect(rows.count == 2 && rows.values.allSatisfy { RejectionRecord(bytes: $0) == nil })
        driver.restart()
        let first = driver.publishDurably(CoreDriver.event("second", alerts: true))
        #expect(alerting(first + driver.wait(milliseconds: 2_000)).contains("rung"))
        driver.disk.merge(rows) { $1 }
        #expect(alertingAtNextOwner(&driver).isEmpty)
    }
}
