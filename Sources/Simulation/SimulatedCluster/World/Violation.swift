/// A promise that did not hold: where the run stopped.
package struct Violation: Hashable, Sendable {
    /// The promises that are checked, by their numbers.
    package enum Invariant: String, Hashable, Sendable, CaseIterable {
        /// One leader per term.
        case oneLeaderPerTerm = "I1"
        /// Terms and votes never go back: one vote per node and term.
        case oneVotePerTerm = "I2"
        /// Log entries with the same index and term are identical.
        case logMatching = "I3"
        /// All nodes apply the same change at the same log index.
        case stateMachineSafety = "I4"
        /// What was accepted by the coordinator survives.
        case acceptedSurvives = "I5"
        /// After healing there is a coordinator and all have applied the same.
        case coordinatorReturns = "I6"
        /// No healthy node is removed.
        case healthyStay = "I7"
        /// A node's incarnation grows, and only the node itself raises it.
        case incarnationIsOwn = "I8"
        /// All running nodes agree on which nodes are alive.
        case viewsAgree = "I9"
        /// A restarted node is alive under its new generation.
        case restartIsSeen = "I10"
        /// One owner per shard and epoch; replicas are distinct.
        case oneOwnerPerEpoch = "I11"
        /// Placement moves little.
        case placementIsCalm = "I12"
        /// A version is never used again with other content.
        case versionsAreUnique = "I13"
        /// An acknowledged event is on enough copies.
        case acknowledgedIsReplicated = "I14"
        /// A device does not go back, and nothing follows an end.
        case deviceNeverGoesBack = "I15"
        /// Timestamps grow with versions and lead by at most 30 s.
        case timestampsGrow = "I16"
        /// After healing every device shows the newest acknowledged state.
        case lastStateArrives = "I17"
        /// Replicas are equal.
        case replicasAgree = "I18"
        /// Deleted rows stay deleted.
        case deletedStaysDeleted = "I19"
        /// Channels of other systems are not sent to, adopted or deleted.
        case channelsAreOwn = "I20"
        /// Queues are bounded.
        case queuesAreBounded = "I22"
        /// Nothing is written to APNs without a lease.
        case leaseBeforeWrite = "I23"
        /// A node whose disk accepts no writes gives up its shards if other nodes can take them.
        case sickNodesAreRelieved = "I24"
        /// A node that cannot replicate its changes gives up its shards if other nodes can take them.
        case strandedNodesAreRelieved = "I28"
        /// Nodes do not reply to each other in an endless loop.
        case nodesFallSilent = "I25"
        /// Every response fits its request, and an event has one final outcome that is true.
        case responsesAreTrue = "I26"
        /// Nothing is sent beyond its budget, and no app notices the budget of another.
        case budgetsHold = "I27"
        /// Nothing is sent before the time that its producer named.
        case nothingIsEarly = "I29"
        /// Nothing is sent after its expiry.
        case nothingIsLate = "I30"
        /// A key is kept for its time, and not much longer.
        case keysAreKept = "I31"
        /// A subscriber gets an important event before anything newer, and a slow subscriber holds up no other.
        case subscribersAreServed = "I32"
        /// A start reaches its audience in a way that each device supports, and nobody else.
        case audienceIsStarted = "I33"
        /// A phone keeps one current card of a running activity, which is renewed in time and quietly.
        case cardsAreRenewed = "I34"
        /// Dates, automatic ends and fallback notifications follow the lifecycle settings.
        case lifecycleIsKept = "I35"
        /// Pushes stop after a dismissal, sign-out or erasure, and no disk keeps an erased user.
        case departuresAreFinal = "I36"
        /// An export has what was acknowledged, and an import restores it.
        case backupsAreComplete = "I37"
        /// Everything that was acknowledged for the future fires once, or was replaced, or was reported as lost.
        case futuresAreKept = "I38"
        /// A key's offers reach the sending threads once each, and in the order of their release.
        case offersKeepOrder = "I39"
        /// Each user gets one card of a run, with its latest state. Repeated and late calls add no card, alert or push,
        /// revive no run, and get true responses.
        case putsAreIdempotent = "I40"
        /// A paused app sends nothing, on any node.
        case pausesStopPushes = "I41"
        /// A node that alone started with other settings neither coordinates nor owns a shard that another can serve.
        case outliersOwnNothing = "I42"
        /// A channel gets the acknowledged events of its own life or run, and neither another's nor an opening alert.
        case channelsKeepTheirEvents = "I43"
        /// An update token serves one activity: its latest, unless a phone has named another device's token.
        case tokensServeOneActivity = "I44"
        /// An acknowledged alert rings on each phone that should get it, unless a newer one does, its run is cut short,
        /// or a push with it may have arrived.
        case alertsRing = "I45"
        /// Nothing rings twice.
        case alertsOnce = "P5"
        /// A request is answered in the end.
        case liveness = "L1"
    }

    /// Which promise.
    package var invariant: Invariant
    /// The run's seed.
    package var seed: UInt64
    /// Nodes of the run.
    package var nodes: Int
    /// The run's scripted fault scenario.
    package var plan: NemesisPlan
    /// When, in milliseconds of the world.
    package var atMilliseconds: Int64
    /// Which node did it, from 0; nil where no single one did.
    package var node: Int?
    /// What happened.
    package var text: String

    /// The features of the run, unless its plan decides them.
    var features: FeatureSet?
    /// The mutant of the run, if it had one.
    var mutant: String?

    /// The command that repeats the run. `--faults` and other options that were given must be added to it.
    package var repetition: String {
        "carillon simulate --seeds \(seed)..\(seed) --nodes \(nodes) --plan \(plan.rawValue)"
            + (features.map { " --features \($0.words.joined(separator: ","))" } ?? "")
            + (mutant.map { " --mutant \($0)" } ?? "")
    }
}
