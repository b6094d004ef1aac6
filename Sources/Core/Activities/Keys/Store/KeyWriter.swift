package import ActivityTypes
import CoreTypes
import Primitives
import Rows

/// Writes the rows of keys. Records and outcomes are encoded only at the end of a turn, so a key that changes many
/// times in it costs one row.
package final class KeyWriter {
    /// When the outcomes get a batch of their own if no other row has come, in milliseconds since boot.
    package private(set) var settlementDeadline: Int64 = .max
    private var records: [Name] = []
    private var settlements: [Name] = []
    private var isStopping: Bool = false

    private let context: OwnerContext

    init(context: OwnerContext) {
        self.context = context
    }

    private var now: Moment { context.now }

    /// The newest record of a name is to be written in this batch.
    package func touchRecord(_ name: Name) {
        name.newest?.batch = context.buffer.batchNumber
        context.shards.noteWrite(to: name.shard, batch: context.buffer.batchNumber)
        guard !name.recordIsDirty else { return }
        name.recordIsDirty = true
        records.append(name)
    }

    /// Writes the record beside the newest, if it is of use after a restart. Its offers wait for this batch anyway,
    /// which holds the newest record's row.
    package func writeBeside(_ name: Name) {
        guard let beside = name.beside else { return }
        beside.batch = context.buffer.batchNumber
        guard beside.isStored else { return }
        context.buffer.write(name.shard, name.moveIntoBesideRow(beside))
        // Without an intent a restart would take it for unsent, and might send it after the newest.
        if beside.isReleased, !name.hasIntent(for: beside) { writeIntent(for: beside, of: name) }
    }

    /// Records that the event may have left.
    package func writeIntent(for sending: Sending, of name: Name) {
        name.intended = sending.born
        context.buffer.writeNamed(name, .intent, SmallRows.encodeIntent(born: sending.born))
    }

    /// The outcomes of a name are to be written with the next batch, or after `settlementMilliseconds` at the latest.
    /// Few receipts wait for them, and a flush of their own would double those of a lightly loaded node. If they are
    /// lost, the event is sent once more, without its alert.
    package func touchSettlement(_ name: Name) {
        let wait = isStopping || context.shards[name.shard].isPaused ? 0 : context.settings.settlementMilliseconds
        settlementDeadline = min(settlementDeadline, now.bootMilliseconds + wait)
        guard !name.settlementIsDirty else { return }
        name.settlementIsDirty = true
        settlements.append(name)
    }

    /// Emits an effect once everything that is known of a name is committed, its outcomes too.
    package func afterWrites(of name: Name, _ effect: OwnerEffect) {
        awaitSettlement(of: name)
        context.buffer.afterWrites(name.shard, effect)
    }

    /// Counts the name's unwritten outcomes among the writes of its shard that effects wait for.
    package func awaitSettlement(of name: Name) {
        guard name.settlementIsDirty else { return }
        context.shards.noteWrite(to: name.shard, batch: context.buffer.batchNumber)
        hurrySettlements()
    }

    /// The node is about to stop, so no outcome waits to be written any more.
    package func prepareToStop() {
        isStopping = true
        hurrySettlements()
    }

    package func hurrySettlements() {
        if !settlements.isEmpty { settlementDeadline = min(settlementDeadline, now.bootMilliseconds) }
    }

    /// Drops the changes of keys whose shards have moved away.
    package func dropUnserved() {
        records.removeAll { !$0.isUsed }
        settlements.removeAll { !$0.isUsed }
    }

    /// Call it before the batch is closed.
    package func flush() {
        guard context.buffer.hasWrites || !records.isEmpty || settlementDeadline <= now.bootMilliseconds else { return }
        settlementDeadline = .max
        encodeNames()
    }

    private func encodeNames() {
        // Settlements go first, while `recordIsDirty` still shows which can be skipped: a record's row includes them.
        for name in settlements {
            name.settlementIsDirty = false
            guard name.isUsed, !name.recordIsDirty else { continue }
            context.buffer.write(
                name.shard, name.row(.settlement, SmallRows.encodeSettlement(name.recent, beyond: name.newest?.record)))
        }
        for name in records {
            name.recordIsDirty = false
            if let row = name.moveIntoRow() { context.buffer.write(name.shard, row) }
        }
        records.removeAll(keepingCapacity: true)
        settlements.removeAll(keepingCapacity: true)
    }
}
