internal import CarillonOverview
internal import CarillonTerminal
internal import Codes
internal import LiveActivity

/// `carillon budget`: each app's rate limit, its use, the nodes' shares and what waits.
enum BudgetCommand {
    static let command: Command = Command(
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
        let circle = try NodeCircle(program, invocation)
        defer { circle.close() }
        let responses = circle.askStatus()
        _ = try responses.documents()
        let report = BudgetReport.document(responses)
        program.console.show(table(report), json: report)
        let missing = report["missing"]?.array ?? []
        for node in missing {
            program.console.say("\(node["node"]?.string ?? "") is not included: \(node["reason"]?.string ?? "")")
        }
        return missing.isEmpty ? .success : .failed
    }

    static func table(_ report: JSONValue) -> Table {
        var table = Table([
            .text("APP"), .text("NODE"), .number("LIMIT"), .text("SET BY"), .number("SHARE"), .number("USED"),
            .number("WAITING"), .number("KEYS"), .number("P10/HOUR"), .number("DEMOTED"), .number("STARTS"),
            .text("P10 KEY", wide: true),
        ])
        for app in report["apps"]?.array ?? [] {
            let name = app["app"]?.string ?? ""
            let ceiling = rate(app, "cluster_per_second")
            table.append(cells([name, "(all)", ceiling, ceiling == "-" ? "-" : "cluster_per_second", "-"], app))
            for node in app["nodes"]?.array ?? [] {
                let limits: [String] = [count(node, "limit_per_second"), cause(node), rate(node, "share_per_second")]
                table.append(cells([name, node["node"]?.string ?? ""] + limits, node))
            }
            for row in androidRows(of: app) { table.append(row.map { Table.Cell($0) }) }
        }
        return table
    }

    /// The project's quota, and each node's part of it.
    private static func androidRows(of app: JSONValue) -> [[String]] {
        let nodes: [(name: String, fcm: JSONValue)] = (app["nodes"]?.array ?? []).compactMap { node in
            node["android"].map { (node["node"]?.string ?? "", $0) }
        }
        guard let quota = nodes.compactMap({ $0.fcm["per_minute"]?.integer }).min() else { return [] }
        let name: String = "\(app["app"]?.string ?? "") (FCM)"
        let fields: [String] = ["used_per_second", "waiting_requests"]
        let totals: [String] = fields.map { field in String(nodes.reduce(0) { $0 + ($1.fcm[field]?.integer ?? 0) }) }
        var rows: [[String]] = [[name, "(all)", String(quota / 60), "fcm_per_minute", "-"] + totals]
        for (node, fcm) in nodes {
            let limit: String = count(fcm, "limit_per_second")
            let cause: String = limit == rate(fcm, "throttled_per_second") ? "429 responses" : "share"
            rows.append([name, node, limit, cause, rate(fcm, "share_per_second")] + fields.map { count(fcm, $0) })
        }
        return rows.map { $0 + ["-", "-", "-", "-"] }
    }

    private static func cells(_ first: [String], _ row: JSONValue) -> [Table.Cell] {
        let fields = [
            "used_per_second", "waiting_requests", "waiting_keys", "priority_10_hour_max", "demoted", "waiting_starts",
        ]
        let counts: [String] = fields.map { count(row, $0) }
        return (first + counts + [row["priority_10_key"]?.string ?? ""]).map { Table.Cell($0) }
    }

    private static func cause(_ node: JSONValue) -> String {
        let limit = count(node, "limit_per_second")
        if limit == rate(node, "throttled_per_second") { return "429 responses" }
        return limit == count(node, "share_per_second") ? "share" : "per_second"
    }

    private static func count(_ row: JSONValue, _ field: String) -> String { String(row[field]?.integer ?? 0) }

    /// A rate for which 0 stands for none.
    private static func rate(_ row: JSONValue, _ field: String) -> String {
        row[field]?.integer ?? 0 > 0 ? count(row, field) : "-"
    }
}
