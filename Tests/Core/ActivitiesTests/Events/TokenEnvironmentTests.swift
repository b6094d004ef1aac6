import CarillonCoreFixtures
import CarillonCoreTypes
import CarillonDelivery
import CarillonKeys
import CarillonRows
import CarillonTransfer
import Testing

@testable import CarillonActivityTypes
@testable import CarillonEvents
@testable import CarillonOwner

/// Tokens that are registered with an environment, for an app in production.
@Suite struct TokenEnvironmentTests {
    private func makeDriver() -> CoreDriver {
        var settings = OwnerSettings(apps: ["shop"])
        settings.appEnvironments[0] = AppEnvironments(other: .sandbox)
        var driver = CoreDriver(settings: settings)
        driver.publishDurably(CoreDriver.event("a"))
        return driver
    }

    private func register(_ environment: Destination.Environment?, _ driver: inout CoreDriver) -> [OwnerEffect] {
        let token: Destination = CoreDriver.token("t").with(environment)
        let input = RegisterInput(origin: driver.origin(), key: CoreDriver.activity(), destination: token)
        return driver.send(.register(input)) + driver.commit() + driver.wait(milliseconds: 1_000)
    }

    @Test(arguments: [false, true]) func theStateIsResentAfterAnOutage(restarts: Bool) throws {
        var driver: CoreDriver = makeDriver()
        var effects: [OwnerEffect] = register(.sandbox, &driver)
        for _ in 0..<3 {
            let (item, tokens) = try #require(effects.offers.first)
            #expect(tokens.map(\.environment) == [.sandbox])
            driver.report(item, tokens[0], .environmentUnavailable)
            driver.commit()
            if restarts { driver.restart() }
            #expect(driver.wait(milliseconds: 9_000).offers.isEmpty)
            #expect(driver.core.status.tokenCounts(app: 0).refused == 0)
            #expect(driver.core.inspector.lateStates(longerThan: 0, now: driver.now).isEmpty)
            effects = driver.wait(milliseconds: 1_000) + driver.wait(milliseconds: 1_000)
        }
    }

    @Test func aRejectionSaysWhichEnvironmentWasTried() throws {
        var driver = makeDriver()
        let effects = register(.sandbox, &driver)
        let (item, tokens) = try #require(effects.offers.first)
        let out = driver.report(item, tokens[0], .gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
        let notice = Notice.tokenQuarantined(
            app: 0, fault: .wrongEnvironment, reason: "BadDeviceToken", isInOtherEnvironment: true)
        #expect(out.notices == [notice])
    }

    @Test func aLateRefusalDoesNotUndoACorrection() throws {
        var driver: CoreDriver = makeDriver()
        let first: [OwnerEffect] = register(nil, &driver)
        let (item, tokens) = try #require(first.offers.first)
        #expect(register(.sandbox, &driver).offers.count == 1)
        driver.report(item, tokens[0], .gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
        #expect(register(nil, &driver).offers.isEmpty)
        #expect(driver.core.events.tokens.active[tokens[0]]?.row.environment == .sandbox)
    }
}
