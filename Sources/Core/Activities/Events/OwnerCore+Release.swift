import CoreTypes
import Delivery
import LiveActivity
import Wire

/// Admit: when a name's turn comes, each follower is offered the record that it lacks.
extension OwnerCore {
    /// How long a start waits at most for the device registry, and how often it checks, in milliseconds.
    private static let devicesWaitMilliseconds: Int64 = 30_000
    private static let devicesPauseMilliseconds: Int64 = 100
    /// An offer to more followers is bulk. The lanes get offers in pieces, so only the core can count them.
    private static let smallAudienceMax = 100

    /// Asks Admit for the turn that the name needs, or withdraws the request if it has nothing to send.
    func requestTurn(_ name: Name) {
        let awaitsDevices = waitsForDevices(name)
        if awaitsDevices { startsAwaitingDevices.insert(name) }
        guard var turn = awaitsDevices ? name.turnForOwed : name.nextTurn(now: now) else {
            if name.asked.take() != nil { admission.withdraw(ticket: name.tickets.first) }
            return
        }
        if !withheld.isEmpty, withheld[name] != nil {
            turn.notBefore = now.wallMilliseconds + Self.withheldPauseMilliseconds
        }
        if mutant == .audienceNotCounted { turn.cost = 1 }
        guard turn != name.asked else { return }
        name.asked = turn
        admission.request(
            ticket: name.tickets.first, account: name.account, payer: name.payer, cost: Int(turn.cost),
            urgent: turn.isUrgent, notBeforeMilliseconds: turn.notBefore, now: now)
    }

    /// The name's turn. No follower gets more than one record in it.
    func takeTurn(_ name: Name) {
        // The budgets were charged for what was asked, so a record that has become due since waits for its own turn.
        let releases = name.asked.take()?.releases == true
        guard !shards[Int(name.shard)].isPaused else { return finishGivenBack(name) }
        counters.released += 1
        defer { review(name) }
        settleWhatIsOver(name)
        guard !withhold(name) else { return }
        let waiting = releases && !waitsForDevices(name) ? name.waiting : nil
        if let waiting, waiting === name.beside { return release(waiting, of: name) }
        let releasesNewest = waiting?.isDue(now: now) == true
        if releasesNewest {
            endStanding(name)
            if let beside = name.beside, name.isEndedByNewest(beside) { dropBeside(name) }
        }
        if let beside = name.beside { serveOwed(beside, of: name) }
        guard let newest = name.newest else { return }
        if releasesNewest, name.waiting === newest { release(newest, of: name) } else { serveOwed(newest, of: name) }
    }

    /// Whether the next record is a start that must wait for the device registry, or for scouts to show whether APNs
    /// accepts refused tokens again. Released now, it would reach no device, with no hint why. The wait is bounded
    /// because the name's other events queue behind it.
    func waitsForDevices(_ name: Name) -> Bool {
        guard let start = name.waiting, start.isStart else { return false }
        let (record, app) = (start.record, name.account.app)
        let dueAt = max(record.acceptedAtMilliseconds, record.notBeforeMilliseconds ?? .min)
        let waited = now.wallMilliseconds - dueAt
        guard waited < Self.devicesWaitMilliseconds else { return false }
        guard knowsDevices else { return true }
        // The token may have been registered just before, and still be on its way to this node. Phones that run the
        // activity already are not kept waiting for that.
        if waited >= 0, devicesKnownUntil <= dueAt, name.followers.tokenCount(of: record.instance) == 0,
            findsNoToken(record, app)
        {
            return true
        }
        return waited < StartTrials.waitMilliseconds && awaitsScouts(app) && hasRefusedDevice(record, app)
    }

    /// Asks for the turns of the starts that wait no longer. They wait outside Admit, which would charge each look.
    func resumeStartsAwaitingDevices() {
        guard !startsAwaitingDevices.isEmpty, now.bootMilliseconds >= devicesLookAt else { return }
        devicesLookAt = now.bootMilliseconds + Self.devicesPauseMilliseconds
        for name in startsAwaitingDevices.filter({ !waitsForDevices($0) }).sorted() {
            startsAwaitingDevices.remove(name)
            review(name)
        }
    }

    /// Offers a record to its whole audience, for the first time.
    private func release(_ sending: Sending, of name: Name) {
        let count = name.audience(of: sending).count
        let isBulk = count > Self.smallAudienceMax
        // A large audience takes seconds to send to, so it needs the whole life of a stamp.
        if isBulk, sending.record.stampSeconds < now.wallSeconds - 1 { sending.isTooOld = true }
        // Without an audience the stamp may stay stale, which saves a take-over from rewriting every such record.
        if sending.isStart || count > 0 { refreshStamp(sending, of: name) }
        if sending.isStart { chooseDevices(for: sending, of: name) }
        guard !sending.isSettled else { return }
        let followers = name.release(sending, now: now)
        offer(sending, of: name, to: isBulk ? followers.furthestBehindFirst : followers)
        guard sending.isUnoffered else { return }
        if sending.record.expiresAtMilliseconds != nil { expiries.watch(name) }
        guard sending === name.newest else { return }
        if sending.record.event == .update { noteTokenless(name) }
        if !channels.isAwaited(by: name) { name.unsentSinceMilliseconds = nil }
    }

    func serveOwed(_ sending: Sending, of name: Name) {
        let followers = name.takeOwed(sending, now: now)
        guard !followers.isEmpty else { return }
        // An event that found no follower is settled by the answers of the first ones that come.
        if sending.isUnoffered { name.release(sending, now: now) }
        refreshStamp(sending, of: name)
        offer(sending, of: name, to: followers)
    }

    // MARK: Offers

    /// What followers must have in common to share an item.
    private struct Treatment: Hashable {
        var isQuiet: Bool
        var counts: Bool
        /// Bad tokens then affect only the producer that brought them, and no phones that were served before.
        var registrant: UInt32
    }

    /// Hands a version to the lanes once it and its intent are durable. While there are two records, each gets an
    /// intent even without an alert, so that a restart knows which of them may have left.
    private func offer(_ sending: Sending, of name: Name, to followers: [Follower]) {
        guard !followers.isEmpty else { return }
        // A settled event gets no second outcome that would set the mark again, so only APNs' acceptance clears it.
        if !sending.isSettled { misses.unmarkTokenless(name) }
        counters.offered += UInt64(followers.count)
        name.offerCount += 1
        var groups: [(treatment: Treatment, destinations: [Destination])] = []
        var flight: Follower.Flight?
        for follower in followers {
            let treatment = Treatment(
                isQuiet: follower.sent >= sending.born, counts: sending.counts(follower),
                registrant: follower.registrant)
            if let known = groups.firstIndex(where: { $0.treatment == treatment }) {
                groups[known].destinations.append(follower.destination)
            } else {
                groups.append((treatment, [follower.destination]))
            }
            if treatment.counts { sending.inLanes += 1 } else { sending.wentToOthers = true }
            follower.noteOffer(of: sending, number: name.offerCount, sharing: &flight)
            if mutant == .importantNotHeld { follower.giveWay() }
        }
        let isOpen = !sending.isSettled || groups.contains { !$0.treatment.isQuiet }
        var batch = sending.batch
        if sending.needsIntent && isOpen || name.beside != nil, !name.hasIntent(for: sending) {
            writeIntent(for: sending, of: name)
            batch = openBatch.number
        }
        batch = name.queueOffer(after: batch)
        var item = item(sending, of: name, payload: Array(sending.record.payload), layout: sending.record.layout)
        item.isBulk = followers.count > Self.smallAudienceMax
        if sending.isStart {
            item.collapseID = SipHash.hash(name.key.with(instance: sending.record.instance).bytes[...], seed: (0, 0))
        }
        if mutant == .expiryNotPassedOn { item.expiresAtMilliseconds = nil }
        if settings.traces { item.traceMark = traceRelease(sending, of: name) }
        for (treatment, destinations) in groups {
            (item.quiet, item.registrant) = (treatment.isQuiet, treatment.registrant)
            item.offer = Offer(event: sending.born, number: name.offerCount, counts: treatment.counts)
            after(name.shard, batch, .offer(item, destinations))
            item.traceMark = 0
        }
    }

    /// Returns the mark by which the item traces its arrival at the lanes. An effect of its own would take a place in
    /// the gate.
    private func traceRelease(_ sending: Sending, of name: Name) -> UInt64 {
        let cause = admission.lastDeferral(of: name.tickets.first)
        let id = TraceID(sending, of: name)
        effects.append(.stage(id, cause.map { TraceStage.admittedAfter($0) } ?? TraceStage.admitted))
        if sending.sequence != sending.born { effects.append(.stage(id, .restamped)) }
        return id.event
    }

    func item(_ sending: Sending, of name: Name, payload: [UInt8], layout: PayloadLayout) -> PushItem {
        PushItem(
            ticket: sending.ticket, sequence: sending.sequence, stampSeconds: sending.record.stampSeconds,
            event: sending.record.event, important: sending.keepsPlace, quiet: false,
            priority: sending.record.priority, expirationSeconds: expiration(of: sending, name),
            expiresAtMilliseconds: sending.record.expiresAtMilliseconds, payload: payload, layout: layout)
    }

    /// `apns-expiration`: 0 on a channel that stores nothing, because APNs refuses anything else there (Docs/APNs.md
    /// 3.2).
    private func expiration(of sending: Sending, _ name: Name) -> Int64 {
        if name.account.scope == .channelUnstored || sending.record.flags.contains(.unstored) { return 0 }
        let stamp = sending.record.stampSeconds
        guard let expiry = sending.record.expiresAtMilliseconds else { return stamp + settings.storedSeconds }
        return min(max(1, (expiry + 999) / 1000), stamp + Self.storedSecondsMax)
    }

    /// APNs stores nothing for longer than 30 days (Docs/APNs.md 5.5). Capping the expiry there avoids sending a
    /// far-future date that APNs may not understand.
    private static let storedSecondsMax: Int64 = 30 * 24 * 3600

    // MARK: Stamps

    /// Rule S1.
    func nextStamp(_ name: Name, unused: Int64?) -> Int64 {
        if mutant == .stampFromClockOnly { return now.wallSeconds }
        return Stamp.next(clockSeconds: now.wallSeconds, last: name.lastStamp, unused: unused)
    }

    /// Rule S2. If the older record gets a fresh stamp, the newest gets one too, so that it stays the newer.
    private func refreshStamp(_ sending: Sending, of name: Name) {
        guard sending.isTooOld || Stamp.isStale(sending.record.stampSeconds, clockSeconds: now.wallSeconds),
            mutant != .staleStampSent, let newest = name.newest
        else { return }
        guard !name.isApart(sending) else { return restamp(sending, of: name, nextStamp(name, unused: nil)) }
        let stamp = nextStamp(name, unused: newest.unusedStamp)
        restamp(sending, of: name, stamp)
        if sending !== newest { restamp(newest, of: name, stamp + 1) }
    }

    private func restamp(_ sending: Sending, of name: Name, _ stamp: Int64) {
        counters.restamped += 1
        let former = sending.sequence
        name.restamp(sending, stamp, epoch: shards[Int(name.shard)].epoch)
        misses.renumber(former, to: sending.sequence, of: name)
        if sending === name.newest { touchRecord(name) } else { writeBeside(name) }
    }
}
