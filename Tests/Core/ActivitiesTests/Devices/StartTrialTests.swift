import CarillonActivityTypes
import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonTransfer
import Testing
import Wire

/// Push-to-start tokens that APNs has refused through no fault of theirs: a start is asked for now or never.
@Suite struct StartTrialTests {
    typealias Outcome = LaneReport.Outcome
    typealias Offer = (item: PushItem, destinations: [Destination])

    private static let dead = Outcome.gone(status: 410, reason: "Unregistered", sinceMilliseconds: nil)
    private static let foreign = Outcome.gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil)
    static let refusals = [dead, foreign]

    /// Users with one phone each.
    private func drivers(_ count: Int) -> CoreDriver {
        var driver = CoreDriver()
        for number in 0..<count {
            driver.registerDevice(
                DeviceTokenInput(
                    origin: 1, name: DeviceName(app: 0, user: Array("u\(number)".utf8), device: Array("phone".utf8)),
                    destination: CoreDriver.startToken("s\(number)"), attributesType: CoreDriver.type))
        }
        return driver
    }

    /// Asks for a ride of every user at once; what leaves at once.
    private func ride(_ name: String, _ driver: inout CoreDriver, users: Int) -> [Offer] {
        var offers: [Offer] = []
        for number in 0..<users {
            var start = CoreDriver.start("s", key: CoreDriver.activity("\(name)-\(number)"))
            start.audience = StartAudience(user: Array("u\(number)".utf8), attributesType: CoreDriver.type)
            offers += driver.publishDurably(start).offers
        }
        return offers
    }

    /// Answers everything that leaves within some seconds alike. Returns how many tokens were sent to.
    private func respond(
        _ first: [Offer], _ driver: inout CoreDriver, seconds: Int, _ outcome: Outcome
    ) -> Int {
        var (count, offers) = (0, first)
        for _ in 0...seconds * 10 {
            while let offer = offers.popLast() {
                for destination in offer.destinations {
                    count += 1
                    offers += driver.report(offer.item, destination, outcome).offers
                }
            }
            offers = driver.wait(milliseconds: 100).offers
        }
        return count
    }

    @Test(arguments: StartTrialTests.refusals, [1, 2, 3, 40])
    func refusedTokensAreTriedWithTheNextStart(outcome: Outcome, users: Int) {
        var driver = drivers(users)
        let first = ride("first", &driver, users: users)
        #expect(respond(first, &driver, seconds: 8, outcome) == users)
        #expect(driver.core.status.startTokensMassRefused(app: 0, now: driver.now) == (users < 3 ? 0 : users))
        driver.wait(milliseconds: 37_000)
        let next = ride("next", &driver, users: users)
        #expect(next.count <= 3, "scouts go first")
        #expect(respond(next, &driver, seconds: 8, .accepted) == 2 * users, "the first rides are started too")
        #expect(driver.core.status.startTokensMassRefused(app: 0, now: driver.now) == 0)
        #expect(respond(ride("last", &driver, users: users), &driver, seconds: 1, .accepted) == users)
    }

    /// Rides are ordered again while the fault lasts.
    @Test(arguments: StartTrialTests.refusals) func refusalsOfOneFaultCountOnce(outcome: Outcome) {
        var driver = drivers(4)
        for name in ["a", "b", "c"] {
            _ = respond(ride(name, &driver, users: 4), &driver, seconds: 3, outcome)
        }
        driver.wait(milliseconds: 60_000)
        driver.wait(milliseconds: 60_000)
        #expect(driver.core.status.deviceTokenCount == 4)
        #expect(respond(ride("next", &driver, users: 4), &driver, seconds: 8, .accepted) == 4 * 4)
    }

    @Test func tokensThatStayDeadAreHardlyTriedAndThenForgotten() {
        var driver = drivers(100)
        _ = respond(ride("first", &driver, users: 100), &driver, seconds: 5, Self.dead)
        var count = 0
        for hour in 0..<3 {
            count += respond(ride("h\(hour)", &driver, users: 100), &driver, seconds: 20, Self.dead)
            driver.wait(milliseconds: 3_600_000)
        }
        #expect((3...30).contains(count), "\(count)")
        #expect(driver.core.status.deviceTokenCount < 100)
    }

    @Test func aDeadTokenAmongOthersIsForgotten() {
        var driver = drivers(4)
        for offer in ride("first", &driver, users: 4) {
            let isDead = offer.destinations == [CoreDriver.startToken("s0")]
            driver.report(offer.item, offer.destinations[0], isDead ? Self.dead : .accepted)
        }
        driver.wait(milliseconds: 2_000)
        #expect(ride("next", &driver, users: 1).isEmpty)
        driver.wait(milliseconds: 60_000)
        #expect(driver.core.status.deviceTokenCount == 3)
    }

    @Test func aDeadTokenInDoubtIsShownAsDead() {
        var driver = drivers(1)
        _ = respond(ride("first", &driver, users: 1), &driver, seconds: 3, Self.dead)
        driver.wait(milliseconds: 120_000)
        #expect(driver.core.lookup.phones("phone", now: driver.now).rows.compactMap { $0.token?.fault } == [.dead])
    }

    /// The node that saw the refusal is gone, so the node that reads the row tries the token.
    @Test func aRestartLosesNoRefusedToken() {
        var driver = drivers(2)
        for offer in ride("first", &driver, users: 2) {
            driver.report(offer.item, offer.destinations[0], Self.dead)
        }
        driver.restart()
        #expect(respond(ride("next", &driver, users: 2), &driver, seconds: 3, .accepted) == 2 * 2)
        #expect(driver.core.status.deviceTokenCount == 2)
    }
}
