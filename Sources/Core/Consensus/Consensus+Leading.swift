import CarillonCoreTypes
package import CarillonPrimitives
package import Wire

/// The leader's side: appends, replicates and commits entries.
extension Consensus {
    struct AppendResponse {
        var term: UInt64
        var matchIndex: UInt64
        var isRejected: Bool
        var hint: UInt64
        var round: UInt64
    }

    // MARK: Gaining and losing leadership

    func becomeLeader(_ now: BootTime) {
        counters.electionsWon += 1
        role = .leader
        leader = me
        leaderSince = now
        leadershipTransfer = nil
        incoming = nil
        votes = []
        peers = [:]
        findPeers()
        termStart = log.lastIndex + 1
        // Entries of earlier terms are committed only through one of this term (Raft paper, 5.4.2), so append a no-op.
        if !settings.mutant.injectsBug(.commitEarlierTermWithoutNoOp) { appendEntry(.nothing, []) }
        flush()
        heartbeat(now)
        replicate(now)
        advanceCommit(now)
    }

    private func stepDown(_ now: BootTime) { becomeFollower(term: hardState.term, leader: nil, now) }

    func tickLeader(_ now: BootTime) {
        let oldest = now - settings.electionMilliseconds.upperBound
        // Check quorum: a leader that can only send would keep its followers from electing another (Ongaro, 6.2).
        if leaderSince < oldest, !hasHeardMajority(since: oldest, now) {
            counters.quorumsLost += 1
            return stepDown(now)
        }
        if let leadershipTransfer, now >= leadershipTransfer.deadline {
            self.leadershipTransfer = nil
            // The transfer request may still arrive and start an election at any time, so this leader must resign.
            if leadershipTransfer.hasSentTimeoutNow { return stepDown(now) }
        }
        guard now >= heartbeatAt else { return }
        heartbeat(now)
        replicate(now)
    }

    /// Whether a majority has responded to a heartbeat of this term that was sent at `time` or later.
    func hasHeardMajority(since time: BootTime, _ now: BootTime) -> Bool {
        configuration.voters.count { ($0 == me ? now : peers[$0]?.heardAt).map { $0 >= time } ?? false } >= majority
    }

    // MARK: Making entries

    /// Appends a command and returns its index. Nil when this node is not the leader or is transferring leadership,
    /// when the payload exceeds `LogEntry.bytesMax`, or when too much is uncommitted.
    package func propose(_ payload: [UInt8], now: BootTime) -> UInt64? {
        let waiting = log.lastIndex - commitIndex
        guard role == .leader, leadershipTransfer == nil, payload.count <= LogEntry.bytesMax,
            waiting < UInt64(settings.logEntriesMax),
            waiting == 0 || log.bytes(above: commitIndex) + payload.count <= settings.logBytesMax
        else {
            counters.proposalsRefused += 1
            return nil
        }
        let before = roleState
        let index = appendEntry(.command, payload)
        counters.proposed += 1
        flush()
        replicate(now)
        finish(before)
        return index
    }

    @discardableResult
    func appendEntry(_ kind: LogEntry.Kind, _ payload: [UInt8]) -> UInt64 {
        let entry = LogEntry(term: hardState.term, index: log.lastIndex + 1, kind: kind, payload: payload)
        store(entry)
        return entry.index
    }

    // MARK: Sending

    /// Updates `peers` to match the current voters and learners.
    func findPeers() {
        others = (configuration.voters + configuration.learners).sorted().filter { $0 != me }
        let former = peers
        peers = [:]
        for member in others { peers[member] = former[member] ?? ConsensusPeer(nextIndex: log.lastIndex + 1) }
    }

    func heartbeat(_ now: BootTime) {
        heartbeatAt = now + settings.heartbeatMilliseconds
        for member in others {
            sendHeartbeat(member, now: now)
            if peers[member]?.mode == .snapshot { resendChunk(to: member, now) }
        }
    }

    /// Sends one member a heartbeat out of turn, whose response `hasApplied` can use.
    package func sendHeartbeat(to member: NodeID, now: BootTime) {
        if role == .leader { sendHeartbeat(member, now: now) }
    }

    /// Whether `member` is known to have applied `index`, which was committed at `time`. Every later append carries
    /// that commit, and a member that accepts one applies it as far as its log matches.
    package func hasApplied(_ index: UInt64, on member: NodeID, committedBy time: BootTime) -> Bool {
        peers[member].map { $0.acceptedAt > time && $0.acceptedIndex >= index } ?? false
    }

    /// Sends a member a heartbeat: an empty append at its next index, so that lost entries are detected.
    private func sendHeartbeat(_ member: NodeID, now: BootTime) {
        guard var peer = peers[member] else { return }
        if peer.mode != .snapshot, log.term(at: peer.nextIndex - 1) == nil {
            return beginSnapshot(to: member, now)
        }
        // A member that is receiving a snapshot gets a heartbeat at index 0, which always matches.
        let previous = peer.mode == .snapshot ? 0 : peer.nextIndex - 1
        let known = (previous, previous == 0 ? 0 : log.term(at: previous) ?? 0)
        peer.commitIndexSent = commitIndex
        peers[member] = peer
        effects.append(.send(append(known, entries: [], now: now), to: member, isAfterSave: false))
    }

    private func append(_ previous: (UInt64, UInt64), entries: [LogEntry], now: BootTime) -> ConsensusMessage {
        .append(
            term: hardState.term, previousIndex: previous.0, previousTerm: previous.1, entries: entries,
            committed: commitIndex, round: UInt64(max(.zero, now).milliseconds))
    }

    func replicate(_ now: BootTime) {
        for member in others { replicate(to: member, now) }
    }

    /// Sends the entries that the member lacks, up to the in-flight limit.
    func replicate(to member: NodeID, _ now: BootTime) {
        while let peer = peers[member], peer.mode != .snapshot, peer.nextIndex <= log.lastIndex {
            guard peer.inflight.count < settings.inflightMessagesMax, !(peer.mode == .probing && peer.isProbed) else {
                return
            }
            let previous = peer.nextIndex - 1
            guard let previousTerm = log.term(at: previous) else {
                return beginSnapshot(to: member, now)
            }
            let entries = log.slice(
                from: peer.nextIndex, countMax: settings.entriesPerMessage, bytesMax: settings.entryBytesMax)
            noteSent(entries, to: member)
            // This need not wait for the leader's disk, because `advanceCommit` counts only what is durable there.
            effects.append(
                .send(append((previous, previousTerm), entries: entries, now: now), to: member, isAfterSave: false))
        }
        sendCommitIndex(member, now: now)
    }

    private func noteSent(_ entries: [LogEntry], to member: NodeID) {
        guard var peer = peers[member] else { return }
        peer.commitIndexSent = commitIndex
        if peer.mode == .probing {
            peer.isProbed = true
        } else {
            peer.nextIndex += UInt64(entries.count)
            peer.inflight.append(peer.nextIndex - 1)
        }
        peers[member] = peer
    }

    /// Sends a heartbeat with the new commit index to a member that has no entries in flight. Other members get the
    /// index with their next entries.
    private func sendCommitIndex(_ member: NodeID, now: BootTime) {
        guard let peer = peers[member], peer.mode == .streaming, peer.inflight.isEmpty else { return }
        if peer.commitIndexSent < commitIndex { sendHeartbeat(member, now: now) }
    }

    // MARK: Responses

    func handleAppendResponse(_ response: AppendResponse, from: NodeID, now: BootTime) {
        guard var peer = peers[from] else {
            counters.fromStrangers += 1
            return
        }
        if response.term > hardState.term { return becomeFollower(term: response.term, leader: nil, now) }
        // A response of an earlier term is about entries that may have been replaced since.
        guard role == .leader, response.term == hardState.term else { return outdated() }
        guard response.round <= UInt64(max(.zero, now).milliseconds), response.matchIndex <= log.lastIndex,
            response.hint <= Self.indexMax
        else {
            counters.illegal += 1
            return
        }
        // The lease counts from when the heartbeat was sent, so a delayed response cannot extend it.
        peer.noteReceived(BootTime(milliseconds: Int64(response.round)))
        if response.isRejected {
            peer.rejected(hint: response.hint, round: BootTime(milliseconds: Int64(response.round)))
        } else {
            peer.agreed(upTo: response.matchIndex)
            if BootTime(milliseconds: Int64(response.round)) >= peer.acceptedAt {
                peer.acceptedAt = BootTime(milliseconds: Int64(response.round))
                peer.acceptedIndex = response.matchIndex
            }
        }
        peers[from] = peer
        if !response.isRejected { advanceCommit(now) }
        guard role == .leader else { return }
        replicate(to: from, now)
        sendTimeoutNow()
    }

    /// Commits up to the highest index that is durable on a majority of voters, if that entry is of this term.
    func advanceCommit(_ now: BootTime) {
        let matchIndex = configuration.voters.map { $0 == me ? durable : peers[$0]?.matchIndex ?? 0 }.sorted(by: >)
        guard !matchIndex.isEmpty else { return }
        let index = matchIndex[majority - 1]
        guard index > commitIndex else { return }
        // A later leader can still overwrite an entry of an earlier term that a majority holds (paper, figure 8).
        guard log.term(at: index) == hardState.term || settings.mutant.injectsBug(.commitEarlierTermWithoutNoOp) else {
            return
        }
        commit(to: index)
        for member in others { sendCommitIndex(member, now: now) }
        // A leader dropped from the voters stays until that change is committed, then announces the commit and resigns.
        if votersAreCommitted, !configuration.voters.contains(me) {
            heartbeat(now)
            stepDown(now)
        }
    }

    // MARK: Transferring leadership

    /// Transfers leadership to `target`, or when nil to the most up-to-date other voter. Proposals are refused until
    /// the target takes over or the longest election time-out passes. If the target was asked but has not taken over by
    /// then, the leader resigns.
    package func transfer(to target: NodeID?, now: BootTime) {
        let candidates = configuration.voters.filter { $0 != me && (target == nil || $0 == target) }
        guard role == .leader, leadershipTransfer == nil,
            let best = candidates.max(by: { (peers[$0]?.matchIndex ?? 0) < (peers[$1]?.matchIndex ?? 0) })
        else { return }
        leadershipTransfer = LeadershipTransfer(target: best, deadline: now + settings.electionMilliseconds.upperBound)
        replicate(to: best, now)
        sendTimeoutNow()
    }

    private func sendTimeoutNow() {
        // A target that lacks entries could lose the election for which this leader gives up its lease.
        guard let target = leadershipTransfer?.target, leadershipTransfer?.hasSentTimeoutNow == false,
            let peer = peers[target],
            peer.matchIndex == log.lastIndex
        else { return }
        leadershipTransfer?.hasSentTimeoutNow = true
        effects.append(.send(.transfer(term: hardState.term), to: target, isAfterSave: false))
    }
}
