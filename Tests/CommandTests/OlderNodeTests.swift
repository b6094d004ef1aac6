import CarillonClient
import CarillonOverview
import CarillonTerminal
import Codes
import LiveActivity
import Testing
import Wire

@testable import carillon

/// The CLI against nodes of an earlier release.
@Suite struct OlderNodeTests {
    @Test func nodesThatReportNoReplicaCountGetNoWarningAboutIt() {
        let health = ClusterHealth(SampleResponses.status { $1.with("copies", value: .null) })
        #expect(health.isHealthy && health.conditions.isEmpty)
    }

    @Test(arguments: [
        (Code.malformed, "", "publish has no payload frame", Code.unsupportedVersion),
        (.badField, "timeline", "`timeline`: unknown field", .unsupportedVersion),
        (.badField, "timeline", "An end cannot have a timeline", .badField),
    ])
    func aTimelineOverHTTPNamesTheOldRelease(code: Code, field: String, detail: String, expected: Code) throws {
        let target = try #require(Target(app: "a", kind: .activity, name: "m"))
        var event = Publish(target: target, id: try #require(EventID("1")), payload: [])
        event.timeline = []
        let nack = Nack(code, sequence: 1, detail: detail, field: field)
        #expect(RemoteCluster.explain(nack, of: .publish(event)).fault.code == expected)
    }
}
