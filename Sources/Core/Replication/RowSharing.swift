import CarillonPrimitives
package import Wire

/// Saves memory by letting rows share storage with equal bytes that this node already holds (the *lenders*). That
/// changes neither a row's content nor its version.
package protocol RowSharing: AnyObject {
    /// Whether this node holds any bytes that a row could share. If not, `sharingBytes` saves nothing.
    var hasLenders: Bool { get }

    /// An equal row that may take less memory. The caller keeps it in place of `row`.
    func sharingBytes(of row: RowContent) -> RowContent
}

/// Slowly revisits the rows of all shards, so that they share storage with equal bytes (see `RowSharing`). A row may
/// have arrived before those bytes, or may keep alive an old copy of them.
struct SharingSweep {
    /// How fast the sweep visits rows. This rate costs about 1 % of a CPU core.
    private static let rowsPerMillisecond: Int64 = 10
    private static let rowsAtOnce: Int64 = 2_000
    private static let pauseMilliseconds: Int64 = 60_000

    private var shard: Int = 0
    private var position: Int = 0
    private var lastStepAt: BootTime = .zero

    /// Lets the next rows share storage, as many as the time since the last call allows. The sweep needs no timer of
    /// its own, because a node has several turns a second.
    mutating func advance(through shards: [HeldShard], _ sharing: any RowSharing, now: BootTime) {
        guard now > lastStepAt, sharing.hasLenders else { return }
        var left = Int(min(Self.rowsAtOnce, (now - lastStepAt) * Self.rowsPerMillisecond))
        lastStepAt = now
        while left > 0, shard < shards.count {
            let count: Int = shards[shard].table.rows.count
            let end: Int = min(count, position + left)
            if position < end { shards[shard].table.shareBytes(at: position..<end, sharing) }
            left -= max(0, end - position)
            (shard, position) = end < count ? (shard, end) : (shard + 1, 0)
        }
        if shard == shards.count {
            shard = 0
            lastStepAt = now + Self.pauseMilliseconds
        }
    }
}

extension ShardSet {
    /// Makes the loaded rows share storage at once, and later rows as they arrive.
    package func shareBytes(by sharing: any RowSharing) {
        self.sharing = sharing
        guard sharing.hasLenders else { return }
        for shard in shards { shard.table.shareBytes(at: 0..<shard.table.rows.count, sharing) }
    }
}
