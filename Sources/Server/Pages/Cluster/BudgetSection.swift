internal import CarillonAPI
internal import CarillonOverview

/// Each app's ceiling on pushes and its use, summed over the nodes.
struct BudgetSection {
    /// One node's use of a budget.
    private typealias Use = (perSecond: Int64?, throttledPerSecond: Int64?, waiting: Int64?)

    let data: PageData

    var body: HTML {
        let rows: [HTML] = BudgetReport(data.nodes).apps.flatMap(Self.rows)
        guard !rows.isEmpty else { return "" }
        let columns: [Column] = [
            .text("App"), .number("Pushes a second"), .number("Limit a second"), .wideNumber("Waiting"),
        ]
        return .section("Budgets", .table(columns, rows))
    }

    private static func rows(of app: BudgetReport.App) -> [HTML] {
        let ofNodes: Int64? = app.total(.perSecond)
        let ceiling: Int64 = app.total(.clusterPerSecond) ?? 0
        let isCapped: Bool = ceiling > 0 && ceiling <= ofNodes ?? 0
        let setting: BudgetMetric = isCapped ? .clusterPerSecond : .perSecond
        let apns: [Use] = app.nodes.map(\.budget.metrics).map {
            ($0[.usedPerSecond], $0[.throttledPerSecond], $0[.waitingRequests])
        }
        let apple: HTML = row(app.name, "APNs", apns, limit: app.total(setting), setBy: setting.rawValue)
        let quotas: [StatusReport.Quota] = app.nodes.compactMap(\.budget.android)
        guard let quota = quotas.compactMap(\.perMinute).min() else { return [apple] }
        let fcm: [Use] = quotas.map { ($0.usedPerSecond, $0.throttledPerSecond, $0.waitingRequests) }
        return [apple, row(app.name, "FCM", fcm, limit: quota / 60, setBy: "fcm_per_minute = \(Format.count(quota))")]
    }

    private static func row(_ app: String, _ service: String, _ nodes: [Use], limit: Int64?, setBy: String) -> HTML {
        let used: Int64? = nodes.map(\.perSecond).total
        let isThrottled: Bool = nodes.contains { $0.throttledPerSecond ?? 0 > 0 }
        return """
            <tr><th scope="row"><bdi>\(app)</bdi><small>\(service)\
            \(isThrottled ? ", <mark>slowed by 429 responses</mark>" : "" as HTML)</small></th>
            <td class="number">\(Format.count(reported: used))\(SVGBar.share(used ?? 0, of: limit ?? 0))</td>
            <td class="number">\(Format.count(reported: limit))<small class="wide">\(setBy)</small></td>
            <td class="number wide">\(Format.count(reported: nodes.map(\.waiting).total))</td></tr>
            """
    }
}
