extension TransferRecord {
    /// The export record of how a large activity is split into partitions. It comes first among the records of the
    /// activity, and of each partition.
    package struct Split: LineCoded, Hashable, Sendable {
        package static let partitionsMax: Int = 30
        /// The most entries of `residents` that fit into a line. Each is the hash of a device or token that stays with
        /// the activity instead of moving to a partition.
        package static let residentsMax: Int = 30_000

        package var key: Key = LineCoder.blankKey
        package var id: Int64 = 0
        package var shards: [UInt16] = []
        package var residents: [UInt32] = []

        package init() {}

        mutating func code(_ coder: inout LineCoder) {
            coder.key(&key, .activity)
            coder.time("split_at_ms", &id)
            coder.integers("partitions", &shards, 0...Shard.count - 1, atMost: Self.partitionsMax)
            let isValid: Bool =
                !shards.isEmpty && Set(shards).count == shards.count && key.partitionShard.map(shards.contains) != false
            coder.require(isValid, "partitions", "must be distinct shards, with the line's `partition` among them")
            coder.integers("residents", &residents, 0...UInt32.max, atMost: Self.residentsMax)
        }
    }
}
