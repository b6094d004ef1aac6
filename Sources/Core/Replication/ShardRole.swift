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
    /// The owner may not serve this epoch: it has released the shard, a higher epoch was promised, or an earlier run of
    /// this node may have used this one.
    case closed
    /// The owner is writing its own promise for the new epoch to disk.
    case promising
    /// The owner is collecting promises and watermarks from a read quorum.
    case asking
    /// The owner fetches the rows that it lacks from a member with a higher watermark.
    case fetching
    /// The empty change that opens the epoch is not on a write quorum yet.
    case opening
    /// The owner serves the shard.
    case active
}
