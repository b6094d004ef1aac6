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
    /// The number of a shard or of the registry.
    public mutating func shard(_ shard: inout UInt16) {
        field(&shard)
        require(shard <= Shard.registry)
    }

    /// Rows that all have `version`. If that is nil, each row carries its own.
    mutating func rows(_ rows: inout [ShardRow], limit: Int, version: ShardVersion?) {
        let blank = ShardRow(kind: 0, key: [], version: version ?? .zero, value: nil)
        list(&rows, limit: limit, smallest: version == nil ? 20 : 4, prefix: .fourBytes, blank: blank) { row, coder in
            var hasValue = row.value != nil
            coder.field(&row.kind)
            coder.field(&hasValue)
            coder.bytes(&row.key, limit: ShardRow.keyBytesMax)
            if version == nil { row.version.code(&coder) }
            guard hasValue else { return }
            var value = row.value.take() ?? []
            coder.bytes(&value, limit: ShardRow.valueBytesMax, prefix: .fourBytes)
            row.value = value
        }
    }
}
