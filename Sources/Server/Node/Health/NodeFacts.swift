internal import CarillonActivityTypes
internal import CarillonCluster
internal import CarillonStorage
internal import Codes

/// The facts by which a node judges its health. They are plain values, so every health condition can be tested without
/// a node.
struct NodeFacts {
    /// Another member, or this node itself.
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
        /// For how many more milliseconds a flapping member may own no shards. Only the coordinator knows this.
        var flapMilliseconds: Int64?
    }

    /// The state of sending for one app.
    struct AppFact {
        var name: String
        /// For how long APNs has served none of the app's requests, in milliseconds, and why.
        var failing: (milliseconds: Int64, reason: String)?
        /// Why the node cannot open a connection to APNs; nil if it has one or no attempt has failed yet.
        var connectFault: Fault?
        /// Why pushes to the app's other environment fail.
        var otherEnvironmentFailure: String?
        /// Why nothing can be sent to the app's Android devices.
        var androidFailure: String?
        /// The push services that the app uses, as messages name them.
        var services: String = "APNs"
        /// Whether its messages wait for the quota of its Firebase project.
        var awaitsQuota: Bool = false
        /// Whether a connection to APNs is open.
        var isConnected: Bool = false
        /// A connection that was replaced lately: its number, and why.
        var replaced: (connection: UInt64, reason: String)?
        /// The same for the connection that manages channels.
        var managementReplaced: (connection: UInt64, reason: String)?
        /// For how long APNs has refused all of the app's requests, why, and whether several destinations are affected.
        var refused: (milliseconds: Int64, reason: String, isWide: Bool)?
        /// Channels that APNs has lost and that are not replaced yet: how many, the first, and for how long.
        var missing = (channels: 0, first: "", milliseconds: Int64(0))
        /// Channels that were replaced lately, and the last of them.
        var renewed = (channels: 0, last: "")
        /// Tokens that are kept although APNs calls them dead, because most died at once.
        var massRefused = 0
        /// The attributes types for which many starts led to no update token, with the counts of overdue and sent
        /// starts.
        var silentStarts: [(type: String, overdue: UInt64, sent: UInt64)] = []
        /// Push-to-start tokens that were part of a recent mass refusal by APNs and have not been accepted since.
        var startsMassRefused = 0
        /// For how long channels could be neither created nor deleted, in milliseconds, and why.
        var unmanaged: (milliseconds: Int64, reason: String)?
        /// The number of keys in memory, of all apps.
        var keys = 1000
        /// The number of late keys: those whose subscribers have lacked the newest state for too long.
        var late = 0
        /// What the key that has been late longest waits for.
        var delay = Delay.response
        /// How many of the late keys are channels, which have many subscribers.
        var lateChannels = 0
        /// How many destinations wait for the late keys.
        var lateDestinations = 0
        /// How many update tokens the node serves, of all apps.
        var tokens = Int.max
        /// How many of the late keys wait for a budget.
        var waiting = 0
        /// The key that has been late longest, its delay in milliseconds, and its last obstacle (empty if unknown).
        var first = (name: "", milliseconds: Int64(0), reason: "")
    }

    /// This node's name.
    var name: String
    /// Whether the cluster has removed this node for good.
    var isRemoved = false
    /// Members whose name two processes use, with the addresses of the active process and the waiting one.
    var duplicates: [(name: String, goesOn: String, waits: String)] = []
    /// The refusal that this process got because another one runs under its name; nil if there was none.
    var duplicateOf: String?
    /// Why the other nodes do not let this node join; nil if none has refused it.
    var refusal: String?
    /// Nodes whose host names this node cannot resolve.
    var unknownNames: [String] = []
    /// Milliseconds since this node bootstrapped the cluster, if its CURVE key was already old then.
    var refoundedMilliseconds: Int64?
    /// The nodes that must connect before the cluster is bootstrapped; empty once there is a cluster.
    var awaitedVoters: [String] = []
    /// Nodes that have seen a newer data directory of this node than the one it is using.
    var witnesses: [String] = []
    /// Whether the coordinator lacks entries that this node holds as committed.
    var isContradicted = false
    /// Whether the coordinator's log has something that this program cannot read.
    var isLeftBehind = false
    /// Whether this node is a voter whose stored vote or log is corrupt.
    var isVoteDamaged = false
    /// The longest round trip that the settings tolerate, in milliseconds.
    var roundTripMax: Int64 = 390
    var hasCoordinator = true
    var hasLease = true
    var members: [MemberFact] = []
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
    /// The warnings of `ZoneSpread`. Only the coordinator sets this.
    var sharedZones: [(String, String)] = []
    /// A clause that describes the data which this node has recently discarded; nil if there is none.
    var givenUp: String?
    /// Whether this node was started with `--restored`.
    var isRestored = false
    /// The data directory is not where the node opened it.
    var directoryIsGone = false
    /// Whether the last attempt to write to the disk failed.
    var diskIsFailing = false
    /// How long the fastest of the last commits took, in milliseconds.
    var commitMilliseconds: Int64 = 0
    /// How many stored rows were corrupt and left out when the node started.
    var spoiltRows: UInt64 = 0
    /// How many shards have rows of a kind that this program cannot keep.
    var shardsTooNew = 0
    /// How many rows of the served shards were skipped because a newer release wrote them.
    var rowsTooNew = 0
    /// Which housekeeping of the database fails, why and for how long, and the size of the database's log.
    var housekeeping: (chore: Chore, code: Code, milliseconds: Int64, logBytes: Int)?
    /// The free space and the size of the disk in bytes; 0 if unknown.
    var room = (free: Int64(0), size: Int64(0))
    /// HTTP tokens that expire soon, each with its owner's name and the milliseconds left.
    var endingTokens: [(name: String, milliseconds: Int64)] = []
    /// Why the TLS files cannot be used, if they cannot.
    var identityFault: String?
    /// The age of the certificate with which HTTPS is served; nil without one.
    var certificate: CertificateAge?
    /// How many errors the configuration file had when it was last read.
    var mistakes = 0
    /// Changed settings that need a restart.
    var waitingSettings: [String] = []
    var apps: [AppFact] = []
    /// Apps that have stored rows or channels, and no section in this node's configuration.
    var unknownApps: [UnknownApp] = []
    /// Producers whose events have been held back for too long, because this node's configuration does not authorize
    /// them.
    var withheld: [WithheldEvents] = []
    /// For each app, the tokens that APNs has refused for good, and all that are known.
    var tokens: [(app: String, refused: Int, all: Int)] = []
    /// How many keys recently had their last state rejected or expire, and the names of some of them.
    var missed: (count: Int, names: [String]) = (0, [])
    /// The settings of `[limits]`, each with its current use and its limit.
    var fillings: [(setting: String, count: Int, most: Int)] = []
    var memory: MemoryLoad?
    /// Why the phone listener last turned a phone away, and how many milliseconds ago.
    var phoneRefusal: (reason: String, milliseconds: Int64)?
    /// Seconds that the clock is behind that of APNs; 0 when they agree.
    var clockSkewSeconds: Int64 = 0
    /// Keys whose timestamps lie far ahead: how many, one of them, and by how much.
    var timestampsAhead: (keyCount: Int, first: String, seconds: Int64)?
    /// How many connections were cut for sending unreadable data, and the callers suspected of the last one.
    var floods: (count: Int, names: [String])?
    /// The callers with a CURVE key that is blocked for having too many hidden connections (see `HiddenConnections`).
    var shutOut: [String] = []
    /// Why the key directories of callers or of nodes cannot be read.
    var keysFaults: [String] = []
    /// Descriptors that the process may have, and those that the settings can need.
    var descriptors = (limit: Int.max, needed: 0)
    /// Descriptors that the process has open.
    var openDescriptors = 0
}
