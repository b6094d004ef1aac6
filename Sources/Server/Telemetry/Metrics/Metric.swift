/// The Prometheus type of a metric.
package enum MetricKind: String, Sendable {
    /// Only grows, until the process ends.
    case counter
    /// A level that goes up and down.
    case gauge
    /// A distribution.
    case histogram
}

/// A Prometheus label. Its values must come from a small set, because each one creates a series.
package struct MetricLabel: Sendable, Hashable {
    /// The label's name: lower-case words joined by `_`.
    package let name: String
    /// The label's value, which may be any text.
    package let value: String

    /// Makes a label.
    package init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }

    /// The label `stage`, with the name of a pipeline stage as its value.
    package static func stage(_ stage: Stage) -> MetricLabel { MetricLabel("stage", stage.rawValue) }
}

/// Checks metric names against the naming practices of prometheus.io. Pure.
enum MetricName {
    /// Label names that no metric may use, because their values are secret or would create unboundedly many series.
    private static let forbiddenLabels: Set<String> = ["token", "activity", "channel", "channel_id", "key", "event"]

    /// A message for each naming rule that a metric's name or labels break; empty if they break none.
    static func problems(name: String, kind: MetricKind, labels: [String]) -> [String] {
        var problems: [String] = []
        if !isIdentifier(name) { problems.append("\(name): not lower-case words joined by _") }
        if !name.hasPrefix("carillon_") && !name.hasPrefix("process_") {
            problems.append("\(name): begins with neither carillon_ nor process_")
        }
        if (kind == .counter) != name.hasSuffix("_total") {
            problems.append("\(name): counters, and only they, end in _total")
        }
        if kind == .histogram && !name.hasSuffix("_seconds") && !name.hasSuffix("_bytes") {
            problems.append("\(name): a histogram ends in its base unit, _seconds or _bytes")
        }
        for unit in ["_ms", "_milliseconds", "_microseconds", "_nanoseconds", "_kilobytes", "_minutes"]
        where name.hasSuffix(unit) || name.hasSuffix(unit + "_total") {
            problems.append("\(name): \(unit) is no base unit")
        }
        for label in labels {
            if !isIdentifier(label) { problems.append("\(name): label \(label) is not lower-case words joined by _") }
            if forbiddenLabels.contains(label) { problems.append("\(name): label \(label) has no bound") }
        }
        return problems
    }

    private static func isIdentifier(_ name: String) -> Bool {
        guard let first = name.utf8.first, (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(first) else { return false }
        return name.utf8.allSatisfy {
            (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0)
                || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) || $0 == UInt8(ascii: "_")
        }
    }
}
