import CoreTypes
import Delivery
import Wire

/// Replicate: collects writes into batches, and holds effects back until their batch is committed.
extension OwnerCore {
    /// Writes, or with nil deletes, a row of a name's shard.
    func write(_ name: Name, _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]?) {
        write(name.shard, kind, key, value)
    }

    /// Writes, or with nil deletes, a row whose key is the name.
    func writeNamed(_ name: Name, _ kind: StoredKind, _ value: [UInt8]?) {
        write(name.shard, name.row(kind, value))
    }

    func write(_ shard: UInt16, _ kind: StoredKind, _ key: [UInt8], _ value: [UInt8]?) {
        write(shard, RowContent(kind: kind.rawValue, key: key, value: value))
    }

    func write(_ shard: UInt16, _ row: RowContent) {
        shards[Int(shard)].written = openBatch.number
        openBatch.write(shard, row)
    }

    /// Whether nothing of the shard waits for copies.
    func isCommitted(_ shard: UInt16) -> Bool { shards[Int(shard)].written <= shards[Int(shard)].committed }

    /// Emits an effect once all of the shard's writes so far are committed.
    func afterWrites(_ shard: UInt16, _ effect: OwnerEffect) {
        if isCommitted(shard) || isLetOutEarly(effect) {
            effects.append(effect)
        } else {
            gate.hold(effect, shard, until: shards[Int(shard)].written)
        }
    }

    /// The same for everything written of two shards.
    func afterWrites(_ first: UInt16, and second: UInt16, _ effect: OwnerEffect) {
        if isCommitted(second) || first == second { return afterWrites(first, effect) }
        if isCommitted(first) { return afterWrites(second, effect) }
        guard !isLetOutEarly(effect) else { return effects.append(effect) }
        let (batch, adoption) = (shards[Int(second)].written, shards[Int(second)].adoption)
        gate.hold(
            effect, first, until: shards[Int(first)].written,
            second: Gate.Second(shard: second, batch: batch, adoption: adoption))
    }

    /// Emits an effect once the shard's rows up to `batch` are committed.
    func after(_ shard: UInt16, _ batch: UInt64, _ effect: OwnerEffect) {
        // There is no need to wait beyond the last batch that has rows of this shard.
        let batch = min(batch, shards[Int(shard)].written)
        if batch <= shards[Int(shard)].committed || isLetOutEarly(effect) {
            effects.append(effect)
        } else {
            counters.pinned += 1
            gate.hold(effect, shard, until: batch)
        }
    }

    private func isLetOutEarly(_ effect: OwnerEffect) -> Bool {
        guard let mutant else { return false }
        switch effect {
        case .reply: return mutant == .ackBeforeCommit
        case .offer: return mutant == .sendBeforeCommit
        default: return false
        }
    }

    /// The newest record of a name is to be written in this batch.
    func touchRecord(_ name: Name) {
        name.newest?.batch = openBatch.number
        shards[Int(name.shard)].written = openBatch.number
        openBatch.addRecord(of: name)
    }

    /// Writes the record beside the newest, if it is of use after a restart. Its offers wait for this batch anyway,
    /// which holds the newest record's row.
    func writeBeside(_ name: Name) {
        guard let beside = name.beside else { return }
        beside.batch = openBatch.number
        guard beside.isStored else { return }
        var none = RecentEvents()
        write(name.shard, beside.record.moveIntoRow(.beside, key: name.stem.bytes, recent: &none))
        // Without an intent a restart would take it for unsent, and might send it after the newest.
        if beside.isReleased, !name.hasIntent(for: beside) { writeIntent(for: beside, of: name) }
    }

    /// Records that the event may have left.
    func writeIntent(for sending: Sending, of name: Name) {
        name.intended = sending.born
        writeNamed(name, .intent, SmallRows.encodeIntent(born: sending.born))
    }

    /// The outcomes of a name are to be written with the next batch, or after `settlementMilliseconds` at the latest.
    /// Few receipts wait for them, and a flush of their own would double those of a lightly loaded node. If they are
    /// lost, the event is sent once more, without its alert.
    func touchSettlement(_ name: Name) {
        let wait = isStopping || shards[Int(name.shard)].isPaused ? 0 : settings.settlementMilliseconds
        openBatch.addSettlement(of: name, by: now.bootMilliseconds + wait)
    }

    /// Emits an effect once everything that is known of a name is committed, its outcomes too.
    func afterWrites(of name: Name, _ effect: OwnerEffect) {
        awaitSettlement(of: name)
        afterWrites(name.shard, effect)
    }

    /// Counts the name's unwritten outcomes among the writes of its shard that effects wait for.
    func awaitSettlement(of name: Name) {
        guard name.settlementIsDirty else { return }
        shards[Int(name.shard)].written = openBatch.number
        openBatch.hurrySettlements(now: now.bootMilliseconds)
    }

    /// The node is about to stop, so no outcome waits to be written any more.
    package func prepareToStop() {
        isStopping = true
        openBatch.hurrySettlements(now: now.bootMilliseconds)
    }

    func closeBatch() {
        guard let (number, writes) = openBatch.close(now: now.bootMilliseconds) else { return }
        for write in writes { shards[Int(write.shard)].written = number }
        effects.append(.write(writes, batch: number))
    }

    // MARK: Commits

    func committed(_ shard: UInt16, upTo batch: UInt64) {
        guard owns(shard), batch > shards[Int(shard)].committed else { return }
        shards[Int(shard)].committed = batch
        var seconds: [(effect: OwnerEffect, second: Gate.Second)] = []
        gate.open(shard, upTo: batch, into: &effects, seconds: &seconds)
        for item in seconds { holdFurther(item.effect, item.second) }
    }

    /// Continues an effect whose first shard has committed. The second may still be uncommitted, or may have moved
    /// away.
    private func holdFurther(_ effect: OwnerEffect, _ second: Gate.Second) {
        guard owns(second.shard), shards[Int(second.shard)].adoption == second.adoption else {
            return drop(effect)
        }
        if second.batch <= shards[Int(second.shard)].committed {
            effects.append(effect)
        } else {
            gate.hold(effect, second.shard, until: second.batch)
        }
    }

    /// Drops an effect that waited for a relinquished shard. A waiting caller is told to retry, and this node's lanes
    /// still hear what is withdrawn; other effects are left to the next owner.
    func drop(_ effect: OwnerEffect) {
        if case .reply(let origin, _) = effect { refuseMoved(origin) }
        if case .withdraw = effect { effects.append(effect) }
    }

    /// Refuses events until the disk recovers, including those that wait for this batch or a later one. Other effects
    /// keep waiting, because the rows will be written again.
    func storeFailed(_ batch: UInt64) {
        counters.storeFailures += 1
        storeIsFailing = true
        effects.append(.notice(.storeFailed(batch: batch)))
        let refused = gate.take(from: batch) { effect in
            switch effect {
            case .reply(_, .acknowledged), .reply(_, .acknowledgedBoth): true
            default: false
            }
        }
        for case .reply(let origin, _) in refused { refuseNotStored(origin) }
    }
}
