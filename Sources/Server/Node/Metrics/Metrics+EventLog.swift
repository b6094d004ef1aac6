/// The metrics of the event log.
extension Metrics {
    static let eventLog = MetricSection<EventLogInbox>(
        ["event_log"],
        [
            .counter(
                "refused", "Refused requests, except routine ones such as superseded and ended.",
                metric: "carillon_requests_refused_total"
            ) { $0.refusedCount }
        ])
}
