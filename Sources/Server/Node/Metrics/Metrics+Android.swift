internal import CarillonAPI
internal import CarillonAPNs
internal import CarillonDelivery
internal import CarillonTelemetry

/// The metrics of each app's requests to FCM.
extension Metrics {
    private static let eachAndroidApp = MetricStep(each: "android", by: [("app", "app")])

    private static func fcmResponses(_ labels: MetricLabel...) -> Series {
        Series("carillon_fcm_requests_total", help: "FCM requests by response status and reason.", labels)
    }

    static let android = MetricSection<FCMStatistics>(
        [eachAndroidApp],
        [
            .gauge(FCMMetric.connections.rawValue, "Open connections to FCM.", metric: "carillon_fcm_connections") {
                $0.sending.connections.count
            },
            .counter(
                FCMMetric.accepted.rawValue, "Requests that FCM accepted.",
                metric: fcmResponses(MetricLabel("status", "200"), MetricLabel("reason", ""))
            ) { $0.sending.accepted },
            .gauge(
                FCMMetric.waiting.rawValue, "Messages that wait for the project's quota.",
                metric: "carillon_fcm_waiting"
            ) {
                $0.sending.budget.waiting
            },
            .histogram("latency_counts", "FCM request latency.", metric: "carillon_fcm_request_seconds") {
                $0.sending.latencyNanosecondCounts
            },
        ])

    static let androidRefusals = MetricSection<ProviderStatistics.ResponseCount>(
        [eachAndroidApp, MetricStep(each: "refused", by: [("status", "status"), ("reason", "reason")])],
        [
            .counter(
                RefusalMetric.count.rawValue, "Requests that FCM rejected with this status and reason.",
                metric: fcmResponses()
            ) {
                $0.count
            }
        ])

}
