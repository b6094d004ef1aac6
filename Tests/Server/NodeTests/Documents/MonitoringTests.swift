import Foundation
import LiveActivity
import Testing

@testable import CarillonNode

/// What Deploy/monitoring says of metrics and runbooks is there.
@Suite struct MonitoringTests {
    private static let root = URL(fileURLWithPath: "\(#filePath)")
        .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent()

    private func text(_ path: String) throws -> String {
        try String(contentsOf: Self.root.appendingPathComponent(path), encoding: .utf8)
    }

    @Test func everyAlertHasARunbook() throws {
        let page = try text("Docs/Reference/Alerts.md")
        let alerts = try text("Deploy/monitoring/alerts.yaml").matches(of: /- alert: (\w+)/).map(\.output.1)
        #expect(alerts.count >= 10)
        for alert in alerts { #expect(page.contains("\n- **\(alert)**: "), "\(alert) has no runbook") }
    }

    @Test func everyMetricThatIsWatchedIsThere() throws {
        let page = NodeMetrics.text(
            [
                "apps": [["app": "a"]], "cluster": ["troubles": [["code": "CRL-T100"]]],
                "limits": [["name": "keys", "holder": ""]],
                "listeners": [["name": "phones", "responses": ["200": 1]]],
                "stages": ["settle": ["starts_by_type": [["app": "a", "type": "Ride"]]]],
            ], withNames: false)
        for path in ["alerts.yaml", "alerts-test.yaml", "dashboard.json"] {
            for match in try text("Deploy/monitoring/" + path).matches(of: /carillon_[a-z_]+/) {
                let name = match.output.hasSuffix("_bucket") ? match.output.dropLast(7) : match.output
                #expect(page.contains("# TYPE \(name) "), "\(path): nobody gives \(name)")
            }
        }
    }
}
