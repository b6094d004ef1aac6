import Testing

extension EndToEnd {
    /// Neighboring versions side by side. Unlike the other faults this one is short enough for every run.
    @Suite struct UpgradeTests {
        @Test(.timeLimit(.minutes(3))) func aRollingUpgradeUnderLoadKeepsEveryPromise() async throws {
            try await FaultTests().whateverHappensNothingAcknowledgedIsLost(scenario: .upgrade)
        }
    }
}
