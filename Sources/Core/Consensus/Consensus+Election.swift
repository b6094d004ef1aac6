import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Leader election, with pre-votes (Ongaro, 9.6). The wire format calls a pre-vote a trial.
extension Consensus {
    struct VoteRequest {
        var term: UInt64
        var lastIndex: UInt64
        var lastTerm: UInt64
        var isPreVote: Bool
        var isTransfer: Bool
    }

    struct Vote {
        var term: UInt64
        var isGranted: Bool
        var isPreVote: Bool
    }

    // MARK: Campaigning

    /// Whether this node may ask for votes. A node dropped by an uncommitted voter set still may, without counting its
    /// own vote: if it alone has that entry, no other node may be able to win (Ongaro, 4.2.2).
    private var isEligible: Bool {
        canCampaign && !isDamaged && hardState.term < Self.termMax && mayVote(me)
    }

    /// Starts an election, or with `isPreVote` a pre-vote, which asks whether this node would win without raising the
    /// term. `isTransfer` means that the leader has asked this node to take over.
    func campaign(isPreVote: Bool, isTransfer: Bool, _ now: BootTime) {
        electionDeadline = now + randomElectionTimeout()
        // Start no new pre-vote while this node's vote is still being saved: that election has not failed yet.
        guard isEligible, !(isPreVote && isHardStateUnsaved && hardState.vote != nil) else { return }
        role = .candidate
        leader = nil
        self.isPreVote = isPreVote
        preVotes = []
        if !isPreVote {
            votes = []
            savePace.wait(now: now)
            counters.elections += 1
            enter(term: hardState.term + 1)
            hardState.vote = me
            saveHardState()
            voteMark = hardStateMark
        }
        flush()
        let request = ConsensusMessage.voteRequest(
            term: isPreVote ? hardState.term + 1 : hardState.term, lastIndex: log.lastIndex, lastTerm: log.lastTerm,
            isTrial: isPreVote, isTransfer: isTransfer)
        // A real request waits for the disk, or a restart could reuse the term. A pre-vote promises nothing.
        for voter in configuration.voters where voter != me {
            effects.append(.send(request, to: voter, isAfterSave: !isPreVote))
        }
        if isPreVote { count(voteOf: me, isPreVote: true, now) }
    }

    /// Extends the election time-out once this node's term and vote are durable, because the vote or vote request is
    /// only sent then.
    func beginToWaitForVotes(_ now: BootTime) {
        let extraDelay = savePace.saved(now: now)
        guard leader == nil, hardState.vote != nil, configuration.voters != [me] else { return }
        electionDeadline = max(electionDeadline, now + settings.electionMilliseconds.lowerBound) + extraDelay
    }

    func count(voteOf voter: NodeID, isPreVote: Bool, _ now: BootTime) {
        if isPreVote { preVotes.insert(voter) } else { votes.insert(voter) }
        guard (isPreVote ? preVotes : votes).count(where: configuration.voters.contains) >= majority else { return }
        if isPreVote {
            campaign(isPreVote: false, isTransfer: false, now)
        } else {
            becomeLeader(now)
        }
    }

    func handleVote(_ vote: Vote, from: NodeID, now: BootTime) {
        guard configuration.voters.contains(from) else {
            counters.fromStrangers += 1
            return
        }
        if vote.isPreVote, vote.isGranted {
            // It carries the term that this node asked about, which nobody has entered, so it deposes no one.
            guard role == .candidate, isPreVote, vote.term == hardState.term + 1 else { return outdated() }
            return count(voteOf: from, isPreVote: true, now)
        }
        if vote.term > hardState.term { return becomeFollower(term: vote.term, leader: nil, now) }
        guard vote.isGranted else { return }
        // `votes` is cleared when an election is won or lost, and by a restart, so a node cannot win one term twice.
        guard role == .candidate, !isPreVote || votes.contains(me), vote.term == hardState.term else {
            return outdated()
        }
        count(voteOf: from, isPreVote: false, now)
    }

    /// Starts an election at once, because the leader is transferring leadership to this node.
    func handleTimeoutNow(term: UInt64, from: NodeID, now: BootTime) {
        guard term == hardState.term, role == .follower, leader == from else { return outdated() }
        campaign(isPreVote: false, isTransfer: true, now)
    }

    // MARK: Voting

    /// Whether this node must refuse votes because it leads, or has heard from a leader (or started) within the
    /// shortest election time-out. A leader's `hasQuorum` relies on that refusal.
    private func isInLeaderLease(_ now: BootTime) -> Bool {
        role == .leader || now - leaderHeardAt < settings.electionMilliseconds.lowerBound
    }

    /// Whether the candidate's log is at least as up to date as this node's.
    private func isUpToDate(_ request: VoteRequest) -> Bool {
        if settings.mutant.injectsBug(.ignoreLogFreshness) { return true }
        // A majority holds each committed entry, so this keeps a node that lacks one from winning (paper, 5.4.1).
        return (request.lastTerm, request.lastIndex) >= (log.lastTerm, log.lastIndex)
    }

    private func canVote(for candidate: NodeID) -> Bool {
        if settings.mutant.injectsBug(.doubleVote) { return true }
        // Two majorities share a voter, so one vote for each term means at most one leader (paper, 5.2).
        return hardState.vote == candidate || (hardState.vote == nil && leader == nil)
    }

    func respond(_ request: VoteRequest, from: NodeID, now: BootTime) {
        guard request.lastIndex <= Self.indexMax, request.lastTerm <= request.term else {
            counters.illegal += 1
            return
        }
        // The term stays too, so that a removed or partitioned node cannot depose a working leader (Ongaro, 4.2.3).
        if request.term >= hardState.term, isInLeaderLease(now), !request.isTransfer {
            counters.votesIgnored += 1
            guard request.isPreVote else { return }
            return sendInTerm(.vote(term: hardState.term, isGranted: false, isTrial: true), to: from)
        }
        if request.isPreVote { return respondToPreVote(request, from) }
        if request.term > hardState.term { becomeFollower(term: request.term, leader: nil, now) }
        // A damaged log may have lost committed entries, so comparing with it would approve a candidate without them.
        let isGranted = request.term == hardState.term && !isDamaged && canVote(for: from) && isUpToDate(request)
        if isGranted, hardState.vote != from {
            hardState.vote = from
            saveHardState()
            savePace.wait(now: now)
            counters.votesGiven += 1
        }
        if isGranted {
            electionDeadline = now + randomElectionTimeout()
            if role == .candidate, isPreVote { role = .follower }
        }
        flush()
        // A vote that a crash forgets could be given a second time.
        sendSaved(.vote(term: hardState.term, isGranted: isGranted, isTrial: false), to: from)
    }

    /// Responds to a pre-vote request, without changing this node's term or vote.
    private func respondToPreVote(_ request: VoteRequest, _ from: NodeID) {
        let isFree = request.term > hardState.term || (request.term == hardState.term && canVote(for: from))
        let isGranted = isFree && !isDamaged && isUpToDate(request)
        let term = isGranted ? request.term : hardState.term
        sendInTerm(.vote(term: term, isGranted: isGranted, isTrial: true), to: from)
    }

    // MARK: Following

    /// Becomes a follower in `term`. `leader` is nil when it is unknown.
    func becomeFollower(term: UInt64, leader: NodeID?, _ now: BootTime) {
        if term > hardState.term { enter(term: term) }
        if role != .follower || leader != nil { electionDeadline = now + randomElectionTimeout() }
        role = .follower
        self.leader = leader
        if leader != nil { leaderHeardAt = now }
        peers = [:]
        votes = []
        leadershipTransfer = nil
        if let incoming, incoming.term != hardState.term { self.incoming = nil }
    }

    func outdated() { counters.outdated += 1 }
}
