import Testing

@testable import CarillonTelemetry

@Suite struct MetricSetTests {
    @Test func pageFollowsTheTextFormat() {
        var metrics = MetricSet()
        metrics.update(
            .counter, "carillon_events_ingested_total", help: "Events \\ by\nresult.",
            labels: [MetricLabel("result", "a\"b\\c\n")]
        ) { $0.counter = 3 }
        metrics.update(.gauge, "carillon_stage_queue_depth", help: "Depth.", labels: [.stage(.admit)]) { $0.gauge = -2 }
        metrics.update(.histogram, "carillon_stage_duration_seconds", help: "Time.", labels: [.stage(.settle)]) {
            $0.histogram.record(1_500_000)
            $0.histogram.record(20_000_000_000)
        }
        let page = PrometheusText.render(metrics)
        let lines = page.split(separator: "\n").map(String.init)
        #expect(lines.contains(#"# HELP carillon_events_ingested_total Events \\ by\nresult."#))
        #expect(lines.contains("# TYPE carillon_stage_duration_seconds histogram"))
        #expect(lines.contains(#"carillon_events_ingested_total{result="a\"b\\c\n"} 3"#))
        #expect(lines.contains(#"carillon_stage_queue_depth{stage="admit"} -2"#))
        #expect(lines.contains(#"carillon_stage_duration_seconds_bucket{stage="settle",le="0.001"} 0"#))
        #expect(lines.contains(#"carillon_stage_duration_seconds_bucket{stage="settle",le="0.0025"} 1"#))
        #expect(lines.contains(#"carillon_stage_duration_seconds_bucket{stage="settle",le="10"} 1"#))
        #expect(lines.contains(#"carillon_stage_duration_seconds_bucket{stage="settle",le="+Inf"} 2"#))
        #expect(lines.contains(#"carillon_stage_duration_seconds_sum{stage="settle"} 20.0015"#))
        #expect(lines.contains(#"carillon_stage_duration_seconds_count{stage="settle"} 2"#))
        #expect(page.hasSuffix("\n"))
    }

    private func page(counting reasons: [String]) -> String {
        var metrics = MetricSet()
        for reason in reasons {
            let labels = [MetricLabel("reason", reason)]
            metrics.update(.counter, "carillon_x_total", help: "X.", labels: labels) { $0.counter += 1 }
        }
        return PrometheusText.render(metrics)
    }

    @Test func equalLabelsShareASeries() {
        let text = page(counting: ["b", "a", "b"])
        #expect(text.hasSuffix("counter\ncarillon_x_total{reason=\"b\"} 2\ncarillon_x_total{reason=\"a\"} 1\n"))
    }

    @Test func labelCombinationsAreBounded() {
        let text = page(counting: (0..<1000).map { "r\($0)" } + ["r0"])
        #expect(text.contains("carillon_x_total{reason=\"other\"} \(1000 - MetricSet.seriesMax)\n"))
        #expect(text.contains("carillon_x_total{reason=\"r0\"} 2\n"))
    }

    @Test(arguments: [
        ("carillon_events", MetricKind.counter, []), ("carillon_depth_total", .gauge, []),
        ("events_total", .counter, []), ("carillon_Wait_seconds", .histogram, []),
        ("carillon_wait", .histogram, []), ("carillon_wait_ms", .gauge, []),
        ("carillon_x_total", .counter, ["token"]), ("carillon_x_total", .counter, ["Bad-Label"]),
    ])
    func badNamesAreFound(name: String, kind: MetricKind, labels: [String]) {
        #expect(!MetricName.problems(name: name, kind: kind, labels: labels).isEmpty)
    }

    @Test func usageOfThisProcessIsPlausible() {
        let usage = ProcessUsage.current()
        #expect(usage.residentBytes > 1_000_000)
        #expect(usage.residentBytesMax > 1_000_000)
        #expect(usage.cpuMicroseconds > 0)
    }
}
