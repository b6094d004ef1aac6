import CarillonCoreTypes
import CarillonPrimitives
import Wire

/// Renewal: the owner of a shard goes from one epoch into the next without restarting the shard.
///
/// Every change of a shard's replicas or learners raises its *epoch*, the number of its placement. If the owner stays
/// the same, no other node can have changed the table, so the owner's in-memory state is still valid: starts and alerts
/// in flight, what each subscriber lacks, and pending receipts. A restart would lose those. The failover steps run as
/// usual, and the owner's writes wait until they finish.
extension ShardSet {
    /// Whether the owner may keep serving the shard into the epoch of `entry`. The write quorum must not shrink,
    /// because the acks that are waiting already tell producers how many replicas have their events.
    func mayRenew(_ shard: HeldShard, into entry: ShardEntry) -> Bool {
        shard.isServed && entry.owner == me && entry.epoch == shard.epoch + 1 && !entry.isAfterLoss
            && entry.replicasNeeded >= shard.entry.replicasNeeded && !settings.mutant.injectsBug(.nextEpochRestarts)
    }

    /// Resets the owner's state for the new epoch, without telling `OwnerCore` to stop serving.
    func beginRenewal(_ shard: HeldShard, now: BootTime) {
        shard.stepDown(to: nil)
        guard shard.renewal == nil else { return }
        shard.renewal = HeldShard.Renewal(until: now + settings.renewalMilliseconds)
        renewing.append(shard)
    }

    /// Gives up serving the shard across its change of epoch, and drops the writes that were waiting. `OwnerCore` then
    /// drops the shard, and adopts it again if the failover succeeds.
    func abandonRenewal(_ shard: HeldShard) {
        guard let renewal = shard.renewal.take() else { return }
        effects.append(.deactivated(shard: shard.number))
        guard shard.number == Shard.registry, !renewal.writes.isEmpty else { return }
        // The dropped writes have already changed the device registry in memory. Report the table's rows to undo that.
        let rows = renewal.writes.map {
            row($0.shard, named: $0.content) ?? ShardRow($0.content.tombstone, version: .zero)
        }
        effects.append(.registryChanged(rows))
    }

    /// Applies the waiting writes of each renewing shard whose new epoch is active, and abandons renewals that exceed
    /// their time or byte limit. It runs before the owner's writes of a turn, so that the older writes come first.
    func finishRenewals(batch: UInt64, now: BootTime) {
        guard !renewing.isEmpty else { return }
        var writes: [ShardWrite] = []
        for shard in renewing {
            guard let renewal = shard.renewal else { continue }
            if shard.stage == .active {
                shard.renewal = nil
                writes += renewal.writes
                // The new epoch's first change is committed, and with it all earlier ones.
                if renewal.writes.isEmpty { effects.append(.committed(shard: shard.number, upTo: batch - 1)) }
            } else if now >= renewal.until || renewal.byteCount > settings.renewalBytesMax {
                abandonRenewal(shard)
            }
        }
        renewing.removeAll { $0.renewal == nil }
        write(writes, batch: batch, now: now)
    }
}
