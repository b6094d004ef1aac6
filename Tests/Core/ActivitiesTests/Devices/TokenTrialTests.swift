import CarillonCoreFixtures
import CarillonDelivery
import CarillonOwner
import CarillonPrimitives
import CarillonTransfer
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes

/// Tokens that APNs refused through no fault of theirs are served again.
@Suite struct TokenTrialTests {
    private static let names = (1...10).map { "t\($0)" }
    private static let foreign = LaneReport.Outcome.gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil)

    private static func dead(_ driver: CoreDriver) -> LaneReport.Outcome {
        .gone(status: 410, reason: "Unregistered", sinceMilliseconds: driver.now.wall)
    }

    /// Ten phones that follow an activity.
    private func phones() -> CoreDriver {
        var settings = OwnerSettings(apps: ["shop"])
        settings.appChecksums = [0: 1]
        var driver = CoreDriver(settings: settings)
        for name in Self.names { driver.register(name) }
        return driver
    }

    /// Publishes, and gives every token the same answer.
    private func send(
        _ id: String, _ driver: inout CoreDriver, _ outcome: (CoreDriver) -> LaneReport.Outcome
    ) -> [Notice] {
        driver.wait(milliseconds: 2_000)
        let out = driver.publishDurably(CoreDriver.event(id)).offers
        return out.flatMap { offer in
            offer.destinations.flatMap { driver.report(offer.item, $0, outcome(driver)).notices }
        }
    }

    /// Lets time pass; whatever leaves meanwhile gets this answer. Returns how many requests left.
    private func pass(
        seconds: Int, _ driver: inout CoreDriver, _ outcome: (CoreDriver) -> LaneReport.Outcome
    ) -> Int {
        var count = 0
        for _ in 0..<seconds {
            for offer in driver.wait(milliseconds: 1_000).offers {
                for destination in offer.destinations {
                    count += 1
                    driver.report(offer.item, destination, outcome(driver))
                }
            }
        }
        return count
    }

    @Test func otherSettingsGiveRefusedTokensTheirStateBack() {
        var driver = phones()
        _ = send("a", &driver) { _ in Self.foreign }
        driver.restart()
        #expect(driver.summary.tokensQuarantined == 10)
        #expect(pass(seconds: 60, &driver) { _ in .accepted } == 0, "the settings are the same")
        driver.settings.appChecksums = [0: 2]
        driver.restart()
        #expect(pass(seconds: 60, &driver) { _ in .accepted } == 10)
        #expect(driver.core.status.tokenCount == 10 && driver.core.status.quarantinedCount == 0)
        driver.restart()
        #expect(driver.core.status.tokenCount == 10)
    }

    @Test func otherSettingsDoSoWithoutARestart() {
        var driver = phones()
        _ = send("a", &driver) { _ in Self.foreign }
        driver.settings.appChecksums = [0: 2]
        driver.core.loader.useApps(of: driver.settings, now: driver.now)
        #expect(pass(seconds: 60, &driver) { _ in .accepted } == 10)
    }

    @Test func tokensThatAreReallyForeignAreTriedRarely() {
        var driver = phones()
        _ = send("a", &driver) { _ in Self.foreign }
        #expect(pass(seconds: 280, &driver) { _ in Self.foreign } == 0)
        let tries = pass(seconds: 24 * 3600, &driver) { _ in Self.foreign }
        #expect((10...40).contains(tries), "\(tries) in a day")
        #expect(driver.core.status.quarantinedCount == 10 || driver.core.status.keyCount == 0)
    }

    @Test func tokensThatDieTogetherAreKeptAndComeBack() {
        for restarts in [false, true] {
            var driver = phones()
            _ = send("a", &driver) { _ in .accepted }
            let notices = send("b", &driver, Self.dead) + driver.wait(milliseconds: 1_000).notices
            #expect(notices.count { $0 == .tokensDied(app: 0) } == 1)
            #expect(driver.core.status.tokenCount == 0 && driver.core.status.quarantinedCount == 0)
            #expect(driver.core.status.tokensMassRefused(app: 0, now: driver.now) == 10)
            // APNs is not well yet when the first are tried.
            #expect(pass(seconds: 15, &driver, Self.dead) == 3)
            if restarts { driver.restart() }
            #expect(pass(seconds: 120, &driver) { _ in .accepted } == 10)
            #expect(driver.core.status.tokenCount == 10 && driver.core.status.deadKeptCount == 0)
        }
    }

    /// A phone that misses the end shows the match for hours.
    @Test func anEndThatIsRefusedReachesThePhonesAfterwards() {
        var driver = phones()
        _ = send("a", &driver) { _ in .accepted }
        driver.wait(milliseconds: 2_000)
        for offer in driver.publishDurably(CoreDriver.event("end", .end)).offers {
            for destination in offer.destinations { driver.report(offer.item, destination, Self.dead(driver)) }
        }
        var ended: Set<Destination> = []
        for _ in 0..<120 {
            for offer in driver.wait(milliseconds: 1_000).offers where offer.item.event == .end {
                for destination in offer.destinations {
                    driver.report(offer.item, destination, .accepted)
                    ended.insert(destination)
                }
            }
        }
        #expect(ended == Set(Self.names.map(CoreDriver.token)))
    }

    /// Activities that were started by push a moment ago, whose first update is refused.
    @Test func tokensThatHadNothingYetAreKeptAsWell() {
        var driver = phones()
        _ = send("a", &driver, Self.dead)
        #expect(pass(seconds: 120, &driver) { _ in .accepted } == 10)
        #expect(driver.core.status.tokenCount == 10 && driver.core.status.deadKeptCount == 0)
    }

    /// As where events of many names come one after the other.
    @Test func tokensThatDieOneAfterTheOtherAreKeptAsWell() {
        var driver = phones()
        _ = send("a", &driver) { _ in .accepted }
        driver.wait(milliseconds: 2_000)
        for offer in driver.publishDurably(CoreDriver.event("b")).offers {
            for destination in offer.destinations {
                driver.report(offer.item, destination, Self.dead(driver))
                _ = pass(seconds: 2, &driver, Self.dead)
            }
        }
        _ = pass(seconds: 180, &driver) { _ in .accepted }
        #expect(driver.core.status.tokenCount == 10 && driver.core.status.deadKeptCount == 0)
    }

    @Test func aMassRefusalThatGoesOnIsStillToldAfterARestart() {
        var driver = phones()
        _ = send("a", &driver) { _ in .accepted }
        _ = send("b", &driver, Self.dead)
        driver.wait(milliseconds: 1_000)
        driver.restart()
        _ = pass(seconds: 15, &driver, Self.dead)
        #expect(driver.core.status.tokensMassRefused(app: 0, now: driver.now) == 10)
    }

    @Test func tokensThatStayDeadAreForgotten() {
        var driver = phones()
        _ = send("a", &driver) { _ in .accepted }
        _ = send("b", &driver, Self.dead)
        #expect(pass(seconds: 3600, &driver, Self.dead) < 40)
        #expect(driver.core.status.tokenCount == 0 && driver.core.status.deadKeptCount == 0)
        driver.restart()
        #expect(driver.summary.tokens == 0 && driver.summary.tokensQuarantined == 0)
    }

    @Test func oneTokenThatDiesIsNotTriedAgain() {
        var driver = phones()
        _ = send("a", &driver) { _ in .accepted }
        driver.wait(milliseconds: 2_000)
        let offers = driver.publishDurably(CoreDriver.event("b")).offers
        for offer in offers {
            for destination in offer.destinations {
                let isDead = destination == CoreDriver.token("t1") || destination == CoreDriver.token("t2")
                driver.report(offer.item, destination, isDead ? Self.dead(driver) : .accepted)
            }
        }
        #expect(
            driver.core.status.tokenCount == 8 && driver.core.status.tokensMassRefused(app: 0, now: driver.now) == 0)
        #expect(pass(seconds: 100, &driver) { _ in .accepted } == 0)
        driver.restart()
        #expect(driver.summary.tokens == 8 && driver.summary.tokensQuarantined == 0)
    }
}
