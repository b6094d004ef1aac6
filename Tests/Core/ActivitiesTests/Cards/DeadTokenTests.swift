import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import LiveActivity
import Testing
import Wire

/// A card that runs on after APNs has called its update token dead.
@Suite struct DeadTokenTests {
    private var stadium = Stadium(renewAfter: Stadium.renewalAge, fans: [Stadium.fan("ann", os: "17.2")])

    init() {
        stadium.listCards(of: "ann", [])
        stadium.deliver(Stadium.start())
        stadium.report("ann", 1)
        list(.running)
        stadium.run(after: 60_000)
        stadium.publish(Stadium.event("lost"))
        stadium.wait(1_000)
        stadium.respond(.gone(status: 410, reason: "ExpiredToken", sinceMilliseconds: nil))
        stadium.run()
    }

    private mutating func list(_ status: ReportedCard.Status) {
        var update = DeviceUpdate(name: Stadium.fan("ann").name)
        update.cards = [ReportedCard(activity: Array("order".utf8), instance: 1, generation: 1, status: status)]
        stadium.add([update])
        stadium.run()
    }

    @Test(arguments: [false, true]) mutating func isReplacedQuietlyOnceThePhoneListsIt(failsOver: Bool) throws {
        stadium.run(after: 600_000)
        if failsOver { stadium.crash() }
        stadium.run(after: 10_000)
        #expect(stadium.cards == ["ann1"], "the last list is older than a swipe may be")
        list(.running)
        list(.running)
        #expect(stadium.cards == ["ann1", "ann2"])
        let start = try #require(stadium.starts.last)
        #expect(start.isSilentStart && start.has("state-lost"))
        stadium.report("ann", 2)
        stadium.deliver(Stadium.event("next"))
        #expect(stadium.receivers(of: "state-next") == ["ann2"])
    }

    @Test mutating func aSwipedCardStaysAway() {
        list(.dismissed)
        stadium.run(after: 600_000)
        #expect(stadium.cards == ["ann1"])
    }
}
