package import CarillonActivityTypes
import CarillonCoreTypes
import CarillonEvents
package import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// How cards are loaded, handed off and deleted with their keys.
extension CardLayer {
    // MARK: Loading

    /// Restores the starts, start times and automatic channels from loaded rows. Returns the rows that a former owner
    /// had not finished deleting.
    package func load(_ rows: StagedCards, _ summary: inout RecoverySummary) -> [CardDeletion] {
        let orphans: [CardDeletion] = loader.load(rows, &summary)
        for row in rows.startTimes { limits.load(row.times, of: row.name) }
        for (shard, key, row) in rows.channels {
            let keyState: KeyState? = events.keys.keyState(stored: row.activity, in: shard)
            let isAhead: Bool = row.instance == keyState?.instance && keyState.flatMap(scheduledTime) != nil
            channels.load(row, of: key, in: shard, isAhead: isAhead)
            guard let end = row.end, let keyState else { continue }
            repeater.resume(end, of: keyState, instance: row.instance)
        }
        return orphans + loadFormerStarts(rows) + loadFallbacks(rows)
    }

    private func loadFallbacks(_ rows: StagedCards) -> [CardDeletion] {
        var orphans: [CardDeletion] = []
        for (shard, key, value) in rows.fallbacks {
            if let keyState = events.keys.keyState(stored: key.activity, in: shard), keyState.newest != nil {
                fallbacks.store.load(value, as: key, of: keyState)
            } else {
                orphans.append(CardDeletion(rowKey: key.activity, shard: shard, startRows: [key]))
            }
        }
        return orphans
    }

    /// Finishes loading a key's starts, and closes those that data loss has made unsafe. Call it before
    /// `KeyRecovery.resume`. `isPartial` means that an operator has accepted data loss in the key's shard.
    package func resume(_ keyState: KeyState, isPartial: Bool) {
        guard keyState.newest != nil else { return }
        // The deletion of their rows may be among what is lost.
        fallbacks.store.deleteLoaded(of: keyState, dueAt: context.loss(isPartial: isPartial).follows)
        loader.loadFromRecords(of: keyState)
        guard let plan = records[keyState] else { return }
        loader.recover(plan, from: context.loss(isPartial: isPartial))
        frozen.review(keyState)
        if let newest = keyState.newest, keyState.hasIntent(for: newest) {
            keepAlertForLateTokens(of: newest, keyState)
        }
    }

    // MARK: Handoff

    /// Recalls a paused shard's starts from the lanes. Returns whether the lanes still have any.
    package func pause(_ shard: UInt16) -> Bool {
        records.flushSoon()
        sender.recall(in: shard)
        return isStarting(in: shard)
    }

    /// Recalls a paused shard's fallback notifications for its next owner. Returns whether there are any.
    package func passOnFallbacks(of shard: UInt16) -> Bool { fallbacks.passOn(in: shard) }

    package var shardsWithFallbacks: Set<UInt16> { Set(fallbacks.inFlight.all.map(\.keyState.shard)) }

    package func isStarting(in shard: UInt16) -> Bool { sender.isSending(in: shard) }

    package func awaitsRepeat(in shard: UInt16) -> Bool { reviewer.awaitsRepeat(in: shard) }

    /// Whether the shard has no start or fallback notification in a lane, and no start record that has yet to be
    /// written.
    package func isQuiet(_ shard: UInt16) -> Bool {
        !sender.isSending(in: shard) && !fallbacks.inFlight.hasAny(of: shard, pauses: context.pauses)
            && !records.hasUnwritten(in: shard)
            && !records.formerStarts.hasRowsToWrite
            && !records.formerStarts.backlogs.contains { $0.keyState.shard == shard }
    }

    /// The key's events without an outcome, including the starts that were added to it.
    package func unsettledEvents(of keyState: KeyState) -> [StoredEvent] {
        let added = records[keyState]?.requests.all.map(\.value.storedEvent) ?? []
        return keyState.unsettled
            + added.filter { start in !start.isSettled && !keyState.unsettled.contains { $0 === start } }
    }

    /// Drops a key's starts and card records from memory, when it is forgotten or its shard has moved. The rows stay.
    package func unload(_ keyState: KeyState) {
        if let plan = records[keyState] { remove(plan) }
        records.formerStarts.unload(keyState)
        sender.abandon(keyState)
    }

    /// Drops the start times, fallback notifications and automatic channels of shards that have moved away. Call it
    /// after unloading their keys.
    package func unload(shards moved: Set<UInt16>) {
        for shard in moved.sorted() { limits.unload(shard) }
        dropWithdrawn()
        channels.unloadMoved()
    }

    /// Forgets the fallback notifications and repeats of keys that this node no longer serves. Call it after
    /// withdrawing their offers from the lanes.
    package func dropWithdrawn() {
        fallbacks.dropUnserved()
        repeater.dropUnserved()
        staleDates.dropUnserved()
    }

    // MARK: Deletion

    /// Whether a card of the activity is still to be renewed.
    package func isRenewing(_ keyState: KeyState) -> Bool { reviewer.isRenewing(keyState) }

    /// Whether a lane may have a start or a fallback notification of the key. For notifications this errs towards true,
    /// because they are not indexed by key and may outlast their instance.
    package func mayHaveOffers(of keyState: KeyState) -> Bool {
        !fallbacks.inFlight.isEmpty && (records[keyState] != nil || keyState.instance > 1)
            || sender.isSending(for: keyState)
    }

    /// Drops the cards and channels of a key. The caller must `delete` or `abandon` the rows that are returned.
    package func forget(_ keyState: KeyState) -> CardDeletion? {
        var rest: CardDeletion? = records[keyState].map(delete)
        if case let former = records.formerStarts.rowKeys(of: keyState), !former.isEmpty {
            rest = rest ?? CardDeletion(rowKey: keyState.rowKey, shard: keyState.shard)
            rest?.startRows += former
        }
        channels.forget(keyState)
        sender.deleteReservedRows(of: keyState)
        fallbacks.deleteRows(of: keyState)
        unload(keyState)
        return rest
    }

    /// Drops the cards of an earlier instance. The caller must `delete` or `abandon` the rows that are returned.
    package func forget(_ keyState: KeyState, before instance: UInt32) -> CardDeletion? {
        guard let plan = records[keyState], plan.instance != instance else { return nil }
        reconciler.close(plan)
        keepFormerStarts(of: plan)
        repeater.keepEnd(of: plan)
        channels.noteEnd(of: keyState, at: context.now.wall)
        return delete(plan)
    }

    package func delete(_ rest: inout CardDeletion, atMost left: inout Int) {
        guard !isReadingFormerStarts(ofRowKey: rest.rowKey) else { return left = 0 }
        let plan: StartPlan? = events.keys.keyState(stored: rest.rowKey, in: rest.shard).flatMap { records[$0] }
        while left > 0, let key = rest.startRows.popLast() {
            left -= 1
            context.buffer.write(rest.shard, .startPlan, key.bytes, nil)
        }
        while left > 0, let start = rest.starts.popLast() {
            left -= 1
            records.countUndeleted(-1, of: rest.creator)
            // The key has been started again, and the row now belongs to its new record.
            if let plan, let ordinal = plan.ledger.ordinal(of: start.name), ordinal < plan.pages.firstOrdinal {
                continue
            }
            context.buffer.write(rest.shard, .start, DeviceStartRows.startKey(rest.rowKey, start.name), nil)
        }
    }

    /// Leaves the deletion of these rows to the shard's next owner, and stops counting them against their producer.
    package func abandon(_ rest: CardDeletion) { records.countUndeleted(-rest.starts.count, of: rest.creator) }

    private func delete(_ plan: StartPlan) -> CardDeletion {
        var rest = CardDeletion(
            rowKey: plan.keyState.rowKey, shard: plan.keyState.shard, creator: plan.keyState.creator)
        if let anchor = plan.anchor, anchor.hasOwnRow {
            context.buffer.write(plan.keyState, .startPlan, StartRowKey(anchor).bytes, nil)
        }
        rest.starts = Array(plan.ledger.prefix(plan.pages.firstOrdinal))
        rest.startRows = plan.requests.all.map(\.value).filter { $0 !== plan.anchor }.map(StartRowKey.init)
        for page in plan.pages.all {
            rest.startRows += [StartRowKey(plan, .names, page.number), StartRowKey(plan, .states, page.number)]
        }
        remove(plan)
        records.countUndeleted(rest.starts.count, of: rest.creator)
        return rest
    }

    private func remove(_ plan: StartPlan) {
        for (_, request) in plan.requests.all {
            reconciler.stop(request, as: .superseded)
            audiences.unwatch(request)
        }
        records.remove(plan)
    }
}
