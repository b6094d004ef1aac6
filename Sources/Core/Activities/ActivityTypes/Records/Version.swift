/// Which of two states of a key is newer: the epoch of the owner that assigned it, then the owner's count.
package struct Version: Hashable, Sendable, Comparable {
    /// Ownership epoch of the key's shard, from 1.
    package var epoch: UInt64
    /// Counts the versions of a name, from 1, over all its instances.
    package var sequence: UInt64

    /// The highest sequence accepted from a row. No name reaches it by counting, and it leaves room to count on without
    /// overflow.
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
