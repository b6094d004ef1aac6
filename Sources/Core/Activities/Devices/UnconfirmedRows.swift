import CarillonPrimitives
import Wire

/// Tracks the rows in which the registry in memory may differ from this node's replica. Only these are read again when
/// the registry's owner changes.
struct UnconfirmedRows {
    /// The owner's writes, which are dropped if it loses the shard before they are committed.
    private var uncommitted: FIFO<(batch: UInt64, row: RowContent)> = FIFO()
    /// The tombstones of the rows, which identify them without their values.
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
