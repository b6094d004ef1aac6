package import CarillonCoreTypes
import Wire

/// The limits and timeouts of replication.
package struct ShardSettings: Sendable {
    /// How long a new owner waits before it asks for missing promises again, in milliseconds; it grows tenfold towards
    /// a peer that stays silent.
    package var promiseRetryMilliseconds: Int64 = 200
    /// How long an owner keeps a shard while it opens the next epoch, in milliseconds. Its writes pile up meanwhile.
    package var renewalMilliseconds: Int64 = 2_000
    /// Most bytes of those writes. They become one change, which has to fit into a message.
    package var renewalBytesMax = 1_048_576
    /// The target size of one piece of rows, in bytes.
    package var pieceBytes = 65_536
    /// Most unacknowledged pieces for one peer.
    package var piecesInFlightPerPeer = 4
    /// Most transfers of more than one piece that are sent to one peer at a time.
    package var shardsSyncingPerPeer = 4
    /// How long tombstones are kept for a member that is away, in milliseconds.
    package var tombstoneMilliseconds: Int64 = 600_000
    /// How often the digests are compared, in milliseconds.
    package var digestMilliseconds: Int64 = 60_000
    /// Most unacknowledged bytes of changes per peer; above this the peer counts as behind and is caught up later.
    package var replicationBytesMax = 16_777_216
    /// How long changes may be held back from replicas that the commit does not wait for, in milliseconds.
    package var spareReplicaMilliseconds: Int64 = 50
    /// How long the owner's own write may take before those changes are sent at once, in milliseconds.
    package var ownDiskMilliseconds: Int64 = 10
    /// The target size of one `copies` message, in bytes.
    package var messageBytes = ReplicationMessage.replicationBytesWanted
    /// Bytes of rows that are kept until their transfer is complete; above it a transfer is dropped and begins again.
    package var stagedBytesMax = 268_435_456
    /// Most uncommitted changes of a shard that are tracked separately; above this the newest two are merged.
    package var uncommittedMax = 4096
    /// A fault injected by the simulation.
    package var mutant: Mutant?

    /// The defaults.
    package init() {}
}
