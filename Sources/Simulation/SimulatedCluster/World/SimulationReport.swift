/// The result and statistics of one run.
package struct SimulationReport: Sendable {
    /// The run's seed.
    package var seed: UInt64
    /// Empty, or the one promise that did not hold.
    package var violations: [Violation] = []
    /// Events that were acknowledged.
    package var acknowledgments = 0
    /// Requests written to APNs.
    package var sends = 0
    /// Times that another node became owner of a shard with names on it.
    package var failovers = 0
    /// Times that another node became coordinator.
    package var elections = 0
    /// Undisturbed restarts, which all nodes were required to notice in time.
    package var restartsSeen = 0
    /// Replicas that moved to members that had joined.
    package var replicasMoved = 0
    /// One when the run ended with shards at rest in more than one zone.
    package var zonesAtRest = 0
    /// Activities that began by push.
    package var starts = 0
    /// Starts that were required to reach a device, because no fault interfered.
    package var startsOwed = 0
    /// Events for which a receipt was required, because no fault interfered.
    package var receiptsOwed = 0
    /// Final outcomes that `status` gave for events whose receipt never came.
    package var outcomesAsked = 0
    /// Receipts that said `expired`.
    package var expired = 0
    /// Fallback alerts that APNs accepted.
    package var fallbacks = 0
    package var androidMessages: Int = 0
    /// Pushes that partitions of split activities have offered.
    package var partitionOffers: Int = 0
    /// Offers that reached a sending loop before an older one of another key.
    package var overtakes: Int = 0
    /// Turns after which the core rested, so that requests would gather.
    package var spacedTurns: Int = 0
    /// Cards that went back from their start to the broadcast before it, which I15 excuses.
    package var excusedStepsBack: Int = 0
    /// Requests that were refused at a limit of names or tokens.
    package var limitsMet = 0
    /// Times that a key in use was forgotten because of its age.
    package var keysForgotten = 0
    /// Times that a follower was sent an important event which nothing newer was allowed to pass.
    package var importantsOwed = 0
    /// Shards whose loss an operator accepted.
    package var shardsRecovered = 0
    /// Crashes, disks lost for good among them.
    package var crashes = 0
    /// Disks lost for good.
    package var disksLost = 0
    /// Times that a node with a failing disk or data port was required to have given up all its shards, because no
    /// other fault interfered.
    package var nodesRelieved = 0
    /// Pauses of nodes or loops.
    package var pauses = 0
    /// Cuts of the network.
    package var cuts = 0
    /// Messages between nodes.
    package var messages = 0
    /// Data frames that arrived while the nodes spoke different versions of the mesh protocol.
    package var mixedFrames: Int = 0
    /// The features that had an effect.
    package var usedFeatures: Set<Feature> = []
    /// Things that happened in the world.
    package var events = 0
    /// Length of the run in milliseconds of the world.
    package var milliseconds: Int64 = 0
    /// Longest time in milliseconds in which no event of a name was acknowledged while its producer tried.
    package var longestSilenceMilliseconds: Int64 = 0
    /// Fingerprint of everything that happened.
    package var traceHash: UInt64 = 0

    /// Makes an empty report.
    package init(seed: UInt64) { self.seed = seed }
}
