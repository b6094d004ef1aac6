package import Wire

/// A shard that no node can serve, because too few of its replicas can be read or written. It waits until the missing
/// nodes return or an operator accepts the loss of their data.
package struct StuckShard: Hashable, Sendable {
    /// The shard's number: 0…4095 for keys, or `Shard.registry` (4096) for the device registry.
    package var shard: UInt16
    /// The shard's replicas, the owner first.
    package var replicas: [NodeID]
    /// The members that are alive and hold the shard's data.
    package var living: [NodeID]
    /// The shard's current or former replicas that are dead or removed. Accepting the loss discards the data that only
    /// they have.
    package var missing: [NodeID]

    package init(shard: UInt16, replicas: [NodeID], living: [NodeID], missing: [NodeID]) {
        self.shard = shard
        self.replicas = replicas
        self.living = living
        self.missing = missing
    }
}
