import CarillonActivityTypes
import CarillonCards
import CarillonCoreFixtures
import CarillonDelivery
import CarillonKeys
import CarillonTransfer
import Testing
import Wire

@testable import CarillonOwner

/// `why` follows a user to tokens that were registered without the user.
@Suite struct PhoneSearchTests {
    private static let startToken = String(repeating: "cd", count: 32)

    /// Gives a user a device and an activity whose update token names only `tokenDevice`.
    private func addRide(
        _ driver: inout CoreDriver, user: String, starts: Bool = true, tokenDevice: String = "phone",
        startToken: String = Self.startToken
    ) {
        let key = CoreDriver.activity("ride-\(user)")
        driver.registerDevice(
            DeviceTokenInput(
                origin: 1, name: DeviceName(app: 0, user: Array(user.utf8), device: Array("phone".utf8)),
                destination: CoreDriver.startToken(startToken), attributesType: CoreDriver.type))
        if starts {
            var start = CoreDriver.start("s", key: key)
            start.audience = StartAudience(user: Array(user.utf8), attributesType: CoreDriver.type)
            for (item, all) in driver.publishDurably(start).offers { driver.report(item, all[0], .accepted) }
        }
        let token = RegisterInput(
            origin: 2, key: key, destination: CoreDriver.token(user), user: [], device: Array(tokenDevice.utf8))
        _ = driver.send(.register(token)) + driver.commit()
    }

    private func updateTokens(_ text: String, _ driver: inout CoreDriver) -> [ActivityToken] {
        driver.core.lookup.phones(text, now: driver.now).rows.compactMap(\.token).filter {
            $0.destination.kind == .token
        }
    }

    @Test(arguments: [(true, "phone"), (false, "phone"), (true, "")], ["ann", String(repeating: "a1", count: 16)])
    func userAndStartTokenLeadToQuarantinedToken(ride: (starts: Bool, device: String), user: String) throws {
        var driver = CoreDriver()
        addRide(&driver, user: user, starts: ride.starts, tokenDevice: ride.device)
        driver.wait(milliseconds: 2_000)
        var update = CoreDriver.event("u")
        update.key = CoreDriver.activity("ride-\(user)")
        let (item, destinations) = try #require(driver.publishDurably(update).offers.first)
        driver.report(item, destinations[0], .gone(status: 400, reason: "BadDeviceToken", sinceMilliseconds: nil))
        for text in [user, Self.startToken] {
            #expect(updateTokens(text, &driver).map(\.fault) == [.wrongEnvironment])
        }
    }

    @Test func sharedDeviceNameDoesNotLeadToAnotherUsersToken() {
        var driver = CoreDriver()
        addRide(&driver, user: "ann")
        addRide(&driver, user: "bob", startToken: "other")
        #expect(updateTokens("ann", &driver).map(\.destination) == [CoreDriver.token("ann")])
    }

    @Test func aSearchReadsOnlyTheActivitiesThatMayNameItsUser() {
        var driver = CoreDriver()
        let users = (0..<200).map { "user-\($0)" }
        for user in users { addRide(&driver, user: user, startToken: "start-\(user)") }
        var counts: [Int] = []
        for user in users {
            let found = driver.core.cards.queries.activities(naming: [Array(user.utf8)], amongLast: 200).found
            #expect(found.contains { $0.key.name == "ride-\(user)" })
            counts.append(found.count)
        }
        #expect(counts.reduce(0, +) < 2 * users.count)
        #expect(updateTokens("user-17", &driver).map(\.destination) == [CoreDriver.token("user-17")])
        #expect(updateTokens("phone", &driver).count > 64 && updateTokens("nobody", &driver).isEmpty)
    }
}
