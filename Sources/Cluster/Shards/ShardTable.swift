import Delivery
import Wire

/// The rows of one shard, with the version up to which they are complete.
struct ShardTable: Sendable {
    /// Whether the table counts towards a new owner's read quorum. Only a `valid` one does.
    enum Validity: UInt8, Sendable {
        /// Rows of a transfer that is not complete.
        case invalid = 0
        /// Everything up to the watermark.
        case valid = 1
        /// Nothing was ever in it.
        case fresh = 2
        /// The stored state was corrupt, so a promise may have been lost.
        case distrusted = 3
        /// Some stored rows were corrupt.
        case spoilt = 4
    }

    /// The identity of a row within its shard.
    struct Name: Hashable, Sendable {
        let kind: UInt8
        /// A hash with a seed of this process's own, so that producers cannot make names collide. The field occupies
        /// bytes that would otherwise be padding.
        let indexHash: UInt32
        let key: [UInt8]

        init(kind: UInt8, key: [UInt8]) {
            var hasher = Hasher()
            hasher.combine(kind)
            key.withUnsafeBytes { hasher.combine(bytes: $0) }
            (self.kind, self.key, indexHash) = (kind, key, UInt32(truncatingIfNeeded: hasher.finalize()))
        }

        func hash(into hasher: inout Hasher) { hasher.combine(indexHash) }
    }

    struct Row: Sendable {
        var name: Name
        /// A hash of `name` that is the same on every node.
        var nameHash: UInt64
        var version: ShardVersion
        /// nil is a tombstone.
        var value: [UInt8]?

        var hash: UInt64 { ShardTable.mix(nameHash ^ ShardTable.mix(ShardTable.mix(version.epoch) &+ version.count)) }
        var byteCount: Int { name.key.count + (value?.count ?? 0) + 32 }
        var travelling: ShardRow { ShardRow(kind: name.kind, key: name.key, version: version, value: value) }
    }

    private struct Tombstone: Sendable {
        var version: ShardVersion
        var name: Name
    }

    /// About the most tombstones that one change drops, some milliseconds' work on each replica.
    static let purgedAtOnce = 2_000

    private var index = HashIndex()
    /// The order is arbitrary but deterministic.
    private(set) var rows: [Row] = []
    /// Ordered by version. An entry is stale if its row has been written again since.
    private var tombstones = FIFO<Tombstone>()
    /// Rows without a value.
    private(set) var tombstoneCount = 0
    /// XOR of the hashes of all rows.
    private(set) var hash: UInt64 = 0
    /// The approximate size of the rows in messages.
    private(set) var byteCount = 0
    /// The version up to which the rows are complete.
    var watermark = ShardVersion.zero
    /// The last version before the watermark's epoch began.
    var base = ShardVersion.zero
    /// Tombstones up to this change are forgotten.
    var purge = ShardVersion.zero
    var validity = Validity.fresh

    var isValid: Bool { validity == .valid }

    func row(_ name: Name) -> Row? { position(of: name).map { rows[$0] } }

    func position(of name: Name) -> Int? { index.position(hash: name.indexHash) { rows[$0].name == name } }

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

    mutating func put(_ name: Name, version: ShardVersion, value: [UInt8]?) {
        if let position = position(of: name) {
            forget(position)
            rows[position].version = version
            rows[position].value = value
            count(position)
        } else {
            index.insert(hash: name.indexHash, position: rows.count)
            append(name, version: version, value: value)
        }
        guard value == nil else { return }
        tombstones.append(Tombstone(version: version, name: name))
        if tombstones.count > 2 * tombstoneCount + 64 { rebuildTombstones() }
    }

    /// Adds a row of a name that the table lacks. It cannot be found until `finishLoading` is called.
    mutating func append(_ name: Name, version: ShardVersion, value: [UInt8]?) {
        rows.append(Row(name: name, nameHash: Self.hash(name), version: version, value: value))
        count(rows.count - 1)
    }

    /// Indexes the rows that were appended to an empty table. Stored rows come in no order of shards, and indexing each
    /// as it comes would miss the processor's cache every time.
    mutating func finishLoading() {
        for position in rows.indices { index.insert(hash: rows[position].name.indexHash, position: position) }
        rebuildTombstones()
    }

    private mutating func forget(_ position: Int) {
        hash ^= rows[position].hash
        byteCount -= rows[position].byteCount
        if rows[position].value == nil { tombstoneCount -= 1 }
    }

    private mutating func count(_ position: Int) {
        hash ^= rows[position].hash
        byteCount += rows[position].byteCount
        if rows[position].value == nil { tombstoneCount += 1 }
    }

    mutating func remove(_ name: Name) {
        guard let position = position(of: name) else { return }
        index.remove(hash: name.indexHash, position: position)
        forget(position)
        let last = rows.removeLast()
        guard position < rows.count else { return }
        rows[position] = last
        index.move(hash: last.name.indexHash, from: rows.count, to: position)
    }

    /// Removes and returns all rows. This is one mutation because reading the rows first, in the caller, would copy all
    /// tables.
    mutating func removeAll() -> [Row] {
        let removed = rows
        let kept = (watermark, base, purge, validity)
        self = ShardTable()
        (watermark, base, purge, validity) = kept
        return removed
    }

    /// Puts the tombstones in the order of their versions, after rows came in no order.
    mutating func rebuildTombstones() {
        let found = rows.filter { $0.value == nil }.map { Tombstone(version: $0.version, name: $0.name) }
        tombstones = FIFO()
        let sorted = found.sorted { ($0.version, $0.name) < ($1.version, $1.name) }
        for tombstone in sorted { tombstones.append(tombstone) }
    }

    /// The version at which the next purge must stop; nil if it may take all tombstones.
    var purgeLimit: ShardVersion? {
        guard tombstones.count > Self.purgedAtOnce, let last = tombstones.all.prefix(Self.purgedAtOnce).last
        else { return nil }
        // A limit that allows no progress would keep the tombstones for ever.
        return last.version > purge ? last.version : nil
    }

    /// Forgets the tombstones up to `version` and gives their names.
    mutating func drop(upTo version: ShardVersion) -> [Name] {
        var dropped: [Name] = []
        while let next = tombstones.first, next.version <= version {
            tombstones.removeFirst()
            guard let row = row(next.name), row.value == nil, row.version == next.version else { continue }
            remove(next.name)
            dropped.append(next.name)
        }
        return dropped
    }

    private static func hash(_ name: Name) -> UInt64 {
        var state = 0x9e37_79b9_7f4a_7c15 ^ UInt64(name.kind)
        for byte in name.key { state = (state ^ UInt64(byte)) &* 0x0000_0100_0000_01b3 }
        return mix(state)
    }

    private static func mix(_ value: UInt64) -> UInt64 {
        var value = (value ^ value >> 30) &* 0xbf58_476d_1ce4_e5b9
        value = (value ^ value >> 27) &* 0x94d0_49bb_1331_11eb
        return value ^ value >> 31
    }
}

extension ShardTable.Name: Comparable {
    static func < (left: Self, right: Self) -> Bool {
        left.kind == right.kind ? left.key.lexicographicallyPrecedes(right.key) : left.kind < right.kind
    }
}
