import CarillonCoreFixtures
import CarillonPrimitives
import LiveActivity
import Testing

@testable import CarillonActivityTypes
@testable import CarillonCards
@testable import CarillonOwner

@Suite struct FinishedPlanTests {
    @Test(arguments: [false, true]) func anEndedOrderIsPackedAndAnswersAsBefore(restarts: Bool) throws {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: 0)
        var shop = Stadium(driver: CoreDriver(settings: settings))
        shop.add([Stadium.fan("ann")])
        shop.publish(Stadium.start("s", user: "ann"))
        shop.run()
        shop.reportToken(of: "ann")
        let funnel = shop.driver.show()?.funnel
        shop.publish(Stadium.event("e", .end))
        if restarts { shop.crash() }
        shop.run()
        let plan = try #require(shop.driver.core.cards.records.plans.all.map(\.value).first)
        for _ in 0..<2 {
            #expect(plan.isPacked && plan.anchor?.isPacked == true)
            #expect(shop.driver.show()?.funnel == funnel && funnel?.tokenReported == 1)
            #expect(shop.send(.publish(Stadium.start("s", user: "ann"))).acknowledgments.map(\.isRepeated) == [true])
        }
    }
}
