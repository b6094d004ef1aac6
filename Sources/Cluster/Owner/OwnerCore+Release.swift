import Delivery
import LiveActivity
import Wire

/// Admit: chooses the record to hand to the lanes when a key's turn comes.
extension OwnerCore {
    /// How long a start waits at most for the device registry, and how often it checks, in milliseconds.
    private static let devicesWaitMilliseconds: Int64 = 30_000
    private static let devicesPauseMilliseconds: Int64 = 100

    /// Requests a release from Admit, or withdraws the request if the name has nothing to send.
    mutating func ask(_ slot: Int, now: Moment) {
        // Called for every event: reads single fields and copies no record.
        guard slots[slot].isUsed else { return }
        let importantWaits = !importants.isEmpty && importants[slot]?.isHanded == false
        let catchUp = catchUps.isEmpty ? nil : catchUps[slot]
        let newestWaits = !slots[slot].isHanded && slots[slot].record != nil
        guard importantWaits || newestWaits || catchUp != nil else {
            if slots[slot].asked != .nothing {
                slots[slot].asked = .nothing
                admission.withdraw(ticket: slots[slot].firstTicket)
            }
            return
        }
        let urgent =
            importantWaits && importants[slot]?.record.keepsPlace == true || newestWaits && newestKeepsPlace(slot)
        let onlyNewest = newestWaits && !importantWaits && catchUp?.wantsImportant != true
        let notBefore =
            !withheld.isEmpty && withheld[slot] != nil
            ? now.wallMilliseconds + Self.withheldPauseMilliseconds
            : waitsForDevices(slot, now)
                ? now.wallMilliseconds + Self.devicesPauseMilliseconds
                : onlyNewest ? slots[slot].record?.notBeforeMilliseconds : nil
        let cost =
            settings.mutant == .audienceNotCounted
            ? 1 : cost(slot, importantWaits: importantWaits, newestWaits: newestWaits, catchUp)
        let asked = KeySlot.Asked.release(urgent: urgent, notBefore: notBefore, cost: cost)
        guard asked != slots[slot].asked else { return }
        slots[slot].asked = asked
        admission.request(
            ticket: slots[slot].firstTicket, account: slots[slot].account, payer: slots[slot].payer, cost: cost,
            urgent: urgent,
            notBeforeMilliseconds: notBefore, now: now)
    }

    private func newestKeepsPlace(_ slot: Int) -> Bool {
        slots[slot].record!.important || slots[slot].record!.event == .end
    }

    /// How many APNs requests the next release causes; 0 without followers. Chooses the record as `release` does.
    private func cost(_ slot: Int, importantWaits: Bool, newestWaits: Bool, _ catchUp: CatchUp?) -> Int {
        guard slots[slot].account.scope == .activity else { return slots[slot].channelCount }
        let catchesUp = catchUp?.wantsImportant == true
        if importantWaits || catchesUp, let place = importants[slot] {
            guard importantWaits || catchUp?.wholeImportant == true else { return catchUp?.important.count ?? 1 }
            return cost(slot, place.record.event, place.record.instance)
        }
        if !newestWaits, let catchUp, !catchUp.wholeNewest { return max(1, catchUp.newest.count) }
        return cost(slot, slots[slot].record?.event ?? .start, slots[slot].instance)
    }

    private func cost(_ slot: Int, _ event: EventKind, _ instance: UInt32) -> Int {
        // A start's devices are looked up only at release. A user has few, so the start is charged as one request.
        guard event != .start else { return 1 }
        for index in slots[slot].groups.indices where slots[slot].groups[index].instance == instance {
            return slots[slot].groups[index].destinations.count
        }
        return 0
    }

    /// The key's turn: the important record first, then the newest, then destinations that have to catch up.
    mutating func release(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard slots[slot].isUsed else { return }
        slots[slot].asked = .nothing
        guard !shards[Int(slots[slot].shard)].isPaused else { return }
        counters.released += 1
        dropExpired(slot, now: now, into: &effects)
        guard !waitsForDevices(slot, now), !withhold(slot, now: now, into: &effects) else {
            return ask(slot, now: now)
        }
        if let place = importants[slot], !place.isHanded {
            releaseImportant(slot, place, now: now, into: &effects)
        } else {
            // One record per turn, so that a key sends at most once per interval.
            let sent =
                catchUps[slot]?.wantsImportant == true && catchUpImportant(slot, now: now, into: &effects)
            if !sent, slots[slot].isHanded {
                catchUpNewest(slot, now: now, into: &effects)
            } else if !sent, isTime(slot, now) {
                releaseNewest(slot, now: now, into: &effects)
            }
        }
        ask(slot, now: now)
    }

    /// Whether the next record is a start that must wait for the device registry, or for scouts to show whether APNs
    /// accepts refused tokens again. Released now, it would reach no device, with no hint why. The wait is bounded
    /// because the key's other events queue behind it.
    private func waitsForDevices(_ slot: Int, _ now: Moment) -> Bool {
        guard !knowsDevices || awaitsScouts(slots[slot].account.app, now: now) else { return false }
        let most = knowsDevices ? StartTrials.waitMilliseconds : Self.devicesWaitMilliseconds
        func waits(_ record: Record) -> Bool {
            let dueAt = max(record.acceptedAtMilliseconds, record.notBeforeMilliseconds ?? .min)
            return record.event == .start && now.wallMilliseconds - dueAt < most
                && (!knowsDevices || hasRefusedDevice(record, slots[slot].account.app, now: now))
        }
        if let place = importants[slot], !place.isHanded { return waits(place.record) }
        guard !slots[slot].isHanded, let record = slots[slot].record else { return false }
        return waits(record)
    }

    private mutating func dropExpired(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        if let place = importants[slot], !place.isHanded, place.record.isExpired(atMilliseconds: now.wallMilliseconds) {
            clearImportant(slot)
            if let active = slots[slot].active.index(of: place.record.version.sequence) {
                conclude(slot, active, .expired, afterWrites: false, into: &effects)
            }
        }
        if let record = slots[slot].record, record.isExpired(atMilliseconds: now.wallMilliseconds) {
            let missed = catchUps[slot]?.newest.count { $0.isCounted } ?? 0
            catchUps[slot]?.newest = []
            catchUps[slot]?.wholeNewest = false
            if catchUps[slot]?.isEmpty == true { catchUps[slot] = nil }
            let wasHanded = slots[slot].isHanded
            slots[slot].isHanded = true
            guard let active = slots[slot].active.index(of: record.version.sequence) else { return }
            if !wasHanded || slots[slot].active[active].tally.offered == 0 {
                conclude(slot, active, .expired, afterWrites: false, into: &effects)
            } else if missed > 0 {
                slots[slot].active[active].tally.expired += UInt32(missed)
                concludeIfAnswered(slot, active, into: &effects)
            }
        }
    }

    // MARK: First sends

    private mutating func releaseImportant(
        _ slot: Int, _ place: ImportantPlace, now: Moment, into effects: inout [CoreEffect]
    ) {
        if isStale(place.record, 0, now) { restampImportant(slot, now: now) }
        importants[slot]!.isHanded = true
        importants[slot]!.handedAtMilliseconds = now.wallMilliseconds
        let current = importants[slot]!
        let isFollowed = offerToAll(
            slot, current.record, current.ticket, current.batch, now: now, into: &effects)
        // Without followers no lane will report on the record, so settle it here.
        if !isFollowed,
            let active = slots[slot].active.index(of: current.record.version.sequence)
        {
            conclude(slot, active, .superseded, afterWrites: true, into: &effects)
        }
    }

    private mutating func releaseNewest(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard let record = slots[slot].record else { return }
        if isStale(record, 0, now), isFollowed(slot, record) { restampNewest(slot, now: now) }
        slots[slot].isHanded = true
        slots[slot].outBorn = max(slots[slot].outBorn, record.born)
        slots[slot].handedAtMilliseconds = now.wallMilliseconds
        endStanding(slot, into: &effects)
        // The record goes to all destinations, including those that had to catch up.
        catchUps[slot] = nil
        guard let current = slots[slot].record else { return }
        let isFollowed = offerToAll(slot, current, slots[slot].ticket, slots[slot].batch, now: now, into: &effects)
        if !isFollowed, !awaitsChannel(slot) { slots[slot].unsentSinceMilliseconds = nil }
    }

    /// Offers the record to all its destinations, and returns whether there were any.
    private mutating func offerToAll(
        _ slot: Int, _ record: Record, _ ticket: UInt64, _ batch: UInt64, now: Moment,
        into effects: inout [CoreEffect]
    ) -> Bool {
        let destinations =
            record.event == .start
            ? startDestinations(slot, record, ticket, now: now, into: &effects)
            : slots[slot].destinations(of: record)
        if let active = slots[slot].active.index(of: record.version.sequence) {
            slots[slot].active[active].tally.offered += UInt32(destinations.count)
        }
        let besideNewest = record.version.sequence != slots[slot].record?.version.sequence
        if destinations.isEmpty, !besideNewest, record.event == .update { noteTokenless(slot) }
        offer(
            slot, record, ticket, batch, destinations, isQuiet: false, needsIntent: besideNewest, into: &effects)
        return !destinations.isEmpty
    }

    /// Hands a version to the lanes once it and its alert's intent are durable. A record beside a newer one gets an
    /// intent even without an alert: if a restart finds none, neither record was sent, and both may go in order.
    private mutating func offer(
        _ slot: Int, _ record: Record, _ ticket: UInt64, _ batch: UInt64, _ destinations: [Destination],
        isQuiet: Bool, needsIntent: Bool = false, into effects: inout [CoreEffect]
    ) {
        guard !destinations.isEmpty else { return }
        if !tokenless.isEmpty { tokenless.remove(slot) }
        var batch = batch
        let rings = record.event == .start || record.layout.hasAlert && !record.quiet && !isQuiet
        if rings || needsIntent, slots[slot].intended < record.born {
            slots[slot].intended = record.born
            writeNamed(slot, .intent, SmallRows.encodeIntent(born: record.born))
            batch = openBatch
        }
        // On a slow disk an earlier record of this name may still wait for its intent: this one must not pass it.
        batch = max(batch, slots[slot].offeredBatch)
        slots[slot].offeredBatch = batch
        counters.offered += UInt64(destinations.count)
        var item = PushItem(
            ticket: ticket, sequence: record.version.sequence, stampSeconds: record.stampSeconds,
            event: record.event, important: record.keepsPlace, quiet: record.quiet || isQuiet,
            priority: record.priority, expirationSeconds: expiration(of: record, slot),
            expiresAtMilliseconds: record.expiresAtMilliseconds, payload: record.payload, layout: record.layout)
        if settings.traces {
            let cause = admission.lastDeferral(of: slots[slot].firstTicket)
            let stage: TraceStage = cause.map { TraceStage.admittedAfter($0) } ?? TraceStage.admitted
            effects.append(.stage(eventID: record.eventID, stage))
            if record.version.sequence != record.born { effects.append(.stage(eventID: record.eventID, .restamped)) }
            // The item carries the mark, because an effect of its own would take a place in the gate.
            item.traceMark = RecentEvents.mark(record.eventID)
        }
        for group in byWarrantor(destinations) {
            item.warrantor = group.warrantor
            after(slots[slot].shard, batch, .offer(item, group.destinations), into: &effects)
            item.traceMark = 0
        }
    }

    /// Groups destinations by warrantor: the producer that registered a token that is not yet proven. Bad tokens then
    /// affect only that producer, not other publishers of the name or phones that were served before.
    private func byWarrantor(_ destinations: [Destination]) -> [(warrantor: UInt32, destinations: [Destination])] {
        guard destinations.first?.kind != .channel else { return [(0, destinations)] }
        var groups: [(warrantor: UInt32, destinations: [Destination])] = []
        for destination in destinations {
            let warrantor = warrantor(of: destination)
            if let at = groups.firstIndex(where: { $0.warrantor == warrantor }) {
                groups[at].destinations.append(destination)
            } else {
                groups.append((warrantor, [destination]))
            }
        }
        return groups
    }

    func warrantor(of destination: Destination) -> UInt32 {
        if let entry = tokens[destination] { return entry.wasServed ? 0 : StartTime.number(of: entry.producer) }
        return deviceTable.token(destination)?.warrantor ?? StartTime.number(of: [])
    }

    /// `apns-expiration`: 0 on a channel that stores nothing, because APNs refuses anything else there (Docs/APNs.md
    /// 3.2).
    func expiration(of record: Record, _ slot: Int) -> Int64 {
        if slots[slot].account.scope == .channelUnstored { return 0 }
        guard let expiry = record.expiresAtMilliseconds else { return record.stampSeconds + settings.storedSeconds }
        return min(max(1, (expiry + 999) / 1000), record.stampSeconds + Self.storedSecondsMax)
    }

    /// APNs stores nothing for longer than 30 days (Docs/APNs.md 5.5). Capping the expiry there avoids sending a
    /// far-future date that APNs may not understand.
    private static let storedSecondsMax: Int64 = 30 * 24 * 3600

    // MARK: Fresh stamps (rule S2)

    /// `stale` is the version that a lane found too old, 0 when there is none.
    private func isStale(_ record: Record, _ stale: UInt64, _ now: Moment) -> Bool {
        guard settings.mutant != .staleStampSent else { return false }
        return stale == record.version.sequence || Stamp.isStale(record.stampSeconds, clockSeconds: now.wallSeconds)
    }

    /// Whether the record has any recipient. If not, its stamp may stay stale, since a later follower gets a fresh one.
    /// This saves a take-over from rewriting every record without followers.
    private mutating func isFollowed(_ slot: Int, _ record: Record) -> Bool {
        record.event == .start || !slots[slot].destinations(of: record).isEmpty
    }

    /// Rule S1.
    func nextStamp(_ slot: Int, unhanded: Int64?, now: Moment) -> Int64 {
        if settings.mutant == .stampFromClockOnly { return now.wallSeconds }
        return Stamp.next(clockSeconds: now.wallSeconds, last: slots[slot].lastStamp, unhanded: unhanded)
    }

    /// Keeps the highest stamp. A reused stamp may be lower than that of an earlier instance's end, which went to
    /// separate tokens, and the next stamp must exceed both.
    mutating func noteStamp(_ slot: Int, _ stamp: Int64) {
        slots[slot].lastStamp = max(slots[slot].lastStamp, stamp)
    }

    private func lastVersion(_ slot: Int) -> Version {
        Version(epoch: shards[Int(slots[slot].shard)].epoch, sequence: slots[slot].lastSequence)
    }

    private mutating func restampNewest(_ slot: Int, now: Moment) {
        guard let record = slots[slot].record else { return }
        let stamp = nextStamp(slot, unhanded: unhandedStamp(slot), now: now)
        renumber(slot, record.version.sequence)
        noteStamp(slot, stamp)
        slots[slot].record!.version = lastVersion(slot)
        slots[slot].record!.stampSeconds = stamp
        touchRecord(slot)
    }

    /// Whether the record beside the newest is of another instance of an activity, so that the two go to different
    /// tokens.
    private func isApart(_ slot: Int) -> Bool {
        slots[slot].key.kind == .activity && importants[slot]?.record.instance != slots[slot].record?.instance
    }

    /// The newest must stay newer than the important one, so it gets a new version as well.
    private mutating func restampImportant(_ slot: Int, now: Moment) {
        guard let place = importants[slot] else { return }
        let stamp = nextStamp(slot, unhanded: isApart(slot) ? nil : unhandedStamp(slot), now: now)
        renumber(slot, place.record.version.sequence)
        importants[slot]!.record.version = lastVersion(slot)
        importants[slot]!.record.stampSeconds = stamp
        importants[slot]!.batch = openBatch
        writeImportant(slot)
        noteStamp(slot, stamp)
        guard let newest = slots[slot].record, !isApart(slot) else { return }
        renumber(slot, newest.version.sequence)
        noteStamp(slot, stamp + 1)
        slots[slot].record!.version = lastVersion(slot)
        slots[slot].record!.stampSeconds = stamp + 1
        touchRecord(slot)
    }

    private mutating func renumber(_ slot: Int, _ old: UInt64) {
        counters.restamped += 1
        slots[slot].lastSequence += 1
        let new = slots[slot].lastSequence
        slots[slot].recent.renumber(old, to: new)
        guard let active = slots[slot].active.index(of: old) else { return }
        slots[slot].active[active].older.append(old)
        if slots[slot].active[active].older.count > 64 { slots[slot].active[active].older.removeFirst() }
        slots[slot].active[active].sequence = new
    }

    // MARK: Catching up

    private mutating func catchUpNewest(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard let catchUp = catchUps[slot], let record = slots[slot].record else { return }
        catchUps[slot] = nil
        // If the important record was just restamped, the newest got a fresh version with it and needs no other.
        let isStale = isStale(record, catchUp.staleNewest, now)
        if isStale, !catchUp.wholeNewest || isFollowed(slot, record) { restampNewest(slot, now: now) }
        guard let current = slots[slot].record else { return }
        slots[slot].handedAtMilliseconds = min(slots[slot].handedAtMilliseconds, now.wallMilliseconds)
        if catchUp.wholeNewest {
            slots[slot].handedAtMilliseconds = now.wallMilliseconds
            let isFollowed = offerToAll(
                slot, current, slots[slot].ticket, slots[slot].batch, now: now, into: &effects)
            if !isFollowed, !awaitsChannel(slot) { slots[slot].unsentSinceMilliseconds = nil }
            return
        }
        offerTo(catchUp.newest, slot, current, slots[slot].ticket, slots[slot].batch, into: &effects)
    }

    private mutating func offerTo(
        _ targets: [CatchUp.Target], _ slot: Int, _ record: Record, _ ticket: UInt64, _ batch: UInt64,
        into effects: inout [CoreEffect]
    ) {
        for target in targets where !target.isCounted && newcomers.count < settings.tokensMax {
            newcomers.insert(
                Newcomer(destination: target.destination, slot: slot, sequence: record.version.sequence))
        }
        for isQuiet in [false, true] {
            let group = targets.filter { $0.isQuiet == isQuiet }.map(\.destination)
            offer(slot, record, ticket, batch, group, isQuiet: isQuiet, into: &effects)
        }
    }

    /// Resends the important record to destinations whose lanes gave it back. Skips those that may have been sent a
    /// newer record, since the device would go back to an older state. Returns whether anything was sent.
    private mutating func catchUpImportant(
        _ slot: Int, now: Moment, into effects: inout [CoreEffect]
    ) -> Bool {
        guard var catchUp = catchUps[slot] else { return false }
        let targets = catchUp.important
        let whole = catchUp.wholeImportant
        let staleSequence = catchUp.staleImportant
        catchUp.important = []
        catchUp.wholeImportant = false
        catchUps[slot] = catchUp.isEmpty ? nil : catchUp
        guard let place = importants[slot] else { return false }
        let isStale = isStale(place.record, staleSequence, now)
        // Even if the newest record is unsent, one between it and the important record may have been sent. A start is
        // exempt: it goes to push-to-start tokens and cannot overwrite a newer state.
        let newestIsOut =
            slots[slot].outBorn > place.record.born && !catchUp.wholeNewest && !isApart(slot)
            && place.record.event != .start
        let waiting = Set(catchUp.newest.map(\.destination))
        let chosen = newestIsOut ? targets.filter { waiting.contains($0.destination) } : targets
        leaveOut(
            targets.count { $0.isCounted } - chosen.count { $0.isCounted }, slot, place.record.version.sequence,
            into: &effects)
        guard whole || !chosen.isEmpty else { return false }
        if isStale { restampImportant(slot, now: now) }
        guard let current = importants[slot] else { return false }
        if whole {
            importants[slot]!.isHanded = false
            releaseImportant(slot, importants[slot]!, now: now, into: &effects)
        } else {
            offerTo(chosen, slot, current.record, current.ticket, current.batch, into: &effects)
        }
        return true
    }

    private mutating func leaveOut(_ count: Int, _ slot: Int, _ sequence: UInt64, into effects: inout [CoreEffect]) {
        guard count > 0, let active = slots[slot].active.index(of: sequence) else { return }
        slots[slot].active[active].tally.superseded += UInt32(count)
        concludeIfAnswered(slot, active, into: &effects)
    }
}
