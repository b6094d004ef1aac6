/// The keys of the partitions of a large activity (Docs/Internals/Starts.md).
///
/// In such a key, the first two bytes hold `0x8000` plus its shard instead of the version and the kind. It therefore
/// has rows of its own, lies in the shard that was chosen for it, and cannot be named by a producer.
extension Key {
    static func isPartition(_ bytes: [UInt8]) -> Bool { bytes[0] & 0xF0 == 0x80 }

    /// The shard of the partition that this key names. Nil if it is not a partition's key.
    package var partitionShard: UInt16? {
        Self.isPartition(bytes) ? UInt16(bytes[0] & 0x0F) << 8 | UInt16(bytes[1]) : nil
    }

    /// Returns the key of this activity's partition in `shard` or, for nil, of the activity itself. A channel's key is
    /// returned unchanged.
    package func with(partitionShard shard: UInt16?) -> Key {
        guard kind == .activity, shard != partitionShard else { return self }
        var bytes: [UInt8] = bytes
        bytes[0] = shard.map { 0x80 | UInt8($0 >> 8) & 0x0F } ?? Self.layoutVersion
        bytes[1] = shard.map { UInt8(truncatingIfNeeded: $0) } ?? Kind.activity.rawValue
        return Key(checked: bytes)
    }

    /// The activity that a partition belongs to. Any other key returns itself.
    package var whole: Key { with(partitionShard: nil) }
}

extension KeyStem {
    package var isOfPartition: Bool { bytes[0] & 0xF0 == 0x80 }
}
