import CarillonPrimitives
import Wire

/// The rows of one shard, with the version up to which they are complete.
///
/// Invariants:
/// - There is at most one row for each *name*, which is a kind and a key. A deleted row remains as a tombstone until
///   `purge` reaches its version.
/// - A valid table has every change up to `watermark`. One whose watermark is below `purge` may have missed a deletion,
///   so it cannot catch up from this table's newer rows alone.
/// - `hash`, `byteCount` and `tombstoneCount` always describe `rows`. `hash` covers names and versions, but not values
///   or order, so it is equal on replicas that have the same rows.
struct ShardTable {
    /// Whether the table counts towards a new owner's read quorum. Only a `valid` one does.
    enum Validity: UInt8, Sendable {
        /// The table holds only part of a transfer from another node, or its rows were found on disk without a state
        /// row.
        case invalid = 0
        /// The table has every change up to the watermark.
        case valid = 1
        /// The table has never been used.
        case fresh = 2
        /// The stored state row was corrupt, so this node may have forgotten which owners it must refuse.
        case distrusted = 3
        /// Some stored rows were corrupt.
        case spoilt = 4
    }

    /// A row with the version of the change that last wrote it.
    struct Row: Sendable {
        var version: ShardVersion
        var content: RowContent
        /// The row's hash in `index`. Caching it costs nothing, because it occupies what would be padding.
        fileprivate let indexHash: UInt32

        var byteCount: Int { content.storage.count + 32 }
        var traveling: ShardRow { ShardRow(content, version: version) }
    }

    typealias Rows = PagedArray<Row>

    private struct Reader {
        weak var snapshot: TableSnapshot?
    }

    /// The approximate limit on the tombstones that one change drops. That many take each replica a few milliseconds.
    static let purgedAtOnce = 2_000

    private var readers: [Reader] = []
    private var index = HashIndex()
    /// All rows, including tombstones, in an arbitrary but deterministic order.
    private(set) var rows = Rows()
    /// The tombstones, ordered by version. An entry is stale if its row has been written again since.
    private var tombstones = FIFO<ShardRow>()
    /// The number of rows without a value.
    private(set) var tombstoneCount = 0
    /// XOR of the hashes of all rows.
    private(set) var hash: UInt64 = 0
    /// The approximate size of the rows in messages.
    private(set) var byteCount = 0
    /// The version up to which the rows are complete.
    var watermark = ShardVersion.zero
    /// The last version that the table had before the epoch of `watermark` began.
    var base = ShardVersion.zero
    /// The version up to which tombstones have been dropped.
    var purge = ShardVersion.zero
    var validity = Validity.fresh

    var isValid: Bool { validity == .valid }

    func row(named name: RowContent) -> Row? { position(named: name).map { rows[$0] } }

    func position(named name: RowContent) -> Int? { position(named: name, hash: name.indexHash) }

    private func position(named name: RowContent, hash: UInt32) -> Int? {
        index.position(hash: hash) { rows[$0].content.hasName(of: name) }
    }

    /// Whether a table that is complete up to `version` can catch up from this table's newer rows alone.
    func extends(_ version: ShardVersion) -> Bool {
        guard version != .zero, version >= purge else { return version == watermark }
        return isPrefix(version)
    }

    /// Whether `version` is known to be part of this table's history.
    func isPrefix(_ version: ShardVersion) -> Bool {
        if version.epoch == watermark.epoch { return version.count <= watermark.count }
        return version.epoch == base.epoch && version.count <= base.count
    }

    /// The present rows, or those after `version`.
    mutating func snapshot(after version: ShardVersion?) -> TableSnapshot {
        let snapshot = TableSnapshot(count: rows.count, after: version)
        readers = readers.filter { $0.snapshot != nil } + [Reader(snapshot: snapshot)]
        return snapshot
    }

    private mutating func willOverwrite(_ position: Int) {
        guard !readers.isEmpty else { return }
        readers.removeAll { $0.snapshot == nil }
        for reader in readers { reader.snapshot?.preserve(rows[position], at: position) }
    }

    mutating func put(_ content: RowContent, version: ShardVersion) {
        let row = Row(version: version, content: content, indexHash: content.indexHash)
        if let position = position(named: content, hash: row.indexHash) {
            let nameHash = content.nameHash
            count(rows[position], nameHash: nameHash, -1)
            count(row, nameHash: nameHash, 1)
            willOverwrite(position)
            rows[position] = row
        } else {
            index.insert(hash: row.indexHash, position: rows.count)
            append(row)
        }
        guard !content.hasValue else { return }
        tombstones.append(row.traveling)
        if tombstones.count > 2 * tombstoneCount + 64 { dropStaleTombstones() }
    }

    /// Lets the rows at these positions share storage. Tombstones are skipped, because they are soon dropped.
    mutating func shareBytes(at positions: Range<Int>, _ sharing: any RowSharing) {
        for position in positions where rows[position].content.hasValue {
            rows[position].content = sharing.sharingBytes(of: rows[position].content)
        }
    }

    /// Adds a stored row whose kind and key are not in the table yet. It cannot be found until `finishLoading` runs.
    mutating func load(_ row: ShardRow) {
        append(Row(version: row.version, content: row.content, indexHash: row.content.indexHash))
    }

    private mutating func append(_ row: Row) {
        rows.append(row)
        count(row, nameHash: row.content.nameHash, 1)
    }

    /// Indexes the rows that `load` has added. Stored rows arrive with all shards mixed, so indexing each on arrival
    /// would miss the CPU cache every time.
    mutating func finishLoading() {
        for position in rows.indices { index.insert(hash: rows[position].indexHash, position: position) }
        rebuildTombstones()
    }

    /// Adds a row to the table's hash and totals, or subtracts it if `sign` is -1.
    private mutating func count(_ row: Row, nameHash: UInt64, _ sign: Int) {
        hash ^= mix(nameHash ^ mix(mix(row.version.epoch) &+ row.version.count))
        byteCount += sign * row.byteCount
        if !row.content.hasValue { tombstoneCount += sign }
        assert(byteCount >= 0 && (0...rows.count).contains(tombstoneCount), "the totals do not describe the rows")
    }

    mutating func remove(named name: RowContent) {
        guard let position = position(named: name) else { return }
        index.remove(hash: rows[position].indexHash, position: position)
        count(rows[position], nameHash: name.nameHash, -1)
        willOverwrite(position)
        willOverwrite(rows.count - 1)
        let last = rows.removeLast()
        guard position < rows.count else { return }
        rows[position] = last
        index.move(hash: last.indexHash, from: rows.count, to: position)
    }

    /// Removes and returns all rows, but keeps the versions and `validity`. It returns them itself, because a caller
    /// that read `rows` first would force a copy.
    mutating func removeAll() -> Rows {
        let removed = rows
        for reader in readers { reader.snapshot?.preserveAll(removed) }
        let kept = (watermark, base, purge, validity)
        self = ShardTable()
        (watermark, base, purge, validity) = kept
        return removed
    }

    /// Rebuilds `tombstones` from `rows`, in version order and without stale entries.
    mutating func rebuildTombstones() {
        listTombstones(among: tombstoneCount > 0 ? rows.indices : 0..<0)
    }

    /// Like `rebuildTombstones`, but without a walk over all rows, of which a shard can have millions.
    mutating func dropStaleTombstones() {
        listTombstones(among: Set(tombstones.all.compactMap { position(named: $0.content) }))
    }

    private mutating func listTombstones(among candidates: some Sequence<Int>) {
        tombstones = FIFO()
        let positions: [Int] = candidates.filter { !rows[$0].content.hasValue }
        let sorted = positions.map { rows[$0].traveling }.sorted { left, right in
            let orders = (left: (left.version, left.content.kind), right: (right.version, right.content.kind))
            guard orders.left == orders.right else { return orders.left < orders.right }
            return left.content.bytes.lexicographicallyPrecedes(right.content.bytes)
        }
        for tombstone in sorted { tombstones.append(tombstone) }
    }

    /// The version at which the next purge must stop to drop only about `purgedAtOnce` tombstones; nil if it may drop
    /// all of them.
    var purgeLimit: ShardVersion? {
        guard tombstones.count > Self.purgedAtOnce, let last = tombstones.all.prefix(Self.purgedAtOnce).last
        else { return nil }
        // A limit that allows no progress would keep the tombstones for ever.
        return last.version > purge ? last.version : nil
    }

    /// Forgets the tombstones up to `version` and returns them.
    mutating func drop(upTo version: ShardVersion) -> [RowContent] {
        var dropped: [RowContent] = []
        while let next = tombstones.first, next.version <= version {
            tombstones.removeFirst()
            guard let row = row(named: next.content), !row.content.hasValue, row.version == next.version else {
                continue
            }
            remove(named: next.content)
            dropped.append(next.content)
        }
        return dropped
    }
}

extension RowContent {
    /// A hash of the row's kind and key, seeded per process so that producers cannot make rows collide.
    fileprivate var indexHash: UInt32 {
        var hasher = Hasher()
        withKey { hasher.combine(bytes: $0) }
        // Rows with the same key get neighboring slots, which usually share a cache line.
        return UInt32(truncatingIfNeeded: hasher.finalize()) &+ UInt32(kind)
    }

    /// A hash of the row's kind and key that is the same on every node.
    fileprivate var nameHash: UInt64 {
        withKey { mix(FNV1a.hash($0, from: 0x9e37_79b9_7f4a_7c15 ^ UInt64(kind))) }
    }
}

private func mix(_ value: UInt64) -> UInt64 {
    var value = (value ^ value >> 30) &* 0xbf58_476d_1ce4_e5b9
    value = (value ^ value >> 27) &* 0x94d0_49bb_1331_11eb
    return value ^ value >> 31
}
