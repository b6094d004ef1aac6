/// Where in the Raft log this node has lost shards.
///
/// A node that has forwarded a request gives it up once the shard moves, and the caller goes on with later requests.
/// The first may still be on its way, and the shard may return. It must then be refused, or it would undo the others.
struct ShardLosses {
    private var indices: [UInt16: UInt64] = [:]
    private var newest: UInt64 = 0

    mutating func record(_ shard: UInt16, at index: UInt64) {
        indices[shard] = index
        newest = max(newest, index)
    }

    /// Whether any of the shards was lost in a later entry. `shards` is evaluated only while some shard is moving.
    func includeAny(of shards: @autoclosure () -> [UInt16], after index: UInt64) -> Bool {
        newest > index && shards().contains { indices[$0] ?? 0 > index }
    }
}
