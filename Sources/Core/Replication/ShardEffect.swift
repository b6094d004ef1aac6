package import CarillonCoreTypes
package import Wire

/// An action that `ShardSet` asks its caller to perform. Effects must be performed in order.
package enum ShardEffect: Hashable, Sendable {
    /// Add these writes to the open batch, which is stored in one transaction at the end of the turn.
    case store([StoreWrite])
    /// Send at once.
    case send(ReplicationMessage, to: NodeID)
    /// Send once the open batch is durable.
    case sendAfterStored(ReplicationMessage, to: NodeID)
    /// All changes that this owner made to the shard in batches up to `upTo` are on a write quorum.
    case committed(shard: UInt16, upTo: UInt64)
    /// The failover is complete: the shard's rows may be handed to `OwnerCore`.
    case activated(shard: UInt16, epoch: UInt64)
    /// This node has stayed the shard's owner across a change of placement, and need not load its rows again.
    case renewed(shard: UInt16)
    /// This node must stop serving the shard: it was released, its placement changed, or a later owner is known.
    case deactivated(shard: UInt16)
    /// These rows of the device registry changed in this node's replica, other than by its own writes. Rows without a
    /// value are deletions. With `isWhole`, they replace all of the registry's rows.
    case registryChanged([ShardRow], isWhole: Bool = false)
    /// A report to send to the current coordinator.
    case progress(Progress)
    /// For the coordinator: owned shards whose failover waits for a read quorum. The report is repeated, so it may be
    /// lost.
    case waiting([Progress.ShardEpoch])
    /// Log this notice.
    case notice(ClusterNotice)
}
