package import Wire

/// The placement of one shard: its epoch, owner, replicas and learners.
package struct ShardEntry: Hashable, Sendable {
    /// The most nodes that `replicas` or `former` may list. A longer list is refused when an entry is decoded.
    package static let replicasMax = 8

    /// Numbers the shard's successive placements; 0 means that it was never placed. It increases when the entry is
    /// replaced and when the owner restarts, but not when `former` is cleared.
    package var epoch: UInt64
    /// The replicas, the owner first; empty until the shard is placed.
    package var replicas: [NodeID]
    /// Members that receive the shard's changes but count towards no quorum: future replicas or, for the device
    /// registry, every member that is not a replica.
    package var learners: [NodeID]
    /// The previous replicas, which a new owner must also read. Empty once the owner has confirmed that it serves
    /// `epoch`. After an accepted loss, it holds the placeholder `givenUp` and the surviving nodes.
    package var former: [NodeID]

    package init(epoch: UInt64 = 0, replicas: [NodeID] = [], learners: [NodeID] = [], former: [NodeID] = []) {
        self.epoch = epoch
        self.replicas = replicas
        self.learners = learners
        self.former = former
    }

    /// The replica that assigns versions and sends to APNs.
    package var owner: NodeID? { replicas.first }

    /// Whether the node is a replica, a learner or a former replica.
    package func names(_ node: NodeID) -> Bool {
        replicas.contains(node) || learners.contains(node) || former.contains(node)
    }

    /// The write quorum, a majority: 1 of 1, 2 of 2, 2 of 3, 3 of 4 and of 5. With a smaller one a new owner would have
    /// to read more replicas, so adding replicas would make a failure worse instead of harmless.
    package var replicasNeeded: Int { Self.writesNeeded(of: replicas.count) }

    package static func writesNeeded(of replicas: Int) -> Int { replicas == 0 ? 0 : replicas / 2 + 1 }

    /// The read quorum: how many replicas a new owner must read, itself included. It overlaps every write quorum.
    package static func readsNeeded(of replicas: Int) -> Int { replicas - writesNeeded(of: replicas) + 1 }

    // MARK: Lost replicas

    /// A placeholder in `former` for the nodes that were gone when `carillon cluster recover` ran. It never responds,
    /// so the shard stays closed until an operator accepts the loss.
    package static let lost = NodeID(high: .max, low: .max)
    /// A placeholder in `former` for the replicas whose loss an operator has accepted. A new owner does not wait for
    /// it.
    package static let givenUp = NodeID(high: .max, low: .max - 1)

    /// Whether an operator has accepted a loss of replicas, and the owner has not yet confirmed that it has expired the
    /// surviving event records. The shard accepts no requests until then, because another failover would expire the new
    /// requests' records too.
    package var isAfterLoss: Bool { former.contains(Self.givenUp) }

    /// The nodes in `former`, without the `givenUp` placeholder.
    package var formerNodes: [NodeID] { isAfterLoss ? former.filter { $0 != Self.givenUp } : former }

    /// How many of `formerNodes` a new owner must read. After a loss it must read all of them, because no quorum is
    /// sure to include the most advanced one.
    package var formerReadsNeeded: Int {
        former.isEmpty || isAfterLoss || former.contains(Self.lost)
            ? formerNodes.count : Self.readsNeeded(of: former.count)
    }

    /// Sets `former` to `placeholder` followed by `nodes`, cut off at `replicasMax` elements.
    package mutating func setFormer(_ placeholder: NodeID, and nodes: [NodeID]) {
        former = [placeholder] + nodes.filter { $0 != placeholder }.prefix(ShardEntry.replicasMax - 1)
    }
}
