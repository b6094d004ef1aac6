import Delivery
import LiveActivity
import Wire

/// Admit: chooses the record to hand to the lanes when a key's turn comes.
extension OwnerCore {
    /// How long a start waits at most for the device registry, and how often it checks, in milliseconds.
    private static let devicesWaitMilliseconds: Int64 = 30_000
    private static let devicesPauseMilliseconds: Int64 = 100

    /// Requests a release from Admit, or withdraws the request if the name has nothing to send.
    mutating func requestRelease(_ slot: Int, now: Moment) {
        // Called for every event: reads single fields and copies no record.
        guard slots[slot].isUsed else { return }
        let importantWaits = !importants.isEmpty && importants[slot]?.isHanded == false
        let catchUp = catchUps.isEmpty ? nil : catchUps[slot]
        let newestWaits = slots[slot].newestWaits
        guard importantWaits || newestWaits || catchUp != nil else {
            if slots[slot].asked != .nothing {
                slots[slot].asked = .nothing
                admission.withdraw(ticket: slots[slot].tickets.first)
            }
            return
        }
        let urgent =
            importantWaits && importants[slot]?.record.keepsPlace == true || newestWaits && slots[slot].newestIsUrgent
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
            ticket: slots[slot].tickets.first, account: slots[slot].account, payer: slots[slot].payer, cost: cost,
            urgent: urgent,
            notBeforeMilliseconds: notBefore, now: now)
    }

    /// How many APNs requests the next release causes; 0 without followers. Chooses the record as `release` does.
    private func cost(_ slot: Int, importantWaits: Bool, newestWaits: Bool, _ catchUp: CatchUp?) -> Int {
        guard slots[slot].account.scope == .activity else { return slots[slot].followers.channelCount }
        let catchesUp = catchUp?.wantsImportant == true
        if importantWaits || catchesUp, let place = importants[slot] {
            guard importantWaits || catchUp?.important.isForAll == true else {
                return catchUp?.important.targets.count ?? 1
            }
            return slots[slot].cost(of: place.record.event, instance: place.record.instance)
        }
        if !newestWaits, let catchUp, !catchUp.newest.isForAll { return max(1, catchUp.newest.targets.count) }
        return slots[slot].cost(of: slots[slot].record?.event ?? .start, instance: slots[slot].instance)
    }

    /// The key's turn: the important record first, then the newest, then destinations that have to catch up.
    mutating func release(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard slots[slot].isUsed else { return }
        slots[slot].asked = .nothing
        guard !shards[Int(slots[slot].shard)].isPaused else { return }
        counters.released += 1
        dropExpired(slot, now: now, into: &effects)
        guard !waitsForDevices(slot, now), !withhold(slot, now: now, into: &effects) else {
            return requestRelease(slot, now: now)
        }
        if let place = importants[slot], !place.isHanded {
            releaseImportant(slot, place, now: now, into: &effects)
        } else {
            // One record per turn, so that a key sends at most once per interval.
            let sent =
                catchUps[slot]?.wantsImportant == true && catchUpImportant(slot, now: now, into: &effects)
            if !sent, slots[slot].isHanded {
                catchUpNewest(slot, now: now, into: &effects)
            } else if !sent, slots[slot].isDue(now: now) {
                releaseNewest(slot, now: now, into: &effects)
            }
        }
        requestRelease(slot, now: now)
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
            conclude(slot, eventOf: place.record, .expired, afterWrites: false, into: &effects)
        }
        if let record = slots[slot].record, record.isExpired(atMilliseconds: now.wallMilliseconds) {
            let missed = catchUps[slot]?.newest.take().counted ?? 0
            if catchUps[slot]?.isEmpty == true { catchUps[slot] = nil }
            let wasHanded = slots[slot].isHanded
            slots[slot].isHanded = true
            if !wasHanded || slots[slot].isUnoffered(record) {
                conclude(slot, eventOf: record, .expired, afterWrites: false, into: &effects)
            } else {
                skip(missed, as: .expired, slot, sequence: record.version.sequence, into: &effects)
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
        if !isFollowed { conclude(slot, eventOf: current.record, .superseded, afterWrites: true, into: &effects) }
    }

    private mutating func releaseNewest(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard let record = slots[slot].record else { return }
        if isStale(record, 0, now), slots[slot].hasRecipients(record) { restampNewest(slot, now: now) }
        slots[slot].markHanded(now: now)
        endStanding(slot, into: &effects)
        // The record goes to all destinations, including those that had to catch up.
        catchUps[slot] = nil
        offerNewestToAll(slot, now: now, into: &effects)
    }

    private mutating func offerNewestToAll(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard let current = slots[slot].record else { return }
        let isFollowed = offerToAll(
            slot, current, slots[slot].tickets.current, slots[slot].batch, now: now, into: &effects)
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
        slots[slot].countOffers(destinations.count, of: record)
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
        if rings || needsIntent, !slots[slot].hasIntent(for: record) {
            slots[slot].intended = record.born
            writeNamed(slot, .intent, SmallRows.encodeIntent(born: record.born))
            batch = openBatch
        }
        batch = slots[slot].queueOffer(after: batch)
        counters.offered += UInt64(destinations.count)
        var item = PushItem(
            ticket: ticket, sequence: record.version.sequence, stampSeconds: record.stampSeconds,
            event: record.event, important: record.keepsPlace, quiet: record.quiet || isQuiet,
            priority: record.priority, expirationSeconds: expiration(of: record, slot),
            expiresAtMilliseconds: record.expiresAtMilliseconds, payload: record.payload, layout: record.layout)
        if settings.traces {
            let cause = admission.lastDeferral(of: slots[slot].tickets.first)
            let stage: TraceStage = cause.map { TraceStage.admittedAfter($0) } ?? TraceStage.admitted
            effects.append(.stage(eventID: record.eventID, stage))
            if record.version.sequence != record.born { effects.append(.stage(eventID: record.eventID, .restamped)) }
            // The item carries the mark, because an effect of its own would take a place in the gate.
            item.traceMark = RecentEvents.mark(record.eventID)
        }
        for group in byRegistrant(destinations) {
            item.registrant = group.registrant
            after(slots[slot].shard, batch, .offer(item, group.destinations), into: &effects)
            item.traceMark = 0
        }
    }

    /// Groups destinations by registrant: the producer that registered a token that is not yet proven. Bad tokens then
    /// affect only that producer, not other publishers of the name or phones that were served before.
    private func byRegistrant(_ destinations: [Destination]) -> [(registrant: UInt32, destinations: [Destination])] {
        guard destinations.first?.kind != .channel else { return [(0, destinations)] }
        var groups: [(registrant: UInt32, destinations: [Destination])] = []
        for destination in destinations {
            let registrant = registrant(of: destination)
            if let at = groups.firstIndex(where: { $0.registrant == registrant }) {
                groups[at].destinations.append(destination)
            } else {
                groups.append((registrant, [destination]))
            }
        }
        return groups
    }

    func registrant(of destination: Destination) -> UInt32 {
        if let entry = tokens[destination] { return entry.wasServed ? 0 : StartTime.number(of: entry.producer) }
        return deviceTable.token(destination)?.registrant ?? StartTime.number(of: [])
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

    /// Rule S1.
    func nextStamp(_ slot: Int, unhanded: Int64?, now: Moment) -> Int64 {
        if settings.mutant == .stampFromClockOnly { return now.wallSeconds }
        return Stamp.next(clockSeconds: now.wallSeconds, last: slots[slot].lastStamp, unhanded: unhanded)
    }

    private func epoch(_ slot: Int) -> UInt64 { shards[Int(slots[slot].shard)].epoch }

    private mutating func restampNewest(_ slot: Int, now: Moment) {
        restampNewest(slot, to: nextStamp(slot, unhanded: slots[slot].unhandedStamp, now: now))
    }

    private mutating func restampNewest(_ slot: Int, to stamp: Int64) {
        guard slots[slot].hasRecord else { return }
        counters.restamped += 1
        slots[slot].restampNewest(stamp, epoch: epoch(slot))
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
        let stamp = nextStamp(slot, unhanded: isApart(slot) ? nil : slots[slot].unhandedStamp, now: now)
        counters.restamped += 1
        let version = slots[slot].nextVersion(replacing: place.record.version, stamp: stamp, epoch: epoch(slot))
        importants[slot]!.record.version = version
        importants[slot]!.record.stampSeconds = stamp
        importants[slot]!.batch = openBatch
        writeImportant(slot)
        if !isApart(slot) { restampNewest(slot, to: stamp + 1) }
    }

    // MARK: Catching up

    private mutating func catchUpNewest(_ slot: Int, now: Moment, into effects: inout [CoreEffect]) {
        guard let catchUp = catchUps[slot], let record = slots[slot].record else { return }
        catchUps[slot] = nil
        // If the important record was just restamped, the newest got a fresh version with it and needs no other.
        let isStale = isStale(record, catchUp.newest.staleSequence, now)
        if isStale, !catchUp.newest.isForAll || slots[slot].hasRecipients(record) { restampNewest(slot, now: now) }
        if catchUp.newest.isForAll {
            slots[slot].handedAtMilliseconds = now.wallMilliseconds
            return offerNewestToAll(slot, now: now, into: &effects)
        }
        guard let current = slots[slot].record else { return }
        slots[slot].handedAtMilliseconds = min(slots[slot].handedAtMilliseconds, now.wallMilliseconds)
        offerTo(catchUp.newest.targets, slot, current, slots[slot].tickets.current, slots[slot].batch, into: &effects)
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
        let queue = catchUp.important.take()
        catchUps[slot] = catchUp.isEmpty ? nil : catchUp
        guard let place = importants[slot] else { return false }
        let isStale = isStale(place.record, queue.staleSequence, now)
        // Even if the newest record is unsent, one between it and the important record may have been sent. A start is
        // exempt: it goes to push-to-start tokens and cannot overwrite a newer state.
        let newestIsOut =
            slots[slot].lastHandedBorn > place.record.born && !catchUp.newest.isForAll && !isApart(slot)
            && place.record.event != .start
        let waiting = Set(catchUp.newest.targets.map(\.destination))
        let chosen = newestIsOut ? queue.targets.filter { waiting.contains($0.destination) } : queue.targets
        let skipped = queue.counted - chosen.count { $0.isCounted }
        skip(skipped, as: .superseded, slot, sequence: place.record.version.sequence, into: &effects)
        guard queue.isForAll || !chosen.isEmpty else { return false }
        if isStale { restampImportant(slot, now: now) }
        guard let current = importants[slot] else { return false }
        if queue.isForAll {
            importants[slot]!.isHanded = false
            releaseImportant(slot, importants[slot]!, now: now, into: &effects)
        } else {
            offerTo(chosen, slot, current.record, current.ticket, current.batch, into: &effects)
        }
        return true
    }
}
