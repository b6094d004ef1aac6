package import Wire

/// A node that owns shards, and one of them. Messages between owners are addressed to a shard.
package struct OwnerAddress: Hashable, Sendable {
    package var node: NodeID
    package var shard: UInt16

    package init(node: NodeID, shard: UInt16) {
        self.node = node
        self.shard = shard
    }
}

/// The nodes that own shards of keys, as one node knows them.
package struct OwnerDirectory: Sendable {
    /// Nil if this node owns none.
    package var own: OwnerAddress?
    package var others: [OwnerAddress]

    package init(own: OwnerAddress? = nil, others: [OwnerAddress] = []) {
        self.own = own
        self.others = others
    }
}
