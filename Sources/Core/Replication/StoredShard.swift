import CarillonCoreTypes
import Wire

/// The disk format of a shard's rows and state. Each value ends with a checksum over the key and the preceding bytes.
package enum StoredShard {
    /// Version of the layout of `.shardState` rows.
    private static let layoutVersion: UInt8 = 2
    /// The size of the header before a stored value: the version's epoch and count, and a flag that a tombstone lacks.
    private static let headerBytes = 17
    /// Bytes in front of a row's key: the shard's number.
    private static let shardBytes = 2

    /// The key of the shard's `.shardState` row. It is also the prefix of the keys of the shard's other rows.
    static func key(shard: UInt16) -> [UInt8] { Coder.encode { $0.write(shard) } }

    private static func key(shard: UInt16, _ row: RowContent) -> [UInt8] {
        Coder.encode { coder in
            coder.write(shard)
            row.withKey { coder.write($0) }
        }
    }

    /// The write that stores a row or a tombstone.
    static func write(_ row: RowContent, as kind: StoredKind, version: ShardVersion, shard: UInt16) -> StoreWrite {
        var version = version
        var hasValue = row.hasValue
        let key = key(shard: shard, row)
        let value: [UInt8] = row.storage.withUnsafeBytes { bytes in
            Coder.encode(sealedWith: key, capacity: headerBytes + bytes.count - row.keyCount) { coder in
                codeHeader(&version, &hasValue, &coder)
                coder.write(UnsafeRawBufferPointer(rebasing: bytes[row.keyCount...]))
            }
        }
        return StoreWrite(kind: kind, key: key, value: value)
    }

    /// The write that leaves nothing of a row on disk, not even a tombstone.
    static func removal(of row: RowContent, shard: UInt16) -> StoreWrite {
        StoreWrite(kind: StoredKind(rawValue: row.kind) ?? .record, key: key(shard: shard, row), value: nil)
    }

    /// Whether a row's checksum is correct.
    package static func isWhole(_ bytes: [UInt8], key: [UInt8]) -> Bool {
        Coder.decode(bytes, sealedWith: key) { $0.skipRest() }
    }

    /// The shard that a stored key names; nil if the key is malformed.
    static func shard(ofKey key: [UInt8]) -> UInt16? {
        var shard: UInt16 = 0
        let isValid = Coder.decode(key) { coder in
            coder.shard(&shard)
            coder.skipRest()
        }
        return isValid && key.count - shardBytes <= ShardRow.keyBytesMax ? shard : nil
    }

    /// Decodes a stored row whose key names a shard; nil if it is malformed or corrupt.
    static func row(kind: StoredKind, key: [UInt8], value: [UInt8]) -> ShardRow? {
        var version = ShardVersion.zero
        var hasValue = false
        var end = 0
        let isValid = Coder.decode(value, sealedWith: key) { coder in
            codeHeader(&version, &hasValue, &coder)
            if hasValue { coder.skipRest() }
            end = coder.offset
        }
        guard isValid else { return nil }
        let content = RowContent(
            kind: kind.rawValue, joining: key[shardBytes...], hasValue ? value[headerBytes..<end] : nil)
        return ShardRow(content, version: version)
    }

    /// The value of a `.shardState` row.
    static func state(promised: UInt64, table: ShardTable, key: [UInt8]) -> [UInt8] {
        var state = State(
            promised: promised, watermark: table.watermark, base: table.base, purge: table.purge,
            validity: table.validity)
        return Coder.encode(sealedWith: key) { state.code(&$0) }
    }

    /// Reads a `.shardState` row into a table and returns the stored `HeldShard.promised`; nil if the row is malformed
    /// or corrupt.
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

    private static func codeHeader(_ version: inout ShardVersion, _ hasValue: inout Bool, _ coder: inout Coder) {
        version.code(&coder)
        coder.field(&hasValue)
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
