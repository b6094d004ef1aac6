internal import Codes
package import LiveActivity

/// Combines the nodes' status documents into what `carillon budget` and `GET /v1/budget` show.
package enum BudgetReport {
    private static let summed: [String] = [
        "used_per_second", "waiting_requests", "waiting_keys", "waiting_starts", "demoted",
    ]
    private static let highest: [String] = ["cluster_per_second", "priority_10_hour_max"]

    /// Builds the report: `apps` has each app's totals and its figures by node, and `missing` has the nodes without
    /// figures, each with the reason.
    package static func document(_ responses: [NodeResponse]) -> JSONValue {
        var rows: [String: [JSONValue]] = [:]
        var missing: [JSONValue] = []
        for response in responses.sorted(by: { $0.name < $1.name }) {
            let status = response.document ?? response.relayed
            guard let budgets = status?["budgets"]?.array else {
                var reason = "its release does not report budgets"
                if status == nil, case .failure(let fault) = response.result { reason = fault.description }
                missing.append(["node": .string(response.name), "reason": .string(reason)])
                continue
            }
            for budget in budgets {
                guard case .object(let fields) = budget, let app = budget["app"]?.string else { continue }
                let node = JSONValue.Member("node", .string(response.name))
                rows[app, default: []].append(.object([node] + fields.filter { $0.name != "app" }))
            }
        }
        let apps = rows.sorted { $0.key < $1.key }.map { total(of: $0.key, nodes: $0.value) }
        return ["apps": .array(apps), "missing": .array(missing)]
    }

    private static func total(of app: String, nodes: [JSONValue]) -> JSONValue {
        func values(_ field: String) -> [Int64] { nodes.compactMap { $0[field]?.integer } }
        var fields: [JSONValue.Member] = [JSONValue.Member("app", .string(app))]
        fields += highest.map { JSONValue.Member($0, .integer(values($0).max() ?? 0)) }
        fields += summed.map { JSONValue.Member($0, .integer(values($0).reduce(0, +))) }
        return .object(fields + [JSONValue.Member("nodes", .array(nodes))])
    }
}
