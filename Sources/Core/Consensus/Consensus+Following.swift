import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// The follower's side of log replication.
extension Consensus {
    struct AppendEntries {
        var term: UInt64
        var previousIndex: UInt64
        var previousTerm: UInt64
        var entries: [LogEntry]
        var leaderCommit: UInt64
        var round: UInt64
    }

    func handleAppend(_ append: AppendEntries, from: NodeID, now: BootTime) {
        guard Self.isLegal(append) else {
            counters.illegal += 1
            return
        }
        guard acceptLeader(term: append.term, from: from, round: append.round, now: now) else { return }
        guard !contradicts(append) else {
            counters.illegal += 1
            isContradicted = true
            return
        }
        // Log matching: if the previous entry is the leader's, so are all before it (paper, 5.3).
        guard matchesLog(append) else { return reject(append, from) }
        let verified = append.previousIndex + UInt64(append.entries.count)
        guard verified - min(verified, append.leaderCommit) <= 2 * UInt64(settings.logEntriesMax) else {
            counters.entriesOverflown += UInt64(append.entries.count)
            return
        }
        guard store(append.entries) else {
            counters.illegal += 1
            return
        }
        acknowledge(append, verified, from)
    }

    /// Accepts `from` as the leader of `term` if possible, and returns whether it did. A leader of an earlier term is
    /// told the current one.
    func acceptLeader(term: UInt64, from: NodeID, round: UInt64, now: BootTime) -> Bool {
        guard term >= hardState.term else {
            counters.outdated += 1
            let response = ConsensusMessage.appended(
                term: hardState.term, matched: 0, isRejected: true, hint: 0, round: round)
            sendInTerm(response, to: from)
            return false
        }
        // A term has one leader. Following a second one would mix two logs under the same term.
        guard term > hardState.term || (role != .leader && (leader == nil || leader == from)) else {
            counters.illegal += 1
            return false
        }
        becomeFollower(term: term, leader: from, now)
        return true
    }

    /// Whether this log has the entry that precedes the new ones. Committed entries always match the leader's.
    private func matchesLog(_ append: AppendEntries) -> Bool {
        append.previousIndex <= commitIndex || log.term(at: append.previousIndex) == append.previousTerm
    }

    /// Whether the append conflicts with an entry that is committed here, or with one of the same index and term. The
    /// latter can happen when two histories diverged from the same backup and reused the same numbers.
    private func contradicts(_ append: AppendEntries) -> Bool {
        func differs(_ index: UInt64, _ term: UInt64) -> Bool {
            index <= commitIndex && log.term(at: index).map { $0 != term } ?? (term > log.baseTerm)
        }
        return differs(append.previousIndex, append.previousTerm)
            || append.entries.contains { entry in
                differs(entry.index, entry.term)
                    || log.entry(at: entry.index).map { $0.term == entry.term && $0 != entry } == true
            }
    }

    /// Rejects an append with a hint where the logs may match: this log's end, or just before the conflicting term.
    private func reject(_ append: AppendEntries, _ from: NodeID) {
        counters.appendsRejected += 1
        let hint =
            append.previousIndex > log.lastIndex
            ? log.lastIndex : log.firstIndex(ofTermAt: append.previousIndex, floor: commitIndex + 1) - 1
        let response = ConsensusMessage.appended(
            term: hardState.term, matched: 0, isRejected: true, hint: hint, round: append.round)
        sendInTerm(response, to: from)
    }

    /// Adds the leader's entries to the log, replacing any that conflict. Stops and returns false at an entry whose
    /// term is below that of the entry before it.
    private func store(_ entries: [LogEntry]) -> Bool {
        for entry in entries {
            if let term = log.term(at: entry.index) {
                // Truncate only at a conflict. A delayed append must not remove entries that were acknowledged since.
                if term == entry.term { continue }
                truncate(from: entry.index)
            } else if entry.index <= commitIndex {
                continue
            }
            guard entry.term >= log.lastTerm else { return false }
            store(entry)
        }
        return true
    }

    /// Commits what the leader has committed, and acknowledges the log up to `verified`. New entries are acknowledged
    /// once they are durable. A heartbeat is acknowledged at once, but only up to the durable index.
    private func acknowledge(_ append: AppendEntries, _ verified: UInt64, _ from: NodeID) {
        // Entries beyond `verified` may be a former leader's, so they are neither acknowledged nor committed.
        let matchIndex = settings.mutant.injectsBug(.staleTailAcknowledged) ? max(verified, log.lastIndex) : verified
        commit(to: min(append.leaderCommit, matchIndex))
        flush()
        let isHeartbeat = append.entries.isEmpty && !settings.mutant.injectsBug(.ackBeforeSave)
        let response = ConsensusMessage.appended(
            term: hardState.term, matched: isHeartbeat ? min(matchIndex, durable) : matchIndex, isRejected: false,
            hint: 0,
            round: append.round)
        if isHeartbeat {
            sendInTerm(response, to: from)
        } else if settings.mutant.injectsBug(.ackBeforeSave) {
            effects.append(.send(response, to: from, isAfterSave: false))
        } else {
            // The leader commits on this response, so the entries must survive a crash.
            sendSaved(response, to: from)
        }
    }

    /// Whether the entries are well-formed and consecutive, with terms that never decrease or exceed the leader's.
    private static func isLegal(_ append: AppendEntries) -> Bool {
        guard append.previousIndex <= indexMax, append.previousTerm <= append.term else { return false }
        guard append.leaderCommit <= indexMax, (append.previousIndex == 0) == (append.previousTerm == 0) else {
            return false
        }
        var index = append.previousIndex
        var term = append.previousTerm
        for entry in append.entries {
            index += 1
            guard entry.index == index, entry.term >= max(term, 1), entry.term <= append.term else { return false }
            guard entry.payload.count <= LogEntry.bytesMax, isReadable(entry) else { return false }
            term = entry.term
        }
        return true
    }

    private static func isReadable(_ entry: LogEntry) -> Bool {
        guard entry.kind == .voters else { return true }
        guard case .success(let set) = VoterSet.decode(entry.payload) else { return false }
        return !set.voters.isEmpty
    }
}
