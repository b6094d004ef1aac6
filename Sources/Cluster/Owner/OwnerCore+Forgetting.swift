import Delivery
import LiveActivity
import Wire

/// Forgets a name when no phone can show it any more, when its channel is deleted, or on request.
extension OwnerCore {
    /// Names forgotten in one turn: some milliseconds' work.
    private static let forgottenPerTurn = 256

    /// Records an event or a registration as the name's last use.
    mutating func noteUse(_ slot: Int, now: Moment, notBefore: Int64? = nil) {
        slots[slot].lifetime.noteUse(now: now, notBefore: notBefore)
        if !slots[slot].lifetime.isWatched { watchAge(slot, now: now) }
    }

    /// How long a name is kept after its last use; nil: until its channel is deleted.
    private func keepMilliseconds(_ slot: Int) -> Int64? {
        guard isKnownChannel(slot) else { return settings.activityKeepMilliseconds }
        return slots[slot].hasEnded ? settings.endedChannelMilliseconds[slots[slot].account.app] : nil
    }

    private func isKnownChannel(_ slot: Int) -> Bool {
        slots[slot].isChannel && channels[slots[slot].key] != nil
    }

    /// The minimum time for which an adopted name is kept before its age is checked. By then a wrong clock has been
    /// corrected or has cost the node its lease.
    private var secondLookMilliseconds: Int64 { min(600_000, settings.activityKeepMilliseconds / 4) }

    /// Schedules the name's next age check: when it could expire, or in an hour for a channel, which may end meanwhile.
    mutating func watchAge(_ slot: Int, now: Moment) {
        slots[slot].lifetime.isWatched = true
        if aging.count > 2 * index.count + 1024 {
            // Drop obsolete entries, left by names that were handed over and adopted again.
            let known = slots
            aging.keep { known[$0.slot].holdsName(firstTicket: $0.ticket) }
        }
        var wait = keepMilliseconds(slot).map { $0 - slots[slot].lifetime.idleMilliseconds(now: now) } ?? 3_600_000
        wait = max(wait, slots[slot].lifetime.wasUsedHere ? 1_000 : secondLookMilliseconds)
        aging.append(
            TimeLine.Entry(
                slot: slot, ticket: slots[slot].tickets.first, milliseconds: now.bootMilliseconds + wait))
    }

    /// Forgets unused names and device tokens. A node without a lease forgets nothing, because its clock may be wrong.
    mutating func forgetUnused(now: Moment, into effects: inout [CoreEffect]) {
        guard maySend, !storeIsFailing else { return }
        searchUnusedDeviceTokens(atMost: Self.forgottenPerTurn, now: now)
        forgetUnusedDeviceTokens(atMost: Self.forgottenPerTurn, now: now)
        for _ in 0..<Self.forgottenPerTurn {
            guard let first = aging.first, first.milliseconds <= now.bootMilliseconds else { return }
            aging.removeFirst()
            let slot = first.slot
            guard slots[slot].holdsName(firstTicket: first.ticket) else { continue }
            let isOver = keepMilliseconds(slot).map { slots[slot].lifetime.idleMilliseconds(now: now) >= $0 } ?? false
            if isOver, hasReleasedAll(slot) {
                guard isKnownChannel(slot) else {
                    forget(slot, into: &effects)
                    continue
                }
                if slots[slot].lifetime.requestDeletion(now: now) { effects.append(.channelOver(slots[slot].key)) }
            }
            watchAge(slot, now: now)
        }
    }

    /// Whether all of the name's records have been released.
    private func hasReleasedAll(_ slot: Int) -> Bool {
        !slots[slot].newestWaits && importants[slot]?.isHanded != false
    }

    /// Handles a request to forget a name, even one that is in use.
    mutating func forget(_ origin: UInt64, _ key: Key, into effects: inout [CoreEffect]) {
        let shard = shard(of: key)
        guard !storeIsFailing else { return refuseNotStored(origin, into: &effects) }
        guard owns(shard) else { return refuseMoved(origin, into: &effects) }
        let slot = index[key]
        let instance = slot.map { slots[$0].instance } ?? 0
        let reply = Reply.unregistered(wasKnown: slot != nil, instance: instance, tokens: 0)
        guard let slot else { return answerAfterWrites(shard, origin, reply, into: &effects) }
        forget(slot, answer: (origin, reply), into: &effects)
    }

    /// Forgets a name. `answer` is sent once all its rows are deleted.
    mutating func forget(
        _ slot: Int, answer: (origin: UInt64, reply: Reply)? = nil, into effects: inout [CoreEffect]
    ) {
        counters.forgotten += 1
        keepStamp(slot)
        let tickets = slots[slot].ticketsInLanes
        if !tickets.isEmpty { effects.append(.withdraw(tickets: tickets)) }
        catchUps[slot] = nil
        admission.withdraw(ticket: slots[slot].tickets.first)
        importants[slot] = nil
        if !newcomers.isEmpty { newcomers = newcomers.filter { $0.slot != slot } }
        fallbacks.keep { $0 != slot }
        for kind in [StoredKind.record, .important, .intent, .settlement] { writeNamed(slot, kind, nil) }
        leaveShard(slot)
        var rest = Remains(name: Array(slots[slot].key.nameBytes), shard: slots[slot].shard, slot: slot)
        rest.quarantined = quarantinedBySlot.removeValue(forKey: slot) ?? []
        rest.starts = takeStarts(slot)
        rest.answer = answer
        let groups = slots[slot].followers.groups
        vacate(slot)
        slots[slot].followers.groups = groups
        scheduleDeletion(rest, into: &effects)
    }

    /// A forgotten name's stamp is not kept if it is more than this many seconds ahead of the clock. Forgetting a name
    /// is thus the way to recover from a stamp far in the future.
    private static let keptStampLead: Int64 = 20

    private mutating func keepStamp(_ slot: Int) {
        let (shard, stamp) = (Int(slots[slot].shard), slots[slot].lastStamp)
        guard stamp <= inputAtMilliseconds / 1000 + Self.keptStampLead else { return }
        shards[shard].forgottenStamp = max(shards[shard].forgottenStamp, stamp)
    }

    /// Drops the previous instance's starts when a new instance begins.
    mutating func forgetStarts(_ slot: Int, into effects: inout [CoreEffect]) {
        guard starts[slot] != nil else { return }
        var rest = Remains(name: Array(slots[slot].key.nameBytes), shard: slots[slot].shard)
        rest.starts = takeStarts(slot)
        scheduleDeletion(rest, into: &effects)
    }
}
