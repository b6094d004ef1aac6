import CarillonActivityTypes
import CarillonCoreTypes
import CarillonDelivery
import CarillonKeys
import CarillonPrimitives
import CarillonRows

/// Saves the unsent records and alerts of a paused shard for its next owner.
package final class EventHandoff {
    /// The keys whose records were recalled for a handoff since the last turn ended.
    private var recalledKeys: [KeyState] = []

    private let context: OwnerContext
    private let keys: KeyStore
    private let tokens: UpdateTokens
    private let settler: Settler

    init(context: OwnerContext, keys: KeyStore, tokens: UpdateTokens, settler: Settler) {
        self.context = context
        self.keys = keys
        self.tokens = tokens
        self.settler = settler
    }

    private var now: Moment { context.now }

    /// Whether `putRecalledBack` has keys to process at the end of this turn.
    package var hasRecalled: Bool { !recalledKeys.isEmpty }

    // MARK: Putting records back

    // If a record may have been sent, the next owner sends it without its alert, and drops a protected record
    // altogether. So a handoff *puts back* the released records that have certainly not arrived: it recalls them from
    // the lanes and undoes their release and intent.

    /// Whether an alert or important event of the shard is on its way, which a handoff now could cut short.
    package func isSendingFragile(in shard: UInt16) -> Bool {
        context.shards.owns(shard)
            && keys.states(in: shard).contains { $0.isSendingFragile && !context.holdsEvents(of: $0) }
    }

    /// Like `isSendingFragile`, but also if the event could be put back.
    package func hasUnfinishedFragile(in shard: UInt16) -> Bool {
        context.shards.owns(shard)
            && keys.states(in: shard).contains { $0.isSendingFragile || $0.recordToPutBack != nil }
    }

    /// Whether a lane has yet to give back an event of the shard that was recalled for a handoff. A lane does so at
    /// once, unless its request is in flight.
    package func awaitsRecalled(in shard: UInt16) -> Bool {
        guard context.shards.owns(shard) else { return false }
        return keys.states(in: shard).contains {
            $0.unsettled.contains { $0.isRecalled && !$0.isPassedOn && $0.inLanes > 0 }
        }
    }

    /// Asks the lanes to give back the shard's released events that have reached no device yet, so that the next owner
    /// can send them as new. Returns whether there were any.
    package func recallRecords(of shard: UInt16) -> Bool {
        let before = recalledKeys.count
        for keyState in keys.states(in: shard) {
            guard let event = keyState.recordToPutBack else { continue }
            recall(event, of: keyState, from: keyState.audience(of: event))
            recalledKeys.append(keyState)
        }
        return recalledKeys.count > before
    }

    private func recall(_ event: StoredEvent, of keyState: KeyState, from subscribers: [Subscriber]) {
        guard !event.isRecalled else { return }
        event.markRecalled()
        for recall in subscribers.compactMap(keyState.recall) {
            // Send the recall now, because the shard's last writes may never be committed if all nodes are stopping.
            // Send it again after those writes, because the record's own offer may be waiting for them.
            if context.buffer.heldCount(of: keyState.shard) > 0 { context.buffer.afterWrites(keyState.shard, recall) }
            context.outbox.emit(recall)
        }
    }

    /// Completes the recalls for keys whose events no lane holds any more, by storing them as unsent. Call it at the
    /// end of a turn, so that the rows get into that turn's batch.
    package func putRecalledBack() {
        while let keyState = recalledKeys.popLast() {
            putBack(keyState)
            guard let alert = keyState.passedOnAlerts.first else { continue }
            for subscriber in keyState.audience(of: alert) { noteUnalerted(subscriber, of: keyState) }
        }
    }

    /// For a key of a paused shard, recalls the released events that have reached no device, and marks each as
    /// unreleased again once no lane has it.
    func putBack(_ keyState: KeyState) {
        guard context.shards[keyState.shard].isPaused else { return }
        while let event = keyState.recordToPutBack {
            recall(event, of: keyState, from: keyState.audience(of: event))
            guard event.inLanes == 0 else { return }
            takeBackRelease(of: event, keyState)
        }
    }

    private func takeBackRelease(of event: StoredEvent, _ keyState: KeyState) {
        keyState.takeBackRelease(of: event, now: now)
        // The next owner sends the event as new. An exception to its intent would let a third one ring again.
        let backoffs = AlertBackoffs(context: context, writer: keys.writer)
        for subscriber in keyState.audience(of: event) { backoffs.restoreIntent(for: subscriber) }
        context.buffer.writeKeyRow(keyState, .intent, SmallRows.encodeIntent(originalSequence: keyState.intended))
        context.shards.notePutBack(in: keyState.shard, batch: context.buffer.batchNumber)
        guard event === keyState.protected else { return }
        // If an end is due, drop the protected event instead of storing it, because the end would not wait for it.
        let isEnded = keyState.isOvertakenByEnd(event) && keyState.newest?.isDue(now: now) == true
        if isEnded { settler.dropProtected(keyState) } else { keys.writer.writeProtected(keyState) }
    }

    // MARK: Passing alerts on

    // Passes an alert that has reached only some of its tokens on to the next owner. The intent stays, and an
    // `UnalertedRow` makes an exception for each token that the alert has certainly not reached.
    //
    // Only one owner can use such a row. The one that writes it never offers the record again, and the one that reads
    // it sends the alert only after it has committed the row's replacement. A crash in between loses the alert, but
    // never repeats it.
    //
    // An important alert in the protected slot is passed on too. A token has one row, about the first alert that it
    // lacks, and that row also says that the token has been sent nothing newer.

    /// Recalls the unfinished alerts of a paused shard, so that its next owner can send them to the tokens that they
    /// have not reached. Returns whether any rows are to be written for that.
    package func passOnAlerts(of shard: UInt16) -> Bool {
        var room = context.settings.passedOnTokensMax
        var storesProtected = false
        for keyState in keys.states(in: shard) {
            for alert in keyState.unfinishedAlerts where !alert.isRecalled && !alert.isExpired(now: now) {
                // After a load all tokens lack an unsettled record, also those that have had its alert.
                let unalerted = keyState.audience(of: alert).filter { $0.lacks(alert) && $0.isNew(to: alert) }
                guard !unalerted.isEmpty else { continue }
                // Store the protected event even if its tokens exceed `passedOnTokensMax`, so that the next owner
                // counts the lost alert.
                if alert === keyState.protected {
                    alert.markStored()
                    storesProtected = true
                    keys.writer.writeProtected(keyState)
                    context.shards.notePutBack(in: shard, batch: context.buffer.batchNumber)
                }
                guard unalerted.count <= room else { continue }
                room -= unalerted.count
                alert.markPassedOn()
                recall(alert, of: keyState, from: unalerted)
                recalledKeys.append(keyState)
            }
        }
        return storesProtected || room < context.settings.passedOnTokensMax
    }

    /// Writes an `UnalertedRow`, which tells the shard's next owner that an alert has not reached this token. Does
    /// nothing while a lane still has the alert for it.
    func noteUnalerted(_ subscriber: Subscriber, of keyState: KeyState) {
        let alerts = keyState.passedOnAlerts
        guard let alert = alerts.first(where: { subscriber.sent < $0.originalSequence && subscriber.lacks($0) }),
            let last = alerts.last, let token = tokens.active[subscriber.destination], token.rejection == nil
        else { return }
        subscriber.markSent(upTo: last.originalSequence)
        keyState.setBehind(subscriber, true)
        let epoch = alert === keyState.protected ? context.shards[keyState.shard].epoch : 0
        let row = UnalertedRow(alert.record, wasServed: token.wasServed, protectedIn: epoch)
        context.buffer.write(keyState, .behind, tokens.tokenKey(subscriber.destination), row.bytes)
        context.shards.notePutBack(in: keyState.shard, batch: context.buffer.batchNumber)
    }

    /// The tokens whose rows say that a loaded alert has not reached them.
    func tokensNotAlerted(by alert: StoredEvent, of keyState: KeyState, _ rows: [Destination: UnalertedRow])
        -> [Subscriber]
    {
        guard !rows.isEmpty, keyState.mayPassOn(alert) else { return [] }
        let epoch = context.shards[keyState.shard].epoch
        return keyState.audience(of: alert).filter { subscriber in
            guard subscriber.isBehind, let row = rows[subscriber.destination] else { return false }
            return row.isAbout(alert.record) && (alert === keyState.newest || row.holdsForProtected(in: epoch))
        }
    }

    /// After a handoff, lets the key's loaded alerts go to the tokens whose `UnalertedRow` says that they have not had
    /// them. Returns whether the newest event has such tokens.
    func resumeAlerts(of keyState: KeyState, _ rows: [Destination: UnalertedRow]) -> Bool {
        guard !rows.isEmpty else { return false }
        var resumed: StoredEvent?
        for alert in keyState.unfinishedAlerts {
            let unalerted = tokensNotAlerted(by: alert, of: keyState, rows)
            if alert === keyState.protected { keyState.releaseLoaded(alert, onlyTo: unalerted, now: now) }
            for subscriber in unalerted {
                context.buffer.write(keyState, .behind, tokens.tokenKey(subscriber.destination), [1])
                tokens.active[subscriber.destination]?.setServed(rows[subscriber.destination]?.wasServed == true)
                subscriber.allowAlerts()
                keyState.markPending(subscriber, now: now)
            }
            // The newest alert also goes to the tokens that have yet to get the older one.
            guard !unalerted.isEmpty || resumed != nil else { continue }
            keyState.queueOffer(after: context.buffer.batchNumber)
            // The intent must never be taken back, because the alert may have reached tokens that have left since.
            alert.noteSentToOthers()
            if !unalerted.isEmpty { resumed = alert }
        }
        return resumed === keyState.newest
    }
}
