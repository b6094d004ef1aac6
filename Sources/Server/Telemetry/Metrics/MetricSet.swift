/// The metrics of one scrape, in the order in which they were first given a value.
///
/// Invariants:
/// - Every family has one kind, and a name and labels that pass `MetricName.problems`.
/// - A family has at most `seriesMax` distinct series, plus an overflow series for each set of label names.
package struct MetricSet {
    /// The maximum number of label combinations in one family. Further ones are counted in a series whose label values
    /// are `other`.
    static let seriesMax: Int = 256

    /// The value of a metric for one combination of labels. Only the property that matches the metric's kind is
    /// rendered.
    package struct Series {
        let labels: [MetricLabel]
        package var counter: UInt64 = 0
        package var gauge: Int64 = 0
        package var histogram = LatencyHistogram()
    }

    struct Family {
        let name: String
        let help: String
        let kind: MetricKind
        var series: [Series] = []
        var indices: [[MetricLabel]: Int] = [:]

        mutating func index(of labels: [MetricLabel]) -> Int {
            if let known = indices[labels] { return known }
            let bounded = series.count < MetricSet.seriesMax ? labels : labels.map { MetricLabel($0.name, "other") }
            if let other = indices[bounded] { return other }
            indices[bounded] = series.count
            series.append(Series(labels: bounded))
            return series.count - 1
        }
    }

    private(set) var families: [Family] = []
    private var indices: [String: Int] = [:]

    package init() {}

    /// Applies `change` to the series with this name and labels, which is created at zero if it is new. Traps if the
    /// name breaks the naming rules, or was used before with another `kind`.
    package mutating func update(
        _ kind: MetricKind, _ name: String, help: String, labels: [MetricLabel], _ change: (inout Series) -> Void
    ) {
        let problems = MetricName.problems(name: name, kind: kind, labels: labels.map(\.name))
        precondition(problems.isEmpty, problems.joined(separator: "; "))
        let family = indices[name] ?? families.count
        if family == families.count {
            indices[name] = family
            families.append(Family(name: name, help: help, kind: kind))
        }
        precondition(families[family].kind == kind, "\(name) was declared as another kind")
        let series = families[family].index(of: labels)
        change(&families[family].series[series])
    }
}
