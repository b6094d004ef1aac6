internal import CarillonAPNs
internal import CarillonDelivery
internal import CarillonTelemetry
internal import LiveActivity

/// The metrics of each app's requests to FCM.
extension Metrics {
    private static let eachAndroidApp: MetricStep = MetricStep(each: "android", by: [("app", "app")])

    private static func fcmResponses(_ labels: MetricLabel...) -> Series {
        Series("carillon_fcm_requests_total", help: "FCM requests by response status and reason.", labels)
    }

    static let android: MetricSection<(name: String, fcm: FCMStatistics)> = MetricSection(
        [eachAndroidApp],
        [
            .gauge("connections", "Open connections to FCM.", metric: "carillon_fcm_connections") {
                $0.fcm.sending.connections.count
            },
            .counter(
                "accepted", "Requests that FCM accepted.",
                metric: fcmResponses(MetricLabel("status", "200"), MetricLabel("reason", ""))
            ) { $0.fcm.sending.accepted },
            .gauge("waiting", "Messages that wait for the project's quota.", metric: "carillon_fcm_waiting") {
                $0.fcm.sending.budget.waiting
            },
            .histogram("latency_counts", "FCM request latency.", metric: "carillon_fcm_request_seconds") {
                $0.fcm.sending.latencyNanosecondCounts
            },
        ])

    static let androidRefusals: MetricSection<ProviderStatistics.ResponseCount> = MetricSection(
        [eachAndroidApp, MetricStep(each: "refused", by: [("status", "status"), ("reason", "reason")])],
        [
            .counter("count", "Requests that FCM rejected with this status and reason.", metric: fcmResponses()) {
                $0.count
            }
        ])

    static func writeAndroid(_ apps: [(name: String, fcm: FCMStatistics)], _ json: inout JSONWriter) {
        guard !apps.isEmpty else { return }
        android.write(each: apps, &json) { app, json in
            json.member("app", app.name)
            json.member("project", app.fcm.project)
            if let failure = app.fcm.failure { json.member("failing_reason", failure) }
            androidRefusals.write(each: app.fcm.sending.refused, &json) { response, json in
                json.count("status", response.status)
                json.member("reason", response.reason)
            }
        }
    }
}
