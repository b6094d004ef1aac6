/// `[coordinator]`: elections, leases and moving shards.
package struct CoordinatorSection: Sendable, Hashable {
    /// The minimum election timeout in milliseconds; the maximum is twice as long.
    package var electionMilliseconds = 600
    /// Milliseconds between two heartbeats of the coordinator.
    package var heartbeatMilliseconds = 150
    /// The duration of a lease in milliseconds.
    package var leaseMilliseconds = 1_500
    /// Milliseconds between two lease renewals.
    package var leaseHeartbeatMilliseconds = 250
    /// Milliseconds after which the replicas of a missing node are rebuilt on other nodes.
    package var rebalanceAfterMilliseconds = 60_000
    /// The maximum number of shards that move between nodes at a time.
    package var movesMax = 64

    /// Creates the default settings.
    package init() {}

    /// The maximum election timeout in milliseconds.
    package var electionMaxMilliseconds: Int { electionMilliseconds * 2 }
}

extension CoordinatorSection: SettingsSection {
    static let fields: [Field<Self>] = [
        .integer(
            "election_ms", \.electionMilliseconds, 100...60_000,
            "Election timeout. A voter starts an election after one to two times this long without a heartbeat."),
        .integer(
            "heartbeat_ms", \.heartbeatMilliseconds, 10...10_000,
            "Interval between coordinator heartbeats. At most a third of election_ms."),
        .integer(
            "lease_ms", \.leaseMilliseconds, 300...60_000,
            """
            Lease duration. A node accepts events and sends to APNs only while it holds a lease, and failover starts \
            when the lease expires. A shorter lease speeds up failover but can also trigger it for slow nodes.
            """),
        .integer(
            "lease_heartbeat_ms", \.leaseHeartbeatMilliseconds, 50...20_000,
            "Interval between lease renewals. At most a third of lease_ms."),
        .integer(
            "rebalance_after_ms", \.rebalanceAfterMilliseconds, 1_000...86_400_000,
            """
            How long a node may be down before its replicas are rebuilt on other nodes. The remaining replicas serve \
            its shards in the meantime.
            """),
        .integer("moves_max", \.movesMax, 1...4_097, "Maximum concurrent shard moves. There are 4,097 shards."),
    ]
}
