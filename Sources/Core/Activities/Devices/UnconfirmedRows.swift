import CarillonPrimitives
import Wire

/// Names the rows in which the registry in memory may differ from this node's replica. Only these are read again when
/// the registry's owner changes.
struct UnconfirmedRows {
    /// The owner's writes, which are dropped if it loses the shard too early.
    private var uncommitted: FIFO<(batch: UInt64, row: RowContent)> = FIFO()
    /// Tombstones, which serve as the rows' names.
    private var names: LargeMap<RowContent, Void> = LargeMap()

    mutating func noteWrite(_ row: RowContent, batch: UInt64) { uncommitted.append((batch, row)) }

    mutating func noteCommit(upTo batch: UInt64) {
        while let first = uncommitted.first, first.batch <= batch { uncommitted.removeFirst() }
    }

    /// Notes a row that was changed only in memory, or could not be read.
    mutating func insert(_ row: RowContent) { names.updateValue((), forKey: row.tombstone) }

    mutating func confirm(_ row: RowContent) { if !names.isEmpty { names.removeValue(forKey: row.tombstone) } }

    /// The rows' tombstones. Each stays listed until it is confirmed.
    mutating func list() -> [RowContent] {
        while let write = uncommitted.removeFirst() { insert(write.row) }
        return names.all.map(\.key)
    }
}
