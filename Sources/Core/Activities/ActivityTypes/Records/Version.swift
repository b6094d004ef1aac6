/// Orders the states of a key: first by the epoch of the owner that assigned the version, then by sequence.
@usableFromInline package struct Version: Hashable, Sendable, Comparable {
    /// The epoch of the key's shard when the version was assigned. It starts at 1, and rises with each change of owner.
    @usableFromInline package var epoch: UInt64
    /// The number of this version within its key. It starts at 1, and keeps rising across instances.
    @usableFromInline package var sequence: UInt64

    /// The highest sequence accepted from a row. No key reaches it by counting, and it leaves room to keep counting
    /// without overflow.
    package static let sequenceMax: UInt64 = 1 << 62

    @inlinable package init(epoch: UInt64, sequence: UInt64) {
        self.epoch = epoch
        self.sequence = sequence
    }

    @inlinable package static func < (left: Version, right: Version) -> Bool {
        (left.epoch, left.sequence) < (right.epoch, right.sequence)
    }
}
