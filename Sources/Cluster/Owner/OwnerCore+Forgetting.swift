import Delivery
import LiveActivity
import Wire

/// Forgets a name when no phone can show it any more, when its channel is deleted, or on request.
extension OwnerCore {
    /// Names forgotten in one turn: some milliseconds' work.
    private static let forgottenPerTurn = 256

    /// How long ago a name had its last event or registration, in milliseconds, here or elsewhere.
    private func ageOfUse(_ slot: Int, now: Moment) -> Int64 {
        if let used = slots[slot].usedHereAt { return max(0, now.bootMilliseconds - used) }
        return now.age(ofStored: slots[slot].usedAtMilliseconds)
    }

    /// Records an event or a registration as the name's last use.
    mutating func noteUse(_ slot: Int, now: Moment, notBefore: Int64? = nil) {
        let wait = max(0, Moment.bounded(milliseconds: notBefore ?? 0) - now.wallMilliseconds)
        slots[slot].usedHereAt = max(slots[slot].usedHereAt ?? .min, now.bootMilliseconds + wait)
        if !slots[slot].isAging { watchAge(slot, now: now) }
    }

    /// Records a time of use that was loaded from a row.
    mutating func noteUse(_ slot: Int, stored milliseconds: Int64) {
        slots[slot].usedAtMilliseconds = max(slots[slot].usedAtMilliseconds, milliseconds)
    }

    /// How long a name is kept after its last use; nil: until its channel is deleted.
    private func keepMilliseconds(_ slot: Int) -> Int64? {
        guard isKnownChannel(slot) else { return settings.activityKeepMilliseconds }
        return slots[slot].record?.event == .end ? settings.endedChannelMilliseconds[slots[slot].account.app] : nil
    }

    private func isKnownChannel(_ slot: Int) -> Bool {
        slots[slot].key.kind == .channel && channels[slots[slot].key] != nil
    }

    /// The minimum time for which an adopted name is kept before its age is checked. By then a wrong clock has been
    /// corrected or has cost the node its lease.
    private var secondLookMilliseconds: Int64 { min(600_000, settings.activityKeepMilliseconds / 4) }

    /// Schedules the name's next age check: when it could expire, or in an hour for a channel, which may end meanwhile.
    mutating func watchAge(_ slot: Int, now: Moment) {
        slots[slot].isAging = true
        if aging.count > 2 * index.count + 1024 {
            // Drop obsolete entries, left by names that were handed over and adopted again.
            let known = slots
            aging.keep { known[$0.slot].isUsed && known[$0.slot].firstTicket == $0.ticket }
        }
        var wait = keepMilliseconds(slot).map { $0 - ageOfUse(slot, now: now) } ?? 3_600_000
        wait = max(wait, slots[slot].usedHereAt == nil ? secondLookMilliseconds : 1_000)
        aging.append(
            TimeLine.Entry(
                slot: slot, ticket: slots[slot].firstTicket, milliseconds: now.bootMilliseconds + wait))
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
            guard slots[slot].isUsed, slots[slot].firstTicket == first.ticket else { continue }
            let isOver = keepMilliseconds(slot).map { ageOfUse(slot, now: now) >= $0 } ?? false
            if isOver, hasLeft(slot) {
                guard isKnownChannel(slot) else {
                    forget(slot, into: &effects)
                    continue
                }
                askForDeletion(slot, now: now, into: &effects)
            }
            watchAge(slot, now: now)
        }
    }

    /// Between two requests to delete a channel, in milliseconds.
    private static let deletionMilliseconds: Int64 = 60_000
    /// How long such a request may be under way.
    private static let deletionPauseMilliseconds: Int64 = 10_000

    private mutating func askForDeletion(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        let (boot, last) = (now.bootMilliseconds, slots[slot].overAt)
        guard last.map({ boot - $0 >= Self.deletionMilliseconds }) ?? true else { return }
        slots[slot].overAt = boot
        effects.append(.channelOver(slots[slot].key))
    }

    /// Whether the coordinator may be about to delete the name's channel. A new instance would be deleted with it.
    func isAboutToGo(_ slot: Int, now: Moment) -> Bool {
        slots[slot].overAt.map { now.bootMilliseconds - $0 < Self.deletionPauseMilliseconds } ?? false
    }

    /// Whether all of the name's records have been released.
    private func hasLeft(_ slot: Int) -> Bool {
        (slots[slot].isHanded || slots[slot].record?.version == nil) && importants[slot]?.isHanded != false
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
        let tickets = lanesKnow(slot)
        if !tickets.isEmpty { effects.append(.withdraw(tickets: tickets)) }
        catchUps[slot] = nil
        admission.withdraw(ticket: slots[slot].firstTicket)
        importants[slot] = nil
        if !newcomers.isEmpty { newcomers = newcomers.filter { $0.slot != slot } }
        fallbacks.keep { $0 != slot }
        for kind in [StoredKind.record, .important, .intent, .settlement] { writeNamed(slot, kind, nil) }
        leaveShard(slot)
        var rest = Remains(name: Array(slots[slot].key.nameBytes), shard: slots[slot].shard, slot: slot)
        rest.quarantined = quarantinedBySlot.removeValue(forKey: slot) ?? []
        rest.starts = takeStarts(slot)
        rest.answer = answer
        let groups = slots[slot].groups
        vacate(slot)
        slots[slot].groups = groups
        leave(rest, into: &effects)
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
        leave(rest, into: &effects)
    }

    /// The tickets by which lanes may know the name.
    func lanesKnow(_ slot: Int) -> [UInt64] {
        guard slots[slot].record?.version != nil else { return [] }
        return slots[slot].formerTickets + [slots[slot].ticket]
    }
}
