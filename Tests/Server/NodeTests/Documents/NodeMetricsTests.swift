import LiveActivity
import Testing

@testable import CarillonNode

@Suite struct NodeMetricsTests {
    @Test func theStatusBecomesPrometheusText() throws {
        let document: JSONValue = [
            "age_of_newest_unsent_ms": 12,
            "cluster": ["troubles": [["code": "CRL-T140", "about": "n2", "text": "the disk of n2 takes no writes"]]],
            "stages": [
                "ingest": ["refused": 3, "producers": 2], "replicate": ["accepted": 40, "held_back": 1],
                "admit": ["conflated": 5, "deferred_by_key": 7],
            ],
            "mesh": ["pings": ["unanswered": 1, "counts": [[400, 5], [30_000, 2], [.integer(.max), 1]]]],
            "apps": [
                [
                    "app": "cricket", "accepted": 30, "connections": 2,
                    "refused": [["status": 429, "reason": "TooManyRequests", "count": 4]],
                ]
            ],
        ]
        let text = NodeMetrics.text(document, withNames: true)
        for line in [
            "carillon_events_ingested_total{result=\"accepted\"} 40", "carillon_events_conflated_total 5",
            "carillon_stage_queue_depth{stage=\"replicate\"} 1",
            "carillon_trouble{reason=\"disk-failing\",about=\"n2\",severity=\"unhealthy\"} 1",
            "carillon_budget_deferred_total{scope=\"key\"} 7",
            "carillon_cluster_pings_unanswered_total 1", "carillon_cluster_ping_seconds_bucket{le=\"0.0005\"} 5",
            "carillon_cluster_ping_seconds_bucket{le=\"0.025\"} 5",
            "carillon_cluster_ping_seconds_bucket{le=\"0.05\"} 7",
            "carillon_cluster_ping_seconds_count 8", "# TYPE carillon_cluster_ping_seconds histogram",
            "carillon_apns_connections{app=\"cricket\"} 2", "# TYPE carillon_events_conflated_total counter",
        ] {
            #expect(text.contains(line), "\(line) is missing in:\n\(text)")
        }
        #expect(text.contains("TooManyRequests"))
    }

    @Test func whoHasNoKeyLearnsNoName() {
        let apps: JSONValue = [
            ["app": "cricket", "connections": 2, "failing_ms": 5000, "accepted": 3],
            ["app": "football", "connections": 1, "failing_ms": 1000, "accepted": 4],
        ]
        let conditions: JSONValue = [
            ["code": "CRL-T140", "about": "n2", "text": "n2"], ["code": "CRL-T140", "about": "n3", "text": "n3"],
        ]
        let text = NodeMetrics.text(
            ["apps": apps, "cluster": ["troubles": conditions], "producers": [["name": "scores", "connections": 1]]],
            withNames: false)
        for name in ["cricket", "football", "n2", "n3", "scores"] { #expect(!text.contains(name)) }
        for line in [
            "carillon_apns_connections 3", "carillon_apns_failing_seconds 5",
            "carillon_apns_requests_total{status=\"200\",reason=\"\"} 7",
            "carillon_trouble{reason=\"disk-failing\",severity=\"unhealthy\"} 2",
        ] { #expect(text.contains(line), "\(line) is missing in:\n\(text)") }
    }

    @Test func anEmptyDocumentIsAllZero() {
        #expect(NodeMetrics.text(.object([]), withNames: true).contains("carillon_keys 0"))
    }
}
