/// Counts of replication events since the node started.
package struct ShardCounters: Hashable, Sendable {
    /// Messages or parts of them about shards that do not exist.
    package var unknownShards: UInt64 = 0
    /// Messages of earlier runs of a peer.
    package var staleMessages: UInt64 = 0
    /// Writes to shards that are not active here.
    package var writesDropped: UInt64 = 0
    /// Replicated changes that were applied.
    package var sectionsTaken: UInt64 = 0
    /// Replicated changes that were refused.
    package var sectionsRefused: UInt64 = 0
    /// Replication streams that were restarted because a message was lost or the peer stayed silent.
    package var streamsLost: UInt64 = 0
    /// Pieces of rows sent.
    package var piecesSent: UInt64 = 0
    /// Pieces of rows that did not fit or came too late.
    package var piecesDropped: UInt64 = 0
    /// Whole shards sent.
    package var wholeTransfers: UInt64 = 0
    /// Failovers and renewals that were completed.
    package var activations: UInt64 = 0
    /// Times that this node closed a shard because it learned of a higher epoch.
    package var fenced: UInt64 = 0
    /// Digests that differed.
    package var digestsDiffered: UInt64 = 0
    /// Tombstones forgotten.
    package var tombstonesDropped: UInt64 = 0

    package init() {}
}
