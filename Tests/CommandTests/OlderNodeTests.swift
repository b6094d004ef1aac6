import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing

@testable import carillon

/// The CLI against nodes of an earlier release.
@Suite struct OlderNodeTests {
    @Test func nodesThatReportNoReplicaCountGetNoWarningAboutIt() {
        let health = ClusterHealth(SampleResponses.status { $1.with("copies", value: .null) })
        #expect(health.isHealthy && health.conditions.isEmpty)
    }
}
