import Delivery
import LiveActivity
import Testing

@testable import Cluster

/// A token leaves while APNs is putting off what was sent to it.
@Suite struct RecallTests {
    @Test(arguments: [true, false]) func aStartIsNotTriedAgainForATokenThatWasUnregistered(isInLane: Bool) throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = try #require((driver.publishDurably(CoreDriver.start("s")) + driver.commit()).offers.first)
        driver.report(offer.item, phone, isInLane ? .deferred(reason: "503") : .stale)
        let input = DeviceTokenInput(
            origin: driver.origin(), name: CoreDriver.name("phone"), destination: phone, attributesType: CoreDriver.type
        )
        var out = driver.send(.unregisterDevice(input)) + driver.commit()
        if isInLane {
            #expect(out.offers.map(\.item.isRecall) == [true])
            out = driver.report(offer.item, phone, .superseded)
        }
        out += driver.wait(milliseconds: 2_000) + driver.wait(milliseconds: 20_000)
        #expect(out.offers.isEmpty && out.receipts.map(\.outcome) == [.failed(reason: "followers-left")])
        #expect(driver.core.startCounts(of: CoreDriver.activity())["refused"] == 1 && driver.core.startingNames.isEmpty)
    }

    @Test func anOfferThatWaitsForItsBatchIsWithdrawnWithItsName() {
        var driver = CoreDriver()
        driver.register("t")
        driver.publish(CoreDriver.event("a"))
        driver.send(.forget(origin: driver.origin(), key: CoreDriver.activity()))
        let out = driver.commit()
        #expect(out.offers.allSatisfy { out.withdrawn.contains($0.item.ticket) })
    }

    @Test func aStartIsRecalledFromAPhoneThatHasChangedItsUser() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = try #require((driver.publishDurably(CoreDriver.start("s")) + driver.commit()).offers.first)
        driver.report(offer.item, phone, .deferred(reason: "503"))
        let input = DeviceTokenInput(
            origin: driver.origin(), name: DeviceName(app: 0, user: [1], device: [1]), destination: phone,
            attributesType: CoreDriver.type)
        #expect(driver.registerDevice(input).offers.map(\.item.isRecall) == [true])
    }

    @Test func aTokenThatMovesGetsNoRetryOfItsFormerName() throws {
        var driver = CoreDriver()
        driver.register("t")
        let offer = try #require(driver.publishDurably(CoreDriver.event("a")).offers.first)
        driver.report(offer.item, CoreDriver.token("t"), .deferred(reason: "503"))
        let offers = (driver.register("t", CoreDriver.activity("other")) + driver.commit()).offers
        #expect(offers.contains { $0.item.isRecall && $0.item.ticket == offer.item.ticket })
    }

    @Test func anEventThatALaterTokenTakesHasNotFailed() throws {
        var driver = CoreDriver()
        driver.register("a")
        let offer = try #require(driver.publishDurably(CoreDriver.event("e", .end)).offers.first)
        driver.report(offer.item, CoreDriver.token("a"), .deferred(reason: "429"))
        driver.register("b")
        driver.unregister("a")
        var out = driver.commit() + driver.report(offer.item, CoreDriver.token("a"), .superseded)
        let late = try #require((out + driver.wait(milliseconds: 2_000)).offers.last)
        out += driver.report(late.item, CoreDriver.token("b"), .accepted)
        #expect(out.receipts.map(\.outcome) == [.apnsAccepted])
    }
}
