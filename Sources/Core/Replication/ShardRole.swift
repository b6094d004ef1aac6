/// This node's role for a shard.
package enum ShardRole: Hashable, Sendable {
    /// The placement does not name the node, or only as a former replica.
    case none
    /// The node receives changes, but does not count towards the write quorum.
    case learner
    /// The node holds a replica, which counts towards the write quorum.
    case replica
    /// The node is the owner, at this stage of its failover.
    case owner(ShardStage)
}

/// The stages through which a new owner goes before it serves a shard.
package enum ShardStage: UInt8, Hashable, Sendable {
    /// The owner may not serve the shard until its placement changes: it has released the shard, has learnt of a later
    /// epoch (placement number), or may have used the current epoch before a restart.
    case closed
    /// The owner is storing its own *promise*: that it will refuse the shard's changes from earlier epochs.
    case promising
    /// The owner waits until enough replicas have promised to refuse earlier owners, and have reported their versions.
    case asking
    /// The owner fetches the rows that it lacks from the most advanced replica.
    case fetching
    /// The owner has made its first change, which has no rows, and waits until a write quorum has stored it.
    case opening
    /// The owner serves the shard.
    case active
}
