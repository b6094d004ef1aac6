package import Wire

/// A change that the owner of a shard makes.
package struct ShardWrite: Hashable, Sendable {
    /// The new row; a tombstone deletes the old one.
    package var content: RowContent
    /// The shard's number: 0…4095 for keys, or `Shard.registry` (4096) for the device registry.
    package var shard: UInt16

    package init(shard: UInt16, _ content: RowContent) {
        self.shard = shard
        self.content = content
    }
}
