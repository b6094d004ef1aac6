internal import CarillonAPI
internal import CarillonTelemetry
internal import Codes
package import LiveActivity

/// Renders a status document as metrics, by the table in `Metrics`. It reads the document rather than the node, because
/// the web thread and `carillon metrics` have only that.
///
/// Unauthenticated callers must not learn the names of apps, producers and nodes. For them those labels are dropped,
/// and series that differ only in them are merged.
package enum NodeMetrics {
    /// An object of the status document, nil if it is missing, with the Prometheus labels that its metrics get.
    private typealias Place = (object: JSONValue?, labels: [MetricLabel])

    /// Renders all metrics in the Prometheus text format.
    package static func text(_ document: JSONValue, withNames hasNames: Bool) -> String {
        var page = MetricPage(hasNames: hasNames)
        for group in Metrics.all {
            for place in places(group.path, in: document) {
                for metric in group.metrics { add(metric, at: place, to: &page) }
            }
        }
        return page.text
    }

    private static func places(_ path: [MetricStep], in document: JSONValue) -> [Place] {
        var places: [Place] = [(document, [])]
        for step in path { places = places.flatMap { follow(step, from: $0) } }
        return places
    }

    private static func follow(_ step: MetricStep, from place: Place) -> [Place] {
        let found = place.object?[step.member]
        guard let keys = step.keys else { return [(found, place.labels)] }
        return (found?.array ?? []).map { element in
            (element, place.labels + keys.map { MetricLabel.name($0.label, element[$0.member]) })
        }
    }

    private static func add(_ metric: Metric, at place: Place, to page: inout MetricPage) {
        guard let series = metric.series else { return }
        let name = series.name
        let help = series.help ?? metric.help
        let labels = place.labels + series.labels
        let value = place.object?[metric.member]
        let number = value?.integer ?? 0
        switch metric.kind {
        case .counter: page.count(name, help, number, labels)
        case .gauge: page.add(name, help, number, labels)
        case .age: page.worst(name, help, number / 1000 + (number % 1000 > 0 ? 1 : 0), labels)
        case .flag: page.add(name, help, value?.bool == true ? 1 : 0, labels)
        case .histogram: page.record(name, help, value, labels)
        case .counters(let label):
            for member in value?.object ?? [] {
                page.count(name, help, member.value.integer ?? 0, labels + [MetricLabel(label, member.name)])
            }
        case .conditions:
            for condition in value.flatMap([StatusReport.Condition].init(reported:)) ?? [] {
                guard let code = Code.named(condition.codeID) else { continue }
                let severity = MetricLabel("severity", code.isUnhealthy ? "unhealthy" : "warning")
                page.add(
                    name, help, 1, [MetricLabel("reason", code.slug), MetricLabel("about", condition.about), severity])
            }
        }
    }
}
