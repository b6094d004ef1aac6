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
    /// The owner may not serve this epoch: a higher one was promised, or an earlier run of this node had it.
    case closed
    /// The owner's own promise is not durable yet.
    case promising
    /// The owner collects promises.
    case asking
    /// The owner fetches the rows that it lacks from a member with a higher watermark.
    case fetching
    /// The change that opens the epoch is not on W replicas yet.
    case opening
    /// The owner serves the shard.
    case active
}
