package import CarillonActivityTypes
package import CarillonCoreTypes
package import CarillonPrimitives
package import Codes
package import Wire

/// Collects writes into batches, and holds effects back until their batch is committed.
///
/// Invariants:
/// - The writes between two calls of `closeBatch` form one `write` effect, and batch numbers only increase.
/// - An effect passed to `afterWrites` or `after` is emitted only once the rows that it depends on are committed, so no
///   ack or push gets ahead of its data. The exceptions are the effects of a relinquished shard (`drop`,
///   `takeHeldEffects`).
/// - A commit releases the effects of its shard in the order in which they were held.
package final class WriteBuffer {
    /// The number of the batch that the current turn writes.
    package private(set) var batchNumber: UInt64 = 1
    private var writes: [ShardWrite] = []
    private var commitQueue = CommitQueue()
    private let reserved = ReservedRows()
    /// True while disk writes fail. Events are refused meanwhile.
    package private(set) var storeIsFailing = false

    private let stuckEffectsMax: Int
    private let outbox: OwnerOutbox
    private let shards: OwnedShards

    init(settings: OwnerSettings, outbox: OwnerOutbox, shards: OwnedShards) {
        stuckEffectsMax = settings.stuckEffectsMax
        self.outbox = outbox
        self.shards = shards
    }

    /// The number of effects that wait for a commit.
    package var heldBackCount: Int { commitQueue.count }

    /// How many of the effects that wait for a commit count against the node's limits, and so can slow producers down.
    /// Up to `stuckEffectsMax` effects of stuck shards are not counted, because refusing or slowing other requests
    /// would not release them.
    package var backlog: Int { commitQueue.count - min(commitQueue.stuckCount, stuckEffectsMax) }

    package var hasWrites: Bool { !writes.isEmpty }

    package var hasStuckShards: Bool { commitQueue.stuckCount > 0 }

    /// Refuses a request for a shard that has stopped committing. It uses `noAnswer`, like a timeout in the gateway,
    /// because an earlier attempt of the request may have been accepted.
    package func refuseStuck(_ origin: UInt64) {
        guard !storeIsFailing else { return outbox.refuseNotStored(origin) }
        outbox.refuse(origin, .noAnswer, "too few replicas of the shard are confirming writes; run `carillon status`")
    }

    /// Responds once all of the shard's writes so far are committed.
    package func respondAfterWrites(_ shard: UInt16, _ origin: UInt64, _ reply: Reply) {
        afterWrites(shard, .reply(origin: origin, reply))
    }

    /// Refuses a request whose own first attempt may be the reason, such as an end that finds its activity ended. The
    /// caller then stops retrying, so that attempt must be committed first, or a failover could lose it unnoticed.
    package func refuseAsDone(_ origin: UInt64, _ fault: Fault, in shard: UInt16, and other: UInt16? = nil) {
        assert(fault.mayMeanDone, "\(fault) need not wait")
        let second: UInt16 = other ?? shard
        guard !storeIsFailing || shards.isCommitted(shard) && shards.isCommitted(second) else {
            return outbox.refuseNotStored(origin)
        }
        outbox.counters.refused += 1
        afterWrites(shard, and: second, .reply(origin: origin, .refused(fault, retryMilliseconds: nil)))
    }

    package func isCommitted(_ batch: UInt64, in shard: UInt16) -> Bool { batch <= shards[shard].committed }

    package func raiseBatchNumber(to least: UInt64) { batchNumber = max(batchNumber, least) }

    /// The effects that wait for a commit of the shard.
    package func heldEffects(of shard: UInt16) -> [OwnerEffect] { Array(commitQueue.effects(of: shard)) }

    package func write(_ shard: UInt16, _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]?) {
        write(shard, RowContent(kind: kind.rawValue, key: key, value: value))
    }

    package func write(_ shard: UInt16, _ row: RowContent) {
        shards.noteWrite(to: shard, batch: batchNumber)
        writes.append(ShardWrite(shard: shard, row))
        if row.kind == StoredKind.token.rawValue { reserved.remove(named: row, in: shard) }
    }

    /// The number of rows that were passed to `reserve`, and not confirmed or overwritten since.
    package var reservedCount: Int { reserved.count }

    /// Writes the row of a token that does not exist yet. The caller must later `confirm`, overwrite or delete it.
    package func reserve(_ shard: UInt16, _ row: RowContent) {
        assert(row.kind == StoredKind.token.rawValue, "only the writes of tokens end a reservation")
        write(shard, row)
        reserved.insert(row, in: shard)
    }

    /// Writes a token's row, unless the last write of its key has reserved an equal one. Returns the row that the shard
    /// holds, so that the caller can share its bytes.
    package func confirm(_ shard: UInt16, _ row: RowContent) -> RowContent {
        if let written = reserved.remove(named: row, in: shard), written == row { return written }
        write(shard, row)
        return row
    }

    /// Emits an effect once all of the shard's writes so far are committed.
    package func afterWrites(_ shard: UInt16, _ effect: OwnerEffect) {
        if shards.isCommitted(shard) {
            outbox.emit(effect)
        } else {
            commitQueue.hold(effect, shard, until: shards[shard].written)
        }
    }

    /// Emits an effect once all writes so far of both shards are committed.
    package func afterWrites(_ first: UInt16, and second: UInt16, _ effect: OwnerEffect) {
        if shards.isCommitted(second) || first == second { return afterWrites(first, effect) }
        if shards.isCommitted(first) { return afterWrites(second, effect) }
        let batch = shards[second].written
        let adoption = shards[second].adoption
        commitQueue.hold(
            effect, first, until: shards[first].written,
            second: CommitQueue.Second(shard: second, batch: batch, adoption: adoption))
    }

    /// Emits an effect once the shard's rows up to `batch` are committed.
    package func after(_ shard: UInt16, _ batch: UInt64, _ effect: OwnerEffect) {
        // There is no need to wait beyond the last batch that has rows of this shard.
        let batch = min(batch, shards[shard].written)
        if batch <= shards[shard].committed {
            outbox.emit(effect)
        } else {
            outbox.counters.pinned += 1
            commitQueue.hold(effect, shard, until: batch)
        }
    }

    /// Emits this turn's rows as one `write` effect, and begins the next batch. Call it after `KeyWriter` and others
    /// that defer their rows have flushed.
    package func closeBatch() {
        guard hasWrites else { return }
        // `raiseBatchNumber` may have changed the batch's number since these rows were added.
        for write in writes { shards.noteWrite(to: write.shard, batch: batchNumber) }
        assert(writes.allSatisfy { shards[$0.shard].committed < batchNumber }, "a batch number is used again")
        outbox.emit(.write(writes, batch: batchNumber))
        batchNumber += 1
        writes = []
    }

    package func committed(_ shard: UInt16, upTo batch: UInt64) {
        guard shards.owns(shard), batch > shards[shard].committed else { return }
        shards.noteCommit(of: shard, upTo: batch)
        var seconds: [(effect: OwnerEffect, second: CommitQueue.Second)] = []
        outbox.emitAll { commitQueue.open(shard, upTo: batch, into: &$0, seconds: &seconds) }
        for item in seconds { holdFurther(item.effect, item.second) }
    }

    /// Handles an effect that waits for two shards, after the first has committed. It is emitted if the second has too,
    /// held if not, and dropped if the second has moved away.
    private func holdFurther(_ effect: OwnerEffect, _ second: CommitQueue.Second) {
        guard shards.owns(second.shard), shards[second.shard].adoption == second.adoption else {
            return drop(effect)
        }
        if second.batch <= shards[second.shard].committed {
            outbox.emit(effect)
        } else {
            commitQueue.hold(effect, second.shard, until: second.batch)
        }
    }

    /// Drops an effect that waited for a relinquished shard. A waiting caller is told to retry, and a `withdraw` still
    /// goes to this node's lanes. Other effects are left to the next owner.
    package func drop(_ effect: OwnerEffect) {
        if case .reply(let origin, _) = effect { outbox.refuseMoved(origin) }
        if case .withdraw = effect { outbox.emit(effect) }
    }

    /// Handles a failed write of `batch`: refuses the events whose acks wait for it or a later batch, and new events
    /// until the disk recovers. Other effects keep waiting, because the rows will be written again.
    package func storeFailed(_ batch: UInt64) {
        outbox.counters.storeFailures += 1
        storeIsFailing = true
        outbox.emit(.notice(.storeFailed(batch: batch)))
        let refused = commitQueue.removeEffects(from: batch) { effect in
            switch effect {
            case .reply(_, .acknowledged), .reply(_, .acknowledgedBoth), .reply(_, .put), .reply(_, .refused): true
            default: false
            }
        }
        // The failed batch is written again, and replicas may have it already.
        let detail: String = "disk writes are failing; the event may still be sent, with its alert, once they succeed"
        for case .reply(let origin, _) in refused { outbox.refuse(origin, .notStored, detail) }
    }

    package func storeRecovered() { storeIsFailing = false }

    package func watchForStuckShards(now: Moment) { commitQueue.watch(now: now.boot) }

    package func isStuck(_ shard: UInt16) -> Bool { commitQueue.isStuck(shard) }

    package func heldCount(of shard: UInt16) -> Int { commitQueue.count(of: shard) }

    package func takeHeldEffects(of shard: UInt16) -> [OwnerEffect] { commitQueue.takeAll(shard) }

    package func dropWrites(of relinquished: Set<UInt16>) {
        writes.removeAll { relinquished.contains($0.shard) }
        reserved.removeAll(in: relinquished)
    }
}

extension Fault {
    /// Whether the retry of a start, an end or a move can get this because its first attempt has taken effect.
    package var mayMeanDone: Bool { code == .ended || code == .superseded || code == .dismissed }
}
