internal import Wire

/// The progress of the running `NemesisPlan`.
struct Scheme: Sendable {
    /// A candidate, and the only voter that receives its vote request.
    struct Candidacy: Sendable {
        var candidate: Int
        var confidant: Int
        var term: UInt64
    }

    /// An owner that is cut off, and the replica that will be reconnected to it after promising a new epoch.
    struct Siege: Sendable {
        var owner: Int
        var replica: Int
        var until: Int64
        /// The new owner, to which the replica has sent its promise.
        var heir: Int?
    }

    /// A node whose disk takes no writes, or whose data port is not reached.
    struct Sickness: Sendable {
        var node: Int
        var run: Int
        var since: Int64
        var until: Int64
        /// Whether the cluster was otherwise healthy when this fault began.
        var isAlone: Bool
    }

    let scenario: Scenario
    var dice: Dice
    /// The plan starts no new fault before this time.
    var restsUntil: Int64 = 0
    var candidacy: Candidacy?
    var siege: Siege?
    var sickness: Sickness?
    /// The volume that a node has started without, and the identity on it.
    var formerVolume: (node: Int, id: NodeID, disk: SimulatedDisk)?
    /// How often a coordinator has let a node set a former volume aside.
    var volumesDismissed: Int = 0
    var strain: Strain?
    var shortage = MemoryShortage()
    /// How much longer than usual the first sick disk takes no writes, in milliseconds.
    var longSickness: Int64 = 0
    var hadSickness = false
    /// Until this time APNs answers 503 to starts.
    var startsPutOffUntil: Int64 = 0
    /// Until when APNs defers the pushes to half of the update tokens.
    var tokensPutOffUntil: Int64 = .min
    /// When a coordinator last reported a clock that is too far off for a lease.
    var clockRefusedAt = Int64.min
    /// When starts or their fallback alerts met a sick connection.
    var startsSufferedAt: [Int64] = []
    /// The log indices of the voter changes and placement changes that the plan has already seen.
    var voterEntries: Set<UInt64> = []
    var placed: Set<UInt64> = []
    /// How many more coordinators to cut off right after their election. `cutOff` is the latest one.
    var chain = 0
    var cutOff: Int?
    /// Shards that lost more copies than replication tolerates.
    var lostShards: Set<UInt16> = []
    /// The shards that were stuck when the operator last looked.
    var stuckShards: Set<UInt16> = []
    /// Whether all clocks may be stepped together, in which case the cluster cannot know the true time.
    var setsAllClocks = false
    /// The most that a lease's agreed time was ahead of, and behind, the true time, in milliseconds.
    var clocksAheadMost: Int64 = 0
    var clocksBehindMost: Int64 = 0
    /// When a clock was last set.
    var clockSetAt = Int64.min / 2
    /// Counts the channel requests made only to grow the log.
    var channels = 0
    /// When APNs last accepted a broadcast, by channel ID.
    var lastBroadcasts: [[UInt8]: Int64] = [:]
    /// The producers whose start records are being asked for.
    var unreadRecords: Set<Int> = []
    var movedTokens: [MovedToken] = []

    var plan: NemesisPlan { scenario.plan }

    init(_ scenario: Scenario, seed: UInt64) {
        self.scenario = scenario
        dice = Dice(seed: seed ^ 0x1405_7b7e_f767_814f)
        // A step of all clocks by hours is believed, and it fires or postpones the timers of a story.
        if plan == .clocks, !scenario.isStory { setsAllClocks = dice.chance(perMille: 300) }
    }
}
