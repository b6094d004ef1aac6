internal import CarillonAPI
internal import Codes

/// A group of metrics, each with a closure that reads its value from a `Source`.
struct MetricSection<Source>: Sendable {
    let group: MetricGroup
    private let rows: [MetricRow<Source>]

    init(_ path: [MetricStep], _ rows: [MetricRow<Source>]) {
        group = MetricGroup(path: path, metrics: rows.map(\.metric))
        self.rows = rows
    }

    /// The current values, for the field of `StatusReport` at the section's path.
    @inline(never) @_semantics("optimize.sil.specialize.generic.never")
    func values<Key: MetricKey>(_ source: Source) -> MetricValues<Key> {
        var values: [(name: String, value: MetricValue)] = []
        values.reserveCapacity(rows.count)
        for row in rows {
            if let value = row.read(source) { values.append((row.metric.member, value)) }
        }
        return MetricValues(values)
    }
}

/// A metric, with a closure that reads its value from a `Source`.
struct MetricRow<Source>: Sendable {
    let metric: Metric
    let read: @Sendable (Source) -> MetricValue?

    private init(
        _ member: String, _ kind: Metric.Kind, _ help: String, _ metric: Series?,
        read: @escaping @Sendable (Source) -> MetricValue?
    ) {
        self.metric = Metric(member: member, kind: kind, help: help, series: metric)
        self.read = read
    }

    @inline(never)
    static func counter<Number: BinaryInteger & SendableMetatype>(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Number
    ) -> Self {
        Self(member, .counter, help, metric) { .number(Int64(clamping: read($0))) }
    }

    @inline(never)
    static func gauge<Number: BinaryInteger & SendableMetatype>(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Number
    ) -> Self {
        Self(member, .gauge, help, metric) { .number(Int64(clamping: read($0))) }
    }

    /// A duration in milliseconds. The field is left out when `read` returns nil.
    static func age(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Int64?
    ) -> Self {
        Self(member, .age, help, metric) { read($0).map(MetricValue.number) }
    }

    static func flag(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Bool
    ) -> Self {
        Self(member, .flag, help, metric) { .flag(read($0)) }
    }

    /// A histogram. The bounds that `read` returns are divided by `perMicrosecond` to get microseconds.
    static func histogram(
        _ member: String, _ help: String, metric: Series? = nil, perMicrosecond: Int64 = 1000,
        read: @escaping @Sendable (Source) -> [(upTo: Int64, times: UInt64)]
    ) -> Self {
        Self(member, .histogram, help, metric) { source in
            .histogram(
                read(source).map { [($0.upTo + (perMicrosecond - 1)) / perMicrosecond, Int64(clamping: $0.times)] })
        }
    }

    static func counters<Number: BinaryInteger & SendableMetatype>(
        _ member: String, by label: String, _ help: String, metric: Series? = nil,
        read: @escaping @Sendable (Source) -> [(String, Number)]
    ) -> Self {
        Self(member, .counters(label: label), help, metric) { source in
            .counts(ReportMap(read(source).map { ($0.0, Int64(clamping: $0.1)) }))
        }
    }

    /// Describes `StatusReport.Cluster.conditions`, which is a field of its own and gets no value from here.
    static func conditions(_ member: String, _ help: String, metric: Series) -> Self {
        Self(member, .conditions, help, metric) { _ in nil }
    }
}
