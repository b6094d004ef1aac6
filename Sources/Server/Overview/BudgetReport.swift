package import CarillonAPI
internal import Codes
package import LiveActivity

/// Combines the nodes' status documents into what `carillon budget` and `GET /v1/budget` show.
package struct BudgetReport {
    package struct Node {
        package let name: String
        package let budget: StatusReport.Budget
        /// The budget as the node wrote it, including the fields of a newer release.
        fileprivate let fields: [JSONValue.Member]

        fileprivate var json: JSONValue { .object([.init("node", .string(name))] + fields.filter { $0.name != "app" }) }
    }

    package struct App {
        private static let highest: [BudgetMetric] = [.clusterPerSecond, .priority10HourMax]
        private static let summed: [BudgetMetric] = [
            .usedPerSecond, .waitingRequests, .waitingKeys, .waitingStarts, .demoted,
        ]

        package let name: String
        package let nodes: [Node]

        /// The metric over the nodes that report it; nil if none does.
        package func total(_ metric: BudgetMetric) -> Int64? {
            let values: [Int64] = nodes.compactMap { $0.budget.metrics[metric] }
            guard !values.isEmpty else { return nil }
            return Self.highest.contains(metric) ? values.max() : values.reduce(0, +)
        }

        fileprivate var json: JSONValue {
            // Programs rely on a number in each of these fields.
            let totals: [JSONValue.Member] = (Self.highest + Self.summed).map {
                .init($0.rawValue, .integer(total($0) ?? 0))
            }
            return .object([.init("app", .string(name))] + totals + [.init("nodes", .array(nodes.map(\.json)))])
        }
    }

    package let apps: [App]
    /// The nodes without figures.
    package private(set) var missing: [(node: String, reason: String)] = []

    package init(_ responses: [NodeResponse]) {
        var nodes: [String: [Node]] = [:]
        for response in responses.sorted(by: { $0.name < $1.name }) {
            let status: JSONValue? = response.document ?? response.relayed
            guard let rows = status?["budgets"]?.array else {
                var reason: String = "its release does not report budgets"
                if status == nil, case .failure(let fault) = response.result { reason = fault.description }
                missing.append((response.name, reason))
                continue
            }
            for row in rows {
                let budget = StatusReport.Budget(json: row)
                guard let fields = row.object, !budget.app.isEmpty else { continue }
                nodes[budget.app, default: []].append(Node(name: response.name, budget: budget, fields: fields))
            }
        }
        apps = nodes.sorted { $0.key < $1.key }.map { App(name: $0.key, nodes: $0.value) }
    }

    package var json: JSONValue {
        let gaps: [JSONValue] = missing.map { ["node": .string($0.node), "reason": .string($0.reason)] }
        return ["apps": .array(apps.map(\.json)), "missing": .array(gaps)]
    }
}
