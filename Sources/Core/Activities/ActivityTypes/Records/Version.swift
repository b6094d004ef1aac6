/// Orders the states of a key: first by the epoch of the owner that assigned the version, then by sequence.
package struct Version: Hashable, Sendable, Comparable {
    /// Ownership epoch of the key's shard, from 1.
    package var epoch: UInt64
    /// Counts the versions of a key, from 1, over all its instances.
    package var sequence: UInt64

    /// The highest sequence accepted from a row. No key reaches it by counting, and it leaves room to keep counting
    /// without overflow.
    package static let sequenceMax: UInt64 = 1 << 62

    /// Makes a version.
    package init(epoch: UInt64, sequence: UInt64) {
        self.epoch = epoch
        self.sequence = sequence
    }

    /// Epoch first.
    package static func < (left: Version, right: Version) -> Bool {
        (left.epoch, left.sequence) < (right.epoch, right.sequence)
    }
}
