import CarillonAPI
import Wire

/// The fields of each report about nodes and the cluster, in the order in which nodes write them.
enum ClusterReportSamples {
    static let all: [ReportSample] = [
        ReportSample(KeysReport.self, keys),
        ReportSample(KeysReport.Entry.self, keysEntry),
        ReportSample(PlacementReport.self, placement),
        ReportSample(PlacementReport.Node.self, placementNode),
        ReportSample(LossReport.self, loss),
        ReportSample(RemovalReport.self, removal),
        ReportSample(ReloadResponse.self, reloadResponse),
        ReportSample(ReportedFault.self, reportedFault),
        ReportSample(ShardsReport.self, shards),
        ReportSample(ShardsReport.Row.self, shardsRow),
        ReportSample(StuckShards.self, stuckShards),
        ReportSample(StatusReport.App.self, statusApp),
        ReportSample(StatusReport.AndroidApp.self, statusAndroidApp),
        ReportSample(StatusReport.Refused.self, statusRefused),
        ReportSample(StatusReport.ReplacedConnection.self, statusReplacedConnection),
        ReportSample(StatusReport.Budget.self, statusBudget),
        ReportSample(StatusReport.Quota.self, statusQuota),
        ReportSample(StatusReport.Cluster.self, statusCluster),
        ReportSample(StatusReport.Condition.self, statusCondition),
        ReportSample(StatusReport.Identity.self, statusIdentity),
        ReportSample(StatusReport.Rebalance.self, statusRebalance),
        ReportSample(StatusReport.Configuration.self, statusConfiguration),
        ReportSample(StatusReport.Credential.self, statusCredential),
        ReportSample(StatusReport.Member.self, statusMember),
        ReportSample(StatusReport.Replicas.self, statusReplicas),
        ReportSample(StatusReport.NodeShards.self, statusNodeShards),
        ReportSample(StatusReport.ZoneShards.self, statusZoneShards),
        ReportSample(StatusReport.Mesh.self, statusMesh),
        ReportSample(StatusReport.Stages.self, statusStages),
        ReportSample(StatusReport.Settle.self, statusSettle),
        ReportSample(StatusReport.Starts.self, statusStarts),
        ReportSample(StatusReport.Store.self, statusStore),
        ReportSample(StatusReport.Named.self, statusNamed),
        ReportSample(StatusReport.Limit.self, statusLimit),
        ReportSample(StatusReport.self, status),
    ]

    private static let keys: String = """
        "node":"s2", "own_key":"s3", "keys":[{\(keysEntry)}]
        """
    private static let keysEntry: String = """
        "role":"s2", "public_key":"s3", "connections":4
        """
    private static let placement: String = """
        "state":"paused", "dry_run":true, "shards_remaining":2, "replica_moves":3, "owner_moves":4,
        "obstacles":["s5"], "nodes":[{\(placementNode)}]
        """
    private static let placementNode: String = """
        "name":"n1", "state":"draining", "is_alive":true, "is_voter":true, "weight":2, "owned":3, "replicas":4,
        "target_owned":5, "target_replicas":6
        """
    private static let loss: String = """
        "node":"s2", "accepted":[{\(stuckShards)}]
        """
    private static let removal: String = """
        "node":"s2", "removed":"s3"
        """
    private static let reloadResponse: String = """
        "node":"s2", "taken":true, "trial":true, "changed":["s3"], "needs_restart":["s4"],
        "errors":[{\(reportedFault)}], "warnings":[{\(reportedFault)}]
        """
    private static let reportedFault: String = """
        "code":"s2", "slug":"s3", "place":"s4", "text":"s5", "action":"s6"
        """
    private static let shards: String = """
        "node":"s2", "seed_known":true, "key":{\(shardsRow)}, "shards":[{\(shardsRow)}], "stuck":[{\(stuckShards)}]
        """
    private static let shardsRow: String = """
        "shard":2, "epoch":3, "owner":"s4", "replicas":["s5"], "state":"s6"
        """
    private static let stuckShards: String = """
        "living":["s2"], "missing":["s3"], "shards":[4]
        """
    private static let statusApp: String = """
        "app":"s2", "environment":"s3", "failing_reason":"s4", "refused":[{\(statusRefused)}],
        "last_replaced":{\(statusReplacedConnection)}, "channels":5, "keys":20, "devices":21,
        "connections":6, "streams":7, "accepted":8,
        "replaced":9, "streams_limit":10, "answers_lost":11, "latency_counts":[[100,2]], "token_age_ms":12,
        "failing_ms":13
        """
    private static let statusAndroidApp: String = """
        "app":"s2", "project":"s3", "failing_reason":"s4", "refused":[{\(statusRefused)}], "connections":5,
        "accepted":6, "waiting":7
        """
    private static let statusRefused: String = """
        "status":2, "reason":"s3", "count":4
        """
    private static let statusReplacedConnection: String = """
        "connection":2, "reason":"s3", "at_ms":4
        """
    private static let statusBudget: String = """
        "app":"s2", "priority_10_key":"s3", "android":{\(statusQuota)}, "demoted":4, "per_second":5,
        "cluster_per_second":6, "share_per_second":7, "throttled_per_second":8, "limit_per_second":9,
        "used_per_second":10, "waiting_requests":11, "waiting_keys":12, "waiting_starts":13, "priority_10_hour_max":14
        """
    private static let statusQuota: String = """
        "project":"s2", "per_minute":3, "share_per_second":4, "throttled_per_second":5, "limit_per_second":6,
        "used_per_second":7, "waiting_requests":8
        """
    private static let statusCluster: String = """
        "term":2, "state_index":3, "troubles":[{\(statusCondition)}], "name":"s4", "identity":"s5",
        "node":{\(statusIdentity)}, "coordinator":"s6", "voters":["s7"], "enrolled":["s8"], "founders":["s9"],
        "feature_level":"s13", "level_held_by":["s14"],
        "rebalance":{\(statusRebalance)}, "is_single":true, "lease":{"remaining_ms":10}, "healthy":true
        """
    private static let statusCondition: String = """
        "code":"s2", "about":"s3", "text":"s4", "action":"s5", "unhealthy":true
        """
    private static let statusIdentity: String = """
        "name":"s2", "id":"s3", "generation":4, "zone":"s5"
        """
    private static let statusRebalance: String = """
        "is_paused":true, "is_copying":true, "is_switching":true, "has_recent_moves":true, "draining":["s2"],
        "drained":["s3"], "spare":["s4"]
        """
    private static let statusConfiguration: String = """
        "since_ms":2, "needs_restart":["s3"], "differing":["s4"], "sections":{"a":"s5"}, "values":{"a":"s6"},
        "refused_at_ms":7, "errors":[{\(reportedFault)}]
        """
    private static let statusCredential: String = """
        "owner":"s2", "mark":"s3", "unconfirmed":true
        """
    private static let statusMember: String = """
        "name":"s2", "id":"s3", "state":"s4", "zone":"s5", "weight":6, "is_drained":true, "generation":7,
        "version":"s8", "mesh_protocol":"s9", "control":"s10", "data":"s11", "producers":"s12", "owned":13,
        "copies":14, "clock_offset_ms":15, "round_trip_ms":16, "flap_penalty_ms":17, "is_voter":true,
        "is_draining":true, "is_cut_off":true, "is_stranded":true, "disk":"s18"
        """
    private static let statusReplicas: String = """
        "wanted":2, "short":3, "lacking":[{\(statusNodeShards)}], "needed":[{\(statusNodeShards)}],
        "needed_zones":[{\(statusZoneShards)}]
        """
    private static let statusNodeShards: String = """
        "node":"s2", "is_removed":true, "shards":3
        """
    private static let statusZoneShards: String = """
        "zone":"s2", "shards":3
        """
    private static let statusMesh: String = """
        "control":{}, "data":{}, "pings":{"p99_us":2}, "refused":[{\(statusNamed)}]
        """
    private static let statusStages: String = """
        "ingest":{"messages":2, "events":3}, "route":{"events":4, "keys":5, "tokens":6, "tokens_quarantined":7},
        "replicate":{"accepted":8, "ack_counts":[[100,2]]}, "admit":{"released":9, "conflated":10,
        "deferred_by_key":11, "deferred_by_channel":12, "deferred_by_app":13}, "dispatch":{"offered":14, "lanes":15},
        "settle":{\(statusSettle)}
        """
    private static let statusSettle: String = """
        "reports":2, "receipts":3, "starts_sent":4, "starts_overdue":5, "starts_by_type":[{\(statusStarts)}]
        """
    private static let statusStarts: String = """
        "app":"s2", "type":"s3", "sent":4, "overdue":5
        """
    private static let statusStore: String = """
        "disk":"s3", "disk_since_ms":4
        """
    private static let statusNamed: String = """
        "name":"s2"
        """
    private static let statusLimit: String = """
        "name":"s2", "holder":"s3"
        """
    private static let status: String = """
        "format":2, "node":"s3", "nodes":4, "note":"s5", "version":"s6", "phase":"s7", "time_ms":8, "uptime_ms":9,
        "age_of_newest_unsent_ms":10, "configuration":{\(statusConfiguration)},
        "credentials":{"a":[{\(statusCredential)}]}, "cluster":{\(statusCluster)}, "members":[{\(statusMember)}],
        "shards":{"total":11, "owned":12, "active":13, "opening":14, "behind":15, "rows":16},
        "copies":{\(statusReplicas)}, "mesh":{\(statusMesh)}, "stages":{\(statusStages)}, "store":{\(statusStore)},
        "apps":[{\(statusApp)}], "android":[{\(statusAndroidApp)}], "budgets":[{\(statusBudget)}],
        "producers":[{\(statusNamed)}], "webhooks":[{\(statusNamed)}], "listeners":[{\(statusNamed)}],
        "limits":[{\(statusLimit)}], "event_log":{}, "process":{"resident_bytes":17},
        "memory":{"used_bytes":18,"limit_bytes":19}
        """
}
