internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonDelivery

/// One app's rate limits on this node and their current use, as the source of `Metrics.budgets`.
struct BudgetReading {
    let perSecond: Double
    /// The most pushes per second for the app from all nodes together; 0 if there is no such limit.
    let clusterPerSecond: Double
    let usage: BudgetUsage
    let waitingKeys: Int
    let waitingStarts: Int
    let priority: PriorityUse
}

/// The metrics of each app's budget.
extension Metrics {
    static let budgets = MetricSection<BudgetReading>(
        [MetricStep(each: "budgets", by: [("app", "app")])],
        [
            .gauge(BudgetMetric.perSecond.rawValue, "Configured rate limit of the node.") { whole($0.perSecond) },
            .gauge(
                BudgetMetric.clusterPerSecond.rawValue, "Configured ceiling of the cluster; 0 if there is none.",
                metric: "carillon_budget_cluster_per_second"
            ) { whole($0.clusterPerSecond) },
            .gauge(
                BudgetMetric.sharePerSecond.rawValue, "This node's share of the cluster ceiling.",
                metric: "carillon_budget_share_per_second"
            ) { whole($0.usage.sharePerSecond ?? 0) },
            .gauge(
                BudgetMetric.throttledPerSecond.rawValue,
                "Reduced rate after 429 responses; 0 if the rate is not reduced.",
                metric: "carillon_budget_throttled_per_second"
            ) { whole($0.usage.throttledPerSecond ?? 0) },
            .gauge(
                BudgetMetric.limitPerSecond.rawValue, "Effective rate limit of the node.",
                metric: "carillon_budget_limit_per_second"
            ) { whole($0.usage.limitPerSecond) },
            .gauge(BudgetMetric.usedPerSecond.rawValue, "Requests in the last full second.") { $0.usage.usedPerSecond },
            .gauge(
                BudgetMetric.waitingRequests.rawValue, "Requests waiting for the app's budget.",
                metric: "carillon_budget_waiting_requests"
            ) { $0.usage.waiting },
            .gauge(
                BudgetMetric.waitingKeys.rawValue, "Keys that are due and not yet released.",
                metric: "carillon_budget_waiting_keys"
            ) { $0.waitingKeys },
            .gauge(
                BudgetMetric.waitingStarts.rawValue,
                "Followers that due topic starts have not reached, counted once for each topic.",
                metric: "carillon_budget_waiting_starts"
            ) { $0.waitingStarts },
            .counter(
                "slowdowns", "Rate reductions after 429 responses.", metric: "carillon_budget_slowdowns_total"
            ) { $0.usage.slowdowns },
            .counter(
                "priority_10", "Events sent at priority 10.", metric: "carillon_priority_10_events_total"
            ) { $0.priority.sent },
            .gauge(
                BudgetMetric.priority10HourMax.rawValue,
                "Most pushes of priority 10 that one key has sent in its current hour, including repeats.",
                metric: "carillon_priority_10_hour_max"
            ) { $0.priority.busiestCount },
            .counter(
                BudgetMetric.demoted.rawValue,
                "Updates sent at priority 5 because their key had used its hourly allowance.",
                metric: "carillon_priority_demoted_total"
            ) { $0.priority.demoted },
        ])

    /// Rounds a rate to an integer. A positive rate gives at least 1, because 0 means that there is no limit.
    private static func whole(_ rate: Double) -> Int { rate > 0 ? max(1, Int(rate.rounded())) : 0 }
}
