import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// The hourly allowance of priority 10.
@Suite struct PriorityAllowanceTests {
    private func driver(perHour: Int?) -> CoreDriver {
        var admission = AdmissionSettings()
        admission.priority10PerHour = perHour
        var driver = CoreDriver(admission: admission)
        driver.register("a")
        return driver
    }

    /// Publishes at priority 10, and returns the priority of the push after checking that the receipt agrees.
    private func priority(_ event: PublishInput, _ driver: inout CoreDriver) throws -> UInt8 {
        var event = event
        event.priority = 10
        driver.wait(milliseconds: 1_000)
        let offers = driver.publishDurably(event).offers
        let (item, destinations) = try #require(offers.first)
        let receipts = driver.report(item, destinations[0], .accepted).receipts
        #expect(receipts.map(\.isDemoted) == [item.priority == 5])
        return item.priority
    }

    @Test func onlyPlainUpdatesBeyondItAreDemoted() throws {
        var driver = driver(perHour: 2)
        driver.register("b", CoreDriver.activity("other"))
        let events: [PublishInput] = [
            CoreDriver.event("1"), CoreDriver.event("2"), CoreDriver.event("3"), CoreDriver.event("4", alerts: true),
            CoreDriver.event("5", important: true), CoreDriver.event("6", CoreDriver.activity("other")),
            CoreDriver.event("7"), CoreDriver.event("8", .end),
        ]
        #expect(try events.map { try priority($0, &driver) } == [10, 10, 5, 10, 10, 10, 5, 10])
        let use = driver.core.status.priorityUse(app: 0, now: driver.now)
        #expect(use.sent == 6 && use.demoted == 2 && use.busiestCount == 5 && use.busiestName == "order")
    }

    @Test(arguments: [nil, 1] as [Int?]) func eventsAreAlwaysCountedAndEachHourStartsAfresh(perHour: Int?) throws {
        var driver = driver(perHour: perHour)
        let priorities = try ["1", "2"].map { try priority(CoreDriver.event($0), &driver) }
        #expect(priorities == [10, perHour == nil ? 10 : 5])
        #expect(driver.core.status.priorityUse(app: 0, now: driver.now).busiestCount == perHour ?? 2)
        driver.wait(milliseconds: 3_600_000)
        #expect(driver.core.status.priorityUse(app: 0, now: driver.now).busiestCount == 0)
        #expect(try priority(CoreDriver.event("3"), &driver) == 10)
    }
}
