import CarillonCoreTypes
import CarillonPrimitives

/// Remembers which shards have just been moved between live nodes. Such a shard is briefly without an active owner or
/// an in-sync replica, which is a health problem only if it lasts.
struct PlannedMoves {
    static let graceMilliseconds: Int64 = 10_000

    private var deadlines: [UInt16: BootTime] = [:]

    /// Records that a shard's placement entry changed from `old` to `new`, and starts the grace period if that was a
    /// planned move. `isOrderly` says that none of the old replicas is down or stopping.
    mutating func record(_ shard: UInt16, from old: ShardEntry, to new: ShardEntry, isOrderly: Bool, now: BootTime) {
        guard new.epoch != old.epoch else { return }
        let isRestart = new.replicas == old.replicas && new.learners == old.learners
        let isPlanned = isOrderly && old.epoch > 0 && !isRestart && !new.isAfterLoss
        deadlines[shard] = isPlanned ? now + Self.graceMilliseconds : nil
    }

    func contains(_ shard: UInt16, now: BootTime) -> Bool { now < deadlines[shard] ?? .distantPast }
}
