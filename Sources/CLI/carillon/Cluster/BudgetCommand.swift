internal import CarillonAPI
internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon budget`: each app's rate limit, its use, the nodes' shares and what waits.
enum BudgetCommand {
    static let command = Command(
        "budget", "Show each app's rate limit, its use, the nodes' shares and what waits.",
        details: """
            Rates are requests per second. LIMIT is the lowest of `per_second`, the node's share of \
            `cluster_per_second` and the reduced rate after 429 responses. WAITING counts requests, and KEYS the \
            channels and activities that are due behind them. P10/HOUR is the most events of priority 10 that one \
            key has sent in its current hour; `-o wide` names it. STARTS counts the followers that topic starts \
            have not reached yet, once for each topic. An app that sends to Android also has rows for the quota of \
            its Firebase project. Exits with status 1 if a node does not report.
            """,
        options: Program.askingOptions,
        examples: [
            CommandExample("carillon budget", "Shows the budgets of all apps."),
            CommandExample("carillon budget -o json", "Prints the same document as GET /v1/budget."),
        ])

    static func run(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let connections = try NodeConnections(program, invocation)
        defer { connections.close() }
        let responses = connections.askStatus()
        _ = try responses.documents()
        let report = BudgetReport(responses)
        program.console.show(table(report), json: report.json)
        for (node, reason) in report.missing { program.console.say("\(node) is not included: \(reason)") }
        return report.missing.isEmpty ? .success : .failed
    }

    static func table(_ report: BudgetReport) -> Table {
        var table = Table([
            .text("APP"), .text("NODE"), .number("LIMIT"), .text("SET BY"), .number("SHARE"), .number("USED"),
            .number("WAITING"), .number("KEYS"), .number("P10/HOUR"), .number("DEMOTED"), .number("STARTS"),
            .text("P10 KEY", wide: true),
        ])
        for app in report.apps {
            let ceiling: Int64? = app.total(.clusterPerSecond)
            let setBy: String = ceiling ?? 0 > 0 ? BudgetMetric.clusterPerSecond.rawValue : "-"
            table.append(cells([app.name, "(all)", rate(ceiling), setBy, "-"], key: nil, app.total))
            for node in app.nodes {
                let metrics: MetricValues<BudgetMetric> = node.budget.metrics
                let limits: [String] = [
                    Reported.number(metrics[.limitPerSecond]), cause(metrics), rate(metrics[.sharePerSecond]),
                ]
                table.append(cells([app.name, node.name] + limits, key: node.budget.priority10Key) { metrics[$0] })
            }
            for row in androidRows(of: app) { table.append(row.map { Table.Cell($0) }) }
        }
        return table
    }

    /// The project's quota, and each node's part of it.
    private static func androidRows(of app: BudgetReport.App) -> [[String]] {
        let quotas: [StatusReport.Quota] = app.nodes.compactMap(\.budget.android)
        guard let perMinute = quotas.compactMap(\.perMinute).min() else { return [] }
        func use(_ quotas: [StatusReport.Quota]) -> [String] {
            [quotas.map(\.usedPerSecond).total, quotas.map(\.waitingRequests).total].map(Reported.number)
        }
        let name: String = "\(app.name) (FCM)"
        var rows: [[String]] = [[name, "(all)", String(perMinute / 60), "fcm_per_minute", "-"] + use(quotas)]
        for node in app.nodes {
            guard let fcm = node.budget.android else { continue }
            let isThrottled: Bool = fcm.throttledPerSecond ?? 0 > 0 && fcm.limitPerSecond == fcm.throttledPerSecond
            let limit: [String] = [Reported.number(fcm.limitPerSecond), isThrottled ? "429 responses" : "share"]
            rows.append([name, node.name] + limit + [rate(fcm.sharePerSecond)] + use([fcm]))
        }
        return rows.map { $0 + ["-", "-", "-", "-"] }
    }

    private static func cells(_ first: [String], key: String?, _ value: (BudgetMetric) -> Int64?) -> [Table.Cell] {
        let columns: [BudgetMetric] = [
            .usedPerSecond, .waitingRequests, .waitingKeys, .priority10HourMax, .demoted, .waitingStarts,
        ]
        let counts: [String] = columns.map { Reported.number(value($0)) }
        return (first + counts + [key ?? ""]).map { Table.Cell($0) }
    }

    private static func cause(_ metrics: MetricValues<BudgetMetric>) -> String {
        guard let limit = metrics[.limitPerSecond] else { return Reported.unknown }
        if limit > 0, limit == metrics[.throttledPerSecond] { return "429 responses" }
        return limit == metrics[.sharePerSecond] ? "share" : BudgetMetric.perSecond.rawValue
    }

    /// A rate for which 0 stands for none.
    private static func rate(_ value: Int64?) -> String { value == 0 ? "-" : Reported.number(value) }
}
