internal import CarillonAPI
import CarillonActivityTypes
import CarillonPrimitives
internal import CarillonStorage
internal import CarillonTelemetry

/// The table of all metrics. Each is defined here once, which yields its field in the status document, its Prometheus
/// series (`NodeMetrics`) and its line in Docs/Reference/Metrics.md. Users rely on the names, so rows may be added but
/// never renamed or removed.
///
/// Names of metrics end in their unit, and those of counters in `_total`.
enum Metrics {
    /// Every section, in the order of the documentation.
    static let all: [MetricGroup] = [
        top.group, ingest.group, route.group, replicate.group, admit.group, dispatch.group, settle.group,
        startsByType.group, apps.group, appRefusals.group, producers.group, cluster.group, lease.group, shards.group,
        replicas.group, mesh.group, controlPlane.group, dataPlane.group, pings.group, meshRefusals.group, store.group,
        process.group, configuration.group, budgets.group, webhooks.group, listeners.group, memory.group, android.group,
        androidRefusals.group, limits.group, eventLog.group,
    ]

    static let top = MetricSection<MetricReadings>(
        [],
        [
            .age(
                NodeMetric.ageOfNewestUnsentMilliseconds.rawValue,
                "Delivery lag: the longest wait of any key for APNs to accept its latest state.",
                metric: "carillon_newest_unsent_age_seconds"
            ) { $0.ageOfNewestUnsent },
            .counter(
                "turns", "Core event loop iterations; tens per second when idle.",
                metric: "carillon_core_turns_total"
            ) { $0.loop.turns },
            .counter(
                "lost_log_lines", "Log lines, including audit lines, that could not be written.",
                metric: "carillon_lost_log_lines_total"
            ) { $0.lostLogLines },
            .gauge(
                "last_export_s",
                "When this node last saw an export complete, in Unix time, or 0. Use the highest of all nodes.",
                metric: "carillon_last_export_timestamp_seconds"
            ) { $0.owner.lastExportAt.milliseconds / 1000 },
        ])

    static let store = MetricSection<MetricReadings>(
        ["store"],
        [
            .counter("commits", "Committed transactions.", metric: "carillon_store_commits_total") { $0.store.commits },
            .counter("rows", "Rows committed.") { $0.store.rows },
            .counter(
                "failed_commits", "Transactions that failed.", metric: "carillon_store_failed_commits_total"
            ) { $0.store.failedCommits },
            .counter("queue_full", "Write batches rejected because the queue was full.") { $0.loop.storeFull },
            .gauge(
                "batch_bytes", "Size of stored batches, including superseded data.",
                metric: "carillon_store_batch_bytes"
            ) { $0.store.batchBytes },
            .gauge(
                "log_bytes", "Bytes pending in the write-ahead log.", metric: "carillon_store_log_bytes"
            ) { $0.store.logBytes },
            .gauge(
                "free_bytes", "Free disk space; 0 if unknown.", metric: "carillon_store_free_bytes"
            ) { $0.store.freeBytes },
            .counter(
                "failed_housekeepings", "Failed database maintenance runs.",
                metric: "carillon_store_failed_housekeepings_total"
            ) { $0.store.failedHousekeepings },
            .gauge("last_commit_us", "Duration of the last commit.") { $0.store.lastCommitMicroseconds },
            .gauge("worst_commit_us", "Duration of the slowest commit.") { $0.store.worstCommitMicroseconds },
        ])

    static let process = MetricSection<ProcessUsage>(
        ["process"],
        [
            .counter("cpu_us", "CPU time of all threads.") { $0.cpuMicroseconds },
            .gauge(
                ProcessMetric.residentBytes.rawValue, "Resident memory of the process.",
                metric: "carillon_resident_bytes"
            ) { $0.residentBytes },
            .gauge(
                "open_fds", "Open file descriptors; an estimate before Linux 6.2.", metric: "carillon_open_fds"
            ) { $0.descriptors.open },
            .gauge(
                "max_fds", "Limit on open file descriptors.", metric: "carillon_max_fds"
            ) { $0.descriptors.limit },
        ])

    static let configuration = MetricSection<Int64>(
        ["configuration"],
        [
            .gauge(
                "fingerprint", "Hash of the settings that must match on all nodes; 0 if unknown.",
                metric: "carillon_configuration_fingerprint"
            ) { $0 }
        ])
}
