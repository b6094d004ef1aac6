import CarillonConfiguration
import Testing

/// Which host gets the tokens of an app's other environment.
@Suite struct OtherEndpointTests {
    private func other(than own: PushEnvironment, custom: [PushEnvironment] = []) -> PushEnvironment? {
        var (settings, app) = (Settings(), AppSettings())
        app.environment = own
        for environment in custom { settings.environments[environment].sendHost = "relay.example" }
        return settings.inOtherEnvironment(app)?.environment
    }

    @Test func onlyAnAppAtAppleUsesApplesOtherHost() {
        #expect(other(than: .production) == .sandbox)
        #expect(other(than: .sandbox) == .production)
        #expect(other(than: .simulator) == nil)
        #expect(other(than: .production, custom: [.production]) == nil)
        #expect(other(than: .sandbox, custom: [.sandbox]) == nil)
        #expect(other(than: .production, custom: [.production, .sandbox]) == .sandbox)
    }
}
