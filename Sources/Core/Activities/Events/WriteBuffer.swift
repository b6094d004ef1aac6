import Codes
import CoreTypes
import Primitives
import Wire

/// Collects writes into batches, and holds effects back until their batch is committed.
final class WriteBuffer {
    private var openBatch = OpenBatch()
    private var gate = Gate()
    private var isStopping = false
    /// True while disk writes fail. Events are refused meanwhile.
    private(set) var storeIsFailing = false

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards

    init(context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
    }

    private var now: Moment { context.now }

    /// Effects that wait for disk and copies.
    var heldBackCount: Int { gate.count }

    /// The held effects that count against the limits of the whole node and the producers' credit. What waits for stuck
    /// shards is left out, because refusing or slowing others would not make it less.
    var backlog: Int { gate.count - min(gate.stuckCount, context.settings.stuckEffectsMax) }

    /// The number of the batch that the current turn writes.
    var batchNumber: UInt64 { openBatch.number }

    /// When unwritten outcomes need a batch of their own, in milliseconds since boot.
    var settlementDeadline: Int64 { openBatch.settlementsAt }

    var hasStuckShards: Bool { gate.stuckCount > 0 }

    /// The code is the one with which the gateway gives a request up, because the same holds: an earlier attempt may
    /// have been accepted.
    func refuseStuck(_ origin: UInt64) {
        guard !storeIsFailing else { return outbox.refuseNotStored(origin) }
        outbox.refuse(origin, .noAnswer, "too few replicas of the shard are confirming writes; run `carillon status`")
    }

    /// Answers once everything written of the shard so far is committed.
    func answerAfterWrites(_ shard: UInt16, _ origin: UInt64, _ reply: Reply) {
        afterWrites(shard, .reply(origin: origin, reply))
    }

    func isCommitted(_ batch: UInt64, in shard: UInt16) -> Bool { batch <= shards[shard].committed }

    func raiseBatchNumber(to least: UInt64) { openBatch.raiseNumber(to: least) }

    /// The effects that wait for a commit of the shard.
    func heldEffects(of shard: UInt16) -> [OwnerEffect] { Array(gate.effects(of: shard)) }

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
        shards.noteWrite(to: shard, batch: openBatch.number)
        openBatch.write(shard, row)
    }

    /// Emits an effect once all of the shard's writes so far are committed.
    func afterWrites(_ shard: UInt16, _ effect: OwnerEffect) {
        if shards.isCommitted(shard) || isLetOutEarly(effect) {
            outbox.emit(effect)
        } else {
            gate.hold(effect, shard, until: shards[shard].written)
        }
    }

    /// The same for everything written of two shards.
    func afterWrites(_ first: UInt16, and second: UInt16, _ effect: OwnerEffect) {
        if shards.isCommitted(second) || first == second { return afterWrites(first, effect) }
        if shards.isCommitted(first) { return afterWrites(second, effect) }
        guard !isLetOutEarly(effect) else { return outbox.emit(effect) }
        let (batch, adoption) = (shards[second].written, shards[second].adoption)
        gate.hold(
            effect, first, until: shards[first].written,
            second: Gate.Second(shard: second, batch: batch, adoption: adoption))
    }

    /// Emits an effect once the shard's rows up to `batch` are committed.
    func after(_ shard: UInt16, _ batch: UInt64, _ effect: OwnerEffect) {
        // There is no need to wait beyond the last batch that has rows of this shard.
        let batch = min(batch, shards[shard].written)
        if batch <= shards[shard].committed || isLetOutEarly(effect) {
            outbox.emit(effect)
        } else {
            outbox.counters.pinned += 1
            gate.hold(effect, shard, until: batch)
        }
    }

    private func isLetOutEarly(_ effect: OwnerEffect) -> Bool {
        guard let mutant = context.mutant else { return false }
        switch effect {
        case .reply: return mutant == .ackBeforeCommit
        case .offer: return mutant == .sendBeforeCommit
        default: return false
        }
    }

    /// The newest record of a name is to be written in this batch.
    func touchRecord(_ name: Name) {
        name.newest?.batch = openBatch.number
        shards.noteWrite(to: name.shard, batch: openBatch.number)
        openBatch.addRecord(of: name)
    }

    /// Writes the record beside the newest, if it is of use after a restart. Its offers wait for this batch anyway,
    /// which holds the newest record's row.
    func writeBeside(_ name: Name) {
        guard let beside = name.beside else { return }
        beside.batch = openBatch.number
        guard beside.isStored else { return }
        write(name.shard, name.moveIntoBesideRow(beside))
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
        let wait = isStopping || shards[name.shard].isPaused ? 0 : context.settings.settlementMilliseconds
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
        shards.noteWrite(to: name.shard, batch: openBatch.number)
        hurrySettlements()
    }

    /// The node is about to stop, so no outcome waits to be written any more.
    func prepareToStop() {
        isStopping = true
        hurrySettlements()
    }

    func closeBatch() {
        guard let (number, writes) = openBatch.close(now: now.bootMilliseconds) else { return }
        for write in writes { shards.noteWrite(to: write.shard, batch: number) }
        outbox.emit(.write(writes, batch: number))
    }

    func committed(_ shard: UInt16, upTo batch: UInt64) {
        guard shards.owns(shard), batch > shards[shard].committed else { return }
        shards.noteCommit(of: shard, upTo: batch)
        var seconds: [(effect: OwnerEffect, second: Gate.Second)] = []
        outbox.emitAll { gate.open(shard, upTo: batch, into: &$0, seconds: &seconds) }
        for item in seconds { holdFurther(item.effect, item.second) }
    }

    /// Continues an effect whose first shard has committed. The second may still be uncommitted, or may have moved
    /// away.
    private func holdFurther(_ effect: OwnerEffect, _ second: Gate.Second) {
        guard shards.owns(second.shard), shards[second.shard].adoption == second.adoption else {
            return drop(effect)
        }
        if second.batch <= shards[second.shard].committed {
            outbox.emit(effect)
        } else {
            gate.hold(effect, second.shard, until: second.batch)
        }
    }

    /// Drops an effect that waited for a relinquished shard. A waiting caller is told to retry, and this node's lanes
    /// still hear what is withdrawn; other effects are left to the next owner.
    func drop(_ effect: OwnerEffect) {
        if case .reply(let origin, _) = effect { outbox.refuseMoved(origin) }
        if case .withdraw = effect { outbox.emit(effect) }
    }

    /// Refuses events until the disk recovers, including those that wait for this batch or a later one. Other effects
    /// keep waiting, because the rows will be written again.
    func storeFailed(_ batch: UInt64) {
        outbox.counters.storeFailures += 1
        storeIsFailing = true
        outbox.emit(.notice(.storeFailed(batch: batch)))
        let refused = gate.take(from: batch) { effect in
            switch effect {
            case .reply(_, .acknowledged), .reply(_, .acknowledgedBoth): true
            default: false
            }
        }
        for case .reply(let origin, _) in refused { outbox.refuseNotStored(origin) }
    }

    /// Takes back what a follower's lane may still be retrying, which could otherwise ring minutes later.
    func recall(from follower: Follower, of name: Name) {
        if let offer = name.recall(from: follower) { afterWrites(name.shard, offer) }
    }

    func storeRecovered() { storeIsFailing = false }

    func hurrySettlements() { openBatch.hurrySettlements(now: now.bootMilliseconds) }

    func watchForStuckShards() { gate.watch(now: now.bootMilliseconds) }

    func isStuck(_ shard: UInt16) -> Bool { gate.isStuck(shard) }

    func heldCount(of shard: UInt16) -> Int { gate.count(of: shard) }

    func takeHeldEffects(of shard: UInt16) -> [OwnerEffect] { gate.takeAll(shard) }

    func dropWrites(of relinquished: Set<UInt16>) { openBatch.drop(shards: relinquished) }
}
