internal import Codes
public import LiveActivity
internal import Telemetry

/// Renders the status document as metrics. Names end in their unit and counters in `_total`; the label `stage` names
/// one of the six pipeline stages.
///
/// Unauthenticated callers must not learn the names of apps, producers and nodes. For them those labels are dropped,
/// and series that differ only in them are merged.
public enum NodeMetrics {
    private struct Source {
        let name: String
        let help: String
        let labels: [MetricLabel]
        let path: [String]
    }

    private static func source(_ name: String, _ help: String, _ labels: [MetricLabel], _ path: String...) -> Source {
        Source(name: name, help: help, labels: labels, path: path)
    }

    private static let ingested = "carillon_events_ingested_total"
    private static let deferred = "carillon_budget_deferred_total"
    private static let queue = "carillon_stage_queue_depth"
    private static let eventsHelp = "Events by what the node said."
    private static let deferredHelp = "Releases that waited, by budget."
    private static let queueHelp = "What waits, by stage."

    private static let meshSent = "Messages sent to other nodes."
    private static let meshBytes = "Bytes sent to other nodes."
    private static let meshDropped = "Messages for other nodes that could not be sent."

    private static func plane(_ name: String) -> MetricLabel { MetricLabel("plane", name) }

    private static let counters: [Source] = [
        source(
            ingested, eventsHelp, [.init("result", "accepted")], "stages", "replicate", "accepted"),
        source(
            ingested, eventsHelp, [.init("result", "repeated")], "stages", "replicate", "repeated"),
        source(ingested, eventsHelp, [.init("result", "refused")], "stages", "ingest", "refused"),
        source(
            "carillon_messages_undecodable_total", "Messages that could not be read.", [], "stages", "ingest",
            "undecodable"),
        source(
            "carillon_events_conflated_total", "Events replaced by a newer one.", [], "stages", "admit", "conflated"),
        source(
            deferred, deferredHelp, [.init("scope", "key")], "stages", "admit", "deferred_by_key"),
        source(
            deferred, deferredHelp, [.init("scope", "channel")], "stages", "admit",
            "deferred_by_channel"),
        source(
            deferred, deferredHelp, [.init("scope", "app")], "stages", "admit", "deferred_by_app"),
        source("carillon_mesh_messages_sent_total", meshSent, [plane("control")], "mesh", "control", "sent"),
        source("carillon_mesh_messages_sent_total", meshSent, [plane("data")], "mesh", "data", "sent"),
        source("carillon_mesh_sent_bytes_total", meshBytes, [plane("control")], "mesh", "control", "sent_bytes"),
        source("carillon_mesh_sent_bytes_total", meshBytes, [plane("data")], "mesh", "data", "sent_bytes"),
        source("carillon_mesh_dropped_total", meshDropped, [plane("control")], "mesh", "control", "dropped"),
        source("carillon_mesh_dropped_total", meshDropped, [plane("data")], "mesh", "data", "dropped"),
        source("carillon_mesh_undecodable_total", "Mesh messages that could not be read.", [], "mesh", "undecodable"),
        source(
            "carillon_mesh_impostors_total", "Mesh messages under a wrong certificate.", [], "mesh", "impostors"),
        source(
            "carillon_mesh_leaps_total", "Mesh messages with a number that nobody can have counted to.", [], "mesh",
            "leaps"),
        source(
            "carillon_mesh_unheard_total", "Mesh messages about the log of nodes that may not speak for it.", [],
            "mesh", "unheard"),
        source(
            "carillon_mesh_forwards_not_allowed_total", "Requests of other nodes for callers without the right.", [],
            "mesh", "forwards_not_allowed"),
        source("carillon_mesh_forwards_total", "Requests handed on to other nodes.", [], "mesh", "forwards"),
        source(
            "carillon_mesh_forwards_unanswered_total", "Requests handed on that nobody answered.", [], "mesh",
            "forwards_unanswered"),
        source("carillon_cluster_take_overs_total", "Shards taken over.", [], "mesh", "take_overs"),
        source("carillon_cluster_suspicions_total", "Members that did not answer.", [], "mesh", "suspicions"),
        source(
            "carillon_cluster_pings_unanswered_total", "Pings to living members that were not answered in 10 s.", [],
            "mesh", "pings", "unanswered"),
        source("carillon_cluster_elections_total", "Elections begun here.", [], "mesh", "elections"),
        source("carillon_starts_sent_total", "Starts sent to APNs.", [], "stages", "settle", "starts_sent"),
        source(
            "carillon_starts_overdue_total", "Starts after which no update token came in time.", [], "stages", "settle",
            "starts_overdue"),
        source(
            "carillon_receipts_dropped_total", "Receipts that nobody took.", [], "stages", "settle",
            "receipts_dropped"),
        source("carillon_store_commits_total", "Transactions on disk.", [], "store", "commits"),
        source("carillon_store_failed_commits_total", "Transactions that failed.", [], "store", "failed_commits"),
        source(
            "carillon_store_failed_housekeepings_total", "Times that the database could not be tidied.", [],
            "store", "failed_housekeepings"),
    ]

    private static let gauges: [Source] = [
        source(queue, queueHelp, [.stage(.replicate)], "stages", "replicate", "held_back"),
        source(queue, queueHelp, [.stage(.admit)], "stages", "admit", "waiting"),
        source("carillon_keys", "Keys in memory.", [], "stages", "route", "keys"),
        source("carillon_tokens", "Registered tokens.", [], "stages", "route", "tokens"),
        source("carillon_channels", "Channels of the cluster; APNs takes 10,000 an app.", [], "cluster", "channels"),
        source("carillon_tokens_quarantined", "Tokens that APNs refuses.", [], "stages", "route", "tokens_quarantined"),
        source(
            "carillon_tokens_dead_kept", "Tokens that APNs calls dead and that may be tried again.", [], "stages",
            "route", "tokens_dead_kept"),
        source("carillon_cluster_copies_short", "Shards served here with a copy missing.", [], "copies", "short"),
        source("carillon_cluster_shards_owned", "Shards owned here.", [], "shards", "owned"),
        source("carillon_cluster_shards_active", "Shards served here.", [], "shards", "active"),
        source("carillon_cluster_shards_behind", "Copies here that are behind.", [], "shards", "behind"),
        source("carillon_cluster_term", "The coordinator's term.", [], "cluster", "term"),
        source("carillon_producers", "Open sessions.", [], "stages", "ingest", "producers"),
        source("carillon_store_log_bytes", "What waits in the database's log.", [], "store", "log_bytes"),
        source("carillon_store_free_bytes", "What the disk still takes; 0: not known.", [], "store", "free_bytes"),
        source("carillon_resident_bytes", "Resident memory of the process.", [], "process", "resident_bytes"),
    ]

    /// The whole page.
    public static func text(_ document: JSONValue, withNames hasNames: Bool) -> String {
        var page = MetricPage(hasNames: hasNames)
        for source in counters { page.count(source.name, source.help, value(document, source.path), source.labels) }
        for source in gauges { page.add(source.name, source.help, value(document, source.path), source.labels) }
        page.worst(
            "carillon_newest_unsent_age_seconds", "How long the worst key's devices have lacked its newest state.",
            (value(document, ["age_of_newest_unsent_ms"]) + 999) / 1000)
        page.add(
            "carillon_lease_held", "1 while the node may send.",
            document["cluster"]?["lease"]?["held"]?.bool == true ? 1 : 0)
        for trouble in document["cluster"]?["troubles"]?.array ?? [] {
            guard let code = trouble["code"]?.string.flatMap(Code.named) else { continue }
            page.add(
                "carillon_trouble", "1 for each trouble that this node sees; see carillon errors REASON.", 1,
                [
                    MetricLabel("reason", code.slug), .name("about", trouble["about"]),
                    MetricLabel("severity", code.isUnhealthy ? "unhealthy" : "warning"),
                ])
        }
        page.record(
            "carillon_cluster_ping_seconds", "From sending a ping to a living member to its answer processed.",
            document["mesh"]?["pings"]?["counts"])
        page.record(
            "carillon_ack_seconds", "From taking an event to its answer, which is when it is on enough disks.",
            document["stages"]?["replicate"]?["ack_counts"])
        for app in document["apps"]?.array ?? [] { add(app, to: &page) }
        for producer in document["producers"]?.array ?? [] { add(producer: producer, to: &page) }
        for starts in document["stages"]?["settle"]?["starts_by_type"]?.array ?? [] {
            let labels = [MetricLabel.name("app", starts["app"]), .name("type", starts["type"])]
            page.count(
                "carillon_starts_awaited_total", "Starts sent to APNs that await an update token.",
                value(starts, ["sent"]), labels)
            page.count(
                "carillon_starts_silent_total", "Those of them after which none came in time.",
                value(starts, ["overdue"]), labels)
        }
        for member in document["mesh"]?["refused"]?.array ?? [] {
            add(
                refused: member, "carillon_mesh_refused_total", "What another node had too much of, by limit.",
                .name("member", member["name"]), to: &page)
        }
        return page.text
    }

    private static func add(producer: JSONValue, to page: inout MetricPage) {
        let label = MetricLabel.name("producer", producer["name"])
        page.add(
            "carillon_producer_connections", "Connections by certificate.", value(producer, ["connections"]), [label])
        add(
            refused: producer, "carillon_producer_refused_total", "What a certificate had too much of, by limit.",
            label, to: &page)
    }

    private static func add(
        refused who: JSONValue, _ name: String, _ help: String, _ label: MetricLabel, to page: inout MetricPage
    ) {
        for member in who["refused"]?.object ?? [] {
            page.count(name, help, member.value.integer ?? 0, [label, .init("limit", member.name)])
        }
    }

    private static func add(_ app: JSONValue, to page: inout MetricPage) {
        let label = MetricLabel.name("app", app["app"])
        let requests = "carillon_apns_requests_total"
        let help = "Requests to APNs by answer."
        page.count(requests, help, value(app, ["accepted"]), [label, .init("status", "200"), .init("reason", "")])
        for refused in app["refused"]?.array ?? [] {
            let answer = [
                MetricLabel("status", "\(value(refused, ["status"]))"),
                MetricLabel("reason", refused["reason"]?.string ?? ""),
            ]
            page.count(requests, help, value(refused, ["count"]), [label] + answer)
        }
        page.count("carillon_apns_goaways_total", "GOAWAYs received.", value(app, ["goaways"]), [label])
        for replaced in app["replaced"]?.object ?? [] {
            page.count(
                "carillon_apns_connections_replaced_total", "Connections replaced because they served no requests.",
                replaced.value.integer ?? 0, [label, .init("reason", replaced.name)])
        }
        page.worst(
            "carillon_apns_failing_seconds", "How long no request was served; 0: sending works.",
            (value(app, ["failing_ms"]) + 999) / 1000, [label])
        page.worst(
            "carillon_provider_token_age_seconds", "Age of the token for APNs, which takes none above an hour.",
            value(app, ["token_age_ms"]) / 1000, [label])
        page.count(
            "carillon_apns_timeouts_total", "Requests without an answer in time.", value(app, ["timeouts"]), [label])
        page.add("carillon_apns_connections", "Open connections.", value(app, ["connections"]), [label])
        page.add("carillon_apns_streams_in_use", "Requests in flight.", value(app, ["streams"]), [label])
        page.add("carillon_apns_streams_limit", "Streams that may be used.", value(app, ["streams_limit"]), [label])
        page.record(
            "carillon_apns_request_seconds", "From sending a request to APNs to its answer.", app["latency_counts"],
            [label])
    }

    private static func value(_ document: JSONValue, _ path: [String]) -> Int64 {
        path.reduce(Optional(document)) { $0?[$1] }?.integer ?? 0
    }
}
