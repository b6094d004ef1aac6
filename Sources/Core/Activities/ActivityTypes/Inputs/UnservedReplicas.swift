package import Wire

/// This node's replicas of shards that no node can serve. An export reads them directly.
package protocol UnservedReplicas {
    /// Whether this node has every committed change of the shard, without asking others.
    func isComplete(_ shard: UInt16) -> Bool
    /// Returns the epoch for the cursor's positions if this node exports its shard. Otherwise it may point the cursor
    /// to the node that is to be asked next. `isLoaded` says that the owner's core has the shard.
    func claim(_ cursor: inout ExportCursor, isLoaded: Bool) -> UInt64?
    func rows(of shard: UInt16) -> [RowContent]
}
