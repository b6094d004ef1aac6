import Codes
package import Delivery
import Wire

/// Adopting shards and handing them over.
extension OwnerCore {
    /// Starts serving these shards by loading their rows, as a restart does. May be called any number of times within a
    /// turn; a shard that is already served is relinquished first. Unusable rows are skipped, counted and reported as
    /// notices.
    package func adopt(_ adoptions: [Adoption], now: Moment) -> RecoverySummary {
        self.now = now
        relinquish(adoptions.map(\.shard).filter(serves))
        var staged = StagedRows()
        var summary = RecoverySummary()
        for adoption in adoptions where open(adoption) {
            summary.shards += 1
            for fault in restoreRows(of: adoption, &staged) {
                summary.rowsUnreadable += 1
                if fault.code == .rowTooNew { unread.countNewerRow(of: adoption.shard) }
                effects.append(.notice(.rowLeftOut(shard: adoption.shard, fault)))
            }
        }
        resume(staged, adoptions, &summary)
        for adoption in adoptions where owns(adoption.shard) { forgetDeletedChannels(of: adoption.shard) }
        return summary
    }

    private func forgetDeletedChannels(of shard: UInt16) {
        while let key = shards[Int(shard)].deletedChannels.popLast() {
            if let name = names[key] { forget(name, unoffered: .failed(reason: "channel-deleted")) }
        }
    }

    /// Whether the shard is owned and all its rows are loaded.
    package func serves(_ shard: UInt16) -> Bool { owns(shard) && !shards[Int(shard)].isReadAhead }

    /// Prepares a shard for `readAhead(tokens:of:)`. Its requests are refused until `adopt` has had its other rows.
    package func beginAdopting(_ adoption: Adoption, now: Moment) {
        self.now = now
        relinquish([adoption.shard])
        if open(adoption) { shards[Int(adoption.shard)].isReadAhead = true }
    }

    /// How many rows of the served shards were left out, because a newer version has written them.
    package var rowsTooNew: Int { unread.newerCount }

    private func open(_ adoption: Adoption) -> Bool {
        guard Int(adoption.shard) < shards.count else { return false }
        guard !owns(adoption.shard) else {
            defer { shards[Int(adoption.shard)].isReadAhead = false }
            return shards[Int(adoption.shard)].isReadAhead
        }
        let earlier = shards[Int(adoption.shard)].adoption
        shards[Int(adoption.shard)] = ShardPlace(
            isOwned: true, epoch: adoption.epoch, copies: adoption.copies, adoption: earlier + 1)
        if adoption.shard == Shard.registry { useRegistryReadAhead() }
        return true
    }

    /// Goes on with a served shard in its next epoch, in which an acknowledged event has so many copies.
    package func renew(_ shard: UInt16, epoch: UInt64, copies: Int) {
        guard owns(shard) else { return }
        (shards[Int(shard)].epoch, shards[Int(shard)].copies) = (epoch, copies)
    }

    /// Stops serving these shards: their names, tokens and starts are dropped from memory, waiting callers are told to
    /// retry, and nothing more is sent for them. The registry's tokens remain readable.
    package func relinquish(_ numbers: [UInt16]) {
        var tickets: [UInt64] = []
        var gone: Set<UInt16> = []
        var receipts = LastReceipts(room: settings.lastReceiptsPerTurn - lastReceiptsCount)
        for number in numbers where owns(number) {
            gone.insert(number)
            shards[Int(number)].isOwned = false
            unread.letGo(of: number)
            for effect in gate.takeAll(number) {
                if case .receipt(let held) = effect, isAcknowledged(held.origin, held.firstBatch, in: number) {
                    receipts.add(held, isFollowed: true)
                } else {
                    drop(effect)
                }
            }
            let names = shards[Int(number)].names
            shards[Int(number)].names = []
            for name in names { letGo(name, &tickets, &receipts) }
            tokens.uncount(shard: number)
            startHistory.letGo(of: number)
        }
        guard !gone.isEmpty else { return }
        tell(receipts)
        openBatch.drop(shards: gone)
        fallbacks.dropUnserved()
        letGoOfRemains()
        if !tickets.isEmpty { effects.append(.withdraw(tickets: tickets)) }
    }

    private func letGo(_ name: Name, _ tickets: inout [UInt64], _ receipts: inout LastReceipts) {
        for sending in name.unsettled where sending.wantsReceipts {
            guard isAcknowledged(sending.origin, sending.firstBatch, in: name.shard) else { continue }
            let isFollowed = sending.isStart || !name.audience(of: sending).isEmpty
            receipts.add(name.receipt(for: sending, .accepted), isFollowed: isFollowed)
        }
        tickets += name.ticketsInLanes
        tokens.letGo(of: name)
        for destination in quarantine.unlist(name) { quarantine.remove(destination) }
        _ = starts.take(name)
        vacate(name)
    }

    /// Whether this run has acknowledged an event. One that is not committed is refused when its shard goes; its
    /// producer sends it again, and may get receipts for that.
    private func isAcknowledged(_ origin: UInt64?, _ firstBatch: UInt64, in shard: UInt16) -> Bool {
        origin != nil && firstBatch <= shards[Int(shard)].committed
    }

    /// Gives this owner's last receipts, because the next owner does not know where receipts go. Only an acceptance by
    /// APNs is sure to stay true; any other outcome is left to the next owner.
    private func tell(_ receipts: LastReceipts) {
        for var receipt in receipts.kept {
            receipt.outcome = receipt.tally.accepted > 0 ? .apnsAccepted : .accepted
            effects.append(.receipt(receipt))
            lastReceiptsCount += 1
        }
        counters.receiptsLost += UInt64(receipts.lostCount)
    }

    // MARK: Handing over

    /// Stops releasing the shard's records until `relinquish`. Records that are already in lanes are still sent, except
    /// those that are put back for the next owner. Returns whether any is yet to come back from its lanes for that.
    @discardableResult package func pause(_ shard: UInt16) -> Bool {
        guard owns(shard) else { return false }
        shards[Int(shard)].isPaused = true
        openBatch.hurrySettlements(now: now.bootMilliseconds)
        return recallRecords(of: shard)
    }

    /// Whether the shard is served here and not paused.
    package func releases(_ shard: UInt16) -> Bool { serves(shard) && !shards[Int(shard)].isPaused }

    /// How many names the shard has here.
    package func nameCount(of shard: UInt16) -> Int { owns(shard) ? shards[Int(shard)].names.count : 0 }

    /// Whether nothing of the shard waits for copies, for an answer of APNs, or to be written or deleted, and no
    /// start, recalled record or fallback alert is unfinished.
    package func isQuiet(_ shard: UInt16) -> Bool {
        guard owns(shard) else { return true }
        guard gate.count(of: shard) == 0, !deletions.hasAny(of: shard), !fallbacks.hasAny(of: shard) else {
            return false
        }
        guard shards[Int(shard)].putBack <= shards[Int(shard)].committed else { return false }
        return shards[Int(shard)].names.allSatisfy {
            !$0.awaitsReports && !$0.settlementIsDirty && $0.owedBeforeHandOver == nil
        }
    }
}
