import CarillonPrimitives
import Wire

/// Tracks the rows in which the device registry in memory may differ from this node's replica. Only these are read
/// again when the registry's owner changes.
struct UnconfirmedRows {
    /// The rows that this node wrote as the registry's owner and that are not committed yet. They may be lost if it
    /// loses the shard.
    private var uncommitted = FIFO<(batch: UInt64, row: RowContent)>()
    /// The set of rows that may differ, each as its `RowContent.tombstone`: its kind and key without a value.
    private var names = LargeMap<RowContent, Void>()

    mutating func noteWrite(_ row: RowContent, batch: UInt64) { uncommitted.append((batch, row)) }

    mutating func noteCommit(upTo batch: UInt64) {
        while let first = uncommitted.first, first.batch <= batch { uncommitted.removeFirst() }
    }

    /// Notes a row that was changed only in memory, or could not be read.
    mutating func insert(_ row: RowContent) { names.updateValue((), forKey: row.tombstone) }

    mutating func confirm(_ row: RowContent) { if !names.isEmpty { names.removeValue(forKey: row.tombstone) } }

    /// All rows that may differ from the replica, including uncommitted writes, without their values. Each stays listed
    /// until `confirm` is called for it.
    mutating func list() -> [RowContent] {
        while let write = uncommitted.removeFirst() { insert(write.row) }
        return names.all.map(\.key)
    }
}
