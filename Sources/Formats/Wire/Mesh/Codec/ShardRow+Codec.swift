/// The mesh encoding of shard rows and versions.
extension ShardRow {
    /// Longest key in bytes.
    public static let keyBytesMax = 65_535
    /// Longest value in bytes.
    public static let valueBytesMax = 1 << 20
}

extension ShardVersion: MeshCoded {
    static var blank: Self { .zero }

    /// Reads or writes the epoch and the count.
    public mutating func code(_ coder: inout Coder) {
        coder.field(&epoch)
        coder.field(&count)
    }
}

extension Coder {
    /// Reads or writes a shard number: 0…4095, or `Shard.registry` (4096) for the device registry.
    public mutating func shard(_ shard: inout UInt16) {
        field(&shard)
        require(shard <= Shard.registry)
    }

    /// Reads or writes a list of rows. If `version` is given, all rows have it and it is not encoded. If it is nil,
    /// each row is encoded with its own.
    mutating func rows(_ rows: inout [ShardRow], limit: Int, version: ShardVersion?) {
        let blank = ShardRow(RowContent(kind: 0, bytes: [], keyCount: 0), version: version ?? .zero)
        list(&rows, limit: limit, smallest: version == nil ? 20 : 4, prefix: .fourBytes, blank: blank) { row, coder in
            let kind = coder.coded(row.content.kind)
            let hasValue = coder.coded(row.content.hasValue)
            let key = row.content.withKey { coder.place(of: $0, limit: ShardRow.keyBytesMax) }
            if version == nil { row.version.code(&coder) }
            let value = row.content.withValue {
                hasValue ? coder.place(of: $0, limit: ShardRow.valueBytesMax, prefix: .fourBytes) : 0..<0
            }
            guard coder.isReading else { return }
            row.content = RowContent(kind: kind, bytes: coder.copy(key, value), keyCount: key.count, hasValue: hasValue)
        }
    }
}
