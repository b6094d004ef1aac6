package import CarillonCoreTypes

/// The coordinator's settings; durations are in milliseconds.
package struct CoordinatorSettings: Hashable, Sendable {
    /// How long a lease lasts, from the sending of its request.
    package var leaseMilliseconds: Int64
    /// How long a new coordinator waits, beyond a full lease period, before it treats its predecessor's leases as
    /// expired. The predecessor may have granted one that long after the election.
    package var electionMarginMilliseconds: Int64 = 200
    /// How far a member's clock may be from the median before it is refused a lease.
    package var clockOffMaxMilliseconds: Int64 = 2000
    /// The lowest feature level at which the node serves. The simulation lowers it for nodes of older releases.
    package var floor: FeatureLevel = .floor
    /// The interval between reconciliations of members, voters and shards.
    package var reconcileMilliseconds: Int64 = 100
    /// How long the coordinator waits for a proposal or handoff request to take effect before it repeats it.
    package var proposalMilliseconds: Int64 = 1000
    /// How long a member must be dead before its replicas are rebuilt elsewhere. Each recent flap (a return from being
    /// dead) doubles it.
    package var rebalanceAfterMilliseconds: Int64
    /// How long a member that was dead must be alive again before it may own shards. Each further return within
    /// `flapMilliseconds` doubles it.
    package var promoteAfterMilliseconds: Int64 = 10_000
    /// How long a member's flap (a return from being dead) is remembered. It also caps the doubling of
    /// `rebalanceAfterMilliseconds` and `promoteAfterMilliseconds`.
    package var flapMilliseconds: Int64 = 600_000
    /// Moves of replicas are suspended if at least two members, and more than a third of all, die within this time.
    package var brakeWindowMilliseconds: Int64 = 10_000
    /// How long moves of replicas stay suspended after a mass failure, unless all members return sooner.
    package var brakeMilliseconds: Int64 = 300_000
    /// How long a new owner gets to finish its failover undisturbed. After that the shard's learners may be changed,
    /// which restarts the failover, and the shard may be reported as stuck.
    package var failoverMilliseconds: Int64 = 5000
    /// How long the coordinator believes a new owner's report that too few of the shard's replicas have responded. The
    /// owner repeats the report every second.
    package var waitingMilliseconds: Int64 = 3000
    /// How long a member may be unable to serve before its shards go to members that can.
    package var degradedGraceMilliseconds: Int64 = 1000
    /// How long a member that cannot serve may take to release a shard before its lease is withheld. If its disk
    /// rejects writes, it may lack the log entries that tell it which shards it owns.
    package var deafMilliseconds: Int64 = 3000
    /// Most shards that get new replicas at a time, in the whole cluster.
    package var movesMax = 64
    /// The longest wait for a late member beyond the end of its lease, in lease periods.
    package var lateLeasesMax: Int64 = 6
    /// Most shards in a planned handoff at a time. Owners that cannot serve have a separate allowance of this size.
    package var handoffsMax = 128
    /// The only shards to place; nil places all. The simulation sets it, because it has few keys and no time for four
    /// thousand empty shards.
    package var placedOnly: Set<UInt16>?
    /// Names of the members that should vote, from this node's configuration. When empty, the bootstrap voters apply.
    package var voters: [String] = []
    /// The number of replicas of each shard, if there are enough members.
    package var replicas = 3
    /// A deliberate bug for the simulation to find; nil in a real node.
    package var mutant: Mutant?

    package init(leaseMilliseconds: Int64 = 2000, rebalanceAfterMilliseconds: Int64 = 60_000, mutant: Mutant? = nil) {
        self.leaseMilliseconds = leaseMilliseconds
        self.rebalanceAfterMilliseconds = rebalanceAfterMilliseconds
        self.mutant = mutant
    }

    /// How long the coordinator treats a lease as held after receiving its request. Adds 5 % for clock drift.
    var grantMilliseconds: Int64 { Self.grant(ofLease: leaseMilliseconds) }

    static func grant(ofLease milliseconds: Int64) -> Int64 { milliseconds + milliseconds / 20 }
}
