import CarillonCoreTypes
package import Wire

/// The stored forms of consensus. Each row ends with a checksum over its key and everything before.
///
///     consensus    key 01          version, term u64, has vote u8, vote 16, damaged term u64, checksum u32
///     log entry    key index u64   version, term u64, kind u8, payload, checksum u32
///     snapshot     key 01          version, index u64, term u64, voters (counted), state, checksum u32
package enum ConsensusRows {
    static let layoutVersion: UInt8 = 1
    static let key: [UInt8] = [1]

    // MARK: Term and vote

    static func write(_ hardState: HardState) -> StoreWrite {
        var hardState = hardState
        let value = Coder.encode(sealedWith: key) { code(&hardState, &$0) }
        return StoreWrite(kind: .consensus, key: key, value: value)
    }

    static func readHardState(key: [UInt8], value: [UInt8]) -> HardState? {
        guard key == self.key else { return nil }
        var hardState = HardState()
        return Coder.decode(value, sealedWith: key) { code(&hardState, &$0) } ? hardState : nil
    }

    private static func code(_ hardState: inout HardState, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&hardState.term)
        coder.require(hardState.term <= Consensus.termMax)
        var hasVote = hardState.vote != nil
        var vote = hardState.vote ?? NodeID.none
        coder.field(&hasVote)
        vote.code(&coder)
        hardState.vote = hasVote ? vote : nil
        coder.field(&hardState.damagedTerm)
    }

    // MARK: Entries

    static func key(of index: UInt64) -> [UInt8] {
        Coder.encode { $0.write(index) }
    }

    static func write(_ entry: LogEntry) -> StoreWrite {
        var entry = entry
        let key = key(of: entry.index)
        let value = Coder.encode(sealedWith: key, capacity: 10 + entry.payload.count) { code(&entry, &$0) }
        return StoreWrite(kind: .logEntry, key: key, value: value)
    }

    static func delete(entry index: UInt64) -> StoreWrite {
        StoreWrite(kind: .logEntry, key: key(of: index), value: nil)
    }

    static func index(ofKey key: [UInt8]) -> UInt64? {
        var index: UInt64 = 0
        return Coder.decode(key) { $0.field(&index) } ? index : nil
    }

    static func readEntry(key: [UInt8], value: [UInt8]) -> LogEntry? {
        guard let index = index(ofKey: key), (1...Consensus.indexMax).contains(index) else { return nil }
        var entry = LogEntry(term: 0, index: index, kind: .nothing)
        return Coder.decode(value, sealedWith: key) { code(&entry, &$0) } ? entry : nil
    }

    private static func code(_ entry: inout LogEntry, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&entry.term)
        coder.require((1...Consensus.termMax).contains(entry.term))
        coder.choice(&entry.kind)
        coder.rest(&entry.payload)
        coder.require(entry.payload.count <= LogEntry.bytesMax)
    }

    // MARK: Snapshot

    static func write(_ snapshot: ConsensusSnapshot) -> StoreWrite {
        var snapshot = snapshot
        let value = Coder.encode(sealedWith: key, capacity: 1024 + snapshot.state.count) { code(&snapshot, &$0) }
        return StoreWrite(kind: .logSnapshot, key: key, value: value)
    }

    package static func readSnapshot(key: [UInt8], value: [UInt8]) -> ConsensusSnapshot? {
        guard key == self.key else { return nil }
        var snapshot = ConsensusSnapshot(index: 0, term: 0, voters: VoterSet(voters: []), state: [])
        return Coder.decode(value, sealedWith: key) { code(&snapshot, &$0) } ? snapshot : nil
    }

    private static func code(_ snapshot: inout ConsensusSnapshot, _ coder: inout Coder) {
        coder.version(layoutVersion)
        coder.field(&snapshot.index)
        coder.require((1...Consensus.indexMax).contains(snapshot.index))
        coder.field(&snapshot.term)
        coder.require((1...Consensus.termMax).contains(snapshot.term))
        var voters = snapshot.voters.encoded()
        coder.bytes(&voters, limit: .max, prefix: .fourBytes)
        coder.rest(&snapshot.state)
        guard coder.isReading else { return }
        if case .success(let set) = VoterSet.decode(voters) { snapshot.voters = set } else { coder.refuse() }
    }
}

/// The term and vote, which must survive a restart.
struct HardState: Hashable, Sendable {
    /// The value of `damagedTerm` on a node whose stored term and vote were lost. That node ID never votes again.
    static let lost = UInt64.max

    var term: UInt64 = 0
    /// The candidate that this node voted for in `term`.
    var vote: NodeID?
    /// The term in which the stored log was found damaged, or 0 if the log is intact. Entries that this node had
    /// acknowledged may be missing, so it does not vote until an entry of a higher term is committed here.
    var damagedTerm: UInt64 = 0
}

/// A Raft snapshot: the state after applying the log up to `index`, with that entry's term and the voters at that
/// point.
package struct ConsensusSnapshot: Hashable, Sendable {
    var index: UInt64
    var term: UInt64
    package internal(set) var voters: VoterSet
    package internal(set) var state: [UInt8]
}
