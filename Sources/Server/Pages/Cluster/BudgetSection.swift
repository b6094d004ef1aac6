internal import CarillonOverview
internal import LiveActivity

/// Each app's ceiling on pushes and its use, summed over the nodes.
struct BudgetSection {
    let known: Knowledge

    var body: HTML {
        let rows: [HTML] = (BudgetReport.document(known.nodes)["apps"]?.array ?? []).flatMap(Self.rows)
        guard !rows.isEmpty else { return "" }
        let columns: [Column] = [
            .text("App"), .number("Pushes a second"), .number("Limit a second"), .wideNumber("Waiting"),
        ]
        return .section("Budgets", .table(columns, rows))
    }

    private static func rows(of app: JSONValue) -> [HTML] {
        let nodes: [JSONValue] = app["nodes"]?.array ?? []
        let (ofNodes, ceiling): (Int64, Int64) = (sum("per_second", nodes), app.metric("cluster_per_second"))
        let isCapped: Bool = ceiling > 0 && ceiling <= ofNodes
        let apple: HTML = row(
            app, "APNs", nodes, limit: isCapped ? ceiling : ofNodes,
            setBy: isCapped ? "cluster_per_second" : "per_second")
        let android: [JSONValue] = nodes.compactMap { $0["android"] }
        guard let quota = android.map({ $0.metric("per_minute") }).min() else { return [apple] }
        return [apple, row(app, "FCM", android, limit: quota / 60, setBy: "fcm_per_minute = \(Format.count(quota))")]
    }

    private static func sum(_ field: String, _ nodes: [JSONValue]) -> Int64 {
        nodes.reduce(0) { $0 + $1.metric(field) }
    }

    private static func row(_ app: JSONValue, _ service: String, _ nodes: [JSONValue], limit: Int64, setBy: String)
        -> HTML
    {
        let used: Int64 = sum("used_per_second", nodes)
        let isThrottled: Bool = sum("throttled_per_second", nodes) > 0
        return """
            <tr><th scope="row"><bdi>\(app.text("app"))</bdi><small>\(service)\
            \(isThrottled ? ", <mark>slowed by 429 responses</mark>" : "" as HTML)</small></th>
            <td class="number">\(Format.count(used))\(Bar.share(used, of: limit))</td>
            <td class="number">\(Format.count(limit))<small class="wide">\(setBy)</small></td>
            <td class="number wide">\(Format.count(sum("waiting_requests", nodes)))</td></tr>
            """
    }
}
