/// Writes metrics in the Prometheus text format 0.0.4. Pure.
package enum PrometheusText {
    /// Upper bounds of histogram buckets for durations, in nanoseconds: those suggested for messaging by
    /// OpenTelemetry's semantic conventions, and three finer ones below.
    static let durationBounds: [Int64] = [
        500_000, 1_000_000, 2_500_000, 5_000_000, 10_000_000, 25_000_000, 50_000_000, 75_000_000, 100_000_000,
        250_000_000, 500_000_000, 750_000_000, 1_000_000_000, 2_500_000_000, 5_000_000_000, 7_500_000_000,
        10_000_000_000,
    ]
    /// Upper bounds of histogram buckets for sizes, in bytes.
    static let sizeBounds: [Int64] = [256, 512, 1024, 2048, 4096, 5120, 8192, 16384, 65536, 1_048_576]

    /// Returns all metrics as Prometheus text, in the order in which they were added to the set.
    package static func render(_ metrics: MetricSet) -> String {
        var page = ""
        for family in metrics.families {
            page += "# HELP \(family.name) \(escapedHelp(family.help))\n# TYPE \(family.name) \(family.kind.rawValue)\n"
            for series in family.series { append(series, family, to: &page) }
        }
        return page
    }

    private static func append(_ series: MetricSet.Series, _ family: MetricSet.Family, to page: inout String) {
        let labels = series.labels
        switch family.kind {
        case .counter: page += "\(family.name)\(braces(labels)) \(series.counter)\n"
        case .gauge: page += "\(family.name)\(braces(labels)) \(series.gauge)\n"
        case .histogram: append(series.histogram, family.name, labels, to: &page)
        }
    }

    private static func append(
        _ histogram: LatencyHistogram, _ name: String, _ labels: [MetricLabel], to page: inout String
    ) {
        let seconds = name.hasSuffix("_seconds")
        for bound in seconds ? durationBounds : sizeBounds {
            let border = seconds ? decimal(nanoseconds: UInt64(bound)) : String(bound)
            let all = labels + [MetricLabel("le", border)]
            page += "\(name)_bucket\(braces(all)) \(histogram.count(upTo: bound))\n"
        }
        page += "\(name)_bucket\(braces(labels + [MetricLabel("le", "+Inf")])) \(histogram.count)\n"
        let sum = seconds ? decimal(nanoseconds: histogram.sum) : String(histogram.sum)
        page += "\(name)_sum\(braces(labels)) \(sum)\n\(name)_count\(braces(labels)) \(histogram.count)\n"
    }

    private static func braces(_ labels: [MetricLabel]) -> String {
        guard !labels.isEmpty else { return "" }
        return "{" + labels.map { "\($0.name)=\"\(escapedValue($0.value))\"" }.joined(separator: ",") + "}"
    }

    /// Formats nanoseconds as decimal seconds, without an exponent or trailing zeros, such as `0.0025`.
    static func decimal(nanoseconds: UInt64) -> String {
        let (whole, rest) = nanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
        guard rest > 0 else { return String(whole) }
        var digits = String(rest)
        digits = String(repeating: "0", count: 9 - digits.count) + digits
        while digits.last == "0" { digits.removeLast() }
        return "\(whole).\(digits)"
    }

    private static func escapedHelp(_ text: String) -> String {
        text.reduce(into: "") { $0 += $1 == "\\" ? "\\\\" : $1 == "\n" ? "\\n" : String($1) }
    }

    private static func escapedValue(_ text: String) -> String {
        text.reduce(into: "") { $0 += $1 == "\\" ? "\\\\" : $1 == "\n" ? "\\n" : $1 == "\"" ? "\\\"" : String($1) }
    }
}
