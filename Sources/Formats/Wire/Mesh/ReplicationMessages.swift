/// Identifies a change to a shard by the epoch of the owner that made it and that owner's count within the epoch.
public struct ShardVersion: Hashable, Comparable, Sendable {
    /// Ownership epoch, from 1; 0 is "nothing yet".
    public var epoch: UInt64
    /// Counts the owner's changes from 1; (e, 1) opens the epoch and holds no row.
    public var count: UInt64

    /// The version before all changes.
    public static let zero = ShardVersion(epoch: 0, count: 0)

    /// Makes a version.
    public init(epoch: UInt64, count: UInt64) {
        self.epoch = epoch
        self.count = count
    }

    /// Epoch first.
    public static func < (left: ShardVersion, right: ShardVersion) -> Bool {
        (left.epoch, left.count) < (right.epoch, right.count)
    }
}

/// One row of a shard as it travels.
public struct ShardRow: Hashable, Sendable {
    /// The change that wrote it. In `copies` the section's version.
    public var version: ShardVersion
    /// Its kind, key and value.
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
/// lost; watermarks reveal the gaps.
public enum ReplicationMessage: Hashable, Sendable {
    /// The changes in one of the owner's batches that concern the receiver. `stream` numbers these messages
    /// consecutively, per sender run and receiver.
    case copies(stream: UInt64, sections: [ReplicationSection])
    /// Everything up to `stream` is durable, except the refused sections.
    case copied(stream: UInt64, refused: [SectionRefusal])
    /// A new owner asks a replica to refuse changes from earlier epochs.
    case promise([PromiseRequest])
    /// The responses to `promise`, which are sent once the promises are durable.
    case promised([PromiseResponse])
    /// Rows of a shard, for a replica that is behind or a new owner that has asked for them. If `isWhole` is set, the
    /// receiver drops every row that is in none of the pieces.
    case rows(RowsPiece)
    /// Acknowledges a piece. After the last one, the rows up to `to` are durable.
    case rowsTaken(shard: UInt16, epoch: UInt64, piece: UInt32, to: ShardVersion)
    /// Requests missing rows: a replica or learner asks the owner, or a new owner asks a replica that is ahead.
    case rowsWanted([RowsRequest])
    /// Count and hash of whole shards at a watermark.
    case digests([ShardDigest])
    /// Probes whether the data link works in both directions. The padding tests large messages.
    case linkAsked(number: UInt64, padding: [UInt8])
    /// The response to `linkAsked`, with padding of the same size.
    case linkHeard(number: UInt64, padding: [UInt8])
    /// A message between a large activity and one of its partitions, for the owner of `shard`. With `wantsRelay`, the
    /// receiver passes it on to that owner.
    case partition(shard: UInt16, wantsRelay: Bool, body: [UInt8])
}

/// The changes of one shard.
public struct ReplicationSection: Hashable, Sendable {
    /// Which shard.
    public var shard: UInt16
    /// The version of this change.
    public var version: ShardVersion
    /// The preceding version, which the receiver's watermark must match.
    public var previous: ShardVersion
    /// Tombstones up to this change may be forgotten.
    public var purge: ShardVersion
    /// The rows; their own `version` field is `version`.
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

/// A replica's refusal of a section.
public struct SectionRefusal: Hashable, Sendable {
    /// Which shard.
    public var shard: UInt16
    /// The latest version that the refusing replica has.
    public var watermark: ShardVersion
    /// The highest epoch it has promised.
    public var promised: UInt64

    /// Makes a refusal.
    public init(shard: UInt16, watermark: ShardVersion, promised: UInt64) {
        self.shard = shard
        self.watermark = watermark
        self.promised = promised
    }
}

/// A new owner asks a replica to promise that it will refuse changes from earlier epochs.
public struct PromiseRequest: Hashable, Sendable {
    /// Which shard.
    public var shard: UInt16
    /// The epoch that the placement gave to the asker.
    public var epoch: UInt64

    /// Makes a request.
    public init(shard: UInt16, epoch: UInt64) {
        self.shard = shard
        self.epoch = epoch
    }
}

/// A replica's response to a `PromiseRequest`.
public struct PromiseResponse: Hashable, Sendable {
    /// Which shard.
    public var shard: UInt16
    /// The promised epoch. If it is higher than the requested epoch, the request is refused.
    public var epoch: UInt64
    /// The latest version that the replica has.
    public var watermark: ShardVersion
    /// Whether the replica's data is usable; false for a learner that was never synced.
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
    /// Which shard.
    public var shard: UInt16
    /// The epoch in which the asker is replica, learner or new owner.
    public var epoch: UInt64
    /// The latest version that the asker has.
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

    /// Which shard.
    public var shard: UInt16
    /// The sender's epoch.
    public var epoch: UInt64
    /// The receiver's watermark before the transfer.
    public var from: ShardVersion
    /// The receiver's watermark after the last piece.
    public var to: ShardVersion
    /// The version on which the owner's epoch began. A replica whose watermark is above it but in an earlier epoch has
    /// changes that are not part of the shard's history.
    public var base: ShardVersion
    /// All rows of the shard, not only those above `from`.
    public var isWhole: Bool
    /// The number of this piece, from 0.
    public var piece: UInt32
    /// Whether it is the last.
    public var isLast: Bool
    /// Tombstones up to this change are forgotten.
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
    /// Which shard.
    public var shard: UInt16
    /// The sender's watermark.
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
