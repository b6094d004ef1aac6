package import CarillonCoreTypes
import Codes
package import Wire

/// Collects the stored rows of consensus at start-up, in any order, for `Consensus.init`.
///
/// Unreadable rows or a gap make the log *damaged*. Entries after the damage are dropped, and the node does not vote
/// until a leader of a later term has sent it everything that it may have acknowledged.
package struct StoredLog: Hashable, Sendable {
    private var hardState: HardState?
    private var entries: [UInt64: LogEntry] = [:]
    private var snapshot: ConsensusSnapshot?
    private var unreadableEntries: Set<UInt64> = []
    private var isHardStateUnreadable = false
    private var isUnreadableOtherwise = false

    /// Creates an empty log.
    package init() {}

    /// Adds a row of kind `consensus`, `logEntry` or `logSnapshot`. Returns false for other kinds and unreadable rows.
    package mutating func restore(kind: StoredKind, key: [UInt8], value: [UInt8]) -> Bool {
        switch kind {
        case .consensus:
            hardState = ConsensusRows.readHardState(key: key, value: value)
            isHardStateUnreadable = hardState == nil
            return hardState != nil
        case .logEntry:
            if let entry = ConsensusRows.readEntry(key: key, value: value) {
                entries[entry.index] = entry
                return true
            }
            if let index = ConsensusRows.index(ofKey: key) {
                unreadableEntries.insert(index)
            } else {
                isUnreadableOtherwise = true
            }
            return false
        case .logSnapshot:
            snapshot = ConsensusRows.readSnapshot(key: key, value: value)
            isUnreadableOtherwise = isUnreadableOtherwise || snapshot == nil
            return snapshot != nil
        default:
            return false
        }
    }

    /// The usable state after all rows have been read.
    package struct Found {
        var hardState: HardState
        package var snapshot: ConsensusSnapshot?
        package var log: ConsensusLog
        /// The writes that delete the stored entries which follow the damage or are covered by the snapshot.
        var dropped: [StoreWrite]
        var fault: Fault?
    }

    /// Assembles the longest log without a gap, and reports any damage.
    package func found() -> Found {
        var log = ConsensusLog(baseIndex: snapshot?.index ?? 0, baseTerm: snapshot?.term ?? 0)
        while let entry = entries[log.lastIndex + 1], entry.term >= log.lastTerm, Self.isReadable(entry) {
            log.append(entry)
        }
        let last = log.lastIndex
        let isLeftOver = { (index: UInt64) in index <= log.baseIndex || index > last }
        let dropped = (Array(entries.keys) + Array(unreadableEntries)).filter(isLeftOver).sorted()
        var found = Found(
            hardState: hardState ?? HardState(), snapshot: snapshot, log: log,
            dropped: dropped.map(ConsensusRows.delete),
            fault: nil)
        if isHardStateUnreadable || (hardState == nil && (last > 0 || !dropped.isEmpty)) {
            found.hardState = HardState(term: log.lastTerm, vote: nil, damagedTerm: HardState.lost)
            found.fault = Fault(
                .rowUnreadable, "this node cannot vote because its stored vote is corrupt; replace the node")
        } else if isUnreadableOtherwise || dropped.contains(where: { $0 > last }) || found.hardState.term < log.lastTerm
        {
            repair(&found)
            found.fault = Fault(
                .rowUnreadable, "the Raft log is corrupt after entry \(last); this node cannot vote until it catches up"
            )
        }
        return found
    }

    /// Marks the log as damaged and raises the term. That forces an election, since the current leader still believes
    /// that this node has the lost entries.
    private func repair(_ found: inout Found) {
        let term = max(found.hardState.term, found.log.lastTerm)
        guard found.hardState.damagedTerm != HardState.lost, term < Consensus.termMax else { return }
        found.hardState = HardState(term: term + 1, vote: nil, damagedTerm: max(term, found.hardState.damagedTerm))
    }

    private static func isReadable(_ entry: LogEntry) -> Bool {
        guard entry.kind == .voters else { return true }
        if case .success = VoterSet.decode(entry.payload) { return true }
        return false
    }
}

extension StoredLog {
    /// The index and term of the entry that a log row holds, or that a snapshot ends with. Nil for rows of other kinds
    /// and malformed ones. The checksum is not verified.
    package static func place(kind: StoredKind, key: [UInt8], value: [UInt8]) -> (index: UInt64, term: UInt64)? {
        guard kind == .logEntry || kind == .logSnapshot else { return nil }
        var index = ConsensusRows.index(ofKey: key)
        var term: UInt64 = 0
        let isRead = Coder.decode(value) { coder in
            coder.version(ConsensusRows.layoutVersion)
            if kind == .logSnapshot { index = coder.read() as UInt64 }
            coder.field(&term)
            coder.skipRest()
        }
        return isRead ? index.map { ($0, term) } : nil
    }
}

extension StoredLog.Found {
    /// The writes that replace the whole log with one snapshot of `state` and `voters`. The snapshot's term is `terms`
    /// above the current one, and its index `entries` beyond the end of the log.
    package func replacement(skippingTerms terms: UInt64, entries: UInt64, voters: VoterSet, state: [UInt8])
        -> [StoreWrite]
    {
        let term = min(max(hardState.term, log.lastTerm) + terms, Consensus.termMax - 1)
        let snapshot = ConsensusSnapshot(index: log.lastIndex + entries, term: term, voters: voters, state: state)
        let old = log.baseIndex < log.lastIndex ? log.baseIndex + 1...log.lastIndex : nil
        return dropped + (old.map { $0.map(ConsensusRows.delete) } ?? [])
            + [ConsensusRows.write(snapshot), ConsensusRows.write(HardState(term: term))]
    }
}
