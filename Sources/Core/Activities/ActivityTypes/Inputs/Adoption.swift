package import Wire

/// A shard that this node begins to serve, with its stored rows.
package struct Adoption: Sendable {
    /// 0…4096; 4096 is the registry.
    package var shard: UInt16
    /// The ownership epoch, which is part of every new version of the shard's keys.
    package var epoch: UInt64
    /// How many replicas an acknowledged event of the shard has.
    package var replicaCount: Int
    /// Every row of its table that has a value and was not read ahead, in any order.
    package var rows: [RowContent]
    /// Whether another node, or an earlier run of this one, owned the shard. Records sent within the last minute are
    /// then resent without their alerts, because the former owner may have sent an older message after them.
    package var isReassertion: Bool
    /// Whether newer states may have been lost. Devices may show those, so the surviving records are not sent again,
    /// except those that are not due yet.
    package var isPartial: Bool
    /// For the registry: the observed table stays, and `rows` only corrects it. They may include tombstones.
    package var isIncremental: Bool

    /// Makes an adoption.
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
