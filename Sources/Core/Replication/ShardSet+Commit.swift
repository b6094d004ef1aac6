import CarillonCoreTypes
import Wire

/// Decides when a change is committed: once a write quorum of its shard's replicas has it on disk.
/// `ShardEntry.replicasNeeded` is that quorum, and `durable(on:own:)` in ShardMember.swift counts the replicas.
extension ShardSet {
    /// Queues a shard for `checkAll`, which finds out whether more of its changes are now committed.
    func scheduleCheck(_ shard: HeldShard) {
        guard !shard.isToCheck else { return }
        shard.isToCheck = true
        toCheck.append(shard)
    }

    func checkAll() {
        guard !toCheck.isEmpty else { return }
        let queued = toCheck
        toCheck = []
        for shard in queued {
            shard.isToCheck = false
            guard shard.isOpen else { continue }
            check(shard)
            reportMembers(shard)
        }
    }

    private func check(_ shard: HeldShard) {
        // Every read quorum of a failover overlaps this quorum, so the next owner finds each committed change.
        var needed = shard.replicasNeeded
        if settings.mutant.injectsBug(.copiesOnOwnerOnly) { needed = 1 }
        if settings.mutant.injectsBug(.twoCopiesAreEnough) { needed = min(needed, 2) }
        shard.advanceCommitted(replicasNeeded: needed)
        assert(
            shard.isConsistentOwner || settings.mutant.injectsAnyBug, "an open shard breaks an invariant of HeldShard")
        // Inherited rows are safe to serve only once a change of this epoch is committed, as with Raft's no-op.
        guard shard.committed > 0 else { return }
        let batch = shard.uncommitted.remove(upTo: shard.committed)
        if shard.stage == .opening {
            shard.stage = .active
            counters.activations += 1
            if shard.mayBeConfirmed { openProgress.active.append(shard.placed) }
            let number = shard.number
            let epoch = shard.epoch
            effects.append(shard.renewal == nil ? .activated(shard: number, epoch: epoch) : .renewed(shard: number))
        } else if let batch {
            effects.append(.committed(shard: shard.number, upTo: batch))
        }
    }
}
