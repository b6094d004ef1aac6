import CarillonAPI
import LiveActivity
import Testing

/// Programs and nodes of other releases rely on the keys of reports. Add to the samples, but rename nothing in them.
@Suite struct ReportFieldTests {
    @Test(arguments: ActivityReportSamples.all + ClusterReportSamples.all + LogReportSamples.all)
    func everyFieldIsReadAndWrittenBack(sample: ReportSample) throws {
        let written = String(decoding: try sample.read().bytes, as: UTF8.self)
        let unread: [String] = try sample.unreadProperties()
        #expect(written == sample.text)
        #expect(unread.isEmpty, "Each property needs a field in `code` and in the sample.")
    }

    @Test func metricsThatAreNeverReadAreWritten() {
        let metrics = MetricValues<UnreadMetric>([("count", .number(7)), ("is_on", .flag(true))])
        var status = StatusReport()
        (status.configuration.metrics, status.mesh.metrics, status.store.metrics) = (metrics, metrics, metrics)
        let reports: [any TypedReport] = [
            status.configuration, status.mesh, status.store, StatusReport.Named(name: "a", metrics: metrics),
            StatusReport.Limit(name: "a", holder: "b", metrics: metrics),
        ]
        for report in reports {
            let written: String = report.json.line
            #expect(written.contains(#""count":7,"is_on":true"#))
        }
    }
}
