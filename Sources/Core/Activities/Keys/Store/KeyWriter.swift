package import CarillonActivityTypes
import CarillonCoreTypes
package import CarillonPrimitives
import CarillonRows
package import Wire

/// Writes the rows of keys. Records and outcomes are encoded only at the end of a turn, so a key that changes many
/// times in it costs one row.
package final class KeyWriter {
    /// The most deferred outcomes that one turn writes.
    private static let deferredPerTurn: Int = 1_024

    /// When `settlements` are flushed even if there are no other rows to write.
    private var settlementsDueAt: BootTime = .distantFuture
    private var records: [KeyState] = []
    private var settlements: [KeyState] = []
    private var deferred = DeferredOutcomes()
    private var isStopping: Bool = false
    /// The keys whose runs have changed while tokens wait for one.
    private var keysWithNewRuns = FIFO<KeyState>()

    private let context: OwnerContext

    init(context: OwnerContext) {
        self.context = context
    }

    private var now: Moment { context.now }

    /// When a turn must end so that outcomes are written.
    package var settlementDeadline: BootTime {
        min(settlementsDueAt, isStopping && !deferred.isEmpty ? now.boot : deferred.deadline)
    }

    /// Schedules the key's newest record to be written at the end of this turn.
    package func touchRecord(_ keyState: KeyState) {
        keyState.newest?.batch = context.buffer.batchNumber
        context.shards.noteWrite(to: keyState.shard, batch: context.buffer.batchNumber)
        if keyState.writeState.insert(.record).inserted { records.append(keyState) }
    }

    /// Writes the row of the key's protected event, if it needs one (`isStored`). Either way, its offers wait for this
    /// batch, which also holds the newest record's row.
    package func writeProtected(_ keyState: KeyState) {
        guard let protected = keyState.protected else { return }
        protected.batch = context.buffer.batchNumber
        guard protected.isStored else { return }
        context.buffer.write(keyState.shard, keyState.moveIntoProtectedRow(protected))
        // Without an intent, a restart would treat the record as unsent, and might send it after the newest.
        if protected.isReleased, !keyState.hasIntent(for: protected) { writeIntent(for: protected, of: keyState) }
    }

    /// Writes the key's intent row, which says that this event and earlier ones may have been sent.
    package func writeIntent(for event: StoredEvent, of keyState: KeyState) {
        keyState.intended = event.originalSequence
        context.buffer.writeKeyRow(keyState, .intent, SmallRows.encodeIntent(originalSequence: event.originalSequence))
    }

    /// Stores the key's `channelOrigin` if it has changed; nil deletes it.
    package func write(channelOrigin time: WallTime?, of keyState: KeyState) {
        guard time != keyState.channelOrigin else { return }
        keyState.channelOrigin = time
        context.buffer.writeKeyRow(keyState, .channelOrigin, time.map(SmallRows.encodeOrigin))
    }

    package func write(_ openings: Openings, of keyState: KeyState) {
        if let row = keyState.setOpenings(openings) { context.buffer.write(keyState.shard, row) }
    }

    package func write(_ alerts: KnownAlerts, of keyState: KeyState) {
        guard alerts.all.isEmpty || context.featureLevel.supports(.knownAlerts) else { return }
        if let row = keyState.setKnownAlerts(alerts) { context.buffer.write(keyState.shard, row) }
    }

    /// Call it after accepting the end that the memory is about, because its closure is stored relative to that.
    package func write(runs memory: RunMemory, of keyState: KeyState) {
        var record: RunRecord = memory.record(newestDueAt: keyState.newestDueAt)
        record.channels = keyState.runChannels
        write(runRecord: record, of: keyState)
    }

    /// Stores the key's `RunRecord`; nil deletes it.
    package func write(runRecord record: RunRecord?, of keyState: KeyState) {
        if !keyState.subscribers.awaitingRuns.isEmpty, let record, keyState.runRecord?.hasRuns(of: record) != true {
            keysWithNewRuns.append(keyState)
        }
        if let row = keyState.setRunRecord(record) { context.buffer.write(keyState.shard, row) }
    }

    package var hasKeysWithNewRuns: Bool { !keysWithNewRuns.isEmpty }

    package func takeKeyWithNewRuns() -> KeyState? { keysWithNewRuns.removeFirst() }

    /// Schedules a key's outcomes to be written with the next batch, or after `settlementMilliseconds` at the latest.
    ///
    /// Few receipts wait for them, and flushing them separately would double the disk flushes of a lightly loaded node.
    /// If they are lost, the event is sent once more, without its alert.
    package func touchSettlement(_ keyState: KeyState) {
        let wait = isLeaving(keyState) ? 0 : context.settings.settlementMilliseconds
        settlementsDueAt = min(settlementsDueAt, now.boot + wait)
        keyState.writeState.remove(.deferredOutcome)
        if keyState.writeState.insert(.settlement).inserted { settlements.append(keyState) }
    }

    /// Schedules the outcome of an event that APNs has accepted, and defers it if a failover would resend the event
    /// anyway. A shard with one replica has no failovers, and its restart resends only unsettled events.
    package func noteAccepted(_ event: StoredEvent, of keyState: KeyState) {
        let canFailOver: Bool = context.shards[keyState.shard].replicaCount > 1
        guard canFailOver, !isLeaving(keyState), DeferredOutcomes.isHarmlessToLose(event, of: keyState) else {
            return touchSettlement(keyState)
        }
        deferred.add(keyState, now: now.boot)
    }

    /// Schedules the key's deferred outcome, if it has one, for the next batch.
    package func stopDeferring(_ keyState: KeyState) {
        if keyState.writeState.contains(.deferredOutcome) { touchSettlement(keyState) }
    }

    private func isLeaving(_ keyState: KeyState) -> Bool { isStopping || context.shards[keyState.shard].isPaused }

    /// Emits an effect once all changes to the key are committed, including outcomes that were waiting to be written.
    package func afterWrites(of keyState: KeyState, _ effect: OwnerEffect) {
        awaitSettlement(of: keyState)
        context.buffer.afterWrites(keyState.shard, effect)
    }

    /// Makes effects that wait for the shard's writes also wait for the key's unwritten outcomes.
    package func awaitSettlement(of keyState: KeyState) {
        stopDeferring(keyState)
        guard keyState.settlementIsDirty else { return }
        context.shards.noteWrite(to: keyState.shard, batch: context.buffer.batchNumber)
        hurrySettlements()
    }

    /// Makes outcomes be written without delay from now on, because the node is about to stop.
    package func prepareToStop() {
        isStopping = true
        hurrySettlements()
    }

    package func hurrySettlements() {
        if !settlements.isEmpty { settlementsDueAt = min(settlementsDueAt, now.boot) }
    }

    /// Drops the changes of keys whose shards have moved away.
    package func dropUnserved() {
        records.removeAll { !$0.isUsed }
        settlements.removeAll { !$0.isUsed }
    }

    /// Encodes the changed records and outcomes. Call it before the batch is closed.
    package func flush() {
        guard context.buffer.hasWrites || !records.isEmpty || settlementDeadline <= now.boot else { return }
        for _ in 0..<Self.deferredPerTurn {
            guard let keyState = deferred.takeDue(now: now.boot, takesAll: isStopping) else { break }
            touchSettlement(keyState)
        }
        settlementsDueAt = .distantFuture
        encodeNames()
    }

    private func encodeNames() {
        // Outcomes go first. A key whose record is written needs no settlement row, because that row has the outcomes.
        for keyState in settlements {
            keyState.writeState.subtract([.settlement, .deferredOutcome])
            guard keyState.isUsed, !keyState.writeState.contains(.record) else { continue }
            context.buffer.write(
                keyState.shard,
                keyState.row(.settlement, SmallRows.encodeSettlement(keyState.recent, beyond: keyState.newest?.record)))
        }
        for keyState in records {
            keyState.writeState.subtract([.record, .deferredOutcome])
            if let row = keyState.moveIntoRow() { context.buffer.write(keyState.shard, row) }
        }
        records.removeAll(keepingCapacity: true)
        settlements.removeAll(keepingCapacity: true)
    }
}
