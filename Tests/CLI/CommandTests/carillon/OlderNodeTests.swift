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

    @Test func putAndAnAlertIDOverHTTPNameTheMissingFeature() throws {
        let target = try #require(Target(app: "a", kind: .activity, name: "m"))
        func explanation(_ event: Publish, _ code: Code, _ field: String = "") -> String {
            let nack = Nack(code, sequence: 1, detail: "`\(field)`: unknown field", field: field)
            return RemoteCluster.explain(nack, of: .publish(event)).fault.description
        }
        let put = try PutRequest(activity: target, state: Array("{}".utf8)).event()
        #expect(explanation(put, .unknownCommand).contains("does not support `put`"))
        var planned = Publish(target: target, id: try #require(EventID("1")), payload: [])
        planned.timeline = [TimelineEntry(atMilliseconds: 1, payload: [])]
        planned.timeline?[0].alertID = "soon"
        #expect(explanation(planned, .badField, "timeline[0].alert_id").contains("does not support `alert_id`"))
    }
}
