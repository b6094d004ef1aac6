import CarillonAPI
import LiveActivity
import Testing
import Wire

/// One list of fields writes and reads a report, whichever release wrote it.
@Suite struct TypedReportTests {
    private struct Sample: TypedReport {
        var name: String = "default"
        var count: Int64?
        var leader: String?
        var isRare: Bool = false
        var byReason = ReportMap<Int64>()
        var zones: [StatusReport.ZoneShards] = []

        mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name)
            fields.field("count", &count)
            fields.nullable("leader", &leader)
            fields.field("rare", &isRare, omitting: false)
            fields.field("by", &byReason)
            fields.field("zones", &zones)
        }
    }

    @Test func fieldsAreWrittenInTheOrderOfTheList() {
        let json: JSONValue = [
            "name": "a", "count": 0, "leader": "n1", "rare": true, "by": ["z": 1, "a": 2],
            "zones": [["zone": "b", "shards": 3]],
        ]
        #expect(Sample(json: .object((json.object ?? []).reversed())).json == json)
    }

    @Test(
        arguments: [[:], 7, ["name": 1, "count": "2", "by": ["a": "b"], "zones": [3], "later": true]] as [JSONValue])
    func missingAndMistypedFieldsKeepTheirDefaults(json: JSONValue) {
        #expect(Sample(json: json).json.line == #"{"name":"default","leader":null,"by":{},"zones":[]}"#)
    }

    @Test func aMissingMetricIsNotZero() {
        let read = StatusReport(json: ["uptime_ms": 5, "shards": ["owned": 0, "total": 9]])
        let status = StatusReport(json: read.json)
        #expect(status.shards[.owned] == 0)
        #expect([status.shards[.owned], status.shards[.total]].total == 9)
        #expect([status.shards[.active], status.shards[.total]].total == nil)
    }

    @Test func aPlacementReportIsReadAsItWasWritten() {
        var (report, node): (PlacementReport, PlacementReport.Node) = (PlacementReport(), .init(name: "n1"))
        (node.isDrained, node.weight, node.replicas) = (true, 200, 5)
        (report.isPaused, report.shardsRemaining, report.nodes) = (true, 5, [node, .init(name: "n2")])
        #expect(PlacementReport(json: report.json) == report)
    }
}
