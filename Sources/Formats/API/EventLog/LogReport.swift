package import Codes
package import LiveActivity
package import Wire

/// The response to a `LogQuery`, from one node or merged from all.
package struct LogReport: TypedReport, Hashable {
    /// A node whose log is in the report.
    package struct Source: TypedReport, Hashable {
        package var name: String = ""
        /// Whether the log would survive a restart.
        package var isOnDisk: Bool = false
        package var lastNumber: Int64 = 0
        package var losses: [LogLoss] = []

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name, omitting: "")
            fields.field("is_on_disk", &isOnDisk)
            fields.clamped("last_number", &lastNumber)
            fields.field("losses", &losses, omitting: [])
        }
    }

    /// A node whose log is not in the report.
    package struct Gap: TypedReport, Hashable {
        package var name: String = ""
        /// The slug of the error.
        package var reason: String = ""

        package init() {}

        package var sentence: String {
            switch reason {
            case Code.noAnswer.slug: "\(name) is not responding, so its entries are missing."
            default: "\(name) refused the query (\(reason)), so its entries are missing."
            }
        }

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name, omitting: "")
            fields.field("reason", &reason, omitting: "")
        }
    }

    /// The oldest first.
    package var entries: [LoggedEvent] = []
    /// Whether earlier entries match too.
    package var isTruncated: Bool = false
    package var hours: [LogCount] = []
    package var totals: [LogCount] = []
    package var nodes: [Source] = []
    package private(set) var missing: [Gap] = []
    /// The `LogQuery.cursor` that selects what is logged after this report.
    package private(set) var cursor: String = ""

    package init() {}

    /// Merges the nodes' responses to `query`.
    package init(_ query: LogQuery, merging responses: [(node: String, result: Result<JSONValue, Fault>)]) {
        for (node, result) in responses.sorted(by: { $0.node < $1.node }) {
            switch result {
            case .success(let document): add(LogReport(json: document))
            case .failure(let fault):
                var gap = Gap()
                gap.name = node
                gap.reason = fault.code.slug
                missing.append(gap)
            }
        }
        entries.sort { ($0.time, $0.node, $0.number) < ($1.time, $1.node, $1.number) }
        if query.view == .entries, entries.count > query.limit {
            entries = entries.suffix(query.limit)
            isTruncated = true
        }
        hours = hours.byHour
        totals = totals.byCause
        let positions: [String: Int64] = query.positions.merging(nodes.map { ($0.name, $0.lastNumber) }) { $1 }
        cursor = positions.map { "\($0):\($1)" }.sorted().joined(separator: ",")
    }

    /// A sentence for each part of the log that the report lacks. `time` words milliseconds since 1970.
    package func omissions(time: (Int64) -> String) -> [String] {
        let lost: [String] = nodes.flatMap { node in
            node.losses.map { loss in
                let period: String = (loss.since > 0 ? "from \(time(loss.since)) " : "") + "until \(time(loss.until))"
                return "The log of \(node.name) has a gap \(period), because its disk was full or not writable."
            }
        }
        return missing.map(\.sentence) + lost
    }

    private mutating func add(_ part: LogReport) {
        entries += part.entries
        hours += part.hours
        totals += part.totals
        nodes += part.nodes
        isTruncated = isTruncated || part.isTruncated
    }

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("entries", &entries)
        fields.field("is_truncated", &isTruncated)
        fields.field("hours", &hours)
        fields.field("totals", &totals)
        fields.field("nodes", &nodes)
        fields.field("missing", &missing)
        fields.field("cursor", &cursor, omitting: "")
    }
}
