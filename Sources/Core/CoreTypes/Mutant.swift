/// Known faults that can be switched on at run time, one at a time, to show that the simulation finds them. Nothing but
/// the simulation sets one.
package enum Mutant: String, CaseIterable, Sendable {
    // MARK: Consensus

    /// A vote is not written to disk.
    case voteNotPersisted
    /// A candidate with a shorter log gets the vote.
    case ignoreLogFreshness
    /// Half of the voters count as a majority.
    case majorityTooSmall
    /// A follower acknowledges entries beyond the ones it has compared.
    case staleTailAcknowledged
    /// A conflicting tail is cut in memory and not on disk.
    case truncateNotSaved
    /// Entries of earlier terms are committed by counting replicas, and a term begins without an entry of its own.
    case commitEarlierTermWithoutNoOp
    /// A follower acknowledges entries before they are durable.
    case ackBeforeSave
    /// A second candidate of the same term gets the vote as well.
    case doubleVote
    /// A snapshot leaves a conflicting tail behind it.
    case snapshotKeepsConflictingTail
    /// Voters change although the last change is not committed.
    case singleStepRuleDropped

    // MARK: Membership

    /// A new run of a member that looks alive is not noticed.
    case newRunIgnored

    // MARK: Coordinator

    /// A new coordinator reassigns at once.
    case noLeaseWaitAfterElection
    /// A lease is not bound to the node's generation.
    case leaseNotBoundToGeneration
    /// Shards are reassigned while their owner's lease runs.
    case reassignWithoutLeaseEnd
    /// The coordinator does not repeat a decision that was lost.
    case edgeTriggered
    /// A change of replicas forgets the former ones at once.
    case formerNotKept
    /// A learner becomes a replica before it is in sync.
    case swapInUnsyncedLearner
    /// A lease takes effect before its holder has applied the placement changes that preceded it.
    case leaseBeforeState
    /// A node whose clock is off gets a lease.
    case clockRuleDropped
    /// A node trusts its wall clock although the clock has just jumped.
    case clockStepIgnored
    /// Replicas are chosen without looking at zones.
    case zonesIgnored
    /// The replicas on a member that has just died are rebuilt elsewhere at once.
    case givenUpAtOnce
    /// Placement is planned as if no node had replicas yet.
    case planFromNothing
    /// After a lost response, another system's channel is mistaken for the one that was being created.
    case foreignChannelAdopted

    // MARK: Shards

    /// A change counts as committed when the owner alone has it.
    case copiesOnOwnerOnly
    /// A change counts as committed on two replicas, however many there are.
    case twoCopiesAreEnough
    /// A new owner does not read the other replicas.
    case noQuorumRead
    /// Replicas accept changes from epochs below their promise.
    case noEpochFence
    /// A promise is not written to disk.
    case promiseNotPersisted
    /// A replica responds to an outdated request with the epoch in its log, without having promised that epoch.
    case epochNamedUnpromised
    /// A new owner takes the lowest watermark it reads.
    case lowestWatermarkWins
    /// A new owner acts before the first change of its epoch is on a write quorum.
    case epochNotOpened
    /// Replicas acknowledge changes before they are durable.
    case copiedBeforeStored
    /// A replica accepts a change although it lacks earlier ones.
    case gapAccepted
    /// Changes that were never committed stay in a replica's table.
    case divergentTailKept
    /// Tombstones are dropped at once.
    case tombstonesDroppedEarly
    /// A new owner does not read the former replicas.
    case formerNotRead
    /// An owner goes on in its old epoch after a restart.
    case countReusedAfterRestart

    // MARK: Owner and node

    /// A node goes on with an old copy of its data directory.
    case oldDirectoryTrusted
    /// Rows that waited for a slow disk are flagged as a retry although earlier batches may still fail.
    case retryLacksRows
    /// A node does not report that its disk is failing.
    case sickDiskHidden
    /// A node does not report that it cannot replicate.
    case strandingHidden

    /// Sending goes on without a lease.
    case sendWithoutLease
    /// A new owner resends nothing after a failover.
    case noReassertion
    /// After a failover, records are sent before their `not_before_ms`.
    case timesForgotten
    /// A state that is resent after a failover includes its alert.
    case reassertionRings
    /// A timestamp comes from the clock alone, and need not exceed the previous one.
    case stampFromClockOnly
    /// Stale records are sent with their old timestamp.
    case staleStampSent
    /// A state is dropped after its response was lost four times.
    case lostAnswersGivenUp
    /// Events are acknowledged before they are on a write quorum.
    case ackBeforeCommit
    /// Records go to lanes before they are on a write quorum.
    case sendBeforeCommit
    /// An ended key accepts updates.
    case endNotFinal
    /// An event with a repeated ID is treated as a new event.
    case repeatsForgotten
    /// A shard that moved away goes on being sent from here.
    case lanesKeepMovedShards
    /// A start that was under way when its shard moved is sent again.
    case startSentAgain
    /// A node that takes over the registry begins with an empty one.
    case registryForgotten
    /// A node that does not own the registry ignores its changes.
    case registryNotHeard

    /// A removed update token stays on disk.
    case tokenStaysStored
    /// A removed push-to-start token stays on disk.
    case startTokenStaysStored
    /// Releasing a key is charged as one request, however many subscribers it has.
    case audienceNotCounted
    /// A subscriber is offered the newest record while an important one may still wait in its lane.
    case importantNotHeld
    /// A subscriber whose lane gave an offer back counts as having the record.
    case givenBackForgotten
    /// A channel that replaces a lost one counts as having the key's state.
    case newChannelLacksNothing
    /// An alert that was passed on goes to all tokens, including those that have already had it.
    case passedOnAlertRingsForAll
    /// Lanes are not told when an event expires.
    case expiryNotPassedOn
    /// A pool is not told that a connection fails its requests.
    case sickConnectionKept
    /// A start that APNs has deferred is not taken back for the next owner.
    case startNotPutBack
    /// An owner that keeps a shard restarts it in the next epoch, which loses the starts that it was sending.
    case nextEpochRestarts
    /// An event that a later one has replaced gets no receipt.
    case receiptWithheld
    /// An event that a later one has replaced is reported as such, even if APNs has accepted it.
    case receiptUntrue
    /// Replaced events whose outcome was lost with their owner never get one.
    case lostEventsStayOpen
    /// A new owner assumes that a plain update without an outcome was never sent.
    case formerSendsDenied
    /// An event for two keys is acknowledged as soon as the channel's half is on a write quorum.
    case secondHalfNotAwaited
    /// A start whose response was lost is followed by its fallback alert.
    case fallbackAfterLostAnswer
    /// A node that has reached its limit on keys creates more.
    case namesBeyondLimit
    /// An event does not count as a use of its key.
    case eventIsNoUse

    // MARK: Gateway

    /// An event still counts against its session's credit after its response.
    case creditKept
    /// A receipt is sent twice.
    case receiptToldTwice
    /// A forwarded request is carried out although a stalled link may have held it for seconds.
    case outdatedRequestTaken
}
