internal import CarillonAPI
internal import CarillonCluster
internal import CarillonConsensus
internal import CarillonGateway
internal import CarillonMembership
internal import CarillonReplication
internal import CarillonTelemetry
internal import Codes
internal import Messaging

/// The metrics of the cluster as this node sees it, and of what happens between the nodes.
extension Metrics {
    static let cluster = MetricSection<(fingerprint: UInt64, term: UInt64, stateIndex: UInt64, channels: Int)>(
        ["cluster"],
        [
            .gauge(
                "fingerprint", "Changes when the nodes found a new cluster; 0 until this node has joined one.",
                metric: "carillon_cluster_fingerprint"
            ) { $0.fingerprint },
            .gauge(ClusterMetric.term.rawValue, "The coordinator's term.", metric: "carillon_cluster_term") { $0.term },
            .gauge(ClusterMetric.stateIndex.rawValue, "Index of the last coordinator log entry applied on this node.") {
                $0.stateIndex
            },
            .gauge(
                "channels", "Channels in the cluster. APNs allows 10,000 per app.", metric: "carillon_channels"
            ) { $0.channels },
            .conditions(
                "troubles", "1 for each active health condition; see carillon errors REASON.",
                metric: "carillon_trouble"
            ),
        ])

    /// The lease's metrics, whose source is its remaining time in milliseconds.
    static let lease = MetricSection<Int64>(
        ["cluster", "lease"],
        [
            .flag("held", "1 while the node holds its lease to send.", metric: "carillon_lease_held") { $0 > 0 },
            .gauge(LeaseMetric.remainingMilliseconds.rawValue, "Time until the lease expires.") { $0 },
        ])

    static let shards = MetricSection<ClusterView>(
        ["shards"],
        [
            .gauge(ShardMetric.total.rawValue, "Shards in the cluster, including the registry.") { _ in
                ClusterView.total
            },
            .gauge(ShardMetric.owned.rawValue, "Shards that this node owns.", metric: "carillon_cluster_shards_owned") {
                $0.owned
            },
            .gauge(
                ShardMetric.active.rawValue, "Shards that this node serves.", metric: "carillon_cluster_shards_active"
            ) { $0.active },
            .gauge(ShardMetric.opening.rawValue, "Shards in failover or handoff to this node.") { $0.opening },
            .gauge("closed", "Owned shards that are not accepting requests.") { $0.closed },
            .gauge(
                ShardMetric.behind.rawValue, "Replicas on this node that are out of sync.",
                metric: "carillon_cluster_shards_behind"
            ) {
                $0.behind
            },
            .gauge("epoch_max", "The highest epoch of any shard.") { $0.epochMax },
            .gauge(ShardMetric.rows.rawValue, "Rows in this node's replicas, including tombstones.") { $0.rows },
        ])

    static let replicas = MetricSection<ReplicaCount>(
        ["copies"],
        [
            .gauge(ReplicaMetric.wanted.rawValue, "Target number of replicas per shard.") { $0.wanted },
            .gauge(
                ReplicaMetric.short.rawValue, "Under-replicated shards that this node serves.",
                metric: "carillon_cluster_copies_short"
            ) { $0.short },
        ])

    static let mesh = MetricSection<MetricReadings>(
        ["mesh"],
        [
            .counter(
                "forwards", "Requests forwarded to other nodes.", metric: "carillon_mesh_forwards_total"
            ) { $0.gateway.forwards },
            .counter("forwards_by_detour", "Requests forwarded through a third node.") { $0.gateway.detours },
            .counter("forwards_taken", "Forwarded requests received.") { $0.gateway.forwardsTaken },
            .counter(
                "forwards_not_allowed", "Forwarded requests rejected as unauthorized.",
                metric: "carillon_mesh_forwards_not_allowed_total"
            ) { $0.gateway.forwardsNotAllowed },
            .counter(
                "forwards_outdated", "Forwarded requests rejected as stale after a link stalled.",
                metric: "carillon_mesh_forwards_outdated_total"
            ) { $0.gateway.forwardsOutdated },
            .gauge("forwards_under_way", "Forwarded requests awaiting a response.") { $0.forwards },
            .counter(
                "forwards_unanswered", "Forwarded requests that got no response.",
                metric: "carillon_mesh_forwards_unanswered_total"
            ) { $0.gateway.forwardsUnanswered },
            .counter(
                "copies_late", "Requests that timed out waiting for replication.",
                metric: "carillon_mesh_copies_late_total"
            ) { $0.gateway.late },
            .counter("forwards_unsent", "Requests that could not be forwarded.") { $0.gateway.forwardsUnsent },
            .counter("answers_late", "Responses received after their request timed out.") { $0.gateway.forwardsLate },
            .counter("answers_wrong", "Responses that did not match their request.") { $0.gateway.forwardsMisanswered },
            .counter(
                "undecodable", "Mesh messages that failed to decode.", metric: "carillon_mesh_undecodable_total"
            ) { $0.loop.meshUndecodable },
            .counter(
                "impostors", "Mesh messages whose sender did not match its certificate.",
                metric: "carillon_mesh_impostors_total"
            ) { $0.loop.impostors },
            .counter("misaddressed", "Control messages for another cluster, node or process.") { $0.node.misaddressed },
            .counter(
                "leaps", "Mesh messages with an implausibly high term, index, epoch or generation.",
                metric: "carillon_mesh_leaps_total"
            ) { $0.node.leaps },
            .counter(
                "unheard", "Consensus messages ignored because the sender is not eligible to lead.",
                metric: "carillon_mesh_unheard_total"
            ) { $0.node.unheard },
            .counter(
                "take_overs", "Shards acquired by this node.", metric: "carillon_cluster_take_overs_total"
            ) { $0.node.failovers },
            .counter(
                "alerts_cut_short", "Alerts interrupted by a restart or owner change; some devices may miss them.",
                metric: "carillon_cluster_alerts_cut_short_total"
            ) { $0.node.alertsCutShort },
            .counter("let_go", "Shards released by this node.") { $0.node.letGo },
            .counter(
                "suspicions", "Times a node was suspected of having failed.",
                metric: "carillon_cluster_suspicions_total"
            ) { $0.membership.suspicions },
            .counter("deaths", "Times a node was declared dead.") { $0.membership.deaths },
            .counter("stalls", "Times this node stalled and extended its timeouts.") { $0.membership.stalls },
            .counter(
                "elections", "Elections started by this node.", metric: "carillon_cluster_elections_total"
            ) { $0.consensus.elections },
            .counter(
                "digests_differed", "Shard digest mismatches between replicas."
            ) { $0.shards.digestsDiffered },
            .counter("whole_transfers", "Full shard snapshots sent.") { $0.shards.wholeTransfers },
            .counter("fenced", "Times this node was fenced by a higher epoch.") { $0.shards.fenced },
        ])

    static let controlPlane = plane("control")
    static let dataPlane = plane("data")

    private static func plane(_ name: String) -> MetricSection<MeshStatistics> {
        func series(_ metric: String) -> Series { Series(metric, help: nil, [MetricLabel("plane", name)]) }
        let rows: [MetricRow<MeshStatistics>] = [
            .counter(
                "sent", "Messages sent to other nodes.", metric: series("carillon_mesh_messages_sent_total")
            ) { $0.sent },
            .counter(
                "sent_bytes", "Bytes sent to other nodes.", metric: series("carillon_mesh_sent_bytes_total")
            ) { $0.sentBytes },
            .counter("received", "Messages from other nodes.") { $0.received },
            .counter("received_bytes", "Bytes from other nodes.") { $0.receivedBytes },
            .counter(
                "dropped", "Messages for other nodes that could not be sent.",
                metric: series("carillon_mesh_dropped_total")
            ) { $0.sendsFull + $0.sendsUnreachable + $0.sendsUnknown },
            .counter("revoked", "Messages dropped because their certificate was revoked.") { $0.revoked },
            .counter("handshakes_refused", "Handshakes rejected for an unauthorized key.") { $0.handshakesRefused },
            .counter("connections_cut", "Peer connections closed by this node.") { $0.cut },
            .counter("dialled", "Outgoing peer sockets created.") { $0.dialed },
        ]
        return MetricSection(["mesh", MetricStep(stringLiteral: name)], rows)
    }

    static let pings = MetricSection<PingTimes>(
        ["mesh", "pings"],
        [
            .counter("answered", "Pings to live nodes that got a response.") { $0.roundTrips.count },
            .counter(
                "unanswered", "Pings to live nodes with no response within 10 s.",
                metric: "carillon_cluster_pings_unanswered_total"
            ) { $0.unanswered },
            .gauge("p50_us", "Ping round-trip time, p50.") { $0.roundTrips.percentile(0.5) },
            .gauge(PingMetric.p99Microseconds.rawValue, "Ping round-trip time, p99.") {
                $0.roundTrips.percentile(0.99)
            },
            .gauge("max_us", "Ping round-trip time, maximum.") { $0.roundTrips.maximum },
            .histogram(
                "counts", "Ping round-trip time between nodes, including processing.",
                metric: "carillon_cluster_ping_seconds", perMicrosecond: 1
            ) { $0.roundTrips.counts },
        ])

    static let meshRefusals = MetricSection<QuotaTracker.Report>(
        ["mesh", MetricStep(each: "refused", by: [("member", "name")])],
        [
            .gauge("connections", "Open connections of a peer that exceeded a limit.") { $0.connections },
            .counters(
                "refused", by: "limit", "Peer connections and messages rejected, by limit.",
                metric: "carillon_mesh_refused_total"
            ) { $0.refused.map { ($0.limit.rawValue, $0.count) } },
        ])
}
