internal import APNs
internal import Cluster
internal import Delivery
internal import Gateway
internal import Messaging
internal import Telemetry

/// The figures of the six stages on the way of an event.
extension Figures {
    private static func ingested(_ result: String) -> Series {
        Series("carillon_events_ingested_total", help: "Events by what the node said.", [MetricLabel("result", result)])
    }

    private static func deferred(_ scope: String) -> Series {
        let labels = [MetricLabel("scope", scope)]
        return Series("carillon_budget_deferred_total", help: "Releases that waited, by budget.", labels)
    }

    private static func queue(_ stage: Stage) -> Series {
        Series("carillon_stage_queue_depth", help: "What waits, by stage.", [.stage(stage)])
    }

    static let ingest = FigureSection<Readings>(
        ["stages", "ingest"],
        [
            .counter("messages", "Messages of all connections.") { $0.gateway.messages },
            .counter("events", "Events in them, alone or in batches.") { $0.gateway.events },
            .gauge("producers", "Open sessions.", metric: "carillon_producers") { $0.sessions },
            .counter("batches", "Messages that were batches.") { $0.gateway.batches },
            .counter(
                "undecodable", "Messages that could not be read.", metric: "carillon_messages_undecodable_total"
            ) { $0.gateway.undecodable },
            .counter("refused", "Events refused on inspection.", metric: ingested("refused")) { $0.gateway.refused },
            .counter("over_credit", "Events beyond their session's credit.") { $0.gateway.overCredit },
            .counters(
                "warnings", by: "rule", "Warnings returned with accepted events, by rule.",
                metric: "carillon_publish_warnings_total"
            ) { $0.gateway.warnings.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } },
            .counter("credit_changes", "Changes of the credit.") { $0.gateway.creditChanges },
            .gauge("credit", "What each session may have unanswered now.") { $0.credit },
            .counter("revoked", "Sessions ended because their certificate was withdrawn.") { $0.gateway.revoked },
            .counter("handshakes_failed", "Handshakes that broke off.") { $0.port.handshakesFailed },
            .counter("handshakes_refused", "Handshakes refused because of the key.") { $0.port.handshakesRefused },
            .counter("connections_cut", "Connections that were ended here.") { $0.port.cut },
            .counter("identity_claims", "Connections cut for the routing identity they chose.") { $0.port.claims },
            .counter("too_many_frames", "Messages with too many frames.") { $0.port.tooManyFrames },
            .counter("sends_failed", "Answers that ZeroMQ failed to send.") { $0.port.sendsFailed },
        ])

    static let route = FigureSection<Readings>(
        ["stages", "route"],
        [
            .counter(
                "events", "Events taken as their owner, repeated ones too."
            ) { $0.owner.accepted + $0.owner.repeated },
            .gauge("keys", "Keys in memory.", metric: "carillon_keys") { $0.held.keys },
            .gauge("tokens", "Registered tokens.", metric: "carillon_tokens") { $0.held.tokens },
            .gauge("device_tokens", "Push-to-start and ordinary tokens of devices.") { $0.held.deviceTokens },
            .gauge(
                "tokens_quarantined", "Tokens that APNs refuses.", metric: "carillon_tokens_quarantined"
            ) { $0.held.quarantined },
            .gauge(
                "tokens_dead_kept", "Tokens that APNs calls dead and that may be tried again.",
                metric: "carillon_tokens_dead_kept"
            ) { $0.held.deadKept },
            .gauge("starts_pending", "Starts whose update token is awaited.") { $0.held.startsPending },
            .gauge("under_way", "Requests that were taken and are not answered yet.") { $0.requests },
        ])

    static let replicate = FigureSection<Readings>(
        ["stages", "replicate"],
        [
            .counter("accepted", "Events accepted.", metric: ingested("accepted")) { $0.owner.accepted },
            .counter("repeated", "Events whose ID was known.", metric: ingested("repeated")) { $0.owner.repeated },
            .counter("refused", "Requests of all kinds that the owner refused.") { $0.owner.refused },
            .gauge("held_back", "What waits for disk and copies.", metric: queue(.replicate)) { $0.heldBack },
            .counter("restamped", "Fresh stamps given to old records.") { $0.owner.restamped },
            .gauge("ack_p50_us", "The median time to an answer.") { $0.ackNanoseconds.percentile(0.5) / 1000 },
            .gauge("ack_p99_us", "Its 99th percentile.") { $0.ackNanoseconds.percentile(0.99) / 1000 },
            .histogram(
                "ack_counts", "From taking an event to its answer, which is when it is on enough disks.",
                metric: "carillon_ack_seconds"
            ) { $0.ackNanoseconds.counts },
        ])

    static let admit = FigureSection<Readings>(
        ["stages", "admit"],
        [
            .gauge("waiting", "Names that wait for their turn.", metric: queue(.admit)) { $0.held.waiting },
            .counter("released", "Records released to their lanes.") { $0.owner.released },
            .counter(
                "conflated", "Events replaced by a newer one.", metric: "carillon_events_conflated_total"
            ) { $0.owner.conflated },
            .counter(
                "deferred_by_key", "Releases that waited for the key's interval.", metric: deferred("key")
            ) { $0.admission.deferredByKey },
            .counter(
                "deferred_by_channel", "Releases that waited for a channel's budget.", metric: deferred("channel")
            ) { $0.admission.deferredByChannel },
            .counter(
                "deferred_by_app", "Releases that waited for an app's budget.", metric: deferred("app")
            ) { $0.admission.deferredByApp },
        ])

    static let dispatch = FigureSection<Readings>(
        ["stages", "dispatch"],
        [
            .counter("offered", "Offers to lanes, one for each destination.") { $0.owner.offered },
            .gauge("lanes", "Lanes in memory.") { $0.apns.loops.map(\.lanes).reduce(0, +) },
            .counter("queue_full", "Times that a thread for APNs had no room for offers.") { $0.loop.dispatchFull },
        ])

    static let settle = FigureSection<Readings>(
        ["stages", "settle"],
        [
            .counter("reports", "Reports from lanes.") { $0.owner.reports },
            .counter("receipts", "Receipts for producers.") { $0.loop.receipts },
            .counter(
                "receipts_dropped", "Receipts that nobody took.", metric: "carillon_receipts_dropped_total"
            ) { $0.loop.receiptsDropped + $0.gateway.receiptsLost + $0.owner.receiptsLost },
            .counter(
                "following_dropped", "Events not followed further because their name had too many in flight."
            ) { $0.owner.followingDropped },
            .counter("tokens_gone", "Tokens that APNs called dead.") { $0.owner.tokensGone },
            .counter("tokens_unregistered", "Those of them with `Unregistered`.") { $0.owner.tokensUnregistered },
            .counter("tokens_expired", "Those of them with `ExpiredToken`.") { $0.owner.tokensExpired },
            .counter(
                "tokens_wrong_environment", "Tokens put into quarantine as those of another environment."
            ) { $0.owner.tokensWrongEnvironment },
            .counter(
                "tokens_wrong_topic", "Tokens put into quarantine as another app's."
            ) { $0.owner.tokensWrongTopic },
            .counter("tokens_revived", "Tokens that APNs had refused and took again.") { $0.owner.tokensRevived },
            .counter("tokens_replaced", "Tokens replaced by a new one of their device.") { $0.owner.tokensReplaced },
            .counter(
                "starts_sent", "Starts sent to APNs.", metric: "carillon_starts_sent_total"
            ) { $0.owner.startsSent },
            .counter("starts_limited", "Starts not sent because of a device's limit.") { $0.owner.startsLimited },
            .counter(
                "starts_overdue", "Starts after which no update token came in time.",
                metric: "carillon_starts_overdue_total"
            ) { $0.owner.startsOverdue },
            .counter("starts_dropped", "Starts and dismissals dropped at a limit.") { $0.owner.startsDropped },
            .counter("fallbacks", "Alerts to ordinary tokens in place of a start.") { $0.owner.fallbacks },
        ])

    static let startsByType = FigureSection<(kind: StartTally.Kind, counts: StartTally.Counts)>(
        ["stages", "settle", FigureStep(each: "starts_by_type", by: [("app", "app"), ("type", "type")])],
        [
            .counter(
                "sent", "Starts sent to APNs that await an update token.", metric: "carillon_starts_awaited_total"
            ) { $0.counts.sent },
            .counter(
                "overdue", "Those of them after which none came in time.", metric: "carillon_starts_silent_total"
            ) { $0.counts.overdue },
        ])
}
