import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import LiveActivity
import Testing

/// A shard is handed over while APNs puts an update off. A restart of the driver stands for the next owner.
@Suite struct PutOffHandoffTests {
    private let phone = CoreDriver.token("phone")
    private let putOff = LaneReport.Outcome.deferred(reason: "503")

    private func offerGoal(_ driver: inout CoreDriver, alerts: Bool = true) throws -> PushItem {
        driver.register("phone")
        let goal = CoreDriver.event("goal", alerts: alerts, important: true)
        return try #require(driver.publishDurably(goal).offers.first).item
    }

    /// Pauses the shard, and returns whether anything was recalled.
    @discardableResult private func pause(_ driver: inout CoreDriver) -> Bool {
        driver.core.handoff.pause(driver.core.shard(of: CoreDriver.activity()))
        return (driver.endTurn() + driver.commit()).offers.contains { $0.item.isRecall }
    }

    private func isQuiet(_ driver: CoreDriver) -> Bool {
        driver.core.handoff.isQuiet(driver.core.shard(of: CoreDriver.activity()))
    }

    private func names(_ items: [PushItem]) -> [String] { items.map { $0.eventName + ($0.quiet ? " quietly" : "") } }

    private func sentByNextOwner(_ driver: inout CoreDriver) -> [String] {
        driver.restart()
        let first = driver.effects
        return names(driver.deliver(first + driver.commit(), seconds: 4))
    }

    @Test(arguments: 0...3, [true, false])
    func aPutOffEventIsSentWholeByTheNextOwner(updateComesAt step: Int, alerts: Bool) throws {
        var driver = CoreDriver()
        let goal = try offerGoal(&driver, alerts: alerts)
        driver.report(goal, phone, putOff)
        if step == 1 { driver.publishDurably(CoreDriver.event("u")) }
        #expect(pause(&driver))
        if step == 2 { driver.publishDurably(CoreDriver.event("u")) }
        var out = driver.report(goal, phone, .superseded)
        if step == 3 { out += driver.publishDurably(CoreDriver.event("u")) }
        out += driver.wait(milliseconds: 2_000)
        #expect(out.offers.isEmpty && out.receipts.isEmpty && isQuiet(driver))
        #expect(sentByNextOwner(&driver) == (step == 0 ? ["goal"] : ["goal", "u"]))
    }

    @Test func anEventIsRecalledOnlyOnceItIsPutOff() throws {
        var driver = CoreDriver()
        let goal = try offerGoal(&driver)
        #expect(!pause(&driver))
        #expect(driver.report(goal, phone, putOff).offers.map(\.item.isRecall) == [true])
        driver.report(goal, phone, .superseded)
        #expect(sentByNextOwner(&driver) == ["goal"])
    }

    @Test(arguments: [false, true]) func anAlertThatWaitsBehindAPutOffUpdateIsPutBack(comesBackFirst: Bool) throws {
        var driver = CoreDriver()
        driver.register("phone")
        let update = try #require(driver.publishDurably(CoreDriver.event("u")).offers.first).item
        driver.report(update, phone, putOff)
        driver.wait(milliseconds: 2_000)
        let goal = try #require(driver.publishDurably(CoreDriver.event("goal", alerts: true)).offers.first).item
        #expect(pause(&driver))
        for item in comesBackFirst ? [goal, update] : [update, goal] { driver.report(item, phone, .superseded) }
        #expect(sentByNextOwner(&driver) == ["goal"])
    }

    @Test func aRecalledEventWhoseResponseIsLostIsReplayedQuietly() throws {
        var driver = CoreDriver()
        let goal = try offerGoal(&driver)
        driver.report(goal, phone, putOff)
        #expect(pause(&driver))
        let out = driver.report(goal, phone, .unknown, mayHaveArrived: true)
        #expect(!isQuiet(driver))
        #expect(names((out + driver.wait(milliseconds: 2_000)).offers.map(\.item)) == ["goal quietly"])
        #expect(sentByNextOwner(&driver) == ["goal quietly"])
    }

    @Test func anEventThatMayHaveArrivedIsNotRecalled() throws {
        var driver = CoreDriver()
        let goal = try offerGoal(&driver)
        driver.report(goal, phone, .deferred(reason: "answer lost"), mayHaveArrived: true)
        #expect(!pause(&driver))
        #expect(sentByNextOwner(&driver) == ["goal quietly"])
    }

    @Test func anAlertThatAFormerOwnerMayHaveSentStaysQuiet() throws {
        var driver = CoreDriver()
        _ = try offerGoal(&driver)
        driver.restart()
        let first = driver.effects
        let again = try #require((first + driver.wait(milliseconds: 2_000)).offers.first).item
        driver.report(again, phone, putOff)
        #expect(!pause(&driver))
        driver.report(again, phone, .overloaded)
        #expect(sentByNextOwner(&driver) == ["goal quietly"])
    }

    @Test func anEventForSeveralTokensIsNotRecalled() throws {
        var driver = CoreDriver()
        driver.register("pad")
        let goal = try offerGoal(&driver)
        driver.report(goal, phone, putOff)
        #expect(!pause(&driver))
    }

    @Test func anEventThatWentToALatecomerIsNotRecalled() throws {
        var driver = CoreDriver()
        let goal = try offerGoal(&driver)
        driver.report(goal, phone, putOff)
        driver.register("pad")
        driver.wait(milliseconds: 2_000)
        driver.unregister("pad")
        driver.commit()
        #expect(!pause(&driver))
    }

    @Test func aRecalledEventThatCannotBePutBackIsFinishedHere() throws {
        var driver = CoreDriver()
        let goal = try offerGoal(&driver)
        driver.report(goal, phone, putOff)
        #expect(pause(&driver))
        driver.register("pad")
        let out = driver.report(goal, phone, .superseded) + driver.wait(milliseconds: 2_000)
        #expect(names(out.offers.filter { $0.destinations == [phone] }.map(\.item)) == ["goal"])
    }
}
