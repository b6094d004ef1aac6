import CarillonCoreFixtures
import CarillonDelivery
import CarillonPrimitives
import LiveActivity
import Testing

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonOwner

/// A shard is handed over while APNs puts a start off. A restart of the driver stands for the next owner.
@Suite struct StartHandoffTests {
    private func pause(_ driver: inout CoreDriver) -> [OwnerEffect] {
        driver.core.handoff.pause(driver.core.shard(of: CoreDriver.activity()))
        return driver.endTurn() + driver.commit()
    }

    private func isQuiet(_ driver: CoreDriver) -> Bool {
        driver.core.handoff.isQuiet(driver.core.shard(of: CoreDriver.activity()))
    }

    private func offersOfNextOwner(_ driver: inout CoreDriver) -> [[Destination]] {
        driver.restart()
        let first = driver.effects.offers
        return (first + (0..<3).flatMap { _ in driver.wait(milliseconds: 1_000).offers }).map(\.destinations)
    }

    @Test(arguments: 0...2) func aStartThatHasNotArrivedIsSentByTheNextOwner(updateComesAt step: Int) throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        driver.report(start, phone, .deferred(reason: "503"))
        if step == 1 { driver.publishDurably(CoreDriver.event("u")) }
        #expect(pause(&driver).offers.map(\.item.isRecall) == [true] && !isQuiet(driver))
        var out = driver.report(start, phone, .superseded)
        if step == 2 { out += driver.publishDurably(CoreDriver.event("u")) }
        out += driver.wait(milliseconds: 2_000)
        #expect(out.offers.isEmpty && out.receipts.isEmpty && isQuiet(driver))
        #expect(offersOfNextOwner(&driver) == [[phone]])
        #expect(driver.core.cards.limits.history.times.all.map(\.value.count) == [1])
    }

    @Test(arguments: [false, true]) func aShardKnowsTheDevicesWhoseTimesLeaveWithIt(restarts: Bool) {
        var driver = CoreDriver()
        driver.registerStart("phone", "s1")
        driver.publishDurably(CoreDriver.start("s"))
        if restarts { driver.restart() }
        let shard = driver.core.shard(of: CoreDriver.activity())
        #expect(driver.core.cards.limits.history.times.count == 1)
        driver.core.handoff.relinquish([shard])
        #expect(driver.core.cards.limits.history.times.isEmpty && driver.core.cards.limits.history.counts.isEmpty)
    }

    @Test func aStartThatIsGivenBackHoldsTheShardUntilItsRowsAreCommitted() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        driver.send(.report([LaneReport(start, to: phone, .overloaded)]))
        driver.core.handoff.pause(driver.core.shard(of: CoreDriver.activity()))
        let before = isQuiet(driver)
        driver.commit()
        #expect([before, isQuiet(driver)] == [false, true])
        #expect(offersOfNextOwner(&driver) == [[phone]])
    }

    @Test func aStartWhoseEndHasComeIsNotPassedOn() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        _ = pause(&driver)
        driver.publishDurably(CoreDriver.event("e", .end))
        #expect(driver.report(start, phone, .superseded).outcomes == ["s superseded"])
        #expect(offersOfNextOwner(&driver).isEmpty)
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .unknown])
    func aStartThatWasInFlightIsNotSentAgain(outcome: LaneReport.Outcome) throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        _ = pause(&driver)
        driver.report(start, phone, outcome)
        #expect(offersOfNextOwner(&driver).isEmpty)
    }

    @Test func aStartThatHasBegunOnOneDeviceIsFinishedByTheNextOwner() throws {
        var driver = CoreDriver()
        let (phone, pad) = (driver.registerStart("phone", "s1"), driver.registerStart("pad", "s2"))
        let start = try #require(driver.publishDurably(CoreDriver.start("s")).offers.first).item
        _ = pause(&driver)
        driver.report(start, phone, .accepted)
        driver.report(start, pad, .superseded)
        #expect(offersOfNextOwner(&driver) == [[pad]])
    }

    @Test func aFallbackThatFoundNoRoomIsFinishedHere() throws {
        var driver = CoreDriver()
        let phone = Destination(kind: .ordinaryToken, app: 0, address: [1])
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: phone))
        let start = CoreDriver.start("s", device: "phone", fallback: true)
        let first = try #require(driver.publishDurably(start).offers.first)
        _ = pause(&driver)
        let out = driver.report(first.item, phone, .overloaded)
        #expect(!isQuiet(driver))
        driver.report(try #require((out + driver.wait(milliseconds: 2_000)).offers.first).item, phone, .accepted)
        driver.wait(milliseconds: 100)
        #expect(isQuiet(driver))
    }
}
