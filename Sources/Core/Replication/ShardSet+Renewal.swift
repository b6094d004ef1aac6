import CarillonCoreTypes
import Wire

/// Renewal: the owner of a shard goes from one epoch into the next without restarting the shard.
///
/// Every change of a shard's copies opens an epoch. If the owner stays, nobody else can have changed the table, so what
/// it has in memory still holds: starts and alerts that are under way, who lacks what, and who waits for receipts. A
/// restart would have to give those up. The take-over runs as ever, and the owner's writes wait for its end.
extension ShardSet {
    /// Whether the owner may keep the shard through the epoch of `entry`. Acks that are waiting have named a number of
    /// copies, so that number must not fall.
    func mayRenew(_ shard: HeldShard, into entry: ShardEntry) -> Bool {
        shard.isServed && entry.owner == me && entry.epoch == shard.epoch + 1 && !entry.isAfterLoss
            && entry.replicasNeeded >= shard.entry.replicasNeeded && settings.mutant != .nextEpochRestarts
    }

    /// Steps down for the take-over without telling the owner's core.
    func beginRenewal(_ shard: HeldShard, now: Int64) {
        shard.stepDown(to: nil)
        guard shard.renewal == nil else { return }
        shard.renewal = HeldShard.Renewal(until: now + settings.renewalMilliseconds)
        renewing.append(shard)
    }

    /// Gives a renewal up. The owner's core then lets the shard go, and adopts it again if the take-over succeeds.
    func abandonRenewal(_ shard: HeldShard) {
        guard let renewal = shard.renewal.take() else { return }
        effects.append(.deactivated(shard: shard.number))
        guard shard.number == Shard.registry, !renewal.writes.isEmpty else { return }
        // The registry's tokens stay in memory, where the writes that are dropped here have changed them.
        let rows = renewal.writes.map {
            row($0.shard, named: $0.content) ?? ShardRow($0.content.tombstone, version: .zero)
        }
        effects.append(.registryChanged(rows))
    }

    /// Ends the renewals whose epoch is active, and abandons those that take too long or hold too much. It runs
    /// before the owner's writes of a turn, so the ones that have waited come first.
    func finishRenewals(batch: UInt64, now: Int64) {
        guard !renewing.isEmpty else { return }
        var writes: [ShardWrite] = []
        for shard in renewing {
            guard let renewal = shard.renewal else { continue }
            if shard.stage == .active {
                shard.renewal = nil
                writes += renewal.writes
                // The change that opened the epoch has committed all earlier ones.
                if renewal.writes.isEmpty { effects.append(.committed(shard: shard.number, upTo: batch - 1)) }
            } else if now >= renewal.until || renewal.byteCount > settings.renewalBytesMax {
                abandonRenewal(shard)
            }
        }
        renewing.removeAll { $0.renewal == nil }
        write(writes, batch: batch, now: now)
    }
}
