import CarillonConfiguration
import CarillonWeb
import Testing

@testable import CarillonNode

/// Whether a node tells a backend's tests that it can reach real phones.
@Suite struct SimulatorReachTests {
    private func hasRealPhones(secondApp change: (inout AppSettings) -> Void) throws -> Bool {
        var settings = try TestSettings.make([:])
        var app = settings.apps[0]
        change(&app)
        settings.apps.append(app)
        return SimulatorAccess.Reach(settings).hasRealPhones
    }

    @Test func oneAppThatSendsToAppleOrGoogleIsEnough() throws {
        #expect(try !hasRealPhones { $0.name = "other" })
        #expect(try hasRealPhones { $0.environment = .sandbox })
        #expect(try hasRealPhones { $0.environment = .production })
        #expect(try hasRealPhones { $0.fcmToGoogle = true })
    }

    @Test func aSimulatorWithAPublicCertificateCouldBeApple() throws {
        var settings = try TestSettings.make([:])
        settings.environments[.simulator].caFile = ""
        #expect(SimulatorAccess.Reach(settings).hasRealPhones)
    }
}
