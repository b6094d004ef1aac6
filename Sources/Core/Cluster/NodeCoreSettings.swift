package import CarillonActivityTypes
package import CarillonConsensus
package import CarillonCoordination
package import CarillonCoreTypes
package import CarillonDelivery
package import CarillonMembership
package import CarillonReplication
package import Wire

/// The settings of a node's core, fixed at startup.
package struct NodeCoreSettings: Sendable {
    /// The settings of `OwnerCore`, which serves the keys that this node owns.
    package var core: OwnerSettings
    /// Budgets and pacing.
    package var admission = AdmissionSettings()
    /// The cluster-wide rate limits at startup: apps' `cluster_per_second` and Firebase projects' quotas.
    package var ceilings: [Ceiling] = []
    /// What the node compares with its peers, as of its start.
    package var outline = SettingsOutline()
    /// The cluster's configured name. Nodes configured with another cluster name are refused.
    package var clusterName: String
    /// Names of the nodes that vote at bootstrap, in the configuration's order.
    package var voters: [String]
    /// The addresses of the other configured nodes, through which this node finds its cluster.
    package var seeds: [Seed]
    /// The settings of gossip and failure detection.
    package var membership = GossipSettings()
    /// Election and heartbeat of the coordinator.
    package var consensus = ConsensusSettings()
    /// Leases and placement.
    package var coordinator = CoordinatorSettings()
    /// How this node renews its lease.
    package var lease = LeaseSettings()
    /// Replication and catch-up.
    package var shards = ShardSettings()
    /// The number of log entries above which the log is compacted into a snapshot.
    package var logEntriesKept = 1024
    /// The number of rows after which a turn loads no further newly owned shard. That is about 10 ms of work, or 25 ms
    /// with event records of 4 KB.
    package var adoptedRowsPerTurn = 1_000
    /// Most update tokens of one shard that a turn reads: some 10 ms of work.
    package var adoptedTokensPerTurn = 3_000
    /// Most shards that this node hands off at once.
    package var handedShardsMax = 128
    /// No further handoff starts while the shards being handed off hold this many keys. A key is unavailable until the
    /// new owner has loaded all keys that move with it.
    package var keysInTransitMax = 4_096
    /// The longest that a shard paused for handoff normally waits for its pushes in flight, in milliseconds.
    package var drainMilliseconds: Int64 = 1_500
    /// How much longer than `drainMilliseconds` a paused shard may wait for a deferred push whose retry is in flight,
    /// in milliseconds.
    package var recallMilliseconds: Int64 = 3_000
    /// The longest that a paused shard waits for its unsent alerts to be recalled from the lanes and stored for the
    /// next owner, in milliseconds.
    package var passOnMilliseconds: Int64 = 500
    /// The longest that a shard's handoff is postponed while it sends alerts or important events, in milliseconds.
    package var lingerMilliseconds: Int64 = 8_000
    /// The longest that a node which leaves permanently waits for its replicas to be rebuilt, in milliseconds.
    package var leaveMilliseconds: Int64 = 50_000
    /// How long APNs must be unreachable before the node reports that it is cut off, in milliseconds.
    package var cutOffMilliseconds: Int64 = 2_000
    /// The interval at which a counter in the data directory (its *mark*) is advanced, so that older copies of the
    /// directory can be detected, in milliseconds.
    package var markMilliseconds: Int64 = 60_000
    /// Whether an operator has declared all nodes' data directories to be restored from backups (`--restored`). A peer
    /// that was also started with `--restored` then cannot reject this directory as old, and the restored events are
    /// not sent again.
    package var isRestored = false
    /// How long writes must fail before the node reports its disk as degraded, in milliseconds.
    package var degradedAfterMilliseconds: Int64 = 2_000
    /// How long a write may take before the disk counts as hanging, in milliseconds.
    package var hangMilliseconds: Int64 = 5_000
    /// How long APNs or the disk must work again before the node reports that it can own shards, in milliseconds.
    package var foundMilliseconds: Int64 = 5_000
    /// A deliberate bug for the simulation to find; nil in a real node.
    package var mutant: Mutant?

    /// Creates settings with default values for everything that is not a parameter.
    package init(core: OwnerSettings, clusterName: String, voters: [String], seeds: [Seed] = []) {
        self.core = core
        self.clusterName = clusterName
        self.voters = voters
        self.seeds = seeds
    }
}

/// How a node describes itself, apart from its ID.
package struct NodeDescription: Hashable, Sendable {
    /// The node's configured name.
    package var name: String
    /// The node's failure domain. A shard's replicas are spread over different zones.
    package var zone: String
    /// The node's share of the shards, relative to other nodes' weights.
    package var weight: UInt16
    /// The address at which other nodes reach its control plane (membership, Raft and leases).
    package var control: String
    /// The address at which other nodes reach its data plane (forwarded events and replication).
    package var data: String
    /// The address at which producers reach the node.
    package var producers: String
    /// The minor version of the mesh protocol that it speaks.
    package var minor: UInt8 = MeshHeader.minor

    package init(
        name: String, zone: String = "", weight: UInt16 = 100, control: String, data: String, producers: String
    ) {
        self.name = name
        self.zone = zone
        self.weight = weight
        self.control = control
        self.data = data
        self.producers = producers
    }

    func member(_ identity: NodeIdentity) -> Member {
        Member(
            id: identity.id, incarnation: Incarnation(generation: identity.generation), name: name, zone: zone,
            weight: weight, control: control, data: data, producers: producers, minor: minor)
    }
}
