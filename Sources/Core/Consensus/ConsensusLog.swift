package import Wire

/// The in-memory log: consecutive entries after (`baseIndex`, `baseTerm`).
///
/// Indexes have no gaps, and terms never decrease from one entry to the next. Only the term is known of the entry at
/// `baseIndex`, because that entry and all earlier ones are in the snapshot.
package struct ConsensusLog: Hashable, Sendable {
    package private(set) var baseIndex: UInt64
    private(set) var baseTerm: UInt64
    private var entries: [LogEntry]
    /// Payload bytes of all entries.
    private(set) var bytes: Int

    init(baseIndex: UInt64 = 0, baseTerm: UInt64 = 0, entries: [LogEntry] = []) {
        self.baseIndex = baseIndex
        self.baseTerm = baseTerm
        self.entries = entries
        bytes = entries.reduce(0) { $0 + $1.payload.count }
    }

    package var lastIndex: UInt64 { baseIndex + UInt64(entries.count) }
    package var lastTerm: UInt64 { entries.last?.term ?? baseTerm }
    var count: Int { entries.count }

    /// The term of the entry at `index`; nil if `index` is below `baseIndex` or above `lastIndex`.
    package func term(at index: UInt64) -> UInt64? {
        if index == baseIndex { return baseTerm }
        return entry(at: index)?.term
    }

    package func entry(at index: UInt64) -> LogEntry? {
        guard index > baseIndex, index <= lastIndex else { return nil }
        return entries[Int(index - baseIndex - 1)]
    }

    mutating func append(_ entry: LogEntry) {
        precondition(entry.index == lastIndex + 1, "entry \(entry.index) does not follow \(lastIndex)")
        precondition(entry.term >= lastTerm, "term \(entry.term) does not follow \(lastTerm)")
        entries.append(entry)
        bytes += entry.payload.count
    }

    /// Removes the entries from `index` on.
    mutating func truncate(from index: UInt64) {
        precondition(index > baseIndex && index <= lastIndex, "cannot cut \(baseIndex)...\(lastIndex) at \(index)")
        let keep = Int(index - baseIndex - 1)
        bytes -= entries[keep...].reduce(0) { $0 + $1.payload.count }
        entries.removeSubrange(keep...)
    }

    /// Drops the entries up to and including `index`, which becomes `baseIndex`.
    mutating func dropFirst(upTo index: UInt64) {
        guard index > baseIndex, let term = term(at: index) else { return }
        let count = Int(index - baseIndex)
        bytes -= entries[..<count].reduce(0) { $0 + $1.payload.count }
        entries.removeFirst(count)
        baseIndex = index
        baseTerm = term
    }

    /// The entries from `index` on, within both limits. The first entry is included even if it exceeds `bytesMax`.
    package func slice(from index: UInt64, countMax: Int, bytesMax: Int) -> [LogEntry] {
        guard index > baseIndex, index <= lastIndex else { return [] }
        let start = Int(index - baseIndex - 1)
        var end = start
        var total = 0
        while end < entries.count, end - start < countMax {
            total += entries[end].payload.count
            if end > start, total > bytesMax { break }
            end += 1
        }
        return Array(entries[start..<end])
    }

    /// Payload bytes of the entries above `index`.
    func bytes(above index: UInt64) -> Int {
        guard index > baseIndex else { return bytes }
        guard index < lastIndex else { return 0 }
        return entries[Int(index - baseIndex)...].reduce(0) { $0 + $1.payload.count }
    }

    /// The first index with the same term as the entry at `index`, but at least `floor`.
    func firstIndex(ofTermAt index: UInt64, floor: UInt64) -> UInt64 {
        guard let term = term(at: index) else { return floor }
        var first = index
        while first > floor, first - 1 > baseIndex, self.term(at: first - 1) == term { first -= 1 }
        return first
    }
}
