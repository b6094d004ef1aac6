/// One webhook receiver's counters on this node.
struct WebhookReading {
    let name: String
    let counters: WebhookCounters
}

extension Metrics {
    static let webhooks = MetricSection<WebhookReading>(
        [MetricStep(each: "webhooks", by: [("webhook", "name")])],
        [
            .counter(
                "sent", "Webhook messages that the receiver accepted.", metric: "carillon_webhook_sent_total"
            ) { $0.counters.sent },
            .counter(
                "failed", "Webhook requests without a 2xx response.", metric: "carillon_webhook_failed_total"
            ) { $0.counters.failed },
            .counters(
                "dropped", by: "reason", "Webhook messages that were lost.", metric: "carillon_webhook_dropped_total"
            ) {
                [("queue_full", $0.counters.overflowed), ("expired", $0.counters.expired), ("gone", $0.counters.gone)]
            },
            .gauge(
                "queued", "Webhook messages waiting or in flight.", metric: "carillon_webhook_queued"
            ) { $0.counters.queued },
        ])
}
