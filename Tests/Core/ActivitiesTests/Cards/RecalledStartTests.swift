import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// A device changes its push-to-start token while its start waits in a lane.
@Suite struct RecalledStartTests {
    private var driver = CoreDriver()
    private let old: Destination
    private let item: PushItem

    init() {
        old = driver.registerStart("phone", "s1")
        var start = CoreDriver.start("s")
        start.wantsReceipts = true
        item = driver.publishDurably(start).offers[0].item
    }

    private mutating func unregister(_ token: Destination) {
        let input = DeviceTokenInput(
            origin: driver.origin(), name: CoreDriver.name("phone"), destination: token,
            attributesType: CoreDriver.type)
        driver.send(.unregisterDevice(input))
        driver.commit()
    }

    private mutating func register(_ token: String) -> Destination {
        let destination = driver.registerStart("phone", token)
        driver.wait(milliseconds: 100)
        return destination
    }

    private mutating func answer(_ outcome: LaneReport.Outcome) -> [OwnerEffect] {
        driver.report(item, old, outcome) + driver.wait(milliseconds: 2_000)
    }

    @Test(arguments: ["s1", "s2"]) mutating func theStartGoesToTheTokenThatCameMeanwhile(token: String) throws {
        unregister(old)
        let new = register(token)
        let out = answer(.superseded)
        #expect(out.outcomes.isEmpty && out.offers.map(\.destinations) == [[new]])
        let again = try #require(out.offers.first)
        let outcomes = driver.report(again.item, new, .accepted).outcomes
        #expect(outcomes == ["s apns_accepted"])
    }

    @Test mutating func theStartGoesToTheSuccessorOfADeadToken() {
        let new = register("s2")
        let out = answer(.gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil))
        #expect(out.offers.map(\.destinations) == [[new]])
    }

    @Test(arguments: [LaneReport.Outcome.accepted, .unknown])
    mutating func aStartThatMayHaveArrivedIsNotRepeated(outcome: LaneReport.Outcome) {
        _ = register("s2")
        let out = answer(outcome)
        #expect(out.offers.isEmpty)
    }

    @Test mutating func theStartsOwnPushIsNoRunningCard() {
        unregister(old)
        unregister(register("s1"))
        let out = answer(.superseded)
        #expect(out.outcomes == ["s failed"] && out.offers.isEmpty)
    }
}
