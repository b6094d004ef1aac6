/// The names of the metrics of one status section that the console or the CLI reads. The node's table of metrics uses
/// the same constants. A metric that only operators and Prometheus read needs none.
package protocol MetricKey: Sendable, CaseIterable, RawRepresentable<String> {}

/// For a section of which no metric is read.
package struct UnreadMetric: MetricKey {
    package static let allCases: [UnreadMetric] = []
    package let rawValue: String

    package init?(rawValue: String) { nil }
}

package enum NodeMetric: String, MetricKey {
    case ageOfNewestUnsentMilliseconds = "age_of_newest_unsent_ms"
}

package enum ClusterMetric: String, MetricKey {
    case term
    case stateIndex = "state_index"
}

package enum LeaseMetric: String, MetricKey {
    case remainingMilliseconds = "remaining_ms"
}

package enum ShardMetric: String, MetricKey {
    case total, owned, active, opening, behind, rows
}

package enum ReplicaMetric: String, MetricKey {
    case wanted, short
}

package enum PingMetric: String, MetricKey {
    case p99Microseconds = "p99_us"
}

package enum ProcessMetric: String, MetricKey {
    case residentBytes = "resident_bytes"
}

package enum MemoryMetric: String, MetricKey {
    case usedBytes = "used_bytes"
    case limitBytes = "limit_bytes"
}

package enum IngestMetric: String, MetricKey {
    case messages, events
}

package enum RouteMetric: String, MetricKey {
    case events, keys, tokens
    case tokensQuarantined = "tokens_quarantined"
}

package enum ReplicateMetric: String, MetricKey {
    case accepted
    case ackCounts = "ack_counts"
}

package enum AdmitMetric: String, MetricKey {
    case released, conflated
    case deferredByKey = "deferred_by_key"
    case deferredByChannel = "deferred_by_channel"
    case deferredByApp = "deferred_by_app"
}

package enum DispatchMetric: String, MetricKey {
    case offered, lanes
}

package enum SettleMetric: String, MetricKey {
    case reports, receipts
    case startsSent = "starts_sent"
    case startsOverdue = "starts_overdue"
}

package enum StartMetric: String, MetricKey {
    case sent, overdue
}

package enum APNsMetric: String, MetricKey {
    case channels, keys, devices, connections, streams, accepted, replaced
    case streamsLimit = "streams_limit"
    case answersLost = "answers_lost"
    case latencyCounts = "latency_counts"
    case tokenAgeMilliseconds = "token_age_ms"
    case failingMilliseconds = "failing_ms"
}

package enum FCMMetric: String, MetricKey {
    case connections, accepted, waiting
}

package enum RefusalMetric: String, MetricKey {
    case count
}

package enum BudgetMetric: String, MetricKey {
    case demoted
    case perSecond = "per_second"
    case clusterPerSecond = "cluster_per_second"
    case sharePerSecond = "share_per_second"
    case throttledPerSecond = "throttled_per_second"
    case limitPerSecond = "limit_per_second"
    case usedPerSecond = "used_per_second"
    case waitingRequests = "waiting_requests"
    case waitingKeys = "waiting_keys"
    case waitingStarts = "waiting_starts"
    case priority10HourMax = "priority_10_hour_max"
}
