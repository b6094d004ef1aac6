import CarillonCoreTypes
import Wire

/// Saves the term, the vote and the log, and tracks how much of them is durable.
extension Consensus {
    /// Emits all pending writes as one `save` effect, whose mark (sequence number) is the new `lastMark`.
    func flush() {
        guard !writes.isEmpty else { return }
        lastMark += 1
        effects.append(.save(writes: writes, mark: lastMark))
        writes = []
    }

    /// Sends a message once all earlier saves are durable.
    func sendSaved(_ message: ConsensusMessage, to target: NodeID) {
        precondition(writes.isEmpty, "a message would be sent before its state is persisted")
        effects.append(.send(message, to: target, isAfterSave: true))
    }

    /// Sends a message that depends only on the term, so it waits for the disk only if the term or vote is unsaved.
    func sendInTerm(_ message: ConsensusMessage, to target: NodeID) {
        flush()
        effects.append(.send(message, to: target, isAfterSave: isHardStateUnsaved))
    }

    var isHardStateUnsaved: Bool { hardStateMark > savedMark }

    func saveHardState() {
        var kept = hardState
        if settings.mutant.injectsBug(.voteNotPersisted) { kept.vote = nil }
        writes.append(ConsensusRows.write(kept))
        hardStateMark = lastMark + 1
    }

    /// Begins a term in which this node has not voted.
    func enter(term: UInt64) {
        precondition(term > hardState.term, "term \(term) does not follow \(hardState.term)")
        hardState.term = term
        hardState.vote = nil
        saveHardState()
    }

    /// How many terms a node skips after a restore from backup: a generous estimate of the terms that pass between two
    /// backups taken on the same night.
    private static var forgottenTerms: UInt64 { 64 }

    /// Skips terms after a restore from backup, since this node may have voted in them. Call it before `start`.
    package func beginAgain() {
        guard hardState.term + Self.forgottenTerms < Self.termMax else { return }
        enter(term: hardState.term + Self.forgottenTerms)
    }

    /// Appends an entry to the log and queues its write.
    func store(_ entry: LogEntry) {
        log.append(entry)
        writes.append(ConsensusRows.write(entry))
        record(saving: entry.index)
        if entry.kind == .voters, case .success(let set) = VoterSet.decode(entry.payload) {
            configurations.append((entry.index, set))
        }
    }

    private func record(saving index: UInt64) {
        if let last = saving.last, last.mark == lastMark + 1 {
            saving[saving.count - 1].index = index
        } else {
            saving.append((lastMark + 1, index))
        }
    }

    /// Removes the log entries from `index` on, because they conflict with the current leader's.
    func truncate(from index: UInt64) {
        precondition(index > commitIndex, "committed entry \(index) would be truncated")
        counters.truncated += log.lastIndex - index + 1
        // Otherwise a restart would find the old entries behind their replacements.
        if !settings.mutant.injectsBug(.truncateNotSaved) {
            for gone in index...log.lastIndex { writes.append(ConsensusRows.delete(entry: gone)) }
        }
        log.truncate(from: index)
        // A voter set applies while it is in the log, so the previous one returns (Ongaro, 4.1).
        configurations.removeAll { $0.index >= index }
        limitDurable(to: index - 1)
    }

    /// Caps the durable index, so that saves of removed entries do not count for the entries that replace them.
    func limitDurable(to index: UInt64) {
        durable = min(durable, index)
        for position in saving.indices { saving[position].index = min(saving[position].index, index) }
    }

    /// Commits up to `index` and emits `apply` for each newly committed entry.
    func commit(to index: UInt64) {
        guard index > commitIndex else { return }
        flush()
        for position in (commitIndex + 1)...index {
            guard let entry = log.entry(at: position) else {
                preconditionFailure("entry \(position) is committed and missing")
            }
            effects.append(.apply(entry))
        }
        counters.committed += index - commitIndex
        commitIndex = index
        clearDamage(with: log.term(at: index) ?? 0)
    }

    /// Lets a node with a damaged log vote again if `term`, that of a newly committed entry, is above
    /// `hardState.damagedTerm`. Every committed entry that this node had acknowledged precedes that entry.
    func clearDamage(with term: UInt64) {
        guard hardState.damagedTerm != 0, hardState.damagedTerm != HardState.lost, term > hardState.damagedTerm else {
            return
        }
        hardState.damagedTerm = 0
        saveHardState()
    }

    /// Appends the voter sets of the log entries above `index` to `configurations`.
    func findConfigurations(above index: UInt64) {
        var position = max(index, log.baseIndex)
        while let entry = log.entry(at: position + 1) {
            position += 1
            if entry.kind == .voters, case .success(let set) = VoterSet.decode(entry.payload) {
                configurations.append((position, set))
            }
        }
    }

    /// The voter set in effect at `index`.
    func configuration(at index: UInt64) -> VoterSet {
        (configurations.last { $0.index <= index } ?? configurations[0]).set
    }
}
