internal import CarillonAPI
internal import CarillonAPNs
internal import CarillonActivityTypes
internal import CarillonDelivery
internal import CarillonGateway
internal import CarillonTelemetry
internal import Messaging

/// The metrics of the six stages that an event passes through.
extension Metrics {
    private static func ingested(_ result: String) -> Series {
        Series("carillon_events_ingested_total", help: "Events received, by result.", [MetricLabel("result", result)])
    }

    private static func deferred(_ scope: String) -> Series {
        let labels = [MetricLabel("scope", scope)]
        return Series("carillon_budget_deferred_total", help: "Updates deferred by a rate limit, by scope.", labels)
    }

    private static func queue(_ stage: Stage) -> Series {
        Series("carillon_stage_queue_depth", help: "Queue depth by stage.", [.stage(stage)])
    }

    static let ingest = MetricSection<MetricReadings>(
        ["stages", "ingest"],
        [
            .counter(IngestMetric.messages.rawValue, "Messages received from clients.") { $0.gateway.messages },
            .counter(IngestMetric.events.rawValue, "Events received, singly or in batches.") { $0.gateway.events },
            .gauge("producers", "Open producer sessions.", metric: "carillon_producers") { $0.sessions },
            .counter("batches", "Batches received.") { $0.gateway.batches },
            .counter(
                "undecodable", "Client messages that failed to decode.", metric: "carillon_messages_undecodable_total"
            ) { $0.gateway.undecodable },
            .counter("refused", "Events rejected by validation.", metric: ingested("refused")) { $0.gateway.refused },
            .counter("over_credit", "Events that exceeded their session's credit.") { $0.gateway.overCredit },
            .counters(
                "warnings", by: "rule", "Warnings returned with accepted events, by rule.",
                metric: "carillon_publish_warnings_total"
            ) { $0.gateway.warnings.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } },
            .counter("credit_changes", "Flow-control credit adjustments.") { $0.gateway.creditChanges },
            .gauge("credit", "Current limit on unacknowledged events per session.") { $0.credit },
            .counter("revoked", "Sessions closed because their certificate was revoked.") { $0.gateway.revoked },
            .counter("handshakes_failed", "Failed handshakes.") { $0.port.handshakesFailed },
            .counter("handshakes_refused", "Handshakes rejected for an unauthorized key.") {
                $0.port.handshakesRefused
            },
            .counter("connections_cut", "Connections closed by this node.") { $0.port.cut },
            .counter("identity_claims", "Connections closed for a disallowed routing ID.") { $0.port.claims },
            .counter("too_many_frames", "Messages with too many frames.") { $0.port.tooManyFrames },
            .counter("sends_failed", "Responses that ZeroMQ failed to send.") { $0.port.sendsFailed },
        ])

    static let route = MetricSection<MetricReadings>(
        ["stages", "route"],
        [
            .counter(
                RouteMetric.events.rawValue, "Events accepted as shard owner, including duplicates."
            ) { $0.owner.accepted + $0.owner.repeated },
            .gauge(RouteMetric.keys.rawValue, "Channels and activities in memory.", metric: "carillon_keys") {
                $0.held.keys
            },
            .gauge(RouteMetric.tokens.rawValue, "Registered tokens.", metric: "carillon_tokens") { $0.held.tokens },
            .gauge("device_tokens", "Push-to-start and ordinary tokens of devices.") { $0.held.deviceTokens },
            .gauge(
                RouteMetric.tokensQuarantined.rawValue, "Tokens quarantined after APNs rejected them.",
                metric: "carillon_tokens_quarantined"
            ) { $0.held.quarantined },
            .gauge(
                "tokens_dead_kept", "Tokens that APNs reported invalid, kept for a possible retry.",
                metric: "carillon_tokens_dead_kept"
            ) { $0.held.deadKept },
            .gauge("starts_pending", "Starts waiting for an update token.") { $0.held.startsPending },
            .gauge(
                "activities_refusing", "Activities whose calls of put or end have all been refused for five minutes.",
                metric: "carillon_activities_refusing"
            ) { $0.held.lockedOut },
            .gauge("under_way", "Requests in progress.") { $0.requests },
        ])

    static let replicate = MetricSection<MetricReadings>(
        ["stages", "replicate"],
        [
            .counter(ReplicateMetric.accepted.rawValue, "Events accepted.", metric: ingested("accepted")) {
                $0.owner.accepted
            },
            .counter("repeated", "Duplicate events, recognized by event ID.", metric: ingested("repeated")) {
                $0.owner.repeated
            },
            .counter("unchanged", "Calls of `put` or `end` that changed no card.") { $0.owner.unchanged },
            .counter("refused", "Requests of any kind that the shard owner rejected.") { $0.owner.refused },
            .gauge("held_back", "Operations waiting for disk writes and replication.", metric: queue(.replicate)) {
                $0.heldBack
            },
            .counter("restamped", "Stored updates given a new timestamp.") { $0.owner.timestampRenewed },
            .gauge("small_push_wait_ms", "How long a recent small push waited for its commit.") {
                $0.held.commitWaitMilliseconds
            },
            .gauge(
                "start_window_percent", "Share of their window that large starts may use while they yield.",
                metric: "carillon_start_window_percent"
            ) { $0.held.startWindowPercent },
            .gauge("ack_p50_us", "Acknowledgment latency, p50.") { $0.ackNanoseconds.percentile(0.5) / 1000 },
            .gauge("ack_p99_us", "Acknowledgment latency, p99.") { $0.ackNanoseconds.percentile(0.99) / 1000 },
            .histogram(
                ReplicateMetric.ackCounts.rawValue,
                "Acknowledgment latency: from receiving an event until it is durably replicated.",
                metric: "carillon_ack_seconds"
            ) { $0.ackNanoseconds.counts },
        ])

    static let admit = MetricSection<MetricReadings>(
        ["stages", "admit"],
        [
            .gauge("waiting", "Channels and activities waiting for pacing or a rate limit.", metric: queue(.admit)) {
                $0.held.waiting
            },
            .counter(AdmitMetric.released.rawValue, "Updates released for sending.") { $0.owner.released },
            .counter(
                AdmitMetric.conflated.rawValue, "Events replaced by a newer one.",
                metric: "carillon_events_conflated_total"
            ) { $0.owner.conflated },
            .counter(
                AdmitMetric.deferredByKey.rawValue, "Updates deferred by per-key pacing.", metric: deferred("key")
            ) { $0.admission.deferredByKey },
            .counter(
                AdmitMetric.deferredByChannel.rawValue, "Updates deferred by a channel's rate limit.",
                metric: deferred("channel")
            ) { $0.admission.deferredByChannel },
            .counter(
                AdmitMetric.deferredByApp.rawValue, "Updates deferred by an app's rate limit.", metric: deferred("app")
            ) { $0.admission.deferredByApp },
        ])

    static let dispatch = MetricSection<MetricReadings>(
        ["stages", "dispatch"],
        [
            .counter(DispatchMetric.offered.rawValue, "Pushes queued, one per destination.") { $0.owner.offered },
            .gauge(DispatchMetric.lanes.rawValue, "Per-destination send queues in memory.") {
                $0.apns.loops.map(\.lanes).reduce(0, +)
            },
            .counter("queue_full", "Times an APNs sender thread's queue was full.") { $0.loop.dispatchFull },
        ])

    static let settle = MetricSection<MetricReadings>(
        ["stages", "settle"],
        [
            .counter(SettleMetric.reports.rawValue, "Push outcomes reported by the senders.") { $0.owner.reports },
            .counter(SettleMetric.receipts.rawValue, "Receipts for producers.") { $0.loop.receipts },
            .counter(
                "receipts_dropped", "Receipts that could not be delivered to a producer.",
                metric: "carillon_receipts_dropped_total"
            ) { $0.loop.receiptsDropped + $0.gateway.receiptsLost + $0.owner.receiptsLost },
            .counter(
                "following_dropped", "Events no longer tracked because their key had too many in flight."
            ) { $0.owner.followingDropped },
            .counter("tokens_gone", "Tokens that APNs reported as no longer valid.") { $0.owner.tokensGone },
            .counter("tokens_unregistered", "Tokens rejected with `Unregistered`.") { $0.owner.tokensUnregistered },
            .counter("tokens_expired", "Tokens rejected with `ExpiredToken`.") { $0.owner.tokensExpired },
            .counter(
                "tokens_wrong_environment", "Tokens quarantined as belonging to another APNs environment."
            ) { $0.owner.tokensWrongEnvironment },
            .counter(
                "tokens_wrong_topic", "Tokens quarantined as belonging to another app."
            ) { $0.owner.tokensWrongTopic },
            .counter("tokens_revived", "Rejected tokens that APNs later accepted.") { $0.owner.tokensRevived },
            .counter("tokens_replaced", "Tokens replaced by a newer one from the same device.") {
                $0.owner.tokensReplaced
            },
            .counter(
                SettleMetric.startsSent.rawValue, "Starts sent to APNs.", metric: "carillon_starts_sent_total"
            ) { $0.owner.startsSent },
            .counter("renewals", "Quiet starts that renew a card.", metric: "carillon_renewals_total") {
                $0.owner.renewals
            },
            .counter("starts_repeated", "Starts sent again because the phone reported no card.") {
                $0.owner.startsRepeated
            },
            .counter("starts_limited", "Starts not sent because of a device's limit.") { $0.owner.startsLimited },
            .counter(
                SettleMetric.startsOverdue.rawValue, "Starts that timed out waiting for an update token.",
                metric: "carillon_starts_overdue_total"
            ) { $0.owner.startsOverdue },
            .counter("starts_dropped", "Starts and dismissals dropped at a limit.") { $0.owner.startsDropped },
            .counter("fallbacks", "Ordinary notifications sent to devices without a card.") { $0.owner.fallbacks },
        ])

    static let startsByType = MetricSection<(kind: StartTally.Kind, counts: StartTally.Counts)>(
        ["stages", "settle", MetricStep(each: "starts_by_type", by: [("app", "app"), ("type", "type")])],
        [
            .counter(
                StartMetric.sent.rawValue, "Starts sent that expect an update token.",
                metric: "carillon_starts_awaited_total"
            ) { $0.counts.sent },
            .counter(
                StartMetric.overdue.rawValue, "Starts that timed out waiting for an update token, by type.",
                metric: "carillon_starts_silent_total"
            ) { $0.counts.overdue },
        ])
}
