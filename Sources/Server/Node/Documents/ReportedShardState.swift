/// A shard's state on the reporting node.
enum ReportedShardState: String {
    /// This node owns the shard and serves it.
    case active
    /// This node owns the shard, but its failover, handoff or recovery from data loss is still in progress.
    case opening
    /// This node owns the shard, but too few of its other replicas have responded for the failover to proceed.
    case waiting
    /// This node owns the shard, but may not serve it until the coordinator assigns the shard anew, with a higher
    /// `ShardEntry.epoch`.
    case closed
    /// Another node owns the shard. This node has a replica on which a new owner may rely in a failover.
    case replica = "copy"
    /// Another node owns the shard. This node has a replica on which a new owner may not rely yet.
    case behind
    /// This node has no replica.
    case elsewhere
}
