import Wire

/// What the core of an owner knows of one shard.
package struct OwnedShardState {
    /// Whether it is served here.
    var isOwned = false
    /// True while it has only tokens that were read ahead of its adoption.
    var isReadAhead = false
    /// The channels that were deleted during that time, whose records are among the rows still to come.
    var deletedChannels: [Key] = []
    /// True during a hand-over, when no record of the shard is released.
    package var isPaused = false
    /// The batch in which records were last put back. The next owner must find it.
    package var putBack: UInt64 = 0
    /// The epoch of its versions.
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
