/// The mesh encoding of the messages with which a new owner takes over a shard, and replicas catch up and compare data.
extension PromiseRequest: MeshCoded {
    static var blank: Self { Self(shard: 0, epoch: 0) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        coder.field(&epoch)
    }
}

extension PromiseResponse: MeshCoded {
    static var blank: Self { Self(shard: 0, epoch: 0, watermark: .zero, isValid: false) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        coder.field(&epoch)
        watermark.code(&coder)
        coder.field(&isValid)
    }
}

extension RowsRequest: MeshCoded {
    static var blank: Self { Self(shard: 0, epoch: 0, watermark: .zero) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        coder.field(&epoch)
        watermark.code(&coder)
    }
}

extension RowsPiece: MeshCoded {
    /// The maximum number of rows in one `RowsPiece`.
    public static let rowsMax = 65_536

    static var blank: Self {
        Self(
            shard: 0, epoch: 0, from: .zero, to: .zero, base: .zero, isWhole: false, piece: 0, isLast: false,
            purge: .zero, rows: [])
    }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        coder.field(&epoch)
        from.code(&coder)
        to.code(&coder)
        base.code(&coder)
        coder.field(&isWhole)
        coder.field(&piece)
        coder.field(&isLast)
        purge.code(&coder)
        coder.rows(&rows, limit: Self.rowsMax, version: nil)
    }
}

extension ShardDigest: MeshCoded {
    static var blank: Self { Self(shard: 0, watermark: .zero, count: 0, hash: 0) }

    mutating func code(_ coder: inout Coder) {
        coder.shard(&shard)
        watermark.code(&coder)
        coder.field(&count)
        coder.field(&hash)
    }
}
