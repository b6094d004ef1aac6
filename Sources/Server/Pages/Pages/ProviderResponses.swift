internal import CarillonOverview
internal import LiveActivity

/// The responses of APNs or FCM to the requests of all nodes, counted by app and reason.
struct ProviderResponses {
    private struct Row {
        let app: String
        let reason: String
        let status: Int64
        var count: Int64 = 0
        var before: Int64?
    }

    private var rows: [Row] = []
    private var milliseconds: Int64 = 0
    private let scope: HTML
    private let platform: Platform

    init(_ known: Knowledge, on platform: Platform = .ios) {
        self.platform = platform
        let section: String = platform == .android ? "android" : "apps"
        let silent: String = known.nodes.filter { $0.document == nil }.map(\.name).joined(separator: ", ")
        let missing: String = silent.isEmpty ? "" : " Requests sent by \(silent) are not included (not responding)."
        scope = "<p class=\"after\">Each node's counters reset when it restarts.\(missing)</p>"
        for node in known.nodes {
            guard let document = node.document else { continue }
            let before = known.earlier[node.name]
            if let before {
                milliseconds = max(milliseconds, document.metric("uptime_ms") - before.metric("uptime_ms"))
            }
            for app in document[section]?.array ?? [] {
                let name = app.text("app")
                let former = before?[section]?.array?.first { $0.text("app") == name }
                add(name, "", 200, app.metric("accepted"), before: former.map { $0.metric("accepted") })
                for refusal in app["refused"]?.array ?? [] {
                    let reason = refusal.text("reason")
                    let same = former?["refused"]?.array?.first {
                        $0.text("reason") == reason && $0["status"] == refusal["status"]
                    }
                    add(
                        name, reason, refusal.metric("status"), refusal.metric("count"),
                        before: former.map { _ in same?.metric("count") ?? 0 })
                }
            }
        }
    }

    private mutating func add(_ app: String, _ reason: String, _ status: Int64, _ count: Int64, before: Int64?) {
        let position = rows.firstIndex { $0.app == app && $0.reason == reason && $0.status == status } ?? rows.count
        if position == rows.count { rows.append(Row(app: app, reason: reason, status: status)) }
        rows[position].count += count
        if let before { rows[position].before = (rows[position].before ?? 0) + before }
    }

    /// A table with, for each app, the accepted requests and then the refusals, the most frequent first.
    var table: HTML {
        let sorted = rows.sorted { left, right in
            (left.app, left.status == 200 ? 0 : 1, -left.count, left.reason)
                < (right.app, right.status == 200 ? 0 : 1, -right.count, right.reason)
        }
        guard sorted.contains(where: { $0.count > 0 }) else {
            let service: String = platform.service
            return "<p class=\"none\">The responding nodes have not counted an \(service) response yet.</p>\(scope)"
        }
        let lines = sorted.filter { $0.count > 0 || $0.status == 200 }.prefix(40).map { row -> HTML in
            let rate = row.before.map { Double(max(0, row.count - $0)) * 1000 / Double(max(1, milliseconds)) }
            let reason = row.reason.isEmpty ? "HTTP \(row.status)" : row.reason
            let response: HTML =
                row.status == 200
                ? "Accepted<small>\(row.app)</small>"
                : "<code>\(reason)</code><small>\(.prose(Words.reason(row.reason)))</small>"
            return """
                <tr><th scope="row">\(response)</th>
                <td class="number">\(rate.map { Format.rate($0) } ?? "…")</td>
                <td class="number">\(Format.count(row.count))</td></tr>
                """
        }
        return "\(.table([.text("Response"), .number("Per second"), .number("Total")], lines))\(scope)"
    }
}
