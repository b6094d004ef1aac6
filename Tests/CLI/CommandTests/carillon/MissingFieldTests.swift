import CarillonOverview
import Codes
import LiveActivity
import Testing
import Wire

@testable import carillon

/// Fields that a node has not reported.
@Suite struct MissingFieldTests {
    @Test func nodesThatReportNoReplicaCountGetNoWarningAboutIt() {
        let health = ClusterHealth(SampleResponses.status { $1.with("copies", value: .null) })
        #expect(health.isHealthy && health.conditions.isEmpty)
    }
}
