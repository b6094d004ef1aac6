import CarillonCoreFixtures
import CarillonDelivery
import CarillonDevices
import CarillonPrimitives
import CarillonTransfer
import Codes
import LiveActivity
import Testing
import Wire

@testable import CarillonActivityTypes
@testable import CarillonCoreTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// What one producer can pile up, and that it goes without a long turn.
@Suite struct HoarderTests {
    @Test func dismissalsThatAreTurnedIntoEndsStayBounded() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        for number in 0..<30 {
            var input = RegisterInput(
                origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token("t"),
                device: Array("\(number)".utf8))
            input.tokensMax = 20
            for end in [ActivityEnd.dismissed, .ended] { driver.send(.unregister(input, end: end)) }
        }
        driver.commit()
        #expect(Self.rows(driver, .start) == 20)
    }

    @Test func oneBadTokenThatIsRegisteredAgainAndAgainWaitsForOneTrial() {
        var driver = CoreDriver()
        driver.publishDurably(CoreDriver.event("a"))
        for _ in 0..<200 {
            for (item, destinations) in (driver.register("bad") + driver.wait(milliseconds: 1_000)).offers {
                driver.report(
                    item, destinations[0], .gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
            }
        }
        #expect((1...80).contains(driver.core.events.rejections.trials.values.first?.queuedCount ?? 0))
    }

    /// Each start is remembered for every device of its user, also when it could not be sent. It goes to all of
    /// them or to none.
    @Test func startsOnDevicesAreBoundedForEachProducer() {
        var driver = CoreDriver()
        for device in 0..<8 { driver.registerStart("d\(device)", "s\(device)") }
        func start(_ number: Int) -> PublishInput {
            var event = CoreDriver.start("s", key: CoreDriver.activity("n\(number)"))
            event.limits.starts = 20
            return event
        }
        driver.core.maySend = false
        for number in 0..<10 { #expect(driver.publishDurably(start(number)).refusals == []) }
        driver.core.maySend = true
        let failed = driver.wait(milliseconds: 1_000).receipts.map(\.outcome)
        #expect(Self.rows(driver, .start) == 24 && failed == Array(repeating: .failed(reason: "limited"), count: 7))
        #expect(driver.publishDurably(start(10)).refusals == ["producer-limit"])
        driver.send(.forget(origin: 1, key: CoreDriver.activity("n0")))
        #expect(driver.publishDurably(start(10)).refusals == ["producer-limit"], "times of starts outlive their names")
        driver.wait(milliseconds: 3_600_000)
        #expect(driver.publishDurably(start(10)).refusals == [])
    }

    private static func input(_ token: String, _ device: String, tokensMax: Int = .max) -> RegisterInput {
        var input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), destination: CoreDriver.token(token), device: Array(device.utf8))
        input.producer = Array("p1".utf8)
        input.tokensMax = tokensMax
        return input
    }

    private static func driver(strangers: Int) -> CoreDriver {
        var settings = OwnerSettings(apps: ["shop"])
        settings.unknownDeviceDismissalsMax = strangers
        return CoreDriver(settings: settings)
    }

    private static func rows(_ driver: CoreDriver, _ kind: StoredKind) -> Int {
        driver.disk.keys.count { $0.kind == kind.rawValue }
    }

    private static func writes(_ effects: [OwnerEffect]) -> Int {
        effects.writes.count
    }

    @Test func dismissalsThatAreMadeUpAreFew() {
        var driver = Self.driver(strangers: 5)
        driver.publishDurably(CoreDriver.event("1"))
        for number in 0..<20 { driver.unregister("gone", device: "d\(number)", end: .dismissed) }
        driver.commit()
        #expect(driver.starts().count == 5 && Self.rows(driver, .start) == 5)
        driver.restart()
        // Also of other names, and of instances that nobody knows.
        driver.publishDurably(CoreDriver.event("1", CoreDriver.activity("other")))
        var input = Self.input("gone", "more")
        input.key = CoreDriver.activity("other")
        driver.send(.unregister(input, end: .dismissed))
        input.key = CoreDriver.activity()
        input.instance = 7
        driver.send(.unregister(input, end: .dismissed))
        driver.commit()
        #expect(Self.rows(driver, .start) == 5)
        driver.send(.forget(origin: 1, key: CoreDriver.activity()))
        driver.commit()
        driver.publishDurably(CoreDriver.event("2"))
        driver.unregister("gone", device: "d", end: .dismissed)
        #expect(driver.starts() == ["d dismissed"])
    }

    @Test func aDismissalCountsLikeTheTokenBefore() {
        var driver = Self.driver(strangers: 0)
        driver.publishDurably(CoreDriver.event("1"))
        for number in 0..<20 {
            let input = Self.input("t\(number)", "d\(number)", tokensMax: 3)
            #expect((driver.send(.register(input)) + driver.commit()).refusals.isEmpty)
            driver.send(.unregister(input, end: .dismissed))
            driver.commit()
        }
        #expect(driver.starts() == ["d0 dismissed", "d1 dismissed", "d2 dismissed"])
    }

    /// A turn that deletes a hundred thousand rows costs all nodes their leases.
    @Test func muchIsForgottenInPieces() {
        var driver = Self.driver(strangers: 3_000)
        driver.publishDurably(CoreDriver.event("1"))
        for number in 0..<1_500 {
            driver.unregister("gone", device: "d\(number)", end: .dismissed)
            driver.send(.register(Self.input("t\(number)", "e\(number)")))
        }
        driver.commit()
        var turns = [driver.send(.forget(origin: 99, key: CoreDriver.activity()))]
        // The name begins again while the rest goes, and somebody takes a token along.
        driver.publishDurably(CoreDriver.event("2"))
        driver.unregister("gone", device: "d0", end: .dismissed)
        var other = Self.input("t0", "e0")
        other.key = CoreDriver.activity("other")
        driver.send(.register(other))
        driver.commit()
        #expect(!turns[0].replies.contains { if case .unregistered = $0 { true } else { false } })
        for _ in 0..<20 {
            driver.now = driver.now.advanced(byMilliseconds: 20)
            turns.append(driver.send(.tick))
            turns.append(driver.commit())
        }
        #expect(turns.map(Self.writes).max()! <= 1_100)
        #expect(turns.flatMap(\.replies).count { if case .unregistered(true, 1, 0) = $0 { true } else { false } } == 1)
        #expect(driver.starts() == ["d0 dismissed"] && Self.rows(driver, .start) == 1)
        #expect(driver.core.status.tokenCount == 1 && Self.rows(driver, .token) == 1)
        driver.restart()
        #expect(driver.starts() == ["d0 dismissed"] && driver.core.status.tokenCount == 1)
    }

    @Test func manyKeysAtOnceAreForgottenInPieces() {
        var driver = Self.driver(strangers: 10_000)
        for name in 0..<30 {
            driver.publishDurably(CoreDriver.event("1", CoreDriver.activity("n\(name)")))
            for number in 0..<100 {
                var input = Self.input("gone", "d\(number)")
                input.key = CoreDriver.activity("n\(name)")
                driver.send(.unregister(input, end: .dismissed))
            }
        }
        driver.commit()
        #expect(Self.rows(driver, .start) == 3_000)
        for name in 0..<30 {
            driver.core.handle(.forget(origin: 1, key: CoreDriver.activity("n\(name)")), now: driver.now)
        }
        #expect(Self.writes(driver.endTurn()) <= 1_700)
        driver.commit()
        // The next owner deletes the rows that this one had no time for.
        driver.restart()
        for _ in 0..<20 { driver.wait(milliseconds: 20) }
        #expect(Self.rows(driver, .start) == 0 && driver.core.status.keyCount == 0)
    }

    @Test func aFallbackCountsAsAStart() {
        var settings = OwnerSettings(apps: ["shop"])
        settings.startsPerDeviceHourMax = 2
        var driver = CoreDriver(settings: settings)
        let ordinary = Destination(kind: .ordinaryToken, app: 0, address: [1])
        driver.registerDevice(DeviceTokenInput(origin: 1, name: CoreDriver.name("phone"), destination: ordinary))
        func offers(_ names: [String]) -> [[Destination]] {
            names.flatMap { name in
                driver.wait(milliseconds: 2_000)
                let start = CoreDriver.start("s", fallback: true, key: CoreDriver.activity(name))
                return driver.publishDurably(start).offers.map(\.destinations)
            }
        }
        #expect(offers(["a", "b", "c", "d"]) == [[ordinary], [ordinary]])
        driver.wait(milliseconds: 3_600_000)
        let phone = driver.registerStart("phone", "s1")
        #expect(offers(["e", "f", "g", "h"]) == [[phone], [phone]])
    }
}
