package import CarillonActivityTypes
package import CarillonConsensus
package import CarillonCoordination
package import CarillonCoreTypes
package import CarillonDelivery
package import CarillonMembership
package import CarillonReplication
import Wire

/// The settings of a node's core, fixed at startup.
package struct NodeCoreSettings: Sendable {
    /// How keys are served.
    package var core: OwnerSettings
    /// Budgets and pacing.
    package var admission = AdmissionSettings()
    /// The apps that have a `cluster_per_second` at startup.
    package var ceilings: [Ceiling] = []
    /// The cluster's configured name. Nodes configured with another cluster name are refused.
    package var clusterName: String
    /// Names of the nodes that vote at bootstrap, in the configuration's order.
    package var voters: [String]
    /// Addresses to ask when nothing is known: the other nodes of the configuration.
    package var seeds: [Seed]
    /// How members watch each other.
    package var membership = GossipSettings()
    /// Election and heartbeat of the coordinator.
    package var consensus = ConsensusSettings()
    /// Leases and placement.
    package var coordinator = CoordinatorSettings()
    /// The node's side of leases.
    package var lease = LeaseSettings()
    /// Replication and catch-up.
    package var shards = ShardSettings()
    /// The number of log entries above which the log is compacted into a snapshot.
    package var logEntriesKept = 1024
    /// A turn adopts no further shard after this many rows: about 10 ms of work, or 25 ms with records of 4 KB.
    package var adoptedRowsPerTurn = 1_000
    /// Most update tokens of one shard that a turn reads: some 10 ms of work.
    package var adoptedTokensPerTurn = 3_000
    /// Most shards that this node hands off at once.
    package var handedShardsMax = 128
    /// No further handoff starts while this many keys are in transit. A key is unavailable until all that move with
    /// it are loaded.
    package var keysInTransitMax = 4_096
    /// How long a paused shard waits for requests in flight before it is released, in milliseconds.
    package var drainMilliseconds: Int64 = 1_500
    /// How much longer it waits for a deferred record whose retry is in flight, in milliseconds.
    package var recallMilliseconds: Int64 = 3_000
    /// How long it waits for unsent alerts to be recalled and stored for the next owner, in milliseconds.
    package var passOnMilliseconds: Int64 = 500
    /// How long a shard stays in service before its handoff while it sends alerts or important events, in milliseconds.
    package var lingerMilliseconds: Int64 = 8_000
    /// How long a node that leaves permanently waits for its replicas to be rebuilt, in milliseconds.
    package var leaveMilliseconds: Int64 = 50_000
    /// How long APNs must be unreachable before the node reports that it is cut off, in milliseconds.
    package var cutOffMilliseconds: Int64 = 2_000
    /// How often the data directory is marked, so that older copies of it can be detected, in milliseconds.
    package var markMilliseconds: Int64 = 60_000
    /// An operator has declared all nodes' data directories to be restored from backups. Newer marks known to other
    /// restored nodes are then ignored, and the restored records are not sent again.
    package var isRestored = false
    /// How long writes must fail before the node reports its disk as degraded, in milliseconds.
    package var degradedAfterMilliseconds: Int64 = 2_000
    /// How long a write may take before the disk counts as hanging, in milliseconds.
    package var hangMilliseconds: Int64 = 5_000
    /// How long APNs or the disk must work again before the node reports that it can own shards, in milliseconds.
    package var foundMilliseconds: Int64 = 5_000
    /// A known fault, for the simulation.
    package var mutant: Mutant?

    /// Makes settings with the defaults above.
    package init(core: OwnerSettings, clusterName: String, voters: [String], seeds: [Seed] = []) {
        self.core = core
        self.clusterName = clusterName
        self.voters = voters
        self.seeds = seeds
    }
}

/// How a node describes itself, apart from its ID.
package struct NodeDescription: Hashable, Sendable {
    /// What the configuration calls it.
    package var name: String
    /// Failure domain.
    package var zone: String
    /// The node's share of the shards, relative to other nodes' weights.
    package var weight: UInt16
    /// Where its control plane can be reached.
    package var control: String
    /// Where its data plane can be reached.
    package var data: String
    /// Where producers reach it.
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
