import CarillonAPI
import CarillonClient
import CarillonTelemetry
import Foundation
import LiveActivity
import Testing

@testable import CarillonNode

/// The table of metrics against the documentation and against a node.
@Suite struct MetricsTests {
    private static let opening = """
        # Metrics

        Generated from `Sources/Server/Node/Metrics` by `MetricsTests` with `CARILLON_UPDATE_DOCS=1`.

        The numeric fields of `carillon status -o json`, and the Prometheus metrics that `/metrics` and
        `carillon metrics` export for them. Counters reset when the node restarts. Ages are in milliseconds in the
        status, and in seconds, rounded up, in metrics. In the status, a histogram is a list of pairs: a bucket's upper
        bound in microseconds and its count, which is not cumulative. Unauthenticated requests to `/metrics` get no
        labels that name apps, producers or nodes.

        """

    private func line(_ metric: Metric, _ path: [MetricStep]) -> String {
        var labels = path.flatMap { $0.keys ?? [] }.map(\.label)
        labels += (metric.series?.labels ?? []).map { "\($0.name)=\"\($0.value)\"" }
        var kind = "\(metric.kind)"
        if case .counters(let label) = metric.kind { (kind, labels) = ("counters", labels + [label]) }
        if metric.kind == .conditions { (kind, labels) = ("list", ["reason", "about", "severity"]) }
        let braces = labels.isEmpty ? "" : "{" + labels.joined(separator: ",") + "}"
        let series = metric.series.map { "`\($0.name)\(braces)`" } ?? ""
        return "| `\(metric.member)` | \(kind) | \(series) | \(metric.help) |\n"
    }

    private func title(_ path: [MetricStep]) -> String {
        path.map { $0.member + ($0.keys == nil ? "" : "[]") }.joined(separator: ".")
    }

    @Test func theReferenceIsWhatTheTableSays() throws {
        var text = Self.opening
        for group in Metrics.all {
            text += "\n## " + (group.path.isEmpty ? "Top level" : "`\(title(group.path))`")
            text += "\n\n| Field | Type | Metric | Description |\n|---|---|---|---|\n"
            for metric in group.metrics { text += line(metric, group.path) }
        }
        let page = URL(filePath: #filePath).appending(path: "../../../../../Docs/Reference/Metrics.md").standardized
        if ProcessInfo.processInfo.environment["CARILLON_UPDATE_DOCS"] != nil {
            try text.write(to: page, atomically: true, encoding: .utf8)
        }
        #expect(try String(contentsOf: page, encoding: .utf8) == text)
    }

    @Test func noMetricAndNoSeriesIsNamedTwice() {
        let members = Metrics.all.flatMap { group in group.metrics.map { title(group.path) + "." + $0.member } }
        #expect(Set(members).count == members.count)
        let series = Metrics.all.flatMap(\.metrics).compactMap(\.series).map { "\($0.name) \($0.labels)" }
        #expect(Set(series).count == series.count)
    }

    @Test func everyMetricThatIsReadIsInItsSection() {
        let sections: [(group: MetricGroup, key: any MetricKey.Type)] = [
            (Metrics.top.group, NodeMetric.self), (Metrics.cluster.group, ClusterMetric.self),
            (Metrics.lease.group, LeaseMetric.self), (Metrics.shards.group, ShardMetric.self),
            (Metrics.replicas.group, ReplicaMetric.self), (Metrics.pings.group, PingMetric.self),
            (Metrics.process.group, ProcessMetric.self), (Metrics.ingest.group, IngestMetric.self),
            (Metrics.route.group, RouteMetric.self), (Metrics.replicate.group, ReplicateMetric.self),
            (Metrics.admit.group, AdmitMetric.self), (Metrics.dispatch.group, DispatchMetric.self),
            (Metrics.settle.group, SettleMetric.self), (Metrics.startsByType.group, StartMetric.self),
            (Metrics.apps.group, APNsMetric.self), (Metrics.android.group, FCMMetric.self),
            (Metrics.appRefusals.group, RefusalMetric.self), (Metrics.androidRefusals.group, RefusalMetric.self),
            (Metrics.budgets.group, BudgetMetric.self), (Metrics.memory.group, MemoryMetric.self),
        ]
        func names<Key: MetricKey>(_ key: Key.Type) -> Set<String> { Set(key.allCases.map(\.rawValue)) }
        for (group, key) in sections {
            let unwritten: Set<String> = names(key).subtracting(group.metrics.map(\.member))
            #expect(unwritten.isEmpty, "\(title(group.path))")
        }
    }

    /// A section that is written to another place than its path says would make metrics that are always 0.
    @Test(.timeLimit(.minutes(1))) func everySectionStandsWhereItsPathSays() async throws {
        let world = try InProcessNode()
        defer { world.end() }
        _ = try world.start()
        let client = try world.client()
        let bytes = try await client.nodeStatus()
        await client.close()
        let document = try JSONValue(parsing: bytes.span, limits: JSONLimits(bytesMax: 1 << 20))
        // A node that is alone has no planes, and this one has no Android app.
        for group in Metrics.all
        where !["mesh.control", "mesh.data"].contains(title(group.path)) && group.path.first?.member != "android" {
            var objects = [document]
            for step in group.path {
                let found = try objects.map { try #require($0[step.member], "\(title(group.path))") }
                objects = step.keys == nil ? found : found.flatMap { $0.array ?? [] }
            }
            for metric in group.metrics where metric.kind != .age {
                #expect(objects.allSatisfy { $0[metric.member] != nil }, "\(title(group.path)).\(metric.member)")
            }
        }
    }
}
