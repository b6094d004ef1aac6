import CarillonActivityTypes
import CarillonCards
import CarillonCoreTypes
import CarillonDelivery
import CarillonEvents
import CarillonKeys
import CarillonOperations
import CarillonPrimitives
import CarillonRows
import LiveActivity
import Wire

/// Pauses shards, saves their unsent records and alerts for the next owner, and drops them from memory.
package final class ShardHandoff {
    /// How many receipts were emitted in this turn for relinquished shards. `lastReceiptsPerTurn` limits it.
    private var lastReceiptsCount = 0

    private let context: OwnerContext
    private let events: EventLayer
    private let cards: CardLayer
    private let retention: Retention
    private let partitions: PartitionLayer

    init(context: OwnerContext, events: EventLayer, cards: CardLayer, retention: Retention, partitions: PartitionLayer)
    {
        self.partitions = partitions
        self.context = context
        self.events = events
        self.cards = cards
        self.retention = retention
    }

    /// Stops serving these shards: their keys, tokens and starts are dropped from memory, waiting callers are told to
    /// retry, and nothing more is sent for them. The device registry stays readable even if its shard is among them.
    package func relinquish(_ numbers: [UInt16]) {
        var keyHandles: [UInt64] = []
        var gone: Set<UInt16> = []
        var receipts = LastReceipts(room: context.settings.lastReceiptsPerTurn - lastReceiptsCount)
        for number in numbers where context.shards.owns(number) {
            gone.insert(number)
            context.shards.close(number)
            let dropped: [KeyState] = events.keys.unlistAll(in: number)
            context.unread.letGo(of: number)
            for effect in context.buffer.takeHeldEffects(of: number) {
                if case .receipt(let held) = effect, held.outcome.isFinal,
                    context.shards.isAcknowledged(held.origin, held.firstBatch, in: number)
                {
                    receipts.add(held, isFollowed: true)
                } else {
                    context.buffer.drop(effect)
                }
            }
            for keyState in dropped { letGo(keyState, &keyHandles, &receipts) }
            events.tokens.uncount(shard: number)
        }
        guard !gone.isEmpty else { return }
        emitReceipts(receipts)
        context.buffer.dropWrites(of: gone)
        events.writer.dropUnserved()
        cards.unload(shards: gone)
        retention.deleter.abandonMoved()
        if !keyHandles.isEmpty { context.outbox.emit(.withdraw(keyHandles: keyHandles)) }
    }

    private func letGo(_ keyState: KeyState, _ keyHandles: inout [UInt64], _ receipts: inout LastReceipts) {
        let isSplit: Bool = keyState.share != nil
        for event in isSplit ? partitions.unload(keyState) : cards.unsettledEvents(of: keyState)
        where event.wantsReceipts {
            guard context.shards.isAcknowledged(event.origin, event.firstBatch, in: keyState.shard) else { continue }
            func receipt() -> Receipt {
                var receipt: Receipt = keyState.receipt(for: event, .accepted)
                // Report no counts for a split activity: the next owner adds up those of all its parts.
                if isSplit {
                    receipt.tally = Tally()
                    receipt.mayHaveArrived = true
                }
                return receipt
            }
            receipts.add(receipt(), isFollowed: isSplit || event.isStart || !keyState.audience(of: event).isEmpty)
        }
        keyHandles += keyState.keyHandlesInLanes
        events.tokens.unload(keyState)
        cards.unload(keyState)
        events.vacate(keyState)
    }

    /// Emits this owner's last receipts, because the next owner does not know where to send them. Each says
    /// `apnsAccepted` if APNs took any push, and otherwise `accepted`, since the next owner could change any other
    /// outcome.
    private func emitReceipts(_ receipts: LastReceipts) {
        for var receipt in receipts.kept {
            receipt.outcome = receipt.tally.accepted > 0 ? .apnsAccepted : .accepted
            context.outbox.emit(.receipt(receipt))
            lastReceiptsCount += 1
        }
        context.outbox.counters.receiptsLost += UInt64(receipts.lostCount)
    }

    /// Stops releasing the shard's records until `relinquish`. Records that are already in lanes are still sent, except
    /// those that are recalled for the next owner to send. Returns whether the handoff must wait for lanes to give back
    /// a record or a start.
    @discardableResult package func pause(_ shard: UInt16) -> Bool {
        guard context.shards.owns(shard) else { return false }
        context.shards.pause(shard)
        for keyState in events.keys.states(in: shard) { events.writer.stopDeferring(keyState) }
        events.writer.hurrySettlements()
        let awaitsStarts: Bool = cards.pause(shard)
        return events.handoff.recallRecords(of: shard) || awaitsStarts
    }

    /// Whether the shard has no work in progress that a handoff would interrupt. Nothing waits for a commit, for APNs,
    /// or to be written or deleted, and no start, recalled record or fallback alert is unfinished.
    package func isQuiet(_ shard: UInt16) -> Bool {
        guard context.shards.owns(shard) else { return true }
        guard context.buffer.heldCount(of: shard) == 0, !retention.deleter.isDeleting(in: shard), cards.isQuiet(shard)
        else {
            return false
        }
        guard context.shards[shard].putBack <= context.shards[shard].committed else { return false }
        return events.keys.states(in: shard).allSatisfy {
            !$0.awaitsReports && !$0.settlementIsDirty
                && ($0.pendingBeforeHandoff == nil || context.holdsEvents(of: $0))
        }
    }

    /// Whether this node serves the shard, and none of its subscribers waits for a push or has one in a lane.
    package func hasSentAll(of shard: UInt16) -> Bool {
        context.shards.owns(shard)
            && events.keys.states(in: shard).allSatisfy { $0.pendingSubscribers.isEmpty && !$0.hasOffersUnderWay }
    }

    /// The shards that must be paused before the node stops, because their starts or alerts could be lost otherwise.
    package var shardsWithStartsOrAlerts: [UInt16] {
        let withAlerts: [UInt16] = (0...Shard.registry).filter(events.handoff.hasUnfinishedFragile)
        return cards.shardsWithFallbacks.union(withAlerts + cards.queries.busyShards).sorted()
    }

    /// Whether a handoff now could cut short an alert, an important event or the repeat of a lost start.
    package func isSendingFragile(in shard: UInt16) -> Bool {
        cards.awaitsRepeat(in: shard) || events.handoff.isSendingFragile(in: shard)
    }

    /// Whether the lanes still have a start of the shard, or a record that was recalled for the handoff.
    package func awaitsRecalled(in shard: UInt16) -> Bool {
        context.shards.owns(shard) && cards.isStarting(in: shard) || events.handoff.awaitsRecalled(in: shard)
    }

    /// Recalls the unfinished alerts of a paused shard from the lanes, so that the next owner can send them. Returns
    /// whether that leaves rows to write before the handoff.
    package func passOnAlerts(of shard: UInt16) -> Bool {
        guard context.shards.owns(shard), context.shards[shard].isPaused else { return false }
        let hasFallbacks: Bool = cards.passOnFallbacks(of: shard)
        return events.handoff.passOnAlerts(of: shard) || hasFallbacks
    }

    func endTurn() {
        lastReceiptsCount = 0
        events.handoff.putRecalledBack()
    }
}
