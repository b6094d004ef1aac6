public import Wire

/// A change that the owner of a shard makes.
public struct ShardWrite: Hashable, Sendable {
    /// The new row; a tombstone deletes the old one.
    public var content: RowContent
    /// 0…4096.
    public var shard: UInt16

    /// Makes a change.
    public init(shard: UInt16, _ content: RowContent) {
        self.shard = shard
        self.content = content
    }
}
