internal import CarillonAPI
internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonWeb

/// The connection and response counts of one HTTP listener, `api` or `phones`.
struct ListenerReading {
    let name: String
    let counts: ListenerCounts
}

extension Metrics {
    static let listeners = MetricSection<ListenerReading>(
        [MetricStep(each: "listeners", by: [("listener", "name")])],
        [
            .gauge("connections", "Open HTTP connections.", metric: "carillon_http_connections") { $0.counts.open },
            .counter(
                "accepted", "HTTP connections accepted.", metric: "carillon_http_connections_total"
            ) { $0.counts.accepted },
            .counter(
                "evicted", "Idle HTTP connections closed to make room for new ones.",
                metric: "carillon_http_connections_evicted_total"
            ) { $0.counts.evicted },
            .counter(
                "refused", "HTTP connections closed at a limit before they got a response.",
                metric: "carillon_http_connections_refused_total"
            ) { $0.counts.refused },
            .counters(
                "responses", by: "status", "HTTP responses, including refusals.",
                metric: "carillon_http_responses_total"
            ) { $0.counts.responses.sorted { $0.key < $1.key }.map { (String($0.key), $0.value) } },
        ])

    static let limits = MetricSection<CapacityUsage>(
        [MetricStep(each: "limits", by: [("limit", "name"), ("holder", "holder")])],
        [
            .gauge("used", "How much of a limit is in use.", metric: "carillon_limit_used") { $0.count },
            .gauge("ceiling", "The value of a limit that applies now.", metric: "carillon_limit_ceiling") { $0.most },
        ])

    static let memory = MetricSection<MemoryLoad?>(
        ["memory"],
        [
            .gauge(
                MemoryMetric.usedBytes.rawValue, "Resident memory at the last measurement.",
                metric: "carillon_memory_used_bytes"
            ) { $0?.used ?? 0 },
            .gauge(
                "failover_reserve_bytes", "Memory kept free for serving the shards of a failed node.",
                metric: "carillon_memory_failover_reserve_bytes"
            ) { $0?.failoverReserve ?? 0 },
            .gauge(
                "room_bytes", "Memory left until the cluster refuses new devices, tokens and keys.",
                metric: "carillon_memory_room_bytes"
            ) { $0?.room ?? 0 },
            .gauge(
                MemoryMetric.limitBytes.rawValue, "The cgroup's memory limit, or the machine's memory.",
                metric: "carillon_memory_limit_bytes"
            ) { $0?.limit ?? 0 },
        ])
}
