import CarillonCoreTypes
package import CarillonPrimitives
import CarillonRandomness
package import Codes
package import Wire

/// The Raft state machine, by which the voters agree on one log.
///
/// It has pre-votes, a leader that steps down without a majority, single-server membership changes,
/// learners and snapshots. See Ongaro, "Consensus: Bridging Theory and Practice", 2014, and Docs/Internals/Cluster.md.
///
/// A pure state machine: messages, time and completed saves go in, effects come out. A message that must wait for a
/// save is a `send` with `isAfterSave`. A leader counts its own copy, and a candidate its own vote, only once it is
/// durable.
///
/// Invariants:
/// - The term never decreases. A node votes for at most one candidate in a term, and saves the vote before sending it.
/// - `log.baseIndex <= commitIndex <= log.lastIndex`. `commitIndex` never decreases while the process runs, and a
///   committed entry is never truncated. It is not saved, so after a restart it begins at the snapshot's index.
/// - A follower acknowledges entries only once they are durable. `durable` never exceeds `log.lastIndex`, but may be
///   below `commitIndex`, because a majority need not include this node.
/// - `configurations` is never empty and is sorted by index. Its last set is in force, even before it is committed.
/// - A node whose log is damaged neither votes nor campaigns.
package final class Consensus {
    /// The highest term accepted from any node, so that terms cannot overflow. `isPlausible` keeps them far below it.
    package static let termMax: UInt64 = 1 << 63
    /// The highest log index accepted from any node or from disk.
    static let indexMax: UInt64 = 1 << 62

    let settings: ConsensusSettings
    package let me: NodeID

    var hardState: HardState
    package internal(set) var log: ConsensusLog
    var snapshot: ConsensusSnapshot?
    /// The voter sets with the index at which each takes effect: the snapshot's set, then those of later entries.
    package internal(set) var configurations: [(index: UInt64, set: VoterSet)]

    /// This node's role in the current term.
    package internal(set) var role = ConsensusRole.follower
    /// The leader of this term, as far as this node knows.
    package internal(set) var leader: NodeID?
    /// Index up to which this node knows the log to be committed.
    package internal(set) var commitIndex: UInt64
    /// Event counts since the process started.
    package internal(set) var counters = ConsensusCounters()
    /// Whether a leader has sent an entry that conflicts with one committed here. That cannot happen unless a majority
    /// has lost entries.
    package internal(set) var isContradicted = false
    /// The damage found in the stored log at startup, if any. The node does not vote until the log is repaired.
    package let fault: Fault?

    // Saving.
    var writes: [StoreWrite] = []
    /// The mark of the latest `save` effect. A *mark* is a save's sequence number.
    var lastMark: UInt64 = 0
    /// The mark (sequence number) of the latest save that is durable.
    var savedMark: UInt64 = 0
    /// The mark (sequence number) of the save that contains the current term and vote.
    var hardStateMark: UInt64 = 0
    /// The index up to which the current log is durable.
    var durable: UInt64
    /// For each pending save, the log index that it makes durable.
    var saving: [(mark: UInt64, index: UInt64)] = []

    // Elections.
    private var random: SplitMix64
    var electionDeadline: BootTime
    /// When a leader was last heard from. This node refuses votes for the shortest election time-out after that.
    /// Start-up counts too, because the node may have heard from a leader just before it.
    var leaderHeardAt: BootTime
    var isPreVote = false
    /// Whether this node may ask for votes. False while its disk rejects writes, since it could not save its own vote.
    package var canCampaign = true
    /// The voters that have granted this node a pre-vote, and so would vote for it in the next term.
    var preVotes: Set<NodeID> = []
    /// The votes for this node in this term. Late ones from slow disks still count during the pre-vote for the next
    /// term.
    var votes: Set<NodeID> = []
    var voteMark: UInt64 = 0
    var savePace = SavePace()

    // Leading.
    var peers: [NodeID: ConsensusPeer] = [:]
    /// The members that this leader replicates to: the keys of `peers`, sorted by ID.
    var others: [NodeID] = []
    var leaderSince: BootTime = .zero
    /// The index of the first entry of this leader's term.
    var termStart: UInt64 = 0
    var heartbeatAt: BootTime = .zero
    /// Responses to heartbeats sent up to this time do not count towards `hasQuorum`.
    var quorumSuspendedAt = BootTime.distantPast
    var leadershipTransfer: LeadershipTransfer?

    // Following.
    var incoming: IncomingSnapshot?

    /// A leadership transfer in progress.
    struct LeadershipTransfer: Hashable, Sendable {
        var target: NodeID
        var deadline: BootTime
        /// The target was told to start an election, so another leader may exist at any moment.
        var hasSentTimeoutNow = false
    }

    /// A snapshot that is being received from the leader, with the bytes that have arrived so far.
    struct IncomingSnapshot: Hashable, Sendable {
        var sender: NodeID
        var term: UInt64
        var index: UInt64
        var lastTerm: UInt64
        var bytes: [UInt8]
    }
    /// The effects that `takeEffects` has not returned yet.
    package internal(set) var effects: [ConsensusEffect] = []

    /// Resumes from `stored`. `voters` are the cluster's first voters, used when the log has no voter set; `random`
    /// seeds the election time-outs. Call `start` next.
    package init(
        settings: ConsensusSettings, me: NodeID, voters: VoterSet, stored: StoredLog, random: UInt64, now: BootTime
    ) {
        let found = stored.found()
        self.settings = settings
        self.me = me
        self.random = SplitMix64(seed: random)
        hardState = found.hardState
        log = found.log
        snapshot = found.snapshot
        fault = found.fault
        configurations = [(found.snapshot?.index ?? 0, found.snapshot?.voters ?? voters)]
        commitIndex = found.snapshot?.index ?? 0
        durable = found.log.lastIndex
        electionDeadline = now
        leaderHeardAt = now
        if found.fault != nil {
            writes = found.dropped + [ConsensusRows.write(hardState)]
        } else {
            writes = found.dropped
        }
        if !writes.isEmpty { hardStateMark = lastMark + 1 }
        findConfigurations(above: commitIndex)
        if configuration.voters != [me] { electionDeadline = now + randomElectionTimeout() }
    }

    /// Returns the pending effects in order, and clears them.
    package func takeEffects() -> [ConsensusEffect] {
        defer { effects = [] }
        return effects
    }

    /// Emits the stored snapshot and saves any repairs to the log. Call it once, before any other input.
    package func start() {
        if let snapshot { effects.append(.install(state: snapshot.state, index: snapshot.index)) }
        flush()
    }

    // MARK: Inputs

    /// Handles a message from an enrolled node. No message can cause a trap.
    package func handle(_ message: ConsensusMessage, from: NodeID, now: BootTime) {
        let before = roleState
        if from == me || message.term > Self.termMax {
            counters.illegal += 1
        } else {
            dispatch(message, from: from, now: now)
        }
        finish(before)
    }

    /// Runs the heartbeat and election timers. Call it at `nextDeadline`.
    package func tick(now: BootTime) {
        let before = roleState
        if role == .leader {
            tickLeader(now)
        } else if now >= electionDeadline {
            leader = nil
            campaign(isPreVote: true, isTransfer: false, now)
        }
        finish(before)
    }

    /// Reports that all `save` effects up to the sequence number `mark` are durable.
    package func saved(mark: UInt64, now: BootTime) {
        precondition(mark <= lastMark, "save \(mark) was never asked for; the last one is \(lastMark)")
        let before = roleState
        if isHardStateUnsaved, hardStateMark <= mark { beginToWaitForVotes(now) }
        savedMark = max(savedMark, mark)
        while let first = saving.first, first.mark <= savedMark {
            durable = max(durable, first.index)
            saving.removeFirst()
        }
        if role == .leader { advanceCommit(now) }
        // A candidate that counted an unsaved vote could win, crash, and vote for another node in the same term.
        if role == .candidate, !isPreVote, voteMark <= savedMark { count(voteOf: me, isPreVote: false, now) }
        finish(before)
    }

    private func dispatch(_ message: ConsensusMessage, from: NodeID, now: BootTime) {
        switch message {
        case .voteRequest(let term, let lastIndex, let lastTerm, let isPreVote, let isTransfer):
            let request = VoteRequest(
                term: term, lastIndex: lastIndex, lastTerm: lastTerm, isPreVote: isPreVote, isTransfer: isTransfer)
            respond(request, from: from, now: now)
        case .vote(let term, let isGranted, let isPreVote):
            handleVote(Vote(term: term, isGranted: isGranted, isPreVote: isPreVote), from: from, now: now)
        case .append(let term, let previousIndex, let previousTerm, let entries, let commitIndex, let round):
            let append = AppendEntries(
                term: term, previousIndex: previousIndex, previousTerm: previousTerm, entries: entries,
                leaderCommit: commitIndex, round: round)
            handleAppend(append, from: from, now: now)
        case .appended(let term, let matchIndex, let isRejected, let hint, let round):
            let response = AppendResponse(
                term: term, matchIndex: matchIndex, isRejected: isRejected, hint: hint, round: round)
            handleAppendResponse(response, from: from, now: now)
        case .snapshot(let term, let index, let lastTerm, let voters, let offset, let bytes, let isLast):
            let chunk = SnapshotChunk(
                term: term, index: index, lastTerm: lastTerm, voters: voters, offset: Int(offset), bytes: bytes,
                isLast: isLast)
            handleChunk(chunk, from: from, now: now)
        case .snapshotTaken(let term, let index, let offset):
            handleChunkResponse(term: term, index: index, offset: Int(offset), from: from, now: now)
        case .transfer(let term):
            handleTimeoutNow(term: term, from: from, now: now)
        }
    }

    // MARK: Queries

    package var term: UInt64 { hardState.term }
    /// The index of the last entry emitted in an `apply` or `install` effect. It always equals `commitIndex`.
    package var applied: UInt64 { commitIndex }
    /// Index of the last entry, committed or not.
    package var lastIndex: UInt64 { log.lastIndex }
    /// The voters and learners. The newest set takes effect as soon as it is in the log.
    package var voters: VoterSet { configuration }
    /// Whether the newest set of voters is committed.
    package var votersAreCommitted: Bool { configurations[configurations.count - 1].index <= commitIndex }
    /// Payload bytes of the entries that are not in the snapshot.
    package var logBytes: Int { log.bytes(above: snapshot?.index ?? 0) }
    /// Entries that are not in the snapshot.
    package var logEntries: Int { Int(log.lastIndex - (snapshot?.index ?? 0)) }
    /// Whether entries that this node had acknowledged may be missing. If so, it neither votes nor campaigns.
    package var isDamaged: Bool { hardState.damagedTerm != 0 }

    /// When `tick` is due.
    package var nextDeadline: BootTime { role == .leader ? heartbeatAt : electionDeadline }

    /// Whether this node is certainly the only leader. That holds if a majority responded to a heartbeat sent within
    /// `leaseMilliseconds`, because a voter refuses other candidates for at least that long after a heartbeat.
    package func hasQuorum(now: BootTime) -> Bool {
        // Voters grant a transfer's election at once, so the lease no longer excludes another leader.
        guard role == .leader, leadershipTransfer?.hasSentTimeoutNow != true else { return false }
        return hasHeardMajority(since: max(quorumSuspendedAt, now - settings.leaseMilliseconds) + 1, now)
    }

    /// Suspends `hasQuorum` until a majority responds to a new heartbeat. Call it when the boot clock may have been
    /// paused, since another leader may have been elected meanwhile.
    package func suspendQuorum(now: BootTime) {
        guard role == .leader, configuration.voters != [me] else { return }
        quorumSuspendedAt = now
        // The new heartbeat must be dated after `quorumSuspendedAt`, even if the clock has not advanced.
        heartbeatAt = now + 1
    }

    /// Whether this node leads and everything that was committed before its term has been applied here.
    package var isEstablished: Bool {
        role == .leader && (commitIndex >= termStart || settings.mutant.injectsBug(.commitEarlierTermWithoutNoOp))
    }

    /// Whether `node` has caught up enough to become a voter. Always false unless this node leads.
    package func isInSync(_ node: NodeID) -> Bool {
        guard role == .leader, let peer = peers[node], peer.mode == .streaming else { return false }
        return peer.matchIndex + settings.inSyncEntries >= log.lastIndex
    }

    // MARK: Turns

    struct RoleState: Equatable {
        var role: ConsensusRole
        var term: UInt64
        var leader: NodeID?
    }

    var roleState: RoleState { RoleState(role: role, term: hardState.term, leader: leader) }

    func finish(_ before: RoleState) {
        flush()
        if roleState != before { effects.append(.roleChanged) }
    }

    var configuration: VoterSet { configurations[configurations.count - 1].set }

    /// The number of voters that make a majority.
    var majority: Int {
        let count = configuration.voters.count
        return settings.mutant.injectsBug(.majorityTooSmall) ? max(1, count / 2) : count / 2 + 1
    }

    func randomElectionTimeout() -> Int64 {
        let range = settings.electionMilliseconds
        return range.lowerBound + random.below(range.upperBound - range.lowerBound + 1)
    }
}

extension ConsensusMessage {
    /// The Raft term that the message carries.
    var term: UInt64 {
        switch self {
        case .voteRequest(let term, _, _, _, _), .vote(let term, _, _), .append(let term, _, _, _, _, _),
            .appended(let term, _, _, _, _), .snapshot(let term, _, _, _, _, _, _), .snapshotTaken(let term, _, _),
            .transfer(let term):
            term
        }
    }
}
