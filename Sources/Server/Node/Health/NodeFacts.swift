internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonGateway
internal import CarillonStorage
internal import Codes
internal import Loops

/// The facts by which a node judges its health. They are plain values, so every health condition can be tested without
/// a node.
struct NodeFacts {
    /// What this node knows about one member of the cluster, which may be itself.
    struct MemberFact {
        var name: String
        /// Whether the membership protocol considers the member alive.
        var isHeard = true
        /// Whether this node has a connection to the member.
        var isConnected = true
        /// The problem on the link to the member's data port; nil while messages get through in both directions.
        var link: LinkProblem?
        /// Whether the member reports that it cannot replicate its writes to any other node.
        var isStranded = false
        /// Whether the member reports that it cannot reach APNs.
        var isCutOff = false
        /// The round-trip time of a ping to the member, in milliseconds; nil when it was not measured.
        var roundTrip: Int64?
        /// The member's clock minus this node's, in milliseconds; nil when it was not measured.
        var clockOffset: Int64?
        /// For how many more milliseconds the member may own no shards because it keeps failing and returning; nil if
        /// it may. Only the coordinator knows this.
        var flapMilliseconds: Int64?
    }

    /// What this node knows about the delivery of one app's pushes.
    struct AppFact {
        var name: String
        /// For how long APNs has served none of the app's requests, in milliseconds, and why.
        var failing: (milliseconds: Int64, reason: String)?
        /// Why the node cannot open a connection to APNs; nil if it has one or no attempt has failed yet.
        var connectFault: Fault?
        /// Why pushes fail for the app's tokens of its other APNs environment (sandbox or production); nil if they do
        /// not.
        var otherEnvironmentFailure: String?
        /// Why nothing can be sent to the app's Android devices; nil if FCM works or is not used.
        var androidFailure: String?
        /// The app's push services for the text of a health condition: "APNs", or "APNs or FCM".
        var services: String = "APNs"
        /// Whether the app's Android messages are waiting for the quota of its Firebase project.
        var awaitsQuota: Bool = false
        /// The number of the last connection to APNs that was replaced within five minutes, and the reason; nil if
        /// none.
        var replaced: (connection: UInt64, reason: String)?
        /// The number of the last channel management connection that was replaced within five minutes, and the reason.
        var managementReplaced: (connection: UInt64, reason: String)?
        /// For how long APNs has refused all of the app's requests, and why. `isWide` says that this has hit several
        /// tokens or channels, or several events of one channel.
        var refused: (milliseconds: Int64, reason: String, isWide: Bool)?
        /// The app's channels that no longer exist at APNs and have no replacement yet: their number, the name of the
        /// first, and for how long they have been missing.
        var missing = (channels: 0, first: "", milliseconds: Int64(0))
        /// How many of the app's channels recently got a new ID because APNs had lost the old one, and the last one's
        /// name.
        var renewed = (channels: 0, last: "")
        /// How many tokens are kept although APNs reports them dead, because it rejected most of the app's tokens at
        /// once.
        var massRefused = 0
        /// The attributes types for which many starts led to no update token, with the counts of overdue and sent
        /// starts.
        var silentStarts: [(type: String, overdue: UInt64, sent: UInt64)] = []
        /// How many push-to-start tokens APNs recently rejected in one mass refusal, and has not accepted since.
        var startsMassRefused = 0
        /// For how long channels could be neither created nor deleted, in milliseconds, and why.
        var unmanaged: (milliseconds: Int64, reason: String)?
        /// The number of keys in memory, of all apps.
        var keys = 1000
        /// The number of late keys: those whose subscribers have lacked the newest state for too long.
        var late = 0
        /// What holds up the key that has been late longest, which `first` names.
        var delay = Delay.response
        /// How many of the keys counted in `late` are channels.
        var lateChannels = 0
        /// How many tokens and channels lack the newest state of the keys counted in `late`.
        var lateDestinations = 0
        /// How many update tokens the node serves, of all apps.
        var tokens = Int.max
        /// How many of the keys counted in `late` are held up by a rate limit.
        var waiting = 0
        /// Of the keys counted in `late`, the one that has waited longest: its name, its delay in milliseconds, and the
        /// latest reason why it was deferred or refused (empty if there is none).
        var first = (name: "", milliseconds: Int64(0), reason: "")
    }

    /// This node's name.
    var name: String
    /// Whether the connection pools reach APNs now. One open connection is not enough while another pool has none.
    var reachesAPNs: Bool = false
    /// Whether the cluster has removed this node for good.
    var isRemoved = false
    /// Whether it did so because the node has since joined with another data directory.
    var isReplaced: Bool { isRemoved && setup.formerVolumes.contains { $0.name == name } }
    /// The node names under which two processes run, each with the address of the active process (`goesOn`) and of the
    /// one that is kept out (`waits`).
    var duplicates: [(name: String, goesOn: String, waits: String)] = []
    /// The message with which the cluster refused this process because another one runs under its name; otherwise nil.
    var duplicateOf: String?
    /// Why the other nodes do not let this node join; nil if none has refused it.
    var refusal: String?
    /// Nodes whose host names this node cannot resolve.
    var unknownNames: [String] = []
    /// The running seeds that do not accept this node's shared key.
    var refusingSeeds: [String] = []
    /// The members that have recently sent a message that this node could not decode.
    var undecodable: [(sender: String, problem: String)] = []
    /// The nodes whose frames this node refuses as too old, each with what it runs.
    var oldPeers: [(name: String, software: String)] = []
    /// While this node serves nothing below the floor: the cluster's level, and the members that hold it there.
    var heldLevel: (release: String, holders: [String])?
    var setup = SetupFacts()
    var frozen: [FrozenSummary] = []
    /// Milliseconds since this node bootstrapped a new cluster with a CURVE key file more than a day old, which
    /// suggests that an earlier cluster's disks are missing. Nil if that has not happened.
    var refoundedMilliseconds: Int64?
    /// The nodes that must connect before the cluster is bootstrapped; empty once there is a cluster.
    var awaitedVoters: [String] = []
    /// The peers that stay out of the cluster because they know that this node runs on an old copy of its data
    /// directory.
    var witnesses: [String] = []
    /// Whether the coordinator's Raft log conflicts with entries that this node holds as committed.
    var isContradicted = false
    /// Whether a coordinator with a newer release sent a Raft entry or snapshot that this node cannot decode.
    var isLeftBehind = false
    /// Whether this node is a voter whose stored vote or log is corrupt.
    var isVoteDamaged = false
    /// The longest round trip between nodes that the configured timeouts tolerate, in milliseconds.
    var roundTripMax: Int64 = 390
    var hasCoordinator = true
    var hasLease = true
    var members: [MemberFact] = []
    var voters: [String] = []
    /// How many shards this node owns, and how many of them it serves.
    var owned = 0
    var active = 0
    /// Groups of shards that cannot be served, each with the nodes whose replicas are missing. `missing` is empty when
    /// all replicas are alive but cannot be read. Only the coordinator knows this.
    var stuck: [(shards: Int, missing: [String])] = []
    /// Voters that are joining, leaving or not alive. Only the coordinator knows this.
    var unsettledVoters: [String] = []
    /// The only voter of a cluster of three or more nodes; nil otherwise. Only the coordinator sets this.
    var loneVoter: String?
    /// The subject and text of a warning for each zone that holds half or more of the voters or of a shard's replicas.
    /// Only the coordinator sets this.
    var sharedZones: [(String, String)] = []
    /// The text of the `dataGivenUp` health condition without the node's name; nil if it has not recently discarded
    /// data.
    var givenUp: String?
    /// Whether an operator declared, with `--restored`, that this run of the node starts from a backup.
    var isRestored = false
    /// Whether the data directory, or a file in it, was moved, deleted or truncated after the node opened it.
    var directoryIsGone = false
    /// Whether the last attempt to write to the disk failed.
    var diskIsFailing = false
    var isRegistryBehind: Bool = false
    /// How many rows have arrived, while this node is copying the device registry.
    var registryRowsCopied: Int?
    /// How long the fastest of the recent database commits took, in milliseconds.
    var commitMilliseconds: Int64 = 0
    /// How many stored rows were corrupt and left out when the node started.
    var spoiltRows: UInt64 = 0
    /// How many shards this node cannot replicate because they have a kind of row from a newer release.
    var shardsTooNew = 0
    /// How many rows of the served shards were skipped because a newer release wrote them.
    var rowsTooNew = 0
    /// The database maintenance task that keeps failing, with its error, for how long, and the size of the write-ahead
    /// log. Nil if none fails.
    var housekeeping: (chore: Chore, code: Code, milliseconds: Int64, logBytes: Int)?
    /// The free space and the size of the disk in bytes; 0 if unknown.
    var room = (free: Int64(0), size: Int64(0))
    /// HTTP tokens that expire soon, each with its owner's name and the milliseconds left.
    var endingTokens: [(name: String, milliseconds: Int64)] = []
    /// Why the certificate or key file of an HTTPS listener cannot be loaded; nil if there is no such problem.
    var identityFault: String?
    /// How close the first of the node's HTTPS certificates is to its expiry; nil without TLS.
    var certificate: CertificateAge?
    /// How many errors the configuration file had when it was last read.
    var mistakes = 0
    /// Changed settings that need a restart.
    var waitingSettings: [String] = []
    var apps: [AppFact] = []
    /// Apps that have stored rows or channels, and no section in this node's configuration.
    var unknownApps: [UnknownApp] = []
    /// On the coordinator, the settings in which each outlier differs, by its name.
    var outliers: [String: [String]] = [:]
    /// Producers whose events have been held back for too long, because this node's configuration does not authorize
    /// them.
    var withheld: [WithheldEvents] = []
    /// For each app with update tokens on this node, how many of them APNs or FCM refuses, and how many there are in
    /// all. Dead tokens, and those quarantined in the app's other environment, are in neither count.
    var tokens: [(app: String, refused: Int, all: Int)] = []
    /// How many keys recently had their last state rejected or expire, and the names of some of them.
    var missed: (count: Int, names: [String]) = (0, [])
    var usages: [CapacityUsage] = []
    var pausedApps: [String] = []
    var memory: MemoryLoad?
    var hostMemory: HostMemory?
    var cpuWaitPercent: Int = 0
    /// Why the phone listener last turned a phone away, and how many milliseconds ago.
    var phoneRefusal: (reason: String, milliseconds: Int64)?
    /// Seconds that the clock is behind that of APNs; 0 when they agree.
    var clockSkewSeconds: Int64 = 0
    /// The keys whose `aps.timestamp` lies far in the future: their number, one's name, and its lead in seconds.
    var timestampsAhead: (keyCount: Int, first: String, seconds: Int64)?
    /// How many ZeroMQ connections this node has ever closed for using too much memory, and the callers suspected of
    /// the last one. Nil if there was none in the past day.
    var floods: (count: Int, names: [String])?
    /// The callers whose CURVE key is blocked because too many of its connections set their own ZeroMQ routing ID (see
    /// `HiddenConnections`).
    var shutOut: [String] = []
    /// The callers that may have such connections, with their count and the count above which a key is blocked.
    var hiddenConnections: [(name: String, count: Int, most: Int)] = []
    /// The producers whose new ZeroMQ connections were recently refused at a limit.
    var connectionLimits: [(name: String, cause: HandshakeRefusal)] = []
    /// Why the key directories of callers or of nodes cannot be read.
    var keysFaults: [String] = []
    /// The process's limit on open file descriptors, and the most that the node's settings may need.
    var descriptors = (limit: Int.max, needed: 0)
    /// The number of file descriptors that the process has open.
    var openDescriptors = 0
}
