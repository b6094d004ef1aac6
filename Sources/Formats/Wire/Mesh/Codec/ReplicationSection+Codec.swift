/// The mesh encoding of replicated changes and their refusals.
extension ReplicationSection: MeshCoded {
    /// The maximum number of rows in one `ReplicationSection`.
    public static let rowsMax = 65_536
    /// The size of the smallest encoded section, in bytes.
    static let smallest = 2 + 3 * 16 + 4

    /// How many bytes the section takes in a frame.
    public var encodedByteCount: Int { Coder.size { $0.coded(self) } }

    static var blank: Self { Self(shard: 0, version: .zero, previous: .zero, rows: []) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        version.code(&coder)
        previous.code(&coder)
        purge.code(&coder)
        coder.rows(&rows, limit: Self.rowsMax, version: version)
    }
}

extension SectionRefusal: MeshCoded {
    static var blank: Self { Self(shard: 0, watermark: .zero, promised: 0) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        watermark.code(&coder)
        coder.field(&promised)
    }
}
