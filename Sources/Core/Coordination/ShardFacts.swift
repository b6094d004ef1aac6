import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// What owners have reported to the coordinator about each shard since its placement (its epoch) last changed.
struct ShardFacts: Sendable {
    struct Row: Hashable, Sendable {
        var epoch: UInt64 = 0
        /// When this coordinator first saw the shard in `epoch`.
        var since = BootTime.distantPast
        var isActive = false
        var isReleased = false
        var synced: [NodeID] = []
        /// When the new owner last reported that too few replicas have responded.
        var waitingAt = BootTime.distantPast
        /// When the owner was first asked for a handoff; nil if never.
        var askedAt: BootTime?
    }

    private(set) var rows = Array(repeating: Row(), count: Placement.entryCount)
    /// Increases when the placement changes or a progress report adds something, which makes a new scan due.
    private(set) var version: UInt64 = 0
    /// When each member last said that it is copying the device registry.
    private var copyingAt: [NodeID: BootTime] = [:]
    private var placementVersion = UInt64.max

    /// Resets the row of each shard whose epoch has changed in `placement`.
    mutating func follow(_ placement: Placement, now: BootTime) {
        guard placement.version != placementVersion else { return }
        placementVersion = placement.version
        version += 1
        for (index, entry) in placement.entries.enumerated() where entry.epoch != rows[index].epoch {
            rows[index] = Row(epoch: entry.epoch, since: now)
        }
    }

    /// Records a handoff request. Returns the milliseconds since the first one in this epoch.
    mutating func ask(ownerOf shard: UInt16, now: BootTime) -> Int64 {
        let since = rows[Int(shard)].askedAt ?? now
        rows[Int(shard)].askedAt = since
        return now - since
    }

    /// Records an owner's report that these shards are waiting for a read quorum, or another member's that it is
    /// waiting for the rows of the device registry.
    mutating func takeWaiting(_ shards: [Progress.ShardEpoch], from node: NodeID, placement: Placement, now: BootTime) {
        follow(placement, now: now)
        for item in shards where Int(item.shard) < rows.count {
            let entry = placement[item.shard]
            if entry.epoch == item.epoch, entry.owner == node { rows[Int(item.shard)].waitingAt = now }
            if item.shard == Shard.registry, entry.owner != node, entry.names(node) { copyingAt[node] = now }
        }
    }

    func copiesRegistry(_ node: NodeID, since time: BootTime) -> Bool { copyingAt[node] ?? .distantPast > time }

    /// Records a progress report, ignoring shards that the sender does not own in the reported epoch.
    mutating func record(_ progress: Progress, from node: NodeID, placement: Placement, now: BootTime) {
        follow(placement, now: now)
        func isCurrent(_ shard: UInt16, _ epoch: UInt64) -> Bool {
            Int(shard) < rows.count && placement[shard].epoch == epoch && placement[shard].owner == node
        }
        for item in progress.active where isCurrent(item.shard, item.epoch) && !rows[Int(item.shard)].isActive {
            rows[Int(item.shard)].isActive = true
            version += 1
        }
        for item in progress.released where isCurrent(item.shard, item.epoch) && !rows[Int(item.shard)].isReleased {
            rows[Int(item.shard)].isReleased = true
            version += 1
        }
        for item in progress.synced where isCurrent(item.shard, item.epoch) {
            let entry = placement[item.shard]
            guard entry.replicas.contains(item.member) || entry.learners.contains(item.member),
                !rows[Int(item.shard)].synced.contains(item.member)
            else { continue }
            rows[Int(item.shard)].synced.append(item.member)
            version += 1
        }
    }
}
