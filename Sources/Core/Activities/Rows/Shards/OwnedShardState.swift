import Wire

/// An owner's state of one shard.
@usableFromInline package struct OwnedShardState {
    /// Whether this node owns the shard. It may still be loading.
    var isOwned = false
    /// True while only the shard's tokens are loaded, which are read ahead of its other rows.
    var isReadAhead = false
    /// True during a handoff, when no record of the shard is released.
    package var isPaused = false
    /// The number of the last batch that recorded recalled pushes as never sent. A handoff waits for its commit, or the
    /// next owner would assume that they may have been sent.
    package var putBack: UInt64 = 0
    /// The shard's epoch, a number that rises with each change of owner. New events get it as their `Version.epoch`.
    package var epoch: UInt64 = 0
    /// How many replicas of the shard store an acknowledged event.
    package var replicaCount = 1
    /// How many times this node has become the shard's owner since it started. It keeps a commit from releasing effects
    /// that were held during an earlier ownership.
    package var adoption: UInt64 = 0
    /// The number of the last batch with rows of the shard. That may be the current turn's batch, which is not closed
    /// yet.
    package var written: UInt64 = 0
    /// The batch up to which the shard's rows are committed.
    package var committed: UInt64 = 0
}
