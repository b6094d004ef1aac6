/// Deliberate bugs that can be switched on at run time, one at a time, to show that the simulation finds them. Each
/// case describes the wrong behavior. Only the simulation sets one.
@usableFromInline package enum Mutant: String, CaseIterable, Sendable {
    // MARK: Consensus

    /// A vote is not written to disk.
    case voteNotPersisted
    /// A candidate gets a vote although its log is behind the voter's.
    case ignoreLogFreshness
    /// Half of the voters count as a majority.
    case majorityTooSmall
    /// A follower acknowledges its whole log, including entries that it has not compared with the leader's.
    case staleTailAcknowledged
    /// Log entries that conflict with the leader's are removed from memory, but not from disk.
    case truncateNotSaved
    /// Entries of earlier terms are committed by counting replicas, and a term begins without an entry of its own.
    case commitEarlierTermWithoutNoOp
    /// A follower acknowledges entries before they are durable.
    case ackBeforeSave
    /// A voter grants its vote to a second candidate in the same term.
    case doubleVote
    /// Installing a snapshot keeps the later log entries even if they conflict with it.
    case snapshotKeepsConflictingTail
    /// The voters are changed without the safety checks, such as that the previous change is committed.
    case singleStepRuleDropped

    // MARK: Membership

    /// The restart of a member is not noticed while its previous run still looks alive.
    case newRunIgnored

    // MARK: Coordinator

    /// A new coordinator reassigns shards without waiting for its predecessor's leases to expire.
    case noLeaseWaitAfterElection
    /// A lease is not bound to one run of the node's process, so a restart goes unnoticed.
    case leaseNotBoundToGeneration
    /// Shards are reassigned before their owner's lease has expired.
    case reassignWithoutLeaseEnd
    /// The coordinator does not repeat a proposal or handoff request that was lost.
    case edgeTriggered
    /// A change of a shard's replicas does not record the former replicas in `ShardEntry.former`.
    case formerNotKept
    /// A learner becomes a replica before it is in sync.
    case swapInUnsyncedLearner
    /// A lease takes effect before its holder has applied the placement changes that preceded it.
    case leaseBeforeState
    /// A node whose clock is off gets a lease.
    case clockRuleDropped
    /// A node trusts its wall clock although the clock has just jumped.
    case clockStepIgnored
    /// Replicas are placed without regard to the nodes' zones.
    case zonesIgnored
    /// The replicas on a member that has just died are rebuilt elsewhere at once.
    case givenUpAtOnce
    /// Placement is planned as if no node had replicas yet.
    case planFromNothing

    // MARK: Shards

    /// A change counts as committed when the owner alone has it.
    case copiesOnOwnerOnly
    /// A change counts as committed on two replicas, however many there are.
    case twoCopiesAreEnough
    /// A new owner does not read the other replicas.
    case noQuorumRead
    /// A replica accepts changes from an earlier owner, although it has promised a later one to refuse them.
    case noEpochFence
    /// A replica does not store its promise to refuse changes from earlier owners, and so forgets it in a restart.
    case promiseNotPersisted
    /// A replica answers an outdated `PromiseRequest` with the shard's current epoch, but does not raise
    /// `HeldShard.promised` to it, and so still accepts changes from earlier epochs.
    case epochNamedUnpromised
    /// A new owner continues from the least advanced replica that it has read, instead of the most advanced.
    case lowestWatermarkWins
    /// A new owner serves the shard before its first change as the owner is on a write quorum.
    case epochNotOpened
    /// Replicas acknowledge changes before they are durable.
    case copiedBeforeStored
    /// A replica accepts a change although it lacks earlier ones.
    case gapAccepted
    /// A replica whose history has diverged is sent only newer rows, and so keeps changes that were never committed.
    case divergentTailKept
    /// A deleted row leaves no tombstone, so a lagging replica can miss the deletion.
    case tombstonesDroppedEarly
    /// A new owner does not read the former replicas.
    case formerNotRead
    /// An owner goes on in its old epoch after a restart.
    case countReusedAfterRestart

    // MARK: Node

    /// A node keeps running although a peer has shown its data directory to be an old copy.
    case oldDirectoryTrusted
    /// A batch is flagged as the retry of failed writes although earlier batches may still fail, so it can lack their
    /// rows.
    case retryLacksRows
    /// A node does not report that its disk is failing.
    case sickDiskHidden
    /// A node does not report that it cannot replicate.
    case strandingHidden
    /// A node keeps sending pushes without a lease.
    case sendWithoutLease
    /// A state is dropped after its response was lost four times.
    case lostAnswersGivenUp
    /// The lanes of a shard's former owner keep sending its pushes.
    case lanesKeepMovedShards
    /// A connection pool is not told that the requests on one of its connections fail.
    case sickConnectionKept
    /// An owner that keeps a shard into its next epoch reloads the shard, which loses the starts that it was sending.
    case nextEpochRestarts
    /// A forwarded request is carried out although a stalled link may have held it for seconds.
    case outdatedRequestTaken
}

/// The one way in which the core asks about a mutant. A real node has none, so read each of these as `false`.
extension Mutant? {
    /// Whether the simulation has switched on the deliberate bug `bug`.
    @inlinable package func injectsBug(_ bug: Mutant) -> Bool { self == bug }

    /// Whether any deliberate bug is on. It disables an assertion that would trap before an invariant finds the bug.
    @inlinable package var injectsAnyBug: Bool { self != nil }
}
