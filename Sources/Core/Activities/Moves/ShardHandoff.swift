import CoreTypes
import Delivery
import LiveActivity
import Primitives

/// Pauses shards, saves their unsent records and alerts for the next owner, and drops them from memory.
final class ShardHandoff {
    /// The names whose records were recalled for a hand-over since the last turn ended.
    private var recalledNames: [Name] = []
    /// How many `LastReceipts` were given in this turn.
    private var lastReceiptsCount = 0

    private let context: OwnerContext
    private let outbox: OwnerOutbox
    private let shards: OwnedShards
    private let buffer: WriteBuffer
    private let unread: UnreadRows
    private let tokens: UpdateTokens
    private let starts: PushToStart
    private let settler: Settler
    private let retention: Retention

    init(
        context: OwnerContext, outbox: OwnerOutbox, shards: OwnedShards, buffer: WriteBuffer, unread: UnreadRows,
        tokens: UpdateTokens, starts: PushToStart, settler: Settler, retention: Retention
    ) {
        self.context = context
        self.outbox = outbox
        self.shards = shards
        self.buffer = buffer
        self.unread = unread
        self.tokens = tokens
        self.starts = starts
        self.settler = settler
        self.retention = retention
    }

    private var now: Moment { context.now }

    /// Whether recalled records wait for the end of a turn.
    var hasRecalled: Bool { !recalledNames.isEmpty }

    /// Stops serving these shards: their names, tokens and starts are dropped from memory, waiting callers are told to
    /// retry, and nothing more is sent for them. The registry's tokens remain readable.
    func relinquish(_ numbers: [UInt16]) {
        var tickets: [UInt64] = []
        var gone: Set<UInt16> = []
        var receipts = LastReceipts(room: context.settings.lastReceiptsPerTurn - lastReceiptsCount)
        for number in numbers where shards.owns(number) {
            gone.insert(number)
            let dropped = shards.close(number)
            unread.letGo(of: number)
            for effect in buffer.takeHeldEffects(of: number) {
                if case .receipt(let held) = effect, shards.isAcknowledged(held.origin, held.firstBatch, in: number) {
                    receipts.add(held, isFollowed: true)
                } else {
                    buffer.drop(effect)
                }
            }
            for name in dropped { letGo(name, &tickets, &receipts) }
            tokens.uncount(shard: number)
            starts.limits.unload(number)
        }
        guard !gone.isEmpty else { return }
        tell(receipts)
        buffer.dropWrites(of: gone)
        starts.fallbacks.dropUnserved()
        starts.channels.unloadMoved()
        retention.letGoOfRemains()
        if !tickets.isEmpty { outbox.emit(.withdraw(tickets: tickets)) }
    }

    private func letGo(_ name: Name, _ tickets: inout [UInt64], _ receipts: inout LastReceipts) {
        for sending in starts.unsettledEvents(of: name) where sending.wantsReceipts {
            guard shards.isAcknowledged(sending.origin, sending.firstBatch, in: name.shard) else { continue }
            let isFollowed = sending.isStart || !name.audience(of: sending).isEmpty
            receipts.add(name.receipt(for: sending, .accepted), isFollowed: isFollowed)
        }
        tickets += name.ticketsInLanes
        tokens.unload(name)
        retention.vacate(name)
    }

    /// Gives this owner's last receipts, because the next owner does not know where receipts go. Only an acceptance by
    /// APNs is sure to stay true; any other outcome is left to the next owner.
    private func tell(_ receipts: LastReceipts) {
        for var receipt in receipts.kept {
            receipt.outcome = receipt.tally.accepted > 0 ? .apnsAccepted : .accepted
            outbox.emit(.receipt(receipt))
            lastReceiptsCount += 1
        }
        outbox.counters.receiptsLost += UInt64(receipts.lostCount)
    }

    /// Stops releasing the shard's records until `relinquish`. Records that are already in lanes are still sent, except
    /// those that are put back for the next owner. Returns whether any is yet to come back from its lanes for that.
    @discardableResult func pause(_ shard: UInt16) -> Bool {
        guard shards.owns(shard) else { return false }
        shards.pause(shard)
        buffer.hurrySettlements()
        starts.records.flushSoon()
        starts.sender.recall(in: shard)
        return recallRecords(of: shard) || starts.sender.isSending(in: shard)
    }

    /// Whether nothing of the shard waits for copies, for an answer of APNs, or to be written or deleted, and no
    /// start, recalled record or fallback alert is unfinished.
    func isQuiet(_ shard: UInt16) -> Bool {
        guard shards.owns(shard) else { return true }
        guard buffer.heldCount(of: shard) == 0, !retention.isDeleting(in: shard), starts.isQuiet(shard)
        else {
            return false
        }
        guard shards[shard].putBack <= shards[shard].committed else { return false }
        return shards[shard].names.allSatisfy {
            !$0.awaitsReports && !$0.settlementIsDirty && $0.owedBeforeHandOver == nil
        }
    }

    func endTurn() {
        lastReceiptsCount = 0
        putRecalledBack()
    }

    // MARK: Putting records back

    // What becomes of released records when their shard is handed over. If a record may have left, the next owner drops
    // its alert, and drops the record beside the newest altogether. So those that have certainly not arrived
    // are put back as if they had never been released.

    /// Whether an alert or important event of the shard is on its way, which a hand-over now could cut short.
    func isSendingFragile(in shard: UInt16) -> Bool {
        shards.owns(shard) && shards[shard].names.contains { $0.isSendingFragile }
    }

    /// Whether a lane has yet to give back a record for putting back. It does so at once, unless a request is out.
    func awaitsRecalled(in shard: UInt16) -> Bool {
        guard shards.owns(shard) else { return false }
        if starts.sender.isSending(in: shard) { return true }
        return shards[shard].names.contains {
            $0.unsettled.contains { $0.isRecalled && !$0.isPassedOn && $0.inLanes > 0 }
        }
    }

    /// Asks the lanes for the shard's records that can be put back. Returns whether there were any.
    private func recallRecords(of shard: UInt16) -> Bool {
        let before = recalledNames.count
        for name in shards[shard].names {
            guard let sending = name.recordToPutBack else { continue }
            recall(sending, of: name, from: name.audience(of: sending))
            recalledNames.append(name)
        }
        return recalledNames.count > before
    }

    private func recall(_ sending: Sending, of name: Name, from followers: [Follower]) {
        guard !sending.isRecalled else { return }
        sending.markRecalled()
        for recall in followers.compactMap(name.recall) {
            // When all nodes stop, the shard's last writes may never be committed, so the lanes hear of it now.
            // They hear of it again after those writes, which the record's own offer may be waiting for.
            if buffer.heldCount(of: name.shard) > 0 { buffer.afterWrites(name.shard, recall) }
            outbox.emit(recall)
        }
    }

    /// Puts back the records that lanes had given back before their shard was paused. It happens at the end of a turn,
    /// where the rows get into a batch.
    private func putRecalledBack() {
        while let name = recalledNames.popLast() {
            putBack(name)
            guard let alert = name.passedOnAlerts.first else { continue }
            for follower in name.audience(of: alert) { noteUnrung(follower, of: name) }
        }
    }

    /// Recalls what a name of a paused shard can put back, and takes its release back once no lane has it any more.
    func putBack(_ name: Name) {
        guard shards[name.shard].isPaused else { return }
        while let sending = name.recordToPutBack {
            recall(sending, of: name, from: name.audience(of: sending))
            guard sending.inLanes == 0 else { return }
            takeBackRelease(of: sending, name)
        }
    }

    private func takeBackRelease(of sending: Sending, _ name: Name) {
        name.takeBackRelease(of: sending, now: now)
        buffer.writeNamed(name, .intent, SmallRows.encodeIntent(born: name.intended))
        shards.notePutBack(in: name.shard, batch: buffer.batchNumber)
        guard sending === name.beside else { return }
        // An end waits for nothing that APNs has put off.
        let isEnded = name.isEndedByNewest(sending) && name.newest?.isDue(now: now) == true
        if isEnded { settler.dropBeside(name) } else { buffer.writeBeside(name) }
    }

    // MARK: Passing alerts on

    // Passes an alert that has reached only some of its tokens on to the next owner. The intent stays, and an
    // `UnrungRow` makes an exception for each token that the alert has certainly not reached.
    //
    // Only one owner can use such a row. The one that writes it never offers the record again, and the one that reads
    // it rings only after it has committed the row's replacement. A crash in between loses the alert, but never repeats
    // it.
    //
    // An important alert beside the newest record is passed on too. A token has one row, about the first alert that it
    // lacks, and that row also says that the token has been sent nothing newer.

    /// Recalls the alerts of a paused shard that is about to be given up. Returns whether anything is to be written.
    func passOnAlerts(of shard: UInt16) -> Bool {
        guard shards.owns(shard), shards[shard].isPaused else { return false }
        var room = context.settings.passedOnTokensMax
        var storesBeside = false
        for name in shards[shard].names {
            for alert in name.unfinishedAlerts where !alert.isRecalled && !alert.isExpired(now: now) {
                // After a load all tokens lack an unsettled record, also those on which it has rung.
                let unrung = name.audience(of: alert).filter { $0.lacks(alert) && $0.isNew(to: alert) }
                guard !unrung.isEmpty else { continue }
                // The record is stored even if there is no room for its tokens, so that the next owner counts the loss.
                if alert === name.beside {
                    alert.markStored()
                    storesBeside = true
                    buffer.writeBeside(name)
                    shards.notePutBack(in: shard, batch: buffer.batchNumber)
                }
                guard unrung.count <= room else { continue }
                room -= unrung.count
                alert.markPassedOn()
                recall(alert, of: name, from: unrung)
                recalledNames.append(name)
            }
        }
        return storesBeside || room < context.settings.passedOnTokensMax
    }

    /// Writes the row of a token that a passed-on alert has not reached, unless a lane still has the alert for it.
    func noteUnrung(_ follower: Follower, of name: Name) {
        let alerts = name.passedOnAlerts
        guard let alert = alerts.first(where: { follower.sent < $0.born && follower.lacks($0) }),
            let last = alerts.last, let token = tokens.active[follower.destination], token.doubt == nil
        else { return }
        follower.markSent(upTo: last.born)
        name.setBehind(follower, true)
        let epoch = alert === name.beside ? shards[name.shard].epoch : 0
        let row = UnrungRow(alert.record, wasServed: token.wasServed, besideIn: epoch)
        buffer.write(name, .behind, tokens.tokenKey(follower.destination), row.bytes)
        shards.notePutBack(in: name.shard, batch: buffer.batchNumber)
    }

    /// The tokens whose rows say that a loaded alert has not reached them.
    func tokensUnrung(by alert: Sending, of name: Name, _ rows: [Destination: UnrungRow]) -> [Follower] {
        guard !rows.isEmpty, name.mayPassOn(alert) else { return [] }
        let epoch = shards[name.shard].epoch
        return name.audience(of: alert).filter { follower in
            guard follower.isBehind, let row = rows[follower.destination] else { return false }
            return row.isAbout(alert.record) && (alert === name.newest || row.holdsForBeside(in: epoch))
        }
    }

    /// Lets the loaded alerts ring for the tokens whose rows say that they have not. Returns whether the newest
    /// record has such rows.
    func resumeAlerts(of name: Name, _ rows: [Destination: UnrungRow]) -> Bool {
        guard !rows.isEmpty else { return false }
        var resumed: Sending?
        for alert in name.unfinishedAlerts {
            let unrung = tokensUnrung(by: alert, of: name, rows)
            if alert === name.beside { name.releaseLoaded(alert, onlyTo: unrung, now: now) }
            for follower in unrung {
                buffer.write(name, .behind, tokens.tokenKey(follower.destination), [1])
                tokens.active[follower.destination]?.setServed(rows[follower.destination]?.wasServed == true)
                follower.allowAlerts()
                name.owe(follower, now: now)
            }
            if context.mutant == .passedOnAlertRingsForAll, !unrung.isEmpty {
                for follower in name.audience(of: alert) { follower.allowAlerts() }
            }
            // The newest alert also rings on the tokens that have yet to get the older one.
            guard !unrung.isEmpty || resumed != nil else { continue }
            name.queueOffer(after: buffer.batchNumber)
            // The intent must never be taken back, because the alert may have rung on tokens that have left since.
            alert.noteSentToOthers()
            if !unrung.isEmpty { resumed = alert }
        }
        return resumed === name.newest
    }
}
