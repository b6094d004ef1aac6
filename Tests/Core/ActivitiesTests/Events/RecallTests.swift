import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Testing

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonOwner

/// A token leaves while APNs is putting off what was sent to it.
@Suite struct RecallTests {
    @Test(arguments: [true, false]) func aStartIsNotTriedAgainForATokenThatWasUnregistered(isInLane: Bool) throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let offer = try #require((driver.publishDurably(CoreDriver.start("s")) + driver.commit()).offers.first)
        driver.report(offer.item, phone, isInLane ? .deferred(reason: "503") : .overloaded)
        let input = DeviceTokenInput(
            origin: driver.origin(), name: CoreDriver.name("phone"), destination: phone, attributesType: CoreDriver.type
        )
        var out = driver.send(.unregisterDevice(input)) + driver.commit()
        if isInLane {
            #expect(out.offers.map(\.item.isRecall) == [true])
            out = driver.report(offer.item, phone, .superseded)
        }
        out += driver.wait(milliseconds: 2_000) + driver.wait(milliseconds: 20_000)
        #expect(
            out.offers.isEmpty
                && out.receipts.map(\.outcome) == [.failed(reason: isInLane ? "followers-left" : "no-start-token")])
        #expect(
            driver.starts() == [isInLane ? "phone refused" : "phone no-start-token"] && !driver.core.cards.isSending)
    }

    @Test func anOfferThatWaitsForItsBatchIsWithdrawnWithItsKey() {
        var driver = CoreDriver()
        driver.register("t")
        driver.publish(CoreDriver.event("a"))
        driver.send(.forget(origin: driver.origin(), key: CoreDriver.activity()))
        let out = driver.commit()
        #expect(out.offers.allSatisfy { out.withdrawn.contains($0.item.keyHandle) })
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

    @Test func aFallbackIsRecalledFromATokenThatWasUnregistered() throws {
        var driver = CoreDriver()
        let token = Destination(kind: .ordinaryToken, app: 0, address: [1])
        let input = DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: token)
        driver.registerDevice(input)
        let offer = try #require(
            driver.publishDurably(CoreDriver.start("s", device: "phone", fallback: true)).offers.first)
        driver.report(offer.item, token, .deferred(reason: "503"))
        #expect((driver.send(.unregisterDevice(input)) + driver.commit()).offers.map(\.item.isRecall) == [true])
        #expect(driver.core.cards.fallbacks.inFlight.isEmpty)
    }

    @Test func theStartOfAnInstanceThatHasEndedIsRecalledAndNotTakenForTheNext() throws {
        var driver = CoreDriver()
        let phone = driver.registerStart("phone", "s1")
        let first = try #require(driver.publishDurably(CoreDriver.start("first")).offers.first).item
        driver.report(first, phone, .deferred(reason: "503"))
        var out = driver.publishDurably(CoreDriver.event("e", .end)) + driver.publishDurably(CoreDriver.start("next"))
        for _ in 0..<3 { out += driver.wait(milliseconds: 1_000) }
        #expect(out.offers.filter(\.item.isRecall).map(\.item.keyHandle) == [first.keyHandle])
        driver.report(first, phone, .stale)
        driver.report(try #require(out.offers.last).item, phone, .accepted)
        #expect(driver.starts() == ["phone pending"])
    }

    @Test func forgottenKeysCostTheLanesOneScanAndNoneIfTheyHaveNothing() {
        var driver = CoreDriver()
        let keys = ["a", "b", "resting"].map(CoreDriver.activity)
        driver.register("a", keys[0])
        driver.register("b", keys[1])
        for key in keys { driver.publishDurably(CoreDriver.event("e", key)) }
        for key in keys { driver.core.handle(.forget(origin: driver.origin(), key: key), now: driver.now) }
        let out = driver.endTurn()
        #expect(out.withdrawn.count == 2 && out.count { if case .withdraw = $0 { true } else { false } } == 1)
    }

    @Test func theEventsOfAForgottenKeyGetAFinalReceipt() {
        var driver = CoreDriver()
        driver.register("t")
        for id in ["sent", "waiting"] { driver.publishDurably(CoreDriver.event(id)) }
        let out = driver.send(.forget(origin: driver.origin(), key: CoreDriver.activity())) + driver.commit()
        #expect(out.outcomes == ["sent unknown", "waiting superseded"])
    }

    @Test func aTokenThatMovesGetsNoRetryOfItsFormerKey() throws {
        var driver = CoreDriver()
        driver.register("t")
        let offer = try #require(driver.publishDurably(CoreDriver.event("a")).offers.first)
        driver.report(offer.item, CoreDriver.token("t"), .deferred(reason: "503"))
        let offers = (driver.register("t", CoreDriver.activity("other")) + driver.commit()).offers
        #expect(offers.contains { $0.item.isRecall && $0.item.keyHandle == offer.item.keyHandle })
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
