/// A shard that this node begins to serve, with its stored rows.
public struct Adoption: Sendable {
    /// A row of the shard's table that has a value.
    public typealias Row = (kind: UInt8, key: [UInt8], value: [UInt8])

    /// 0…4096; 4096 is the registry.
    public var shard: UInt16
    /// Ownership epoch: goes into the versions of its names.
    public var epoch: UInt64
    /// How many copies an acknowledged event of the shard has.
    public var copies: Int
    /// Every row of its table that was not read ahead, in any order.
    public var rows: [Row]
    /// Whether another node, or an earlier run of this one, owned the shard. Records sent within the last minute are
    /// then resent quietly, because the former owner may have sent an older message after them.
    public var isReassertion: Bool
    /// Whether newer states may have been lost. Devices may show those, so the surviving records are not sent again.
    public var isPartial: Bool

    /// Makes an adoption.
    public init(
        shard: UInt16, epoch: UInt64, copies: Int = 1, rows: [Row],
        isReassertion: Bool = false, isPartial: Bool = false
    ) {
        self.shard = shard
        self.epoch = epoch
        self.copies = copies
        self.rows = rows
        self.isReassertion = isReassertion
        self.isPartial = isPartial
    }
}
