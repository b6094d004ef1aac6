public import Wire

/// The placement of one shard: its epoch, owner, replicas and learners.
public struct ShardEntry: Hashable, Sendable {
    /// Grows with every change of the entry, and when the owner comes back under a new generation; 0: never placed.
    public var epoch: UInt64
    /// The replicas, the owner first; empty until the shard is placed.
    public var replicas: [NodeID]
    /// Members that get copies but count for no quorum: future replicas, or readers of the registry.
    public var learners: [NodeID]
    /// The replicas before the set changed, until the owner confirms `epoch`; empty when there is nothing to confirm.
    public var former: [NodeID]

    /// Makes an entry.
    public init(epoch: UInt64 = 0, replicas: [NodeID] = [], learners: [NodeID] = [], former: [NodeID] = []) {
        self.epoch = epoch
        self.replicas = replicas
        self.learners = learners
        self.former = former
    }

    /// The replica that assigns versions and sends to APNs.
    public var owner: NodeID? { replicas.first }

    /// Whether the node is a replica, a learner or a former replica.
    func names(_ node: NodeID) -> Bool { replicas.contains(node) || learners.contains(node) || former.contains(node) }

    /// The write quorum, a majority: 1 of 1, 2 of 2, 2 of 3, 3 of 4 and of 5. With a smaller one a new owner would have
    /// to read more replicas, so adding replicas would make a failure worse instead of harmless.
    public var copiesNeeded: Int { Self.writesNeeded(of: replicas.count) }

    static func writesNeeded(of replicas: Int) -> Int { replicas == 0 ? 0 : replicas / 2 + 1 }

    /// The read quorum: how many replicas a new owner must read, itself included. It overlaps every write quorum.
    public static func readsNeeded(of replicas: Int) -> Int { replicas - writesNeeded(of: replicas) + 1 }
}
