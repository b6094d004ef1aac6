internal import CarillonAPI
internal import CarillonAPNs
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonTelemetry

/// The metrics of each app's requests to APNs, and of each producer.
extension Metrics {
    private static let eachApp = MetricStep(each: "apps", by: [("app", "app")])

    private static func responses(_ labels: MetricLabel...) -> Series {
        Series("carillon_apns_requests_total", help: "APNs requests by response status and reason.", labels)
    }

    static let apps = MetricSection<(channels: Int, keys: Int, devices: Int, apns: ProviderStatistics.App)>(
        [eachApp],
        [
            .gauge(APNsMetric.channels.rawValue, "Channels of the app.") { $0.channels },
            .gauge(APNsMetric.keys.rawValue, "The app's activities and channels that this node owns.") { $0.keys },
            .gauge(APNsMetric.devices.rawValue, "Registered devices of the app.") { $0.devices },
            .gauge(
                APNsMetric.connections.rawValue, "Open connections to APNs.", metric: "carillon_apns_connections"
            ) { $0.apns.connections.count },
            .gauge(
                APNsMetric.streams.rawValue, "Requests in flight.", metric: "carillon_apns_streams_in_use"
            ) { $0.apns.connections.map(\.streamsInUse).reduce(0, +) },
            .gauge(
                APNsMetric.streamsLimit.rawValue, "Maximum concurrent HTTP/2 streams to APNs.",
                metric: "carillon_apns_streams_limit"
            ) { $0.apns.connections.map(\.streamsAllowed).reduce(0, +) },
            .gauge(
                "bulk_window", "Limit on requests in flight for large audiences while they yield; 0 if there is none.",
                metric: "carillon_apns_bulk_window"
            ) {
                // An idle sending thread keeps its last window until it next sends.
                $0.apns.connections.contains { $0.streamsInUse > 0 } ? $0.apns.yielding.window : 0
            },
            .counter("small_pushes_late", "Small pushes whose response was delayed during a large audience.") {
                $0.apns.yielding.latePushes
            },
            .gauge("latency_unloaded_ms", "Mean APNs request latency without a large audience.") {
                $0.apns.yielding.usualMilliseconds
            },
            .counter("requests", "Requests submitted to APNs connections.") { $0.apns.requests },
            .counter(
                APNsMetric.accepted.rawValue, "Requests that APNs accepted.",
                metric: responses(MetricLabel("status", "200"), MetricLabel("reason", ""))
            ) { $0.apns.accepted },
            .counter("goaways", "GOAWAY frames received.", metric: "carillon_apns_goaways_total") { $0.apns.goAways },
            .counter(
                "timeouts", "APNs requests that timed out.", metric: "carillon_apns_timeouts_total"
            ) { $0.apns.timeouts },
            .counter(APNsMetric.answersLost.rawValue, "Requests with no response, including timeouts.") {
                $0.apns.responsesLost
            },
            .gauge("latency_p50_us", "APNs request latency, p50.") { $0.apns.latencyNanosecondsP50 / 1000 },
            .gauge("latency_p99_us", "APNs request latency, p99.") { $0.apns.latencyNanosecondsP99 / 1000 },
            .histogram(
                APNsMetric.latencyCounts.rawValue, "APNs request latency.",
                metric: "carillon_apns_request_seconds"
            ) { $0.apns.latencyNanosecondCounts },
            .age(
                APNsMetric.tokenAgeMilliseconds.rawValue, "Age of the provider token. APNs rejects it after one hour.",
                metric: "carillon_provider_token_age_seconds"
            ) { $0.apns.tokenAgeMilliseconds },
            .age(
                APNsMetric.failingMilliseconds.rawValue, "How long all APNs requests have been failing; 0 if healthy.",
                metric: "carillon_apns_failing_seconds"
            ) { $0.apns.problem?.milliseconds ?? 0 },
            .counters(
                APNsMetric.replaced.rawValue, by: "reason", "Connections replaced because they served no requests.",
                metric: "carillon_apns_connections_replaced_total"
            ) { replacements($0.apns) },
        ])

    private static func replacements(_ app: ProviderStatistics.App) -> [(String, Int)] {
        app.replaced.map { ($0.reason, $0.count) } + [("management", app.managementReplaced.count)]
    }

    static let appRefusals = MetricSection<ProviderStatistics.ResponseCount>(
        [eachApp, MetricStep(each: "refused", by: [("status", "status"), ("reason", "reason")])],
        [
            .counter(
                RefusalMetric.count.rawValue, "Requests that APNs rejected with this status and reason.",
                metric: responses()
            ) {
                $0.count
            }
        ])

    static let producers = MetricSection<QuotaTracker.Report>(
        [MetricStep(each: "producers", by: [("producer", "name")])],
        [
            .gauge(
                "connections", "Open connections by producer.", metric: "carillon_producer_connections"
            ) { $0.connections },
            .counters(
                "refused", by: "limit", "Producer connections and requests rejected, by limit.",
                metric: "carillon_producer_refused_total"
            ) { $0.refused.map { ($0.limit.rawValue, $0.count) } },
        ])
}
