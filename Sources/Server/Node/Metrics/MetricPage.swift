internal import CarillonTelemetry
internal import LiveActivity

/// Collects metric values and renders them as Prometheus text. Without `hasNames`, it drops the labels that name apps,
/// producers and nodes, and merges the series that then look alike.
struct MetricPage {
    private static let nameLabels: Set<String> = ["app", "producer", "member", "about", "type"]

    private let hasNames: Bool
    private var metrics = MetricSet()

    init(hasNames: Bool) {
        self.hasNames = hasNames
    }

    private func shown(_ labels: [MetricLabel]) -> [MetricLabel] {
        hasNames ? labels : labels.filter { !Self.nameLabels.contains($0.name) }
    }

    /// Adds to a counter.
    mutating func count(_ name: String, _ help: String, _ value: Int64, _ labels: [MetricLabel] = []) {
        metrics.update(.counter, name, help: help, labels: shown(labels)) { $0.counter &+= UInt64(clamping: value) }
    }

    /// Adds to a gauge.
    mutating func add(_ name: String, _ help: String, _ value: Int64, _ labels: [MetricLabel] = []) {
        metrics.update(.gauge, name, help: help, labels: shown(labels)) { $0.gauge += value }
    }

    /// Sets a gauge to the maximum of the values given for it.
    mutating func worst(_ name: String, _ help: String, _ value: Int64, _ labels: [MetricLabel] = []) {
        metrics.update(.gauge, name, help: help, labels: shown(labels)) { $0.gauge = max($0.gauge, value) }
    }

    /// Adds buckets to a histogram. Each is a pair of an upper bound in microseconds and a count.
    mutating func record(_ name: String, _ help: String, _ counts: JSONValue?, _ labels: [MetricLabel] = []) {
        metrics.update(.histogram, name, help: help, labels: shown(labels)) { series in
            for pair in counts?.array ?? [] {
                guard let most = pair[0]?.integer, let times = pair[1]?.integer else { continue }
                let (nanoseconds, overflow) = most.multipliedReportingOverflow(by: 1000)
                series.histogram.record(overflow ? .max : nanoseconds, times: UInt64(clamping: times))
            }
        }
    }

    /// All collected metrics in the Prometheus text format.
    var text: String { PrometheusText.render(metrics) }
}

extension MetricLabel {
    /// Creates a label from a string or integer of the status document. Any other value gives an empty label.
    static func name(_ label: String, _ value: JSONValue?) -> MetricLabel {
        MetricLabel(label, value?.string ?? value?.integer?.description ?? "")
    }
}
