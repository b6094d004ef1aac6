package import Wire

/// This node's replicas of shards that no node can serve. An export reads them directly.
package protocol UnservedReplicas {
    /// Whether this node knows that its replica has every committed change of the shard, without asking other nodes.
    func isComplete(_ shard: UInt16) -> Bool
    /// Decides whether this node exports the cursor's shard. If so, returns the value for
    /// `ExportCursor.Position.epoch`, which shows whether the next page may continue at that position. Otherwise
    /// returns nil, and may change the cursor so that another replica is asked next.
    ///
    /// `isLoaded` says whether this node's `OwnerCore` has the shard in memory.
    func claim(_ cursor: inout ExportCursor, isLoaded: Bool) -> UInt64?
    func rows(of shard: UInt16) -> [RowContent]
}
