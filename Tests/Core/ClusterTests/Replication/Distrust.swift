@testable import CarillonCoreTypes
@testable import CarillonReplication

extension ShardSet {
    /// As if the disk had lost all that was promised, although the node is still the same: no table counts, and this
    /// node may own no shard, until the shard's owner has replaced the table. After `finishRestore`; the rows are to be
    /// stored.
    func distrust() -> [StoreWrite] {
        for shard in shards { shard.table.validity = .distrusted }
        return shards.map(stateRow)
    }
}
