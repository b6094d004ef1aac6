import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// What an operator is told of names.
@Suite struct LookTests {
    @Test(arguments: [.failed(status: 400, reason: "BadTopic"), .expired] as [LaneReport.Outcome])
    func aStateThatDidNotArriveCountsUntilOneDoes(outcome: LaneReport.Outcome) {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], outcome)
        let rows = driver.core.inspector.recentMisses(atMost: 8, now: driver.now).rows
        let expected: EventOutcome = outcome == .expired ? .expired : .failed(reason: "BadTopic")
        #expect(rows.first?.outcome == expected)
        driver.commit()
        driver.restart(afterMilliseconds: 2_000)
        driver.commit()
        #expect(driver.core.status.missedCount == 1)
        let out = driver.publishDurably(CoreDriver.event("b")) + driver.wait(milliseconds: 2_000)
        for (next, places) in out.offers { driver.report(next, places[0], .accepted) }
        #expect(driver.core.status.missedCount == 0)
    }

    @Test func aMissIsNewsForAQuarterOfAnHour() {
        var driver = CoreDriver()
        driver.register("t1")
        let (item, destinations) = driver.publishDurably(CoreDriver.event("a")).offers[0]
        driver.report(item, destinations[0], .expired)
        driver.commit()
        _ = driver.wait(milliseconds: 901_000)
        let rows = driver.core.inspector.recentMisses(atMost: 8, now: driver.now).rows
        #expect(rows.isEmpty)
    }

    @Test func anActivityIsTokenlessUntilATokenComes() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        #expect(driver.core.status.tokenlessCount == 1)
        #expect(driver.core.inspector.keyRows(called: "order", now: driver.now).map(\.isTokenless) == [true])
        driver.register("t1")
        driver.wait(milliseconds: 2_000)
        #expect(driver.core.status.tokenlessCount == 0)
    }

    /// Returns an activity whose only token took one state and got this answer to the next.
    private func refusedOnce(_ status: UInt16, _ reason: String) -> CoreDriver {
        var driver = CoreDriver()
        driver.register("t1")
        let first = driver.publishDurably(CoreDriver.event("a"))
        _ = driver.deliver(first, seconds: 2)
        let (item, destinations) = driver.publishDurably(CoreDriver.event("b")).offers[0]
        driver.report(item, destinations[0], .gone(status: status, reason: reason, sinceMilliseconds: nil))
        driver.commit()
        return driver
    }

    private func shownOutcome(_ driver: CoreDriver) -> EventOutcome? {
        driver.core.inspector.keyRows(called: "order", now: driver.now).first?.outcome
    }

    @Test func aRefusalIsShownUntilATrialSucceeds() {
        var driver = refusedOnce(400, "BadDeviceToken")
        var trials = 0
        for _ in 0..<30 {
            for (item, destinations) in driver.wait(milliseconds: 1_000).offers {
                trials += 1
                let response = LaneReport.Outcome.gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil)
                driver.report(item, destinations[0], response)
            }
        }
        #expect(trials > 0)
        #expect(shownOutcome(driver) == .failed(reason: "BadDeviceToken"))
        _ = driver.deliver(seconds: 300)
        #expect(shownOutcome(driver) == nil)
        #expect(driver.core.status.tokenlessCount == 0 && driver.core.status.missedCount == 0)
    }

    @Test func aSecondDeadTokenDoesNotHideTheFirstRefusal() throws {
        var driver = refusedOnce(410, "Unregistered")
        let out = driver.register("t2") + driver.wait(milliseconds: 2_000)
        let (item, destinations) = try #require(out.offers.first)
        driver.report(item, destinations[0], .gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil))
        #expect(shownOutcome(driver) == .failed(reason: "Unregistered"))
        driver.commit()
        let next = driver.register("t3")
        _ = driver.deliver(next, seconds: 3)
        #expect(shownOutcome(driver) == nil && driver.core.status.tokenlessCount == 0)
    }

    @Test(arguments: ["BadDeviceToken", "DeviceTokenNotForTopic"])
    func foreignTokensAreAMissAlsoAfterTheNextState(reason: String) {
        var driver = refusedOnce(400, reason)
        #expect(driver.core.inspector.recentMisses(atMost: 8, now: driver.now).count == 1)
        driver.wait(milliseconds: 2_000)
        driver.publishDurably(CoreDriver.event("c"))
        #expect(driver.core.inspector.recentMisses(atMost: 8, now: driver.now).count == 1)
        #expect(shownOutcome(driver) == .failed(reason: reason))
    }

    @Test func deadAndMissingTokensAreNoMiss() {
        let dead = refusedOnce(410, "Unregistered")
        #expect(dead.core.status.missedCount == 0 && dead.core.status.tokenlessCount == 1)
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.start("s"))
        #expect(driver.core.status.missedCount == 0)
        #expect(shownOutcome(driver) == .failed(reason: "no-start-token"))
    }

    @Test func everySubscriberIsOnOnePage() {
        var driver = CoreDriver()
        driver.registerStart("d0", "s0")
        driver.registerStart("silent", "s1")
        _ = driver.publishDurably(CoreDriver.start("s"))
        for number in 0..<120 { driver.register("t\(number)", device: "d\(number)") }
        let name = CoreDriver.activity()
        let first = driver.core.inspector.subscriberPage(of: name, holding: [], from: 0, atMost: 100)
        let second = driver.core.inspector.subscriberPage(of: name, holding: [], from: first.next ?? 0, atMost: 100)
        let devices: [[UInt8]] = (first.rows + second.rows).map { $0.name.device }
        #expect(devices.count == 121)
        #expect(Set(devices).count == 121)
        #expect(second.next == nil)
        let found = driver.core.inspector.subscriberPage(of: name, holding: Array("119".utf8), from: 0, atMost: 100)
        #expect(found.rows.count == 1)
    }

    @Test func startsAndChannelsAreCountedAsTheyChange() {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        let (item, destinations) = driver.publishDurably(CoreDriver.start("s")).offers[0]
        driver.report(item, destinations[0], .accepted)
        #expect(driver.core.status.startsPendingCount == 1)
        driver.register("t1", device: "phone")
        #expect(driver.core.status.startsPendingCount == 0)
        #expect(driver.core.inspector.startCounts(of: CoreDriver.activity())["joined"] == 1)
        driver.makeChannel()
        #expect(driver.core.status.channelCounts == ["shop": 1])
    }
}
