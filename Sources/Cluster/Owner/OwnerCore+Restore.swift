import Codes
import Delivery
import LiveActivity
import Wire

/// Rows that can be applied only after all records are loaded, each with the shard it came from.
struct StagedRows: Sendable {
    var importants: [(shard: UInt16, key: [UInt8], record: Record)] = []
    var intents: [(shard: UInt16, key: [UInt8], born: UInt64)] = []
    var settlements: [(shard: UInt16, key: [UInt8], outcomes: [(sequence: UInt64, outcome: EventOutcome)])] = []
    var tokens: [(shard: UInt16, destination: Destination, row: TokenRow)] = []
    var behind: [(shard: UInt16, destination: Destination)] = []
    var doubts: [Destination: TokenDoubt] = [:]
    var starts: [(shard: UInt16, activity: [UInt8], start: DeviceStart)] = []
    var startTimes: [(name: DeviceName, times: [StartTime])] = []
}

/// Rebuilds the owner's state from a shard's rows after a restart or take-over.
extension OwnerCore {
    /// Loads one row of a shard's table. Returns a fault if the row is unusable; only that row is skipped.
    mutating func restore(
        _ shard: UInt16, _ kind: UInt8, _ key: [UInt8], _ value: [UInt8], _ staged: inout StagedRows
    ) -> Fault? {
        guard let kind = StoredKind(rawValue: kind) else { return Fault(.rowUnknown, "kind \(kind)") }
        switch kind {
        case .record: return restoreRecord(shard, key, value)
        case .important:
            guard let record = RecordCodec.decode(value)?.record else { return unreadable(kind, value) }
            staged.importants.append((shard, key, record))
        case .intent:
            guard let born = SmallRows.decodeIntent(value) else { return unreadable(kind, value) }
            staged.intents.append((shard, key, born))
        case .settlement:
            guard let outcomes = SmallRows.decodeSettlement(value) else { return unreadable(kind, value) }
            staged.settlements.append((shard, key, outcomes))
        case .token:
            guard let row = TokenRow(bytes: value), let place = TokenRow.destination(key: key, apps: appIndex)
            else { return unreadable(kind, value) }
            staged.tokens.append((shard, place, row))
        case .behind:
            guard let place = TokenRow.destination(key: key, apps: appIndex) else { return unreadable(kind, value) }
            if let doubt = TokenDoubt(bytes: value) {
                staged.doubts[place] = doubt
            } else {
                staged.behind.append((shard, place))
            }
        case .start:
            guard let row = DeviceRows.decodeStart(key: key, value: value) else { return unreadable(kind, value) }
            staged.starts.append((shard, row.activity, row.start))
        case .startTimes:
            guard let (name, times) = DeviceRows.decodeTimes(shard, key: key, value: value, apps: appIndex) else {
                return unreadable(kind, value)
            }
            staged.startTimes.append((name, times))
        case .deviceToken:
            guard shard == Shard.registry else { return unreadable(kind, value) }
            if settings.mutant == .registryForgotten { return nil }
            return observe(key, value)
        case .channel, .cluster, .node, .charter, .consensus, .logEntry, .logSnapshot, .shardState:
            return Fault(.rowUnknown, "kind \(kind)")
        }
        return nil
    }

    func unreadable(_ kind: StoredKind, _ value: [UInt8]) -> Fault {
        // Every layout begins with its version.
        let isNewer = value.first.map { $0 > RecordCodec.startLayoutVersion } ?? false
        return Fault(isNewer ? .rowTooNew : .rowUnreadable, "kind \(kind)")
    }

    private func key(ofName bytes: [UInt8]) -> (key: Key, app: UInt16)? {
        guard let key = Key(bytes: bytes + [0, 0, 0, 1, 0, 0]), let app = appIndex[key.app] else { return nil }
        return (key, app)
    }

    /// The slot of a name of this shard.
    func slot(ofName name: [UInt8], in shard: UInt16) -> Int? {
        guard let slot = key(ofName: name).flatMap({ index[$0.key] }), slots[slot].shard == shard else { return nil }
        return slot
    }

    /// Finds or allocates the slot of a stored name. `keysMax` does not apply, since the name was already acknowledged.
    private mutating func slot(for name: [UInt8], in shard: UInt16) -> Int? {
        guard let (key, app) = key(ofName: name) else { return nil }
        if let known = index[key] { return slots[known].shard == shard ? known : nil }
        return self.shard(of: key) == shard ? makeSlot(key, app: app, shard) : nil
    }

    private mutating func restoreRecord(_ shard: UInt16, _ name: [UInt8], _ value: [UInt8]) -> Fault? {
        guard let (record, recent) = RecordCodec.decode(value), let slot = slot(for: name, in: shard)
        else { return unreadable(.record, value) }
        slots[slot].restore(record, recent: recent)
        noteCreator(slot, record.producer)
        return nil
    }

    /// Joins what the staged rows say with the records, and decides what is sent again and how. Names of apps
    /// before `firstApp` are left alone, because they are served already.
    mutating func resume(
        _ rows: StagedRows, _ adoptions: [Adoption], _ summary: inout RecoverySummary, firstApp: Int = 0,
        now: Moment, into effects: inout [CoreEffect]
    ) {
        apply(rows)
        noteFutureStamps(adoptions, now: now)
        restoreTokens(rows, &summary, now: now, into: &effects)
        for (shard, destination) in rows.behind where tokens[destination].map({ slots[$0.slot].shard }) == shard {
            tokens[destination]!.isBehind = true
            tokens[destination]!.wasServed = false
        }
        if adoptions.contains(where: { $0.shard == Shard.registry }) { noteUnusedDeviceTokens(now: now) }
        for adoption in adoptions where owns(adoption.shard) {
            for slot in shards[Int(adoption.shard)].slots where Int(slots[Int(slot)].account.app) >= firstApp {
                let accepted = slots[Int(slot)].record?.acceptedAtMilliseconds ?? .max
                if adoption.isPartial || accepted < retiresBefore {
                    retire(Int(slot), &summary, now: now)
                } else {
                    resume(Int(slot), adoption.isReassertion, &summary, now: now)
                }
                resumeMiss(Int(slot))
                watchAge(Int(slot), now: now)
                // The time of the previous instance's end is unknown, and producers resend unanswered events.
                slots[Int(slot)].formerRepeatsUntil = now.bootMilliseconds + KeySlot.repetitionMilliseconds
            }
        }
        summary.tokensBehind = resumeTokens(rows.behind, now: now)
        let isWhole = summary.rowsUnreadable == 0 && !adoptions.contains(where: \.isPartial)
        summary.starts = resumeStarts(rows, isWhole: isWhole, into: &effects)
    }

    private mutating func apply(_ rows: StagedRows) {
        for (shard, name, outcomes) in rows.settlements {
            guard let slot = slot(ofName: name, in: shard) else { continue }
            for (sequence, outcome) in outcomes { slots[slot].recent.settle(sequence, outcome) }
        }
        for (shard, name, born) in rows.intents {
            guard let slot = slot(ofName: name, in: shard) else { continue }
            slots[slot].intended = born
        }
        for (shard, name, record) in rows.importants {
            guard let slot = slot(ofName: name, in: shard) else { continue }
            importants[slot] = slots[slot].restoreImportant(record)
        }
    }

    private mutating func restoreTokens(
        _ rows: StagedRows, _ summary: inout RecoverySummary, now: Moment, into effects: inout [CoreEffect]
    ) {
        for (shard, destination, row) in rows.tokens {
            guard let slot = slot(for: row.activity, in: shard) else { continue }
            slots[slot].noteToken(of: row.instance)
            slots[slot].lifetime.noteUse(stored: row.registeredAtMilliseconds)
            guard isNewest(destination, slot, row, into: &effects) else { continue }
            guard row.fault == nil else {
                restoreQuarantined(destination, slot, row, rows.doubts[destination], now: now)
                summary.tokensQuarantined += 1
                continue
            }
            addToken(destination, slot, row)
            // Assume that the token was served. A `behind` row resets this later.
            tokens[destination]!.wasServed = true
            summary.tokens += 1
        }
    }

    /// A token follows one activity, but may have rows in two shards. Removes the older registration, and returns
    /// whether `row` is the one to keep.
    private mutating func isNewest(
        _ destination: Destination, _ slot: Int, _ row: TokenRow, into effects: inout [CoreEffect]
    ) -> Bool {
        let known = tokens[destination]?.registeredAtMilliseconds
        let faulty = quarantined[destination]?.row.registeredAtMilliseconds
        guard let other = known ?? faulty else { return true }
        guard other < row.registeredAtMilliseconds else {
            write(slot, .token, tokenKey(destination), nil)
            write(slot, .behind, tokenKey(destination), nil)
            return false
        }
        removeToken(destination, into: &effects)
        removeQuarantined(destination)
        return true
    }

    /// Schedules unsettled records to be sent again. Every loaded record that is due counts as handed, because it may
    /// already have been sent.
    private mutating func resume(
        _ slot: Int, _ isReassertion: Bool, _ summary: inout RecoverySummary, now: Moment
    ) {
        guard let record = slots[slot].record else { return }
        summary.records += 1
        guard settings.mutant != .noReassertion else { return }
        if isStillToCome(slot, now: now), let before = importants[slot]?.record, before.event == .update {
            resumeStanding(slot, isReassertion)
        } else {
            resumeImportant(slot, record, &summary)
        }
        resumeNewest(slot, record, isReassertion, &summary, now: now)
        if slots[slot].settleUntracked() { touchSettlement(slot) }
        requestRelease(slot, now: now)
    }

    /// Expires a record because devices may show a newer state that the cluster has lost. With a fresh stamp the record
    /// would overwrite that state. The expiry also applies to new tokens and later owners; the next event is sent as
    /// usual.
    private mutating func retire(_ slot: Int, _ summary: inout RecoverySummary, now: Moment) {
        guard slots[slot].hasRecord else { return }
        summary.records += 1
        slots[slot].assumeHanded()
        slots[slot].expireNewest()
        touchRecord(slot)
        clearImportant(slot)
        if slots[slot].settleUntracked() { touchSettlement(slot) }
    }

    /// Resends the record beside the newest only if neither can have been sent: an older state must not follow a newer
    /// one, and is useless without its alert. An earlier instance's end has its own tokens, so it is always safe to
    /// resend.
    private mutating func resumeImportant(_ slot: Int, _ newest: Record, _ summary: inout RecoverySummary) {
        guard var place = importants[slot] else { return }
        let sequence = place.record.version.sequence
        let isFormerEnd = slots[slot].isFormerEnd(place.record)
        let mayHaveLeft = slots[slot].hasIntent(for: place.record)
        // Settling deletes the row, so a record that is no longer among the 16 recent events counts as unsettled.
        let isSettled = slots[slot].recent.outcome(ofSequence: sequence)?.isFinal ?? false
        let isOwed = isFormerEnd && hasTokensBehind(slot, place.record.instance)
        guard isOwed || !isSettled, isFormerEnd || sequence < newest.version.sequence && !mayHaveLeft
        else {
            return clearImportant(slot)
        }
        summary.importants += 1
        if place.record.instance != newest.instance { place.ticket = ticketBefore(slot) }
        if mayHaveLeft, settings.mutant != .reassertionRings { place.record.quiet = true }
        importants[slot] = place
        guard !isSettled else { return }
        slots[slot].trackAgain(place.record)
        catchUps[slot, default: CatchUp()].important.isForAll = true
    }

    /// A ticket below the slot's own, for the end of an earlier instance.
    private mutating func ticketBefore(_ slot: Int) -> UInt64 {
        let before = slots[slot].tickets.current
        slots[slot].tickets.renew(makeTicket(slot: slot))
        return before
    }

    private mutating func resumeNewest(
        _ slot: Int, _ record: Record, _ isReassertion: Bool, _ summary: inout RecoverySummary, now: Moment
    ) {
        guard !isStillToCome(slot, now: now) else {
            slots[slot].isHanded = false
            slots[slot].trackAgain(record)
            return noteUnsent(slot, since: now.bootMilliseconds(ofStored: record.acceptedAtMilliseconds))
        }
        slots[slot].assumeHanded()
        guard slots[slot].recent.isPending(record.version.sequence) else {
            if isReassertion { reassert(slot, record, &summary, now: now) }
            return
        }
        summary.unsettled += 1
        let mayHaveRung = slots[slot].hasIntent(for: record)
        if record.event == .start, mayHaveRung, settings.mutant != .startSentAgain {
            summary.startsUnknown += 1
            slots[slot].recent.settle(record.version.sequence, .unknown)
            return touchSettlement(slot)
        }
        if record.layout.hasAlert, mayHaveRung, !record.quiet, record.event != .start,
            settings.mutant != .reassertionRings
        {
            summary.quieted += 1
            slots[slot].record!.quiet = true
        }
        slots[slot].trackAgain(record)
        catchUps[slot, default: CatchUp()].newest.isForAll = true
        noteUnsent(slot, since: now.bootMilliseconds(ofStored: record.acceptedAtMilliseconds))
    }

    /// Resends a settled record, because the former owner may have sent an older one after it, unaware that it had lost
    /// the shard. This corrects what devices show and APNs stores. The alert has rung already and is left out.
    private mutating func reassert(
        _ slot: Int, _ record: Record, _ summary: inout RecoverySummary, now: Moment
    ) {
        let sentAt = max(record.acceptedAtMilliseconds, record.stampSeconds * 1000)
        guard record.event != .start, sentAt + settings.reassertMilliseconds >= now.wallMilliseconds,
            !record.isExpired(atMilliseconds: now.wallMilliseconds)
        else { return }
        summary.reasserted += 1
        if settings.mutant != .reassertionRings { slots[slot].record!.quiet = true }
        catchUps[slot, default: CatchUp()].newest.isForAll = true
    }

    /// Queues the current state for tokens that have not had it since they registered, unless it goes to all tokens
    /// anyway. Tokens of an earlier instance get that instance's end.
    private mutating func resumeTokens(_ behind: [(shard: UInt16, destination: Destination)], now: Moment) -> Int {
        var count = 0
        for (shard, destination) in behind {
            guard let token = tokens[destination], slots[token.slot].shard == shard else { continue }
            if let record = slots[token.slot].record, record.instance == token.instance, record.event != .start {
                if !slots[token.slot].isHanded {
                    offerStanding(to: destination, token.slot, now: now)
                } else if catchUps[token.slot]?.newest.isForAll != true {
                    catchUps[token.slot, default: CatchUp()].newest.add(.stateOnly(destination))
                }
            } else if let end = importants[token.slot]?.record, end.instance == token.instance,
                slots[token.slot].isFormerEnd(end)
            {
                offerEndAgain(to: destination, token.slot, stale: nil)
            } else {
                tokens[destination]!.isBehind = false
                continue
            }
            count += 1
            requestRelease(token.slot, now: now)
        }
        return count
    }
}
