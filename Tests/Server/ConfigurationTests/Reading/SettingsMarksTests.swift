import Testing

@testable import CarillonConfiguration

/// What nodes compare of their settings.
@Suite struct SettingsMarksTests {
    @Test func theFingerprintFitsAFloatAndIgnoresTheOrder() {
        let marks = [("app.chess", "a"), ("app.cricket", "b")]
        let fingerprint = Settings.fingerprint(of: marks)
        #expect(fingerprint > 0 && fingerprint < 1 << 53)
        #expect(Settings.fingerprint(of: marks.reversed()) == fingerprint)
        #expect(Settings.fingerprint(of: [("app.chess", "b"), ("app.cricket", "a")]) != fingerprint)
    }

    @Test func sharedValuesBearTheNamesOfTheirSettings() throws {
        let old = try load(base).settings
        var new = old
        (new.cluster.replicas, new.storage.activityKeepMilliseconds) = (1, 60_000)
        (new.coordinator.electionMilliseconds, new.coordinator.heartbeatMilliseconds) = (900, 200)
        (new.coordinator.leaseMilliseconds, new.coordinator.leaseHeartbeatMilliseconds) = (3_000, 500)
        new.coordinator.rebalanceAfterMilliseconds = 1_000
        (new.limits.deviceTokens, new.limits.tokensPerActivity) = (7, 8)
        let differing = zip(old.sharedValues, new.sharedValues).filter { $0.0.value != $0.1.value }.map(\.0.key)
        #expect(Set(differing) == Set(SettingsChange(from: old, to: new, node: "n1").waiting))
    }
}
