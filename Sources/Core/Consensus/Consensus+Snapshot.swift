import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Snapshots: compacts the log, and sends the state to members that need entries which were compacted away.
extension Consensus {
    struct SnapshotChunk {
        var term: UInt64
        var index: UInt64
        var lastTerm: UInt64
        var voters: VoterSet
        var offset: Int
        var bytes: [UInt8]
        var isLast: Bool
    }

    /// Replaces the entries up to `index` with `state`, the result of applying them. `index` must have been applied,
    /// and `state` must not exceed `snapshotBytesMax`.
    package func compact(upTo index: UInt64, state: [UInt8]) {
        let former = snapshot?.index ?? 0
        guard index > former, let term = log.term(at: index) else { return }
        precondition(index <= commitIndex, "\(index) is not yet applied, only \(commitIndex)")
        precondition(state.count <= settings.snapshotBytesMax, "a snapshot of \(state.count) bytes exceeds the limit")
        let made = ConsensusSnapshot(index: index, term: term, voters: configuration(at: index), state: state)
        snapshot = made
        writes.append(ConsensusRows.write(made))
        for gone in (former + 1)...index { writes.append(ConsensusRows.delete(entry: gone)) }
        forgetConfigurations(below: index)
        forgetEntries(upTo: index)
        flush()
    }

    /// Drops the voter sets that were superseded at or before `index`.
    private func forgetConfigurations(below index: UInt64) {
        let set = configuration(at: index)
        configurations = [(index, set)] + configurations.filter { $0.index > index }
    }

    /// Drops compacted entries from memory, except for the last few, which serve members that are a little behind.
    private func forgetEntries(upTo index: UInt64) {
        var first = index
        var bytes = 0
        while first > log.baseIndex, index - first < UInt64(settings.keptEntriesMax), let entry = log.entry(at: first) {
            bytes += entry.payload.count
            guard bytes <= settings.keptBytesMax else { break }
            first -= 1
        }
        log.dropFirst(upTo: first)
    }

    // MARK: Sending

    func beginSnapshot(to member: NodeID, _ now: BootTime) {
        guard let snapshot, var peer = peers[member] else {
            preconditionFailure("the log begins at \(log.baseIndex) and there is no snapshot")
        }
        peer.mode = .snapshot
        peer.snapshot = snapshot
        peer.snapshotOffset = 0
        peer.inflight = []
        peers[member] = peer
        sendChunk(to: member, now)
    }

    private func sendChunk(to member: NodeID, _ now: BootTime) {
        guard let peer = peers[member], let snapshot = peer.snapshot else { return }
        let end = min(snapshot.state.count, peer.snapshotOffset + settings.snapshotChunkBytes)
        peers[member]?.chunkSentAt = now
        let chunk = ConsensusMessage.snapshot(
            term: hardState.term, index: snapshot.index, lastTerm: snapshot.term, voters: snapshot.voters,
            offset: UInt32(peer.snapshotOffset), bytes: Array(snapshot.state[peer.snapshotOffset..<end]),
            isLast: end == snapshot.state.count)
        effects.append(.send(chunk, to: member, isAfterSave: false))
    }

    func resendChunk(to member: NodeID, _ now: BootTime) {
        guard let peer = peers[member], now - peer.chunkSentAt >= settings.heartbeatMilliseconds else { return }
        sendChunk(to: member, now)
    }

    func handleChunkResponse(term: UInt64, index: UInt64, offset: Int, from: NodeID, now: BootTime) {
        guard let peer = peers[from] else {
            counters.fromStrangers += 1
            return
        }
        if term > hardState.term { return becomeFollower(term: term, leader: nil, now) }
        guard role == .leader, term == hardState.term, let snapshot = peer.snapshot, snapshot.index == index else {
            return outdated()
        }
        guard offset <= snapshot.state.count else {
            counters.illegal += 1
            return
        }
        let isProgress = offset > peer.snapshotOffset
        peers[from]?.snapshotOffset = offset
        // A lower offset means a stale response or a receiver that started over. The next heartbeat resends from it.
        if isProgress, offset < snapshot.state.count { sendChunk(to: from, now) }
    }

    // MARK: Receiving

    func handleChunk(_ chunk: SnapshotChunk, from: NodeID, now: BootTime) {
        guard (1...Self.indexMax).contains(chunk.index), chunk.lastTerm >= 1, chunk.lastTerm <= chunk.term,
            !chunk.voters.voters.isEmpty
        else {
            counters.illegal += 1
            return
        }
        guard acceptLeader(term: chunk.term, from: from, round: 0, now: now) else { return }
        // Installing an older snapshot would undo entries that have been applied.
        guard chunk.index > commitIndex else {
            incoming = nil
            return acknowledgeSnapshot(chunk, from)
        }
        guard collect(chunk, from), let bytes = incoming?.bytes, chunk.isLast else { return }
        incoming = nil
        install(
            ConsensusSnapshot(index: chunk.index, term: chunk.lastTerm, voters: chunk.voters, state: bytes))
        acknowledgeSnapshot(chunk, from)
    }

    /// Appends a chunk to the incoming snapshot; false when it is out of order or exceeds the size limit.
    private func collect(_ chunk: SnapshotChunk, _ from: NodeID) -> Bool {
        var state =
            incoming
            ?? IncomingSnapshot(
                sender: from, term: chunk.term, index: chunk.index, lastTerm: chunk.lastTerm, bytes: [])
        if state.sender != from || state.term != chunk.term || state.index != chunk.index
            || state.lastTerm != chunk.lastTerm
        {
            state = IncomingSnapshot(
                sender: from, term: chunk.term, index: chunk.index, lastTerm: chunk.lastTerm, bytes: [])
        }
        let follows = chunk.offset == state.bytes.count
        guard state.bytes.count + chunk.bytes.count <= settings.snapshotBytesMax else {
            counters.snapshotsOverflown += 1
            incoming = nil
            return false
        }
        if follows { state.bytes += chunk.bytes }
        incoming = state
        let taken = ConsensusMessage.snapshotTaken(
            term: hardState.term, index: chunk.index, offset: UInt32(state.bytes.count))
        sendInTerm(taken, to: from)
        return follows
    }

    private func acknowledgeSnapshot(_ chunk: SnapshotChunk, _ from: NodeID) {
        flush()
        let response = ConsensusMessage.appended(
            term: hardState.term, matched: chunk.index, isRejected: false, hint: 0, round: 0)
        sendSaved(response, to: from)
    }

    /// Replaces the log up to the snapshot's index. Later entries are kept only if the log has the snapshot's last
    /// entry, with the same term.
    private func install(_ snapshot: ConsensusSnapshot) {
        counters.snapshotsInstalled += 1
        let first = (self.snapshot?.index ?? 0) + 1
        let last = log.lastIndex
        // A matching tail may have been acknowledged, so it must stay. Any other continues a different history.
        let keepsTail = log.term(at: snapshot.index) == snapshot.term
        let mutantKeepsTail = settings.mutant.injectsBug(.snapshotKeepsConflictingTail)
        self.snapshot = snapshot
        writes.append(ConsensusRows.write(snapshot))
        let end = keepsTail || mutantKeepsTail ? min(snapshot.index, last) : last
        if first <= end { for gone in first...end { writes.append(ConsensusRows.delete(entry: gone)) } }
        if keepsTail {
            log.dropFirst(upTo: snapshot.index)
        } else {
            let tail = mutantKeepsTail ? log.slice(from: snapshot.index + 1, countMax: .max, bytesMax: .max) : []
            counters.truncated += last > snapshot.index ? last - snapshot.index : 0
            log = ConsensusLog(baseIndex: snapshot.index, baseTerm: snapshot.term, entries: tail)
        }
        configurations =
            [(snapshot.index, snapshot.voters)] + configurations.filter { keepsTail && $0.index > snapshot.index }
        limitDurable(to: keepsTail ? log.lastIndex : 0)
        saving.append((lastMark + 1, keepsTail ? max(durable, snapshot.index) : snapshot.index))
        flush()
        commitIndex = snapshot.index
        effects.append(.install(state: snapshot.state, index: snapshot.index))
        clearDamage(with: snapshot.term)
    }
}
