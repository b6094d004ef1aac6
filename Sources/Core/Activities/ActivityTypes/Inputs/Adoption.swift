package import Wire

/// A shard that this node begins to serve, with its stored rows.
package struct Adoption: Sendable {
    /// 0…4095 for keys, or `Shard.registry` (4096), the extra shard that holds the device registry.
    package var shard: UInt16
    /// The shard's epoch, a number that rises with each change of owner. New events get it as their `Version.epoch`.
    package var epoch: UInt64
    /// How many replicas of the shard store an acknowledged event.
    package var replicaCount: Int
    /// The shard's rows in any order, without deleted rows and without the tokens that `ShardLoader.readAhead` has
    /// already loaded.
    package var rows: [RowContent]
    /// Whether another node owned the shard before; false if this node has only restarted. Settled states of the last
    /// minute are then resent without their alerts, because the former owner may have sent an older state after them.
    package var isReassertion: Bool
    /// Whether an operator has accepted that the shard may have lost its latest writes. Devices may show those lost
    /// states, so the surviving records are not sent again, unless they are not due yet.
    package var isPartial: Bool
    /// Only for the device registry: whether this node keeps the `DeviceTable` that it already has in memory. `rows`
    /// then holds only corrections to it, which may include deletions.
    package var isIncremental: Bool

    package init(
        shard: UInt16, epoch: UInt64, replicaCount: Int = 1, rows: [RowContent],
        isReassertion: Bool = false, isPartial: Bool = false, isIncremental: Bool = false
    ) {
        self.shard = shard
        self.epoch = epoch
        self.replicaCount = replicaCount
        self.rows = rows
        self.isReassertion = isReassertion
        self.isPartial = isPartial
        self.isIncremental = isIncremental
    }
}
