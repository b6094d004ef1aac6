/// Counts of replication events since the node started.
package struct ShardCounters: Hashable, Sendable {
    /// Messages, or parts of messages, that named a shard number which does not exist.
    package var unknownShards: UInt64 = 0
    /// Messages that were ignored because they came from an earlier run of a peer.
    package var staleMessages: UInt64 = 0
    /// Writes that were dropped because this node does not serve their shard.
    package var writesDropped: UInt64 = 0
    /// Replicated changes that were applied.
    package var sectionsTaken: UInt64 = 0
    /// Replicated changes that were refused.
    package var sectionsRefused: UInt64 = 0
    /// Replication streams that were restarted because a message was lost or the peer stayed silent.
    package var streamsLost: UInt64 = 0
    /// Chunks of row transfers that were sent to catch another node up.
    package var chunksSent: UInt64 = 0
    /// Received chunks of row transfers that were dropped: out of order, outdated, unusable or over `stagedBytesMax`.
    package var chunksDropped: UInt64 = 0
    /// Row transfers that sent a whole shard instead of only its newer rows.
    package var wholeTransfers: UInt64 = 0
    /// Times that this node began to serve a shard as its owner, after a failover or a change of a shard's replicas.
    package var activations: UInt64 = 0
    /// Times that this node gave up a shard because a peer knew a later placement (a higher epoch) of it.
    package var fenced: UInt64 = 0
    /// Times that a replica's digest of a shard differed from the owner's at the same version.
    package var digestsDiffered: UInt64 = 0
    /// Tombstones that were removed from the shards' tables.
    package var tombstonesDropped: UInt64 = 0

    package init() {}
}
