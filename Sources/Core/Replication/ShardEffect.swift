package import CarillonCoreTypes
package import Wire

/// An action that `ShardSet` asks its caller to perform. Effects must be performed in order.
package enum ShardEffect: Hashable, Sendable {
    /// Put these rows into the open batch.
    case store([StoreWrite])
    /// Send at once.
    case send(ReplicationMessage, to: NodeID)
    /// Send once the open batch is durable.
    case sendAfterStored(ReplicationMessage, to: NodeID)
    /// All changes of the shard that were made here in batches up to this one are on W replicas.
    case committed(shard: UInt16, upTo: UInt64)
    /// The failover is complete: the shard's rows may be handed to `OwnerCore`.
    case activated(shard: UInt16, epoch: UInt64)
    /// The owner has kept the shard into a new epoch, and need not load its rows again.
    case renewed(shard: UInt16)
    /// This node stopped serving the shard: it was released or placed anew, or a higher epoch was promised.
    case deactivated(shard: UInt16)
    /// Rows of the registry that arrived on a node that is not its owner; nil values are deletions. With `isWhole`
    /// they replace all others.
    case registryChanged([ShardRow], isWhole: Bool = false)
    /// A report to send to the current coordinator.
    case progress(Progress)
    /// For the coordinator: owned shards whose failover waits for a read quorum. The report is repeated, so it may be
    /// lost.
    case waiting([Progress.ShardEpoch])
    /// Log this notice.
    case notice(ClusterNotice)
}
