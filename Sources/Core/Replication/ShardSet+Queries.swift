import CarillonCoreTypes
import CarillonPrimitives
package import Wire

/// Read-only queries about the shards of a node.
extension ShardSet {
    /// This node's role for a shard.
    package func role(_ shard: UInt16) -> ShardRole {
        guard shard <= Shard.registry else { return .none }
        let held = shards[Int(shard)]
        if let stage = held.stage { return .owner(stage) }
        if held.entry.replicas.contains(me) { return .replica }
        return held.entry.learners.contains(me) ? .learner : .none
    }

    /// The shard's epoch in the placement; 0 if it was never placed.
    package func epoch(_ shard: UInt16) -> UInt64 { shard <= Shard.registry ? shards[Int(shard)].epoch : 0 }

    /// The epoch (`ShardEntry.epoch`) below which this node refuses a shard's changes, to fence off earlier owners.
    package func promised(_ shard: UInt16) -> UInt64 { shard <= Shard.registry ? shards[Int(shard)].promised : 0 }

    /// Whether this node serves a shard.
    package func isActive(_ shard: UInt16) -> Bool {
        shard <= Shard.registry && shards[Int(shard)].stage == .active
    }

    /// Whether the shard is still being recovered after an operator accepted the loss of its missing replicas.
    package func isAfterLoss(_ shard: UInt16) -> Bool {
        shard <= Shard.registry && shards[Int(shard)].entry.isAfterLoss
    }

    /// The version up to which the table of a shard is complete.
    package func watermark(_ shard: UInt16) -> ShardVersion {
        shard <= Shard.registry ? shards[Int(shard)].table.watermark : .zero
    }

    /// Whether this node stays the shard's owner across a change of placement, and holds its writes until that is done.
    package func isRenewing(_ shard: UInt16) -> Bool { shard <= Shard.registry && shards[Int(shard)].renewal != nil }

    /// The epoch (placement number) in which this node writes to the shard as its owner, and the last version before
    /// that epoch. Nil until this node has made the epoch's first change, and on other nodes.
    package func opened(_ shard: UInt16) -> (epoch: UInt64, base: ShardVersion)? {
        guard shard <= Shard.registry, shards[Int(shard)].isOpen else { return nil }
        return (shards[Int(shard)].epoch, shards[Int(shard)].table.base)
    }

    /// The version up to which the tombstones of a shard have been dropped.
    package func purged(_ shard: UInt16) -> ShardVersion {
        shard <= Shard.registry ? shards[Int(shard)].table.purge : .zero
    }

    package func rowCounts(_ shard: UInt16) -> (live: Int, tombstones: Int) {
        let held: HeldShard = shards[Int(min(shard, Shard.registry))]
        return (held.table.rows.count - held.table.tombstoneCount, held.table.tombstoneCount)
    }

    /// The newest version of the shard that is on a write quorum; zero if there is none or this node is not writing to
    /// the shard as its owner.
    package func committed(_ shard: UInt16) -> ShardVersion {
        guard shard <= Shard.registry, shards[Int(shard)].committed > 0 else { return .zero }
        return ShardVersion(epoch: shards[Int(shard)].epoch, count: shards[Int(shard)].committed)
    }

    /// Whether this node's replica of a shard is intact, and so counts among the replicas that a new owner must read.
    package func isValid(_ shard: UInt16) -> Bool { shard <= Shard.registry && shards[Int(shard)].table.isValid }

    /// Whether `node` is in sync for a shard that this node owns: it is sent every change, and has stored at least one
    /// in this epoch.
    package func isInSync(_ shard: UInt16, _ node: NodeID) -> Bool {
        shard <= Shard.registry && shards[Int(shard)].members.contains { $0.peer.node == node && $0.isInSync }
    }

    /// The count and hash of this node's rows of a shard, with the version up to which they are complete.
    package func digest(_ shard: UInt16) -> ShardDigest {
        let table = shards[Int(min(shard, Shard.registry))].table
        return ShardDigest(
            shard: shard, watermark: table.watermark, count: UInt32(truncatingIfNeeded: table.rows.count),
            hash: table.hash)
    }

    /// The rows of a shard without tombstones, in no particular order, for `OwnerCore` to adopt.
    package func rows(of shard: UInt16) -> [ShardRow] {
        guard shard <= Shard.registry else { return [] }
        return shards[Int(shard)].table.rows.compactMap { $0.content.hasValue ? $0.traveling : nil }
    }

    /// The row with the kind and key of `name`, which may be a tombstone; nil if there is none.
    package func row(_ shard: UInt16, named name: RowContent) -> ShardRow? {
        guard shard <= Shard.registry else { return nil }
        return shards[Int(shard)].table.row(named: name)?.traveling
    }

    /// The number of rows in all shards, including tombstones.
    package var rowCount: Int { shards.reduce(0) { $0 + $1.table.rows.count } }

    /// Tombstones of all shards.
    package var tombstoneCount: Int { shards.reduce(0) { $0 + $1.table.tombstoneCount } }

    /// The approximate memory used by the rows of all shards, in bytes.
    package var byteCount: Int { shards.reduce(0) { $0 + $1.table.byteCount } }

    /// An estimate of the memory to reserve for a failover, in bytes. It covers taking over the shards of the peer with
    /// the most data here, and loading or transferring the device registry.
    package var failoverBytes: Int { sizes.largest(except: me) + registryLoadBytes }

    /// The reserve while `peer`, one of three nodes, is down. The other two could not survive a second failure, so it
    /// covers only the third of the shards that each will own again, or what is left to take over.
    package func failoverBytes(whileMissing peer: NodeID) -> Int {
        max(sizes.count(of: peer), sizes.largest(except: me) * 2 / 3) + registryLoadBytes
    }

    private var registryLoadBytes: Int { shards[Int(Shard.registry)].table.rows.count * Self.loadedRowBytes }

    /// The extra bytes that each row takes while its shard is loaded at startup or transferred to another node.
    private static var loadedRowBytes: Int { 64 }

    /// The number of shards that this node owns but does not serve: closed, or still in failover.
    package var closedCount: Int {
        led.count { $0.stage != nil && $0.stage != .active }
    }

    /// The number of shards whose replica here lags, because it was sent rows of a kind unknown to this release.
    package var tooNewCount: Int { shards.count(where: \.lacksUnknownRows) }

    /// The number of shards that this node serves.
    package var activeCount: Int { led.count { $0.stage == .active } }
}
