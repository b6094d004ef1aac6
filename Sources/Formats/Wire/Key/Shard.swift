/// The fixed hash ranges into which keys are divided.
public enum Shard {
    /// The number of shards, which is the same in every cluster and can never change.
    public static let count: UInt16 = 4096
    /// The ID of the extra shard that holds the device registry: devices, their tokens and topics. Every node has a
    /// replica of it.
    public static let registry: UInt16 = 4096
}

/// The shard of a key, 0…4095, which is the same for every instance of a name.
///
/// It is the top 12 bits of SipHash-2-4 over `Key.nameBytes`, unless the key names a partition. `seed` is created once
/// per cluster and is not secret.
public func shard(of key: Key, seed: (UInt64, UInt64)) -> UInt16 {
    key.partitionShard ?? UInt16(truncatingIfNeeded: SipHash.hash(key.nameBytes, seed: seed) >> 52)
}
