import Wire

/// An owner's state of one shard.
package struct OwnedShardState {
    /// Whether this node owns the shard. It may still be loading.
    var isOwned = false
    /// True while only the shard's tokens are loaded, which are read ahead of its other rows.
    var isReadAhead = false
    /// The channels that were deleted during that time, whose records are among the rows still to come.
    var deletedChannels: [Key] = []
    /// True during a handoff, when no record of the shard is released.
    package var isPaused = false
    /// The last batch that recorded pushes as unsent after all. A handoff waits for its commit, or the next owner would
    /// assume that they may have been sent.
    package var putBack: UInt64 = 0
    /// The ownership epoch, which is part of every new version of the shard's keys.
    package var epoch: UInt64 = 0
    /// How many replicas an acknowledged event has.
    package var replicaCount = 1
    /// Counts adoptions, so that commits of this one do not release effects held during an earlier one.
    package var adoption: UInt64 = 0
    /// The last batch with rows of the shard, which may be the open batch.
    package var written: UInt64 = 0
    /// The batch up to which the shard's rows are committed.
    package var committed: UInt64 = 0
}
