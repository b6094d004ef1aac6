/// Identifies a change to a shard by its *epoch*, which increases whenever the shard gets a new owner, and by its
/// number within that epoch.
public struct ShardVersion: Hashable, Comparable, Sendable {
    /// The shard's ownership epoch in which the change was made, from 1. It is 0 only in `zero`.
    public var epoch: UInt64
    /// The change's number within its epoch, from 1. Change 1 has no rows, and only marks where a new owner took over.
    public var count: UInt64

    /// The version before all changes.
    public static let zero = ShardVersion(epoch: 0, count: 0)

    /// Makes a version.
    public init(epoch: UInt64, count: UInt64) {
        self.epoch = epoch
        self.count = count
    }

    /// Orders by `epoch`, and then by `count`.
    public static func < (left: ShardVersion, right: ShardVersion) -> Bool {
        (left.epoch, left.count) < (right.epoch, right.count)
    }
}

/// One row of a shard with its version, as replication sends it.
public struct ShardRow: Hashable, Sendable {
    /// The version of the change that wrote the row. In a `copies` message, it equals the version of the row's section.
    public var version: ShardVersion
    /// The row's kind, key and value.
    public var content: RowContent

    /// Makes a row.
    public init(_ content: RowContent, version: ShardVersion) {
        self.version = version
        self.content = content
    }

    /// Creates a row by copying a key and a value. A nil value creates a tombstone.
    public init(kind: UInt8, key: [UInt8], version: ShardVersion, value: [UInt8]?) {
        self.init(RowContent(kind: kind, key: key, value: value), version: version)
    }
}

/// The messages between the replicas of shards, on the data plane. One sender's messages arrive in order but may be
/// lost. A replica notices a gap by its *watermark*, the version of the last change that it has.
public enum ReplicationMessage: Hashable, Sendable {
    /// The changes that the sender has just made to those of its shards that the receiver replicates. `stream` numbers
    /// these messages consecutively, per sender run and receiver.
    case copies(stream: UInt64, sections: [ReplicationSection])
    /// The response to `copies`: the messages numbered up to `stream` are on disk, except for the `refused` sections.
    case copied(stream: UInt64, refused: [SectionRefusal])
    /// A new owner asks a replica to promise that it will refuse changes from the shard's earlier owners.
    case promise([PromiseRequest])
    /// The responses to `promise`. A replica sends them once it has stored on disk that it will refuse earlier owners.
    case promised([PromiseResponse])
    /// Rows of a shard, for a replica that is behind or a new owner that has asked for them. If `isWhole` is set, the
    /// receiver drops every row that is in none of the pieces.
    case rows(RowsPiece)
    /// Acknowledges a `RowsPiece`. After the last piece, it confirms that the rows up to version `to` are on disk.
    case rowsTaken(shard: UInt16, epoch: UInt64, piece: UInt32, to: ShardVersion)
    /// Requests missing rows: a replica or learner (a node that is becoming a replica) asks the owner, or a new owner
    /// asks a replica that is ahead.
    case rowsWanted([RowsRequest])
    /// The row counts and hashes of whole shards, which replicas compare to detect that their data differs.
    case digests([ShardDigest])
    /// Probes whether the data link works in both directions. The padding tests large messages.
    case linkAsked(number: UInt64, padding: [UInt8])
    /// The response to `linkAsked`, with padding of the same size. `registry` is the committed version of the device
    /// registry if the sender serves it, and otherwise zero.
    case linkHeard(number: UInt64, padding: [UInt8], registry: ShardVersion = .zero)
    /// A message between a large activity and one of its partitions, for the owner of `shard`. With `wantsRelay`, the
    /// receiver passes it on to that owner.
    case partition(shard: UInt16, wantsRelay: Bool, body: [UInt8])
}

/// One change to one shard, as its owner replicates it: the rows written, with the change's version.
public struct ReplicationSection: Hashable, Sendable {
    /// The shard that was changed.
    public var shard: UInt16
    /// The version of this change.
    public var version: ShardVersion
    /// The version of the shard's preceding change, which must be the last one that the receiver has.
    public var previous: ShardVersion
    /// Replicas may drop the tombstones (records of deleted rows) with versions up to this one.
    public var purge: ShardVersion
    /// The rows that the change wrote or deleted. Each has the section's `version`.
    public var rows: [ShardRow]

    /// Makes a section.
    public init(
        shard: UInt16, version: ShardVersion, previous: ShardVersion, purge: ShardVersion = .zero, rows: [ShardRow]
    ) {
        self.shard = shard
        self.version = version
        self.previous = previous
        self.purge = purge
        self.rows = rows
    }
}

/// A replica's refusal to apply a `ReplicationSection`, with the state that it has instead.
public struct SectionRefusal: Hashable, Sendable {
    /// The shard whose change was refused.
    public var shard: UInt16
    /// The latest version that the refusing replica has.
    public var watermark: ShardVersion
    /// The epoch of the newest owner that the replica has accepted (see `PromiseRequest`). The replica refuses changes
    /// from earlier epochs.
    public var promised: UInt64

    /// Makes a refusal.
    public init(shard: UInt16, watermark: ShardVersion, promised: UInt64) {
        self.shard = shard
        self.watermark = watermark
        self.promised = promised
    }
}

/// A shard's new owner asks a replica to promise that it will refuse changes from earlier owners, whose epochs are
/// lower.
public struct PromiseRequest: Hashable, Sendable {
    /// The shard that the sender now owns.
    public var shard: UInt16
    /// The epoch that the coordinator assigned to the new owner.
    public var epoch: UInt64

    /// Makes a request.
    public init(shard: UInt16, epoch: UInt64) {
        self.shard = shard
        self.epoch = epoch
    }
}

/// A replica's response to a `PromiseRequest`.
public struct PromiseResponse: Hashable, Sendable {
    /// The shard that the `PromiseRequest` named.
    public var shard: UInt16
    /// The epoch below which the replica now refuses changes. If it is above `PromiseRequest.epoch`, the shard has an
    /// even newer owner, and the request is refused.
    public var epoch: UInt64
    /// The latest version that the replica has.
    public var watermark: ShardVersion
    /// Whether the replica has every change up to `watermark`. False if it was never synced, has only part of a
    /// transfer, or found its stored data corrupt.
    public var isValid: Bool

    /// Makes a response.
    public init(shard: UInt16, epoch: UInt64, watermark: ShardVersion, isValid: Bool) {
        self.shard = shard
        self.epoch = epoch
        self.watermark = watermark
        self.isValid = isValid
    }
}

/// A request for rows from a node that is behind.
public struct RowsRequest: Hashable, Sendable {
    /// The shard whose rows are wanted.
    public var shard: UInt16
    /// The shard's current epoch (its period of ownership), as far as the requester knows.
    public var epoch: UInt64
    /// The version of the last change that the requester has. It needs the rows after that.
    public var watermark: ShardVersion

    /// Makes a request.
    public init(shard: UInt16, epoch: UInt64, watermark: ShardVersion) {
        self.shard = shard
        self.epoch = epoch
        self.watermark = watermark
    }
}

/// One piece of a row transfer to a node that is behind.
public struct RowsPiece: Hashable, Sendable {
    /// The target size of a piece, in bytes.
    public static let bytesWanted = 65_536

    /// The shard that the rows belong to.
    public var shard: UInt16
    /// The shard's current epoch (its period of ownership), as far as the sender knows.
    public var epoch: UInt64
    /// The version of the last change that the receiver had before the transfer (its watermark).
    public var from: ShardVersion
    /// The version up to which the receiver has all changes once it has stored the last piece.
    public var to: ShardVersion
    /// The last change by earlier owners that the current owner took over. A replica with a later change by one of them
    /// has data that is not part of the shard's history.
    public var base: ShardVersion
    /// Whether the transfer has all rows of the shard, rather than only those changed after `from`.
    public var isWhole: Bool
    /// The number of this piece, from 0.
    public var piece: UInt32
    /// Whether this is the last piece of the transfer.
    public var isLast: Bool
    /// The sender has dropped the tombstones (records of deleted rows) up to this version, and the receiver does so
    /// too.
    public var purge: ShardVersion
    /// The rows with their versions.
    public var rows: [ShardRow]

    /// Makes a piece.
    public init(
        shard: UInt16, epoch: UInt64, from: ShardVersion, to: ShardVersion, base: ShardVersion, isWhole: Bool,
        piece: UInt32, isLast: Bool, purge: ShardVersion, rows: [ShardRow]
    ) {
        self.shard = shard
        self.epoch = epoch
        self.from = from
        self.to = to
        self.base = base
        self.isWhole = isWhole
        self.piece = piece
        self.isLast = isLast
        self.purge = purge
        self.rows = rows
    }
}

/// Count and hash of a shard's rows.
public struct ShardDigest: Hashable, Sendable {
    /// The shard that this digest summarizes.
    public var shard: UInt16
    /// The version of the sender's last change to the shard. Digests are comparable only at equal versions.
    public var watermark: ShardVersion
    /// The number of rows, including tombstones.
    public var count: UInt32
    /// XOR of the rows' hashes.
    public var hash: UInt64

    /// Makes a digest.
    public init(shard: UInt16, watermark: ShardVersion, count: UInt32, hash: UInt64) {
        self.shard = shard
        self.watermark = watermark
        self.count = count
        self.hash = hash
    }
}
