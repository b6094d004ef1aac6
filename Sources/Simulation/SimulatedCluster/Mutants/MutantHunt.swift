package import CarillonCoreTypes

/// How to detect a mutant (a deliberately planted bug): the simulation to run and the invariants that should fail.
package struct MutantHunt: Sendable {
    /// The planted bug.
    package let mutant: Mutant
    /// The number of nodes.
    package let nodes: Int
    /// The fault scenario to run.
    package let plan: NemesisPlan
    /// The random faults in addition to the plan; nil lets each seed choose.
    package let faults: FaultKinds?
    /// The invariants whose violation counts as detecting the mutant. Any other violation, or a trap, does not count.
    package let fitting: [Violation.Invariant]
    /// A seed that has detected the mutant. Any code change may make a different seed necessary.
    package let hint: UInt64
    /// Why the mutant has no observable effect; nil if it must be detected.
    package let equivalent: String?

    init(
        _ mutant: Mutant, _ plan: NemesisPlan, nodes: Int = 3, faults: FaultKinds? = nil,
        _ fitting: [Violation.Invariant], hint: UInt64, equivalent: String? = nil
    ) {
        self.mutant = mutant
        self.plan = plan
        self.faults = faults
        self.nodes = nodes
        self.fitting = fitting
        self.hint = hint
        self.equivalent = equivalent
    }

    /// The simulation options for this hunt.
    package var options: SimulationOptions {
        var options = SimulationOptions()
        options.nodes = nodes
        options.plan = plan
        options.faults = faults
        options.mutant = mutant
        return options
    }

    /// The seeds to try, the hint first.
    package func seeds(of range: ClosedRange<UInt64>) -> [UInt64] { [hint] + range.filter { $0 != hint } }

    /// The command-line arguments that run this hunt with one seed.
    package func arguments(seed: UInt64) -> [String] {
        let faults = self.faults.map { ["--faults", $0.words.joined(separator: ",")] } ?? []
        return ["simulate", "--mutant", mutant.rawValue, "--plan", plan.rawValue, "--nodes", "\(nodes)"] + faults
            + ["--seeds", "\(seed)..\(seed)"]
    }

    /// The command that repeats a seed.
    package func repetition(seed: UInt64) -> String {
        "carillon " + arguments(seed: seed).joined(separator: " ")
    }

    /// One hunt for every mutant, in their order.
    package static let all: [MutantHunt] = consensus + membership + coordinator + shards + node

    private static let consensus = [
        MutantHunt(.voteNotPersisted, .votes, [.oneVotePerTerm], hint: 2),
        MutantHunt(.ignoreLogFreshness, .none, [.acceptedSurvives], hint: 1),
        MutantHunt(.majorityTooSmall, .none, [.oneLeaderPerTerm, .acceptedSurvives], hint: 1),
        MutantHunt(.staleTailAcknowledged, .tails, [.stateMachineSafety, .acceptedSurvives], hint: 2),
        MutantHunt(.truncateNotSaved, .tails, [.logMatching], hint: 2),
        MutantHunt(.commitEarlierTermWithoutNoOp, .tails, [.acceptedSurvives, .stateMachineSafety], hint: 2),
        MutantHunt(.ackBeforeSave, .none, [.acceptedSurvives], hint: 1),
        MutantHunt(.doubleVote, .none, [.oneVotePerTerm, .oneLeaderPerTerm], hint: 11),
        MutantHunt(.snapshotKeepsConflictingTail, .tails, [.logMatching, .stateMachineSafety], hint: 2),
        MutantHunt(.singleStepRuleDropped, .voters, [.oneLeaderPerTerm], hint: 2),
    ]

    private static let membership = [
        MutantHunt(.newRunIgnored, .none, faults: [.restarts], [.restartIsSeen], hint: 1)
    ]

    private static let coordinator = [
        MutantHunt(.noLeaseWaitAfterElection, .none, [.versionsAreUnique], hint: 2),
        MutantHunt(.leaseNotBoundToGeneration, .none, [.restartIsSeen], hint: 1),
        MutantHunt(.reassignWithoutLeaseEnd, .none, [.versionsAreUnique], hint: 3),
        // This mutant breaks liveness, which I6 and I10 check.
        MutantHunt(.edgeTriggered, .none, [.coordinatorReturns, .restartIsSeen], hint: 21),
        MutantHunt(.formerNotKept, .moves, nodes: 5, [.acknowledgedIsReplicated], hint: 7),
        MutantHunt(.swapInUnsyncedLearner, .moves, nodes: 5, [.acknowledgedIsReplicated], hint: 1),
        MutantHunt(
            .leaseBeforeState, .none, faults: [.weather, .cuts, .crashes, .restarts, .slowDisks, .aimed],
            [.versionsAreUnique], hint: 4),
        MutantHunt(.clockRuleDropped, .clocks, [.leaseBeforeWrite], hint: 2),
        MutantHunt(.clockStepIgnored, .clocks, [.timestampsGrow, .leaseBeforeWrite], hint: 64),
        MutantHunt(.zonesIgnored, .none, nodes: 5, [.oneOwnerPerEpoch], hint: 5),
        MutantHunt(.givenUpAtOnce, .none, nodes: 5, [.placementIsCalm], hint: 1),
        MutantHunt(.planFromNothing, .moves, nodes: 5, [.placementIsCalm], hint: 2),
    ]

    private static let shards = [
        MutantHunt(.copiesOnOwnerOnly, .none, [.acknowledgedIsReplicated], hint: 1),
        MutantHunt(.twoCopiesAreEnough, .none, nodes: 5, [.acknowledgedIsReplicated], hint: 7),
        MutantHunt(.noQuorumRead, .none, [.acknowledgedIsReplicated], hint: 2),
        MutantHunt(.noEpochFence, .fence, [.acknowledgedIsReplicated], hint: 12),
        MutantHunt(.promiseNotPersisted, .fence, [.acknowledgedIsReplicated], hint: 3),
        MutantHunt(.epochNamedUnpromised, .none, [.acknowledgedIsReplicated], hint: 27),
        MutantHunt(.lowestWatermarkWins, .none, [.acknowledgedIsReplicated], hint: 1),
        MutantHunt(.epochNotOpened, .none, [.acknowledgedIsReplicated], hint: 1),
        MutantHunt(.copiedBeforeStored, .none, [.acknowledgedIsReplicated], hint: 1),
        MutantHunt(.gapAccepted, .gaps, [.replicasAgree], hint: 1),
        MutantHunt(.divergentTailKept, .none, [.replicasAgree], hint: 1),
        MutantHunt(.tombstonesDroppedEarly, .gaps, [.deletedStaysDeleted, .replicasAgree], hint: 1),
        MutantHunt(.formerNotRead, .moves, nodes: 5, [.acknowledgedIsReplicated], hint: 3),
        MutantHunt(.countReusedAfterRestart, .none, faults: [.restarts, .slowDisks], [.versionsAreUnique], hint: 2),
    ]

    private static let node = [
        MutantHunt(.oldDirectoryTrusted, .disks, [.acknowledgedIsReplicated], hint: 3),
        MutantHunt(.retryLacksRows, .disks, [.replicasAgree, .acknowledgedIsReplicated], hint: 14),
        MutantHunt(.sickDiskHidden, .disks, [.sickNodesAreRelieved], hint: 20),
        MutantHunt(.strandingHidden, .links, faults: [.offline], [.strandedNodesAreRelieved], hint: 1),
        MutantHunt(.sendWithoutLease, .none, [.leaseBeforeWrite, .versionsAreUnique], hint: 1),
        MutantHunt(
            .lostAnswersGivenUp, .none, faults: [.resets, .apple, .outages], [.lastStateArrives, .responsesAreTrue],
            hint: 2),
        MutantHunt(.lanesKeepMovedShards, .none, [.leaseBeforeWrite], hint: 6),
        MutantHunt(.sickConnectionKept, .none, faults: [.sickConnections], [.lastStateArrives], hint: 1),
        MutantHunt(.nextEpochRestarts, .drains, nodes: 5, faults: [.offline], [.lastStateArrives], hint: 2),
        MutantHunt(
            .outdatedRequestTaken, .echoes, faults: [.offline],
            [.acknowledgedIsReplicated, .deviceNeverGoesBack, .responsesAreTrue], hint: 1),
    ]
}
