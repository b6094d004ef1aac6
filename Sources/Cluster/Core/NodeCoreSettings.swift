public import Delivery
import Wire

/// The settings of a node's core, fixed at startup.
public struct NodeCoreSettings: Sendable {
    /// How keys are served.
    public var core: OwnerSettings
    /// Budgets and pacing.
    public var admission = AdmissionSettings()
    /// The cluster's configured name. Nodes configured with another cluster name are refused.
    public var clusterName: String
    /// Names of the nodes that vote at bootstrap, in the configuration's order.
    public var voters: [String]
    /// Addresses to ask when nothing is known: the other nodes of the configuration.
    public var seeds: [Seed]
    /// How members watch each other.
    public var membership = MembershipSettings()
    /// Election and heartbeat of the coordinator.
    public var consensus = ConsensusSettings()
    /// Leases and placement.
    public var coordinator = CoordinatorSettings()
    /// The node's side of leases.
    public var lease = LeaseSettings()
    /// Copies and catch-up.
    public var shards = ShardSettings()
    /// Log entries after which the log is folded into a snapshot.
    public var logEntriesKept = 1024
    /// Rows after which a turn takes over no further shard: some 10 ms of work, or 25 with records of 4 KB.
    public var adoptedRowsPerTurn = 1_000
    /// Most update tokens of one shard that a turn reads: some 10 ms of work.
    public var adoptedTokensPerTurn = 3_000
    /// Most shards of a node that are on their way to others at once.
    public var handedShardsMax = 128
    /// No further hand-over starts while this many names are in transit. A name is unavailable until all that move with
    /// it are loaded.
    public var handedNamesMax = 4_096
    /// How long a node that is to stop waits for requests in flight before it lets its shards go, in milliseconds.
    public var drainMilliseconds: Int64 = 1_500
    /// How much longer it waits for a record that APNs has put off and whose next request is out, in milliseconds.
    public var recallMilliseconds: Int64 = 3_000
    /// How long it waits for the alerts that it passes on to come back and for their rows, in milliseconds.
    public var passOnMilliseconds: Int64 = 500
    /// How long a shard stays in service before its hand-over while it sends alerts or important events, in
    /// milliseconds.
    public var lingerMilliseconds: Int64 = 8_000
    /// How long a node that leaves for good waits for its copies to be replaced before it goes anyway, in milliseconds.
    public var leaveMilliseconds: Int64 = 50_000
    /// How long APNs must be unreachable before the node reports that it is cut off, in milliseconds.
    public var cutOffMilliseconds: Int64 = 2_000
    /// How often the data directory is marked, so that older copies of it are known, in milliseconds.
    public var markMilliseconds: Int64 = 60_000
    /// An operator has declared all nodes' data directories to be restored from backups. Newer marks known to other
    /// restored nodes are then ignored, and the restored records are not sent again.
    public var isRestored = false
    /// How long writes must fail before the node reports its disk as sick, in milliseconds.
    public var sickMilliseconds: Int64 = 2_000
    /// How long a write may be under way before the disk counts as one that hangs, in milliseconds.
    public var hangMilliseconds: Int64 = 5_000
    /// How long APNs or the disk must work again before the node reports that it can own shards, in milliseconds.
    public var foundMilliseconds: Int64 = 5_000
    /// A known fault, for the simulation.
    public var mutant: Mutant?

    /// Makes settings with the defaults above.
    public init(core: OwnerSettings, clusterName: String, voters: [String], seeds: [Seed] = []) {
        self.core = core
        self.clusterName = clusterName
        self.voters = voters
        self.seeds = seeds
    }
}

/// How a node describes itself, apart from its ID.
public struct NodeDescription: Hashable, Sendable {
    /// What the configuration calls it.
    public var name: String
    /// Failure domain.
    public var zone: String
    /// Share of the keys, in per cent.
    public var weight: UInt16
    /// Where its control plane can be reached.
    public var control: String
    /// Where its data plane can be reached.
    public var data: String
    /// Where producers reach it.
    public var producers: String
    /// The minor version of the mesh protocol that it speaks.
    public var minor: UInt8 = MeshHeader.minor

    /// Makes a description.
    public init(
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
