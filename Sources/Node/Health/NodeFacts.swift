internal import Cluster

/// What a node knows that says whether all is well: plain values, so that every trouble can be tried without a node.
struct NodeFacts {
    /// Another member, or this node itself.
    struct MemberFact {
        var name: String
        /// It answers, as far as this node can tell.
        var isHeard = true
        /// This node has a connection to it.
        var isConnected = true
        /// What is wrong with the way to its data port and back; nil while messages get through.
        var link: LinkTrouble?
        /// It says that its changes get no second copy.
        var isStranded = false
        /// It says that it does not reach APNs.
        var isCutOff = false
        /// How long a ping to it takes there and back, in milliseconds; nil when it was not measured.
        var roundTrip: Int64?
        /// Its clock minus this node's, in milliseconds; nil when it was not measured.
        var clockOffset: Int64?
        /// How long it still owns nothing because it comes and goes, in milliseconds; the coordinator knows.
        var flapMilliseconds: Int64?
    }

    /// How sending for one app goes.
    struct AppFact {
        var name: String
        /// For how long APNs has served nothing of it although it was tried, in milliseconds, and why.
        var failing: (milliseconds: Int64, reason: String)?
        /// A connection that was replaced lately: its number, and why.
        var replaced: (connection: UInt64, reason: String)?
        /// The same for the connection that manages channels.
        var managementReplaced: (connection: UInt64, reason: String)?
        /// For how long APNs has taken nothing of it, why, and whether that concerns more than one destination.
        var refused: (milliseconds: Int64, reason: String, isWide: Bool)?
        /// Channels that APNs has lost and that are not replaced yet: how many, the first, and for how long.
        var missing = (channels: 0, first: "", milliseconds: Int64(0))
        /// Channels that were replaced lately, and the last of them.
        var renewed = (channels: 0, last: "")
        /// Tokens that are kept although APNs calls them dead, because most died at once.
        var doubted = 0
        /// Types of which many starts had no answer from phones: how many of how many.
        var silentStarts: [(type: String, overdue: UInt64, sent: UInt64)] = []
        /// Push-to-start tokens that APNs refused when it refused most.
        var startsDoubted = 0
        /// For how long channels can neither be made nor deleted, in milliseconds, and why.
        var unmanaged: (milliseconds: Int64, reason: String)?
        /// Names in memory, of all apps.
        var keys = 1000
        /// Names that have lacked their newest state for too long.
        var late = 0
        /// What the name that has been late longest waits for.
        var delay = Delay.answer
        /// Of these, channels, which many devices follow.
        var lateChannels = 0
        /// The destinations that wait for the late names.
        var lateDestinations = 0
        /// How many update tokens the node serves, of all apps.
        var tokens = Int.max
        /// Of these, names that wait for their turn by the budgets.
        var waiting = 0
        /// The first of them, for how long, in milliseconds, and what kept it last; empty: nobody knows.
        var first = (name: "", milliseconds: Int64(0), reason: "")
    }

    /// This node.
    var name: String
    /// The cluster has removed it for good.
    var isRemoved = false
    /// Processes that bear the name of a member that lives: the name, where the one is that goes on, and the other.
    var twins: [(name: String, goesOn: String, waits: String)] = []
    /// This process is such a one: what others said of it.
    var twinOf: String?
    /// Why others do not let it into the cluster; nil: nobody has refused.
    var refusal: String?
    /// Nodes whose names have no address here.
    var unknownNames: [String] = []
    /// How long ago this node made the cluster although its key is much older, in milliseconds.
    var refoundedMilliseconds: Int64?
    /// Names of the configured voters that have not all met; empty when there is a cluster.
    var awaitedVoters: [String] = []
    /// Nodes that know a newer data directory of this one than the one that it went on with.
    var witnesses: [String] = []
    /// It is a voter whose vote or log the disk has spoilt.
    var isVoteDamaged = false
    /// The longest round trip that the settings bear, in milliseconds.
    var roundTripMax: Int64 = 390
    var hasCoordinator = true
    var hasLease = true
    var members: [MemberFact] = []
    /// Shards that are owned here, and those that are served.
    var owned = 0
    var active = 0
    /// How many shards cannot be served, and on whom copies are missing: on nobody when all live and cannot be read.
    /// The coordinator knows.
    var stuck: [(shards: Int, missing: [String])] = []
    /// Voters that come or go, or do not live; the coordinator knows.
    var unsettledVoters: [String] = []
    /// Who votes alone although there are others; nil when more do.
    var loneVoter: String?
    /// What it has given up lately of its own, a clause; nil: nothing.
    var givenUp: String?
    /// It was started as restored from a backup.
    var isRestored = false
    /// The data directory is not where the node opened it.
    var directoryIsGone = false
    /// The disk took no write when it was tried last.
    var diskIsFailing = false
    /// How long the fastest of the last commits took, in milliseconds.
    var commitMilliseconds: Int64 = 0
    /// Stored rows that the start had to leave out.
    var spoiltRows: UInt64 = 0
    /// For how long the log of the database could not be written back, in milliseconds, its size in bytes, and why.
    var logKept: (milliseconds: Int64, bytes: Int, reason: String)?
    /// Bytes that the disk still takes, and its size; 0: not known.
    var room = (free: Int64(0), size: Int64(0))
    /// Tokens for HTTP that end soon: whose, and in how many milliseconds.
    var endingTokens: [(name: String, milliseconds: Int64)] = []
    /// Why the TLS files cannot be used, if they cannot.
    var identityFault: String?
    /// How many mistakes the configuration file had when it was read last.
    var mistakes = 0
    /// Settings that wait for the next start.
    var waitingSettings: [String] = []
    var apps: [AppFact] = []
    /// For each app, the tokens that APNs has refused for good, and all that are known.
    var tokens: [(app: String, refused: Int, all: Int)] = []
    /// Names whose last state was refused or expired lately: how many, and some of them.
    var missed: (count: Int, names: [String]) = (0, [])
    /// How much is taken of settings of `[limits]`.
    var fillings: [(setting: String, count: Int, most: Int)] = []
    /// Seconds that the clock is behind that of APNs; 0 when they agree.
    var clockSkewSeconds: Int64 = 0
    /// Names whose stamps lie far ahead: how many, one of them, and by how much.
    var stampsAhead: (names: Int, first: String, seconds: Int64)?
    /// Connections that were cut because nothing of them could be read, and whose the last may have been.
    var floods: (count: Int, names: [String])?
    /// The names that have a key which is refused for its hidden connections.
    var shutOut: [String] = []
    /// Why directories of keys cannot be read: those of callers, and that of nodes.
    var keysFaults: [String] = []
    /// Descriptors that the process may have, and those that the settings can need.
    var descriptors = (limit: Int.max, needed: 0)
}
