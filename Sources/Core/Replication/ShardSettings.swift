package import CarillonCoreTypes
import Wire

/// The limits and timeouts of replication.
package struct ShardSettings: Sendable {
    /// How long a new owner first waits before it repeats a `PromiseRequest` that a replica has not answered, in
    /// milliseconds. The wait doubles while a peer stays silent, up to ten times this value.
    package var promiseRetryMilliseconds: Int64 = 200
    /// The longest that an owner keeps serving a shard while it switches to a new set of replicas or learners, in
    /// milliseconds. The shard's writes wait meanwhile.
    package var renewalMilliseconds: Int64 = 2_000
    /// The most bytes of writes that may wait while a shard's owner switches to a new set of replicas or learners. They
    /// become one change, which has to fit into a message.
    package var renewalBytesMax = 1_048_576
    /// The target size of one chunk (message) of a row transfer, in bytes.
    package var chunkBytes = 65_536
    /// The limit on unacknowledged row transfers to one peer, as a multiple of `chunkBytes`.
    package var chunksInFlightPerPeer = 4
    /// After this many chunks, a transfer is worth resuming (`RowsTransfer.isLong`).
    package var longTransferChunks: Int = 16
    /// The most rows that are searched for the changes of one chunk.
    package var rowsScannedPerChunk: Int = 65_536
    /// About how many rows of a transfer that has arrived are put into the table in one turn.
    package var rowsMergedPerTurn: Int = 2_000
    /// Most transfers of more than one chunk that are sent to one peer at a time.
    package var shardsSyncingPerPeer = 4
    /// How long tombstones are kept for a member that is away, in milliseconds.
    package var tombstoneMilliseconds: Int64 = 600_000
    /// The interval at which an owner sends its replicas digests of its shards to compare, in milliseconds.
    package var digestMilliseconds: Int64 = 60_000
    /// Most unacknowledged bytes of changes per peer; above this the peer counts as behind and is caught up later.
    package var replicationBytesMax = 16_777_216
    /// How long changes may be held back from replicas that the commit does not wait for, in milliseconds.
    package var spareReplicaMilliseconds: Int64 = 50
    /// How long the owner's own disk write may take, in milliseconds, before the changes that are held back under
    /// `spareReplicaMilliseconds` are sent at once.
    package var ownDiskMilliseconds: Int64 = 10
    /// The target size of one `copies` message, in bytes.
    package var messageBytes = ReplicationMessage.replicationBytesWanted
    /// The most bytes of incoming rows that are held in memory until their transfers complete. A transfer that would
    /// exceed it is dropped and begins again.
    package var stagedBytesMax = 268_435_456
    /// Most uncommitted changes of a shard that are tracked separately; above this the newest two are merged.
    package var uncommittedMax = 4096
    /// A deliberate bug for the simulation to find; nil in a real node.
    package var mutant: Mutant?

    /// Creates the default settings.
    package init() {}
}
