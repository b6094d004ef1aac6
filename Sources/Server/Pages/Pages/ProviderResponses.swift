internal import CarillonAPI
internal import CarillonOverview

/// The responses of APNs or FCM to the requests of all nodes, counted by app and reason.
struct ProviderResponses {
    private struct Row {
        let app: String
        let reason: String
        let status: Int64
        var count: Int64 = 0
        /// Whether a node has not reported its part of `count`.
        var isUnknown: Bool = false
        var before: Int64?
    }

    private typealias Counts = (app: String, accepted: Int64?, refused: [StatusReport.Refused])

    private var rows: [Row] = []
    private var milliseconds: Int64 = 0
    private let scope: HTML
    private let platform: Platform

    init(_ data: PageData, on platform: Platform = .ios) {
        self.platform = platform
        let silent: String = data.nodes.filter { $0.document == nil }.map(\.name).joined(separator: ", ")
        let missing: String = silent.isEmpty ? "" : " Requests sent by \(silent) are not included (not responding)."
        scope = "<p class=\"after\">Each node's counters reset when it restarts.\(missing)</p>"
        for node in data.nodes {
            guard let status = node.status else { continue }
            milliseconds = max(milliseconds, data.interval(of: node) ?? 0)
            let before: [Counts] = data.earlier[node.name].map(counts) ?? []
            for (app, accepted, refused) in counts(in: status) {
                let former: Counts? = before.first { $0.app == app }
                add(app, "", 200, accepted, before: former?.accepted)
                for refusal in refused {
                    let same = former?.refused.first { $0.reason == refusal.reason && $0.status == refusal.status }
                    add(
                        app, refusal.reason, refusal.status, refusal.metrics[.count],
                        before: former.map { _ in same?.metrics[.count] ?? 0 })
                }
            }
        }
    }

    private func counts(in status: StatusReport) -> [Counts] {
        guard platform == .android else { return status.apps.map { ($0.name, $0.metrics[.accepted], $0.refused) } }
        return (status.android ?? []).map { ($0.name, $0.metrics[.accepted], $0.refused) }
    }

    private mutating func add(_ app: String, _ reason: String, _ status: Int64, _ count: Int64?, before: Int64?) {
        let position = rows.firstIndex { $0.app == app && $0.reason == reason && $0.status == status } ?? rows.count
        if position == rows.count { rows.append(Row(app: app, reason: reason, status: status)) }
        if let count { rows[position].count += count } else { rows[position].isUnknown = true }
        if let before { rows[position].before = (rows[position].before ?? 0) + before }
    }

    /// A table with, for each app, the accepted requests and then the refusals, the most frequent first.
    var table: HTML {
        let sorted = rows.sorted { left, right in
            (left.app, left.status == 200 ? 0 : 1, -left.count, left.reason)
                < (right.app, right.status == 200 ? 0 : 1, -right.count, right.reason)
        }
        guard sorted.contains(where: { $0.count > 0 || $0.isUnknown }) else {
            let service: String = platform.service
            return "<p class=\"none\">The responding nodes have not counted an \(service) response yet.</p>\(scope)"
        }
        let lines = sorted.filter { $0.count > 0 || $0.isUnknown || $0.status == 200 }.prefix(40).map { row -> HTML in
            let rate = row.before.map { Double(max(0, row.count - $0)) * 1000 / Double(max(1, milliseconds)) }
            let reason = row.reason.isEmpty ? "HTTP \(row.status)" : row.reason
            let response: HTML =
                row.status == 200
                ? "Accepted<small>\(row.app)</small>"
                : "<code>\(reason)</code><small>\(.prose(Words.reason(row.reason)))</small>"
            return """
                <tr><th scope="row">\(response)</th>
                <td class="number">\(rate.map { Format.rate($0) } ?? "…")</td>
                <td class="number">\(Format.count(reported: row.isUnknown ? nil : row.count))</td></tr>
                """
        }
        return "\(.table([.text("Response"), .number("Per second"), .number("Total")], lines))\(scope)"
    }
}
