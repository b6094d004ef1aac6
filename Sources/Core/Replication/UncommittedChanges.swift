import CarillonPrimitives

/// A shard's changes that are not committed yet, each with the batch that it was written in.
///
/// Most shards have one at a time. The newest is therefore kept outside the queue, whose memory is rarely in the cache.
struct UncommittedChanges {
    private typealias Change = (count: UInt64, batch: UInt64)

    private var older = FIFO<Change>()
    private var newest: Change?

    private var first: Change? { older.first ?? newest }

    /// Records that the change numbered `count` was written in `batch`. Once `limit` changes are tracked, it replaces
    /// the newest one.
    mutating func add(count: UInt64, batch: UInt64, limit: Int) {
        if let newest, older.count + 1 < limit { older.append(newest) }
        newest = (count, batch)
    }

    /// Removes the changes up to `count`, and returns the latest batch that is now fully committed; nil if none was
    /// removed.
    mutating func remove(upTo count: UInt64) -> UInt64? {
        var batch: UInt64?
        while let next = first, next.count <= count {
            batch = next.batch
            if older.removeFirst() == nil { newest = nil } else if older.isEmpty { older = FIFO() }
        }
        // A turn may make two changes of a shard, one of them without rows: its batch waits for both.
        if let last = batch, first?.batch == last { return last - 1 }
        return batch
    }
}
