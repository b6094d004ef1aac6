import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// When an owner may drop a shard's tombstones.
extension HeldShard {
    /// How many tombstones accumulate before a write drops them together.
    private static let tombstonesKept = 16
    private static let tombstonesWorthKeeping = 64

    /// The version up to which the next write drops tombstones. It stays at `table.purge` until there are
    /// `tombstonesKept` of them, and then advances to what every replica and learner has stored.
    func purgeWithWrite(mutant: Mutant?) -> ShardVersion {
        let purge = table.purge
        guard table.tombstoneCount >= Self.tombstonesKept, !mutant.injectsBug(.tombstonesDroppedEarly)
        else { return purge }
        let passed = members.durableOnAll(own: ownDurable)
        guard passed > 0 else { return purge }
        return max(purge, limited(ShardVersion(epoch: table.watermark.epoch, count: passed)))
    }

    /// The version up to which the periodic sweep drops tombstones, or zero to drop none. While a replica or learner is
    /// away, they are kept for `keepMilliseconds`, unless `isCheaperWhole` allows an earlier drop.
    func purgeDue(now: BootTime, keepMilliseconds: Int64) -> ShardVersion {
        let watermark = table.watermark
        let passed = members.durableOnAll(own: ownDurable)
        if passed > 0 { return limited(ShardVersion(epoch: watermark.epoch, count: passed)) }
        guard let since = tombstonesSince else {
            tombstonesSince = (watermark, now)
            return .zero
        }
        guard now - since.time >= keepMilliseconds || isCheaperWhole(since.version) else {
            return .zero
        }
        let purge = limited(since.version)
        // If `purgeLimit` cut the purge short, keep the old timer, so that the remaining tombstones stay due.
        if purge == since.version { tombstonesSince = (watermark, now) }
        return purge
    }

    private func limited(_ purge: ShardVersion) -> ShardVersion { min(purge, table.purgeLimit ?? purge) }

    /// Whether to drop the tombstones up to `version` early. They are kept while a replica is away, to spare it a
    /// transfer of the whole shard. Once they outnumber the live rows that costs more than it saves, and a producer
    /// that keeps creating and deleting rows could fill the memory of all nodes.
    private func isCheaperWhole(_ version: ShardVersion) -> Bool {
        table.tombstoneCount > max(Self.tombstonesWorthKeeping, table.rows.count - table.tombstoneCount)
            && version.epoch == epoch && version.count <= committed
            && !members.contains { $0.state == .syncing }
    }
}
