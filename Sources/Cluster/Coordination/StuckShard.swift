public import Wire

/// A shard that no node can serve, because too few of its copies can be read or written. It waits until the missing
/// nodes return or an operator accepts the loss of their data.
public struct StuckShard: Hashable, Sendable {
    /// 0…4096; 4096 is the registry.
    public var shard: UInt16
    /// The shard's replicas, the owner first.
    public var replicas: [NodeID]
    /// Members that live and have a copy.
    public var living: [NodeID]
    /// Members that do not answer. Accepting the loss gives up the data that only they have.
    public var missing: [NodeID]

    /// Makes a description.
    public init(shard: UInt16, replicas: [NodeID], living: [NodeID], missing: [NodeID]) {
        self.shard = shard
        self.replicas = replicas
        self.living = living
        self.missing = missing
    }
}
