internal import Codes
internal import LiveActivity

/// A group of metrics, each with a closure that reads its value from a `Source`. It writes them into the status
/// document.
struct MetricSection<Source>: Sendable {
    let group: MetricGroup
    private let rows: [MetricRow<Source>]

    init(_ path: [MetricStep], _ rows: [MetricRow<Source>]) {
        group = MetricGroup(path: path, metrics: rows.map(\.metric))
        self.rows = rows
    }

    /// Writes the metrics into the JSON object that is currently open.
    func writeMembers(_ source: Source, _ json: inout JSONWriter) {
        for row in rows { row.write(source, &json) }
    }

    /// Writes the section as an object. `rest` adds the fields that are not metrics, and nested sections.
    @inline(never)
    func write(_ source: Source, _ json: inout JSONWriter, rest: (inout JSONWriter) -> Void = { _ in }) {
        json.object(group.path.last?.member ?? "") { json in
            writeMembers(source, &json)
            rest(&json)
        }
    }

    /// Writes the section as a list. `rest` writes the fields that identify each element.
    @inline(never)
    func write(each sources: [Source], _ json: inout JSONWriter, rest: (Source, inout JSONWriter) -> Void) {
        json.name(group.path.last?.member ?? "")
        json.beginArray()
        for source in sources {
            json.beginObject()
            rest(source, &json)
            writeMembers(source, &json)
            json.endObject()
        }
        json.endArray()
    }
}

/// A metric, with a closure that reads its value from a `Source` and writes it as JSON.
struct MetricRow<Source>: Sendable {
    let metric: Metric
    let write: @Sendable (Source, inout JSONWriter) -> Void

    private init(
        _ member: String, _ kind: Metric.Kind, _ help: String, _ metric: Series?,
        write: @escaping @Sendable (Source, inout JSONWriter) -> Void
    ) {
        self.metric = Metric(member: member, kind: kind, help: help, series: metric)
        self.write = write
    }

    @inline(never)
    static func counter<Number: BinaryInteger & SendableMetatype>(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Number
    ) -> Self {
        Self(member, .counter, help, metric) { $1.count(member, read($0)) }
    }

    @inline(never)
    static func gauge<Number: BinaryInteger & SendableMetatype>(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Number
    ) -> Self {
        Self(member, .gauge, help, metric) { $1.count(member, read($0)) }
    }

    /// A duration in milliseconds. The field is left out when `read` returns nil.
    static func age(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Int64?
    ) -> Self {
        Self(member, .age, help, metric) { source, json in
            if let milliseconds = read(source) { json.member(member, milliseconds) }
        }
    }

    static func flag(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> Bool
    ) -> Self {
        Self(member, .flag, help, metric) { $1.member(member, read($0)) }
    }

    /// A histogram. The bounds that `read` returns are divided by `perMicrosecond` to get microseconds.
    static func histogram(
        _ member: String, _ help: String, metric: Series? = nil, perMicrosecond: Int64 = 1000,
        read: @escaping @Sendable (Source) -> [(upTo: Int64, times: UInt64)]
    ) -> Self {
        Self(member, .histogram, help, metric) { $1.counts(member, read($0), perMicrosecond: perMicrosecond) }
    }

    static func counters<Number: BinaryInteger & SendableMetatype>(
        _ member: String, by label: String, _ help: String, metric: Series? = nil,
        read: @escaping @Sendable (Source) -> [(String, Number)]
    ) -> Self {
        Self(member, .counters(label: label), help, metric) { source, json in
            json.object(member) { json in
                for (name, count) in read(source) { json.count(name, count) }
            }
        }
    }

    static func conditions(
        _ member: String, _ help: String, metric: Series? = nil, read: @escaping @Sendable (Source) -> [HealthCondition]
    ) -> Self {
        Self(member, .conditions, help, metric) { source, json in
            json.name(member)
            json.beginArray()
            for condition in read(source) {
                json.beginObject()
                json.member("code", condition.code.id)
                json.member("about", condition.about)
                json.member("text", condition.text)
                if let remedy = condition.remedy { json.member("action", remedy) }
                json.member("unhealthy", condition.code.isUnhealthy)
                json.endObject()
            }
            json.endArray()
        }
    }
}
