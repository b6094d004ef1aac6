import Wire

/// The disk format of a shard's rows and state. Each value ends with a checksum over the key and the preceding bytes.
enum StoredShard {
    /// Version of the layout of `.shardState` rows.
    private static let layoutVersion: UInt8 = 2
    /// Bytes in front of a row's value: epoch, count, whether there is a value.
    private static let headerBytes = 17

    /// The shard's number, big-endian, then the row's key.
    static func key(shard: UInt16, _ key: [UInt8]) -> [UInt8] {
        var (shard, key) = (shard, key)
        return Coder.encode { codeKey(&shard, &key, &$0) }
    }

    /// The version, whether there is a value, and the value. `key` is the stored one.
    static func value(_ value: [UInt8]?, version: ShardVersion, key: [UInt8]) -> [UInt8] {
        var (version, value) = (version, value)
        let capacity = headerBytes + (value?.count ?? 0)
        return Coder.encode(sealedWith: key, capacity: capacity) { codeValue(&version, &value, &$0) }
    }

    /// Whether a row's checksum is correct.
    static func isWhole(_ bytes: [UInt8], key: [UInt8]) -> Bool {
        Coder.decode(bytes, sealedWith: key) { $0.skipRest() }
    }

    /// Decodes a stored key into the shard and the row's key; nil if it is malformed.
    static func split(key: [UInt8]) -> (shard: UInt16, key: [UInt8])? {
        var (shard, rest) = (UInt16(0), [UInt8]())
        return Coder.decode(key) { codeKey(&shard, &rest, &$0) } ? (shard, rest) : nil
    }

    /// Decodes a stored value; nil if it is malformed or corrupt. An inner `value` of nil is a tombstone.
    static func split(value: [UInt8], key: [UInt8]) -> (version: ShardVersion, value: [UInt8]?)? {
        var version = ShardVersion.zero
        var inner: [UInt8]?
        return Coder.decode(value, sealedWith: key) { codeValue(&version, &inner, &$0) } ? (version, inner) : nil
    }

    /// The value of a `.shardState` row.
    static func state(promised: UInt64, table: ShardTable, key: [UInt8]) -> [UInt8] {
        var state = State(
            promised: promised, watermark: table.watermark, base: table.base, purge: table.purge,
            validity: table.validity)
        return Coder.encode(sealedWith: key) { state.code(&$0) }
    }

    /// Reads a `.shardState` row into a table and returns the promised epoch; nil if the row is malformed or corrupt.
    static func readState(_ bytes: [UInt8], key: [UInt8], into table: inout ShardTable) -> UInt64? {
        var state = State()
        guard Coder.decode(bytes, sealedWith: key, { state.code(&$0) }) else { return nil }
        table.watermark = max(table.watermark, state.watermark)
        table.base = state.base
        table.purge = state.purge
        table.validity = state.validity
        return state.promised
    }

    // MARK: Fields

    private static func codeKey(_ shard: inout UInt16, _ key: inout [UInt8], _ coder: inout Coder) {
        coder.shard(&shard)
        coder.rest(&key)
    }

    private static func codeValue(_ version: inout ShardVersion, _ value: inout [UInt8]?, _ coder: inout Coder) {
        version.code(&coder)
        coder.optional(&value, blank: []) { $1.rest(&$0) }
    }

    private struct State {
        var promised: UInt64 = 0
        var watermark = ShardVersion.zero
        var base = ShardVersion.zero
        var purge = ShardVersion.zero
        var validity = ShardTable.Validity.invalid

        mutating func code(_ coder: inout Coder) {
            coder.version(layoutVersion)
            coder.field(&promised)
            watermark.code(&coder)
            base.code(&coder)
            purge.code(&coder)
            coder.choice(&validity)
        }
    }
}
