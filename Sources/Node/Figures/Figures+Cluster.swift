internal import Cluster
internal import Codes
internal import Gateway
internal import Messaging
internal import Telemetry

/// The figures of the cluster as this node sees it, and of what happens between the nodes.
extension Figures {
    static let cluster = FigureSection<(term: UInt64, stateIndex: UInt64, channels: Int, troubles: [Trouble])>(
        ["cluster"],
        [
            .gauge("term", "The coordinator's term.", metric: "carillon_cluster_term") { $0.term },
            .gauge("state_index", "The last entry of the coordinator's log that is applied here.") { $0.stateIndex },
            .gauge(
                "channels", "Channels of the cluster; APNs takes 10,000 an app.", metric: "carillon_channels"
            ) { $0.channels },
            .troubles(
                "troubles", "1 for each trouble that this node sees; see carillon errors REASON.",
                metric: "carillon_trouble"
            ) { $0.troubles },
        ])

    /// Read from the milliseconds that are left of the lease.
    static let lease = FigureSection<Int64>(
        ["cluster", "lease"],
        [
            .flag("held", "1 while the node may send.", metric: "carillon_lease_held") { $0 > 0 },
            .gauge("remaining_ms", "How long it still may.") { $0 },
        ])

    static let shards = FigureSection<ClusterView>(
        ["shards"],
        [
            .gauge("total", "Shards of the cluster, the registry among them.") { _ in ClusterView.total },
            .gauge("owned", "Shards owned here.", metric: "carillon_cluster_shards_owned") { $0.owned },
            .gauge("active", "Shards served here.", metric: "carillon_cluster_shards_active") { $0.active },
            .gauge("opening", "Shards that are being taken over.") { $0.opening },
            .gauge("closed", "Shards owned here that take no requests.") { $0.closed },
            .gauge("behind", "Copies here that are behind.", metric: "carillon_cluster_shards_behind") { $0.behind },
            .gauge("epoch_max", "The highest epoch of any shard.") { $0.epochMax },
            .gauge("rows", "Rows of all copies here, tombstones among them.") { $0.rows },
        ])

    static let copies = FigureSection<CopyCount>(
        ["copies"],
        [
            .gauge("wanted", "Copies that each shard should have.") { $0.wanted },
            .gauge(
                "short", "Shards served here with a copy missing.", metric: "carillon_cluster_copies_short"
            ) { $0.short },
        ])

    static let mesh = FigureSection<Readings>(
        ["mesh"],
        [
            .counter(
                "forwards", "Requests handed on to other nodes.", metric: "carillon_mesh_forwards_total"
            ) { $0.gateway.forwards },
            .counter("forwards_by_detour", "Those of them that went through a third node.") { $0.gateway.detours },
            .counter("forwards_taken", "Requests that other nodes have handed on.") { $0.gateway.forwardsTaken },
            .counter(
                "forwards_not_allowed", "Requests of other nodes for callers without the right.",
                metric: "carillon_mesh_forwards_not_allowed_total"
            ) { $0.gateway.forwardsNotAllowed },
            .counter(
                "forwards_outdated", "Requests of other nodes that were refused because their link had stood still.",
                metric: "carillon_mesh_forwards_outdated_total"
            ) { $0.gateway.forwardsOutdated },
            .gauge("forwards_under_way", "Requests that other nodes are to answer.") { $0.forwards },
            .counter(
                "forwards_unanswered", "Requests handed on that nobody answered.",
                metric: "carillon_mesh_forwards_unanswered_total"
            ) { $0.gateway.forwardsUnanswered },
            .counter(
                "copies_late", "Requests for this node's shards that too few disks confirmed in time.",
                metric: "carillon_mesh_copies_late_total"
            ) { $0.gateway.late },
            .counter("forwards_unsent", "Requests that could not be sent to their node.") { $0.gateway.forwardsUnsent },
            .counter("answers_late", "Answers that came after their request was given up.") { $0.gateway.forwardsLate },
            .counter("answers_wrong", "Answers that did not fit their request.") { $0.gateway.forwardsMisanswered },
            .counter(
                "undecodable", "Mesh messages that could not be read.", metric: "carillon_mesh_undecodable_total"
            ) { $0.loop.meshUndecodable },
            .counter(
                "impostors", "Mesh messages under a wrong certificate.", metric: "carillon_mesh_impostors_total"
            ) { $0.loop.impostors },
            .counter("misaddressed", "Control messages for another cluster, node or run.") { $0.node.misaddressed },
            .counter(
                "leaps", "Mesh messages with a number that nobody can have counted to.",
                metric: "carillon_mesh_leaps_total"
            ) { $0.node.leaps },
            .counter(
                "unheard", "Mesh messages about the log of nodes that may not speak for it.",
                metric: "carillon_mesh_unheard_total"
            ) { $0.node.unheard },
            .counter(
                "take_overs", "Shards taken over.", metric: "carillon_cluster_take_overs_total"
            ) { $0.node.takeOvers },
            .counter(
                "alerts_cut_short", "Alerts that an earlier owner or run had begun to send. The rest go out quietly.",
                metric: "carillon_cluster_alerts_cut_short_total"
            ) { $0.node.alertsCutShort },
            .counter("let_go", "Shards let go.") { $0.node.letGo },
            .counter(
                "suspicions", "Members that did not answer.", metric: "carillon_cluster_suspicions_total"
            ) { $0.membership.suspicions },
            .counter("deaths", "Members that were taken for dead.") { $0.membership.deaths },
            .counter("stalls", "Times that this node stood still and put off its deadlines.") { $0.membership.stalls },
            .counter(
                "elections", "Elections begun here.", metric: "carillon_cluster_elections_total"
            ) { $0.consensus.elections },
            .counter(
                "digests_differed", "Digests of a shard that differed from this node's."
            ) { $0.shards.digestsDiffered },
            .counter("whole_transfers", "Whole shards sent.") { $0.shards.wholeTransfers },
            .counter("fenced", "Times that this owner learned of a higher epoch.") { $0.shards.fenced },
        ])

    static let controlPlane = plane("control")
    static let dataPlane = plane("data")

    private static func plane(_ name: String) -> FigureSection<MeshStatistics> {
        func series(_ metric: String) -> Series { Series(metric, help: nil, [MetricLabel("plane", name)]) }
        let rows: [FigureRow<MeshStatistics>] = [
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
            .counter("revoked", "Messages dropped because their certificate is not let in any more.") { $0.revoked },
            .counter("handshakes_refused", "Handshakes refused because of the key.") { $0.handshakesRefused },
            .counter("connections_cut", "Connections of other nodes that were ended here.") { $0.cut },
            .counter("dialled", "Sockets made to reach another node.") { $0.dialled },
        ]
        return FigureSection(["mesh", FigureStep(stringLiteral: name)], rows)
    }

    static let pings = FigureSection<PingTimes>(
        ["mesh", "pings"],
        [
            .counter("answered", "Pings to living members that were answered.") { $0.roundTrips.count },
            .counter(
                "unanswered", "Pings to living members that were not answered in 10 s.",
                metric: "carillon_cluster_pings_unanswered_total"
            ) { $0.unanswered },
            .gauge("p50_us", "The median time of a ping.") { $0.roundTrips.percentile(0.5) },
            .gauge("p99_us", "Its 99th percentile.") { $0.roundTrips.percentile(0.99) },
            .gauge("max_us", "The longest.") { $0.roundTrips.maximum },
            .histogram(
                "counts", "From sending a ping to a living member to its answer processed.",
                metric: "carillon_cluster_ping_seconds", perMicrosecond: 1
            ) { $0.roundTrips.counts },
        ])

    static let meshRefusals = FigureSection<ProducerBook.Report>(
        ["mesh", FigureStep(each: "refused", by: [("member", "name")])],
        [
            .gauge("connections", "Connections of a node that had too much of something.") { $0.connections },
            .counters(
                "refused", by: "limit", "What another node had too much of, by limit.",
                metric: "carillon_mesh_refused_total"
            ) { $0.refused.map { ($0.limit.rawValue, $0.count) } },
        ])
}
