package import LiveActivity

/// The metrics of one section of the status. A node writes all that its table has; a reader gets those that `Key`
/// names, and nil for one that the node does not report.
package struct MetricValues<Key: MetricKey>: TypedReport {
    private var values = ReportMap<MetricValue>()

    package init() {}

    package init(_ values: [(name: String, value: MetricValue)]) { self.values = ReportMap(values) }

    package subscript(_ key: Key) -> Int64? {
        if case .number(let number) = values[key.rawValue] { number } else { nil }
    }

    package func histogram(_ key: Key) -> [[Int64]]? {
        if case .histogram(let buckets) = values[key.rawValue] { buckets } else { nil }
    }

    package func counts(_ key: Key) -> ReportMap<Int64>? {
        if case .counts(let counts) = values[key.rawValue] { counts } else { nil }
    }

    package mutating func code(_ fields: inout ReportCoder) { fields.inline(&values) { Key(rawValue: $0) != nil } }
}

package enum MetricValue: ReportValue {
    case number(Int64)
    case flag(Bool)
    /// Pairs of a bucket's upper bound in microseconds and the count in that bucket alone.
    case histogram([[Int64]])
    case counts(ReportMap<Int64>)

    package init?(reported json: JSONValue) {
        switch json {
        case .integer(let number): self = .number(number)
        case .bool(let flag): self = .flag(flag)
        case .array(let buckets): self = .histogram(buckets.compactMap { [Int64](reported: $0) })
        case .object: self = .counts(ReportMap(json: json))
        case .null, .decimal, .string: return nil
        }
    }

    package func write(to json: inout JSONWriter) {
        switch self {
        case .number(let number): json.integer(number)
        case .flag(let flag): json.bool(flag)
        case .histogram(let buckets): buckets.write(to: &json)
        case .counts(let counts): counts.write(to: &json)
        }
    }
}

extension [Int64?] {
    /// The sum, which is unknown if any part is.
    package var total: Int64? { contains(nil) ? nil : compactMap(\.self).reduce(0, &+) }
}
