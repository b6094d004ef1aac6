import CarillonCoreTypes
import Wire

/// Leader election, with trial votes (Raft's pre-vote).
extension Consensus {
    struct VoteRequest {
        var term: UInt64
        var lastIndex: UInt64
        var lastTerm: UInt64
        var isTrial: Bool
        var isTransfer: Bool
    }

    struct Vote {
        var term: UInt64
        var isGranted: Bool
        var isTrial: Bool
    }

    // MARK: Campaigning

    /// Whether this node may ask for votes. A node dropped by an uncommitted voter set still may, without counting its
    /// own vote: if it alone has that entry, no other node may be able to win (Ongaro, 4.2.2).
    private var isEligible: Bool {
        mayStand && !isDamaged && ballot.term < Self.termMax && mayVote(me)
    }

    /// Starts an election, or with `isTrial` a pre-vote, which asks whether this node would win without raising the
    /// term. `isTransfer` means that the leader has asked this node to take over.
    func campaign(isTrial: Bool, isTransfer: Bool, _ now: Int64) {
        electionDeadline = now + drawElection()
        // Start no new pre-vote while this node's vote is still being saved: that election has not failed yet.
        guard isEligible, !(isTrial && isBallotUnsaved && ballot.vote != nil) else { return }
        role = .candidate
        leader = nil
        self.isTrial = isTrial
        trialVotes = []
        if !isTrial {
            votes = []
            ballotPace.wait(now: now)
            counters.elections += 1
            enter(term: ballot.term + 1)
            ballot.vote = me
            saveBallot()
            voteMark = ballotMark
        }
        flush()
        let request = ConsensusMessage.voteRequest(
            term: isTrial ? ballot.term + 1 : ballot.term, lastIndex: log.lastIndex, lastTerm: log.lastTerm,
            isTrial: isTrial, isTransfer: isTransfer)
        for voter in configuration.voters where voter != me {
            effects.append(.send(request, to: voter, isAfterSave: !isTrial))
        }
        if isTrial { count(voteOf: me, isTrial: true, now) }
    }

    /// Extends the election time-out once this node's term and vote are durable, because the vote or vote request is
    /// only sent then.
    func beginToWaitForVotes(_ now: Int64) {
        let extraDelay = ballotPace.saved(now: now)
        guard leader == nil, ballot.vote != nil, configuration.voters != [me] else { return }
        electionDeadline = max(electionDeadline, now + settings.electionMilliseconds.lowerBound) + extraDelay
    }

    func count(voteOf voter: NodeID, isTrial: Bool, _ now: Int64) {
        if isTrial { trialVotes.insert(voter) } else { votes.insert(voter) }
        guard (isTrial ? trialVotes : votes).count(where: configuration.voters.contains) >= majority else { return }
        if isTrial {
            campaign(isTrial: false, isTransfer: false, now)
        } else {
            lead(now)
        }
    }

    func handleVote(_ vote: Vote, _ from: NodeID, _ now: Int64) {
        guard configuration.voters.contains(from) else {
            counters.fromStrangers += 1
            return
        }
        if vote.isTrial, vote.isGranted {
            guard role == .candidate, isTrial, vote.term == ballot.term + 1 else { return outdated() }
            return count(voteOf: from, isTrial: true, now)
        }
        if vote.term > ballot.term { return follow(term: vote.term, leader: nil, now) }
        guard vote.isGranted else { return }
        // `votes` is cleared when an election is won or lost, and by a restart, so a node cannot win one term twice.
        guard role == .candidate, !isTrial || votes.contains(me), vote.term == ballot.term else { return outdated() }
        count(voteOf: from, isTrial: false, now)
    }

    /// Starts an election at once, because the leader is transferring leadership to this node.
    func takeOver(term: UInt64, _ from: NodeID, _ now: Int64) {
        guard term == ballot.term, role == .follower, leader == from else { return outdated() }
        campaign(isTrial: false, isTransfer: true, now)
    }

    // MARK: Voting

    /// Whether this node must refuse votes because it leads, or has heard from a leader (or started) within the
    /// shortest election time-out. A leader's `hasQuorum` relies on that refusal.
    private func isBound(_ now: Int64) -> Bool {
        role == .leader || now - leaderHeardAt < settings.electionMilliseconds.lowerBound
    }

    /// Whether the candidate's log is at least as up to date as this node's.
    private func isFresh(_ request: VoteRequest) -> Bool {
        if settings.mutant == .ignoreLogFreshness { return true }
        return (request.lastTerm, request.lastIndex) >= (log.lastTerm, log.lastIndex)
    }

    private func isFree(for candidate: NodeID) -> Bool {
        if settings.mutant == .doubleVote { return true }
        return ballot.vote == candidate || (ballot.vote == nil && leader == nil)
    }

    func respond(_ request: VoteRequest, _ from: NodeID, _ now: Int64) {
        guard request.lastIndex <= Self.indexMax, request.lastTerm <= request.term else {
            counters.illegal += 1
            return
        }
        if request.term >= ballot.term, isBound(now), !request.isTransfer {
            counters.votesIgnored += 1
            guard request.isTrial else { return }
            return sendInTerm(.vote(term: ballot.term, isGranted: false, isTrial: true), to: from)
        }
        if request.isTrial { return respondToTrial(request, from) }
        if request.term > ballot.term { follow(term: request.term, leader: nil, now) }
        let isGranted = request.term == ballot.term && !isDamaged && isFree(for: from) && isFresh(request)
        if isGranted, ballot.vote != from {
            ballot.vote = from
            saveBallot()
            ballotPace.wait(now: now)
            counters.votesGiven += 1
        }
        if isGranted {
            electionDeadline = now + drawElection()
            if role == .candidate, isTrial { role = .follower }
        }
        flush()
        sendSaved(.vote(term: ballot.term, isGranted: isGranted, isTrial: false), to: from)
    }

    /// Responds to a pre-vote request, without changing this node's term or vote.
    private func respondToTrial(_ request: VoteRequest, _ from: NodeID) {
        let isFree = request.term > ballot.term || (request.term == ballot.term && isFree(for: from))
        let isGranted = isFree && !isDamaged && isFresh(request)
        let term = isGranted ? request.term : ballot.term
        sendInTerm(.vote(term: term, isGranted: isGranted, isTrial: true), to: from)
    }

    // MARK: Following

    /// Becomes a follower in `term`. `leader` is nil when it is unknown.
    func follow(term: UInt64, leader: NodeID?, _ now: Int64) {
        if term > ballot.term { enter(term: term) }
        if role != .follower || leader != nil { electionDeadline = now + drawElection() }
        role = .follower
        self.leader = leader
        if leader != nil { leaderHeardAt = now }
        peers = [:]
        votes = []
        succession = nil
        if let incoming, incoming.term != ballot.term { self.incoming = nil }
    }

    func outdated() { counters.outdated += 1 }
}
