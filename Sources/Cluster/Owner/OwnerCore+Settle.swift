import Delivery
import LiveActivity
import Wire

/// Settle: what lanes report becomes the outcome of events.
extension OwnerCore {
    mutating func settle(_ report: LaneReport, now: Moment, into effects: inout [CoreEffect]) {
        counters.reports += 1
        let slot = Int(report.ticket & 0xffff_ffff)
        guard slot < slots.count, slots[slot].isUsed, slots[slot].firstTicket <= report.ticket,
            report.ticket <= slots[slot].ticket
        else {
            counters.reportsUnmatched += 1
            return
        }
        watchStragglers(report, slot, now: now)
        var report = report
        // The destination still lacks the record. Reporting it as stale resends it as a new version.
        if isOutlived(report, slot) { report.outcome = .stale }
        if report.outcome == .accepted, report.destination.kind == .token {
            noteServed(report.destination, now: now, into: &effects)
        }
        // Find out whether the report counts for the event before `noteDeath` removes a dead token.
        let isCatchUp = settleCatchUp(report, slot, now: now, into: &effects)
        noteDeath(report, slot, now: now, into: &effects)
        if report.outcome == .accepted, report.destination.kind != .token, report.destination.kind != .channel {
            noteServed(app: report.destination.app, now: now)
            noteUse(of: report.destination, now: now, into: &effects)
        }
        if report.destination.kind == .ordinaryToken { return fallbacks.settle(report) }
        if report.outcome == .accepted { clearMiss(slot, upTo: report.sequence) }
        if isCatchUp, case .failed(_, let reason) = report.outcome {
            noteOutcome(slot, report.sequence, .failed(reason: reason))
        }
        if isCatchUp { return }
        if report.destination.kind == .startToken { noteStart(report, slot, now: now, into: &effects) }
        guard let active = slots[slot].active.index(of: report.sequence) else {
            return settleUnfollowed(report, slot, now: now, into: &effects)
        }
        switch report.outcome {
        case .stale, .overloaded:
            sendAgain(report, slot, active, now: now, into: &effects)
        case .deferred(let reason):
            noteDeferred(slot, active, reason, into: &effects)
        default:
            count(report, slot, active, into: &effects)
            concludeIfAnswered(slot, active, into: &effects)
        }
    }

    private mutating func count(
        _ report: LaneReport, _ slot: Int, _ active: Int, into effects: inout [CoreEffect]
    ) {
        switch report.outcome {
        case .accepted: slots[slot].active[active].tally.accepted += 1
        case .superseded: slots[slot].active[active].tally.superseded += 1
        case .expired: slots[slot].active[active].tally.expired += 1
        case .unknown: slots[slot].active[active].tally.unknown += 1
        case .failed(let status, let reason):
            slots[slot].active[active].tally.failed += 1
            if slots[slot].active[active].refusal.isEmpty {
                effects.append(.notice(.refused(app: report.destination.app, status: status, reason: reason)))
            }
            slots[slot].active[active].refusal = reason
        case .gone(_, let reason, _):
            slots[slot].active[active].tally.gone += 1
            if slots[slot].active[active].refusal.isEmpty { slots[slot].active[active].refusal = reason }
        case .stale, .overloaded, .deferred: break
        }
        switch report.outcome {
        case .accepted, .unknown, .failed, .expired: caughtUp(report, slot)
        case .superseded, .gone, .stale, .overloaded, .deferred: break
        }
    }

    /// The event goes again to this destination, with a fresh stamp if need be, unless a newer one is on its way
    /// there.
    private mutating func sendAgain(
        _ report: LaneReport, _ slot: Int, _ active: Int, now: Moment, into effects: inout [CoreEffect]
    ) {
        let event = slots[slot].active[active]
        let isStale = report.outcome == .stale
        if let record = slots[slot].record, record.version.sequence == event.sequence {
            let target = target(report, slot, handedAt: slots[slot].handedAtMilliseconds)
            catchUps[slot, default: CatchUp()].newest.append(target)
            if isStale { catchUps[slot]!.staleNewest = report.sequence }
        } else if let place = importants[slot], place.record.version.sequence == event.sequence {
            let target = target(report, slot, handedAt: place.handedAtMilliseconds)
            catchUps[slot, default: CatchUp()].important.append(target)
            if isStale { catchUps[slot]!.staleImportant = report.sequence }
        } else {
            slots[slot].active[active].tally.superseded += 1
            return concludeIfAnswered(slot, active, into: &effects)
        }
        ask(slot, now: now)
    }

    /// A resend rings only if the alert certainly did not arrive and the token already followed when the record was
    /// handed.
    private func target(_ report: LaneReport, _ slot: Int, handedAt: Int64) -> CatchUp.Target {
        let registeredAt = tokens[report.destination]?.followsSinceMilliseconds ?? .min
        return CatchUp.Target(
            destination: report.destination, isQuiet: report.mayHaveArrived || registeredAt > handedAt,
            isCounted: true)
    }

    private mutating func noteDeferred(
        _ slot: Int, _ active: Int, _ reason: String, into effects: inout [CoreEffect]
    ) {
        let isKnown = slots[slot].active[active].isDeferred
        slots[slot].active[active].deferral = reason
        // Only the first is noted: thousands of tokens would push all other events out of the trace.
        if settings.traces, !isKnown {
            effects.append(.stage(eventID: slots[slot].active[active].eventID, .retried(reason: reason)))
        }
        guard !isKnown, slots[slot].active[active].wantsReceipts else { return }
        effects.append(.receipt(receipt(slot, slots[slot].active[active], .deferred)))
    }

    // MARK: Outcomes

    mutating func concludeIfAnswered(_ slot: Int, _ active: Int, into effects: inout [CoreEffect]) {
        let tally = slots[slot].active[active].tally
        guard tally.offered > 0, tally.outstanding == 0 else { return }
        conclude(slot, active, Self.outcome(of: slots[slot].active[active]), afterWrites: false, into: &effects)
    }

    /// One outcome for many destinations: accepted if APNs took the event for any; else unknown if it may have; else
    /// superseded or expired if that kept it from being sent; else failed, with the recorded refusal.
    static func outcome(of event: ActiveEvent) -> EventOutcome {
        let tally = event.tally
        if tally.accepted > 0 { return .apnsAccepted }
        if tally.unknown > 0 { return .unknown }
        if tally.superseded > 0 { return .superseded }
        if tally.expired > 0 { return .expired }
        return .failed(reason: event.refusal)
    }

    /// Settles the event. `afterWrites` holds the receipt back until the shard's pending writes are committed.
    mutating func conclude(
        _ slot: Int, _ active: Int, _ outcome: EventOutcome, afterWrites: Bool, into effects: inout [CoreEffect]
    ) {
        let event = slots[slot].active.remove(at: active)
        slots[slot].recent.settle(event.sequence, outcome)
        noteOutcome(slot, event.sequence, outcome, isRefusal: event.tally.failed > 0)
        if outcome == .apnsAccepted { notePartialMiss(slot, event) }
        touchSettlement(slot)
        if event.wantsReceipts {
            let receipt = CoreEffect.receipt(receipt(slot, event, outcome))
            if afterWrites {
                self.afterWrites(slots[slot].shard, receipt, into: &effects)
            } else {
                effects.append(receipt)
            }
        }
        if settings.traces { effects.append(.stage(eventID: event.eventID, .settled(outcome))) }
        if !importants.isEmpty, let held = importants[slot]?.record, held.version.sequence == event.sequence,
            !isAwaited(held, slot), standing(slot) == nil
        {
            clearImportant(slot)
        }
        // APNs does not know the channel, so the devices lack the state until there is a channel again.
        if slots[slot].key.kind == .channel, event.tally.gone > 0, event.tally.accepted == 0 { return }
        // A superseded event delivered nothing either, so the name stays marked as unsent.
        guard outcome != .superseded, let since = slots[slot].unsentSinceMilliseconds,
            let newest = slots[slot].record?.version.sequence
        else { return }
        // An event whose answer was lost may not have arrived. The outcome of the pending newest event decides.
        if outcome == .unknown, newest != event.sequence, slots[slot].recent.isPending(newest) { return }
        slots[slot].unsentSinceMilliseconds = nil
        // An older event was settled while the newest is pending, so measure the delay from the newest.
        if newest != event.sequence, slots[slot].recent.isPending(newest) {
            noteUnsent(slot, since: slots[slot].acceptedHereAt ?? since)
            keepLateForStragglers(slot, after: event)
        } else if !stragglers.isEmpty {
            stragglers[slot] = nil
        }
    }

    private func receipt(_ slot: Int, _ event: ActiveEvent, _ outcome: EventOutcome) -> Receipt {
        let key = slots[slot].key
        return Receipt(
            producer: event.producer, origin: event.origin,
            key: event.instance == 1 ? key : key.with(instance: event.instance), eventID: event.eventID,
            outcome: outcome, tally: event.tally)
    }

    // MARK: Tokens that catch up

    /// Handles a report on the state that a token was sent on registration. Returns false for any other report.
    private mutating func settleCatchUp(
        _ report: LaneReport, _ slot: Int, now: Moment, into effects: inout [CoreEffect]
    ) -> Bool {
        guard !newcomers.isEmpty, report.destination.kind == .token else { return false }
        let newcomer = Newcomer(destination: report.destination, slot: slot, sequence: report.sequence)
        guard newcomers.contains(newcomer) else { return false }
        switch report.outcome {
        case .deferred: return true
        case .stale, .overloaded: again(report.destination, slot, stale: report.outcome == .stale, now: now)
        case .accepted, .unknown, .failed, .expired, .gone:
            caughtUp(report, slot)
            settleLonely(slot, report, into: &effects)
        case .superseded: break
        }
        newcomers.remove(newcomer)
        settleForsakenEnd(slot, into: &effects)
        return true
    }

    private mutating func again(_ destination: Destination, _ slot: Int, stale: Bool, now: Moment) {
        if destination.kind == .token, let end = importants[slot]?.record, tokens[destination]?.slot == slot,
            tokens[destination]?.instance == end.instance, isForeignEnd(end, slot)
        {
            offerEndAgain(to: destination, slot, stale: stale ? end.version.sequence : nil)
            return ask(slot, now: now)
        }
        guard let record = slots[slot].record, record.event != .start else { return }
        // A newer record that has not left yet will go to this token as well.
        guard slots[slot].isHanded else {
            guard tokens[destination]?.slot == slot, tokens[destination]?.instance == record.instance else { return }
            return offerStanding(to: destination, slot, isStale: stale, now: now)
        }
        if destination.kind == .channel {
            guard slots[slot].follows(destination) else { return }
        } else {
            guard tokens[destination]?.slot == slot, tokens[destination]?.instance == record.instance else { return }
        }
        let target = CatchUp.Target(destination: destination, isQuiet: true, isCounted: false)
        catchUps[slot, default: CatchUp()].newest.append(target)
        if stale { catchUps[slot]!.staleNewest = record.version.sequence }
        ask(slot, now: now)
    }

    /// Settles an event that was released without followers, once APNs accepts it for the first token that registers.
    private mutating func settleLonely(_ slot: Int, _ report: LaneReport, into effects: inout [CoreEffect]) {
        // After a restart the event may still be waiting to go to all other tokens.
        let othersWait = catchUps[slot].map { $0.wholeNewest || $0.wholeImportant } ?? false
        guard report.outcome == .accepted, !othersWait, let active = slots[slot].active.index(of: report.sequence),
            slots[slot].active[active].tally.offered == 0
        else { return }
        slots[slot].active[active].tally.offered = 1
        slots[slot].active[active].tally.accepted = 1
        conclude(slot, active, .apnsAccepted, afterWrites: false, into: &effects)
    }

    /// Handles a report on an event that is settled or no longer tracked. It still updates the destination's state.
    private mutating func settleUnfollowed(
        _ report: LaneReport, _ slot: Int, now: Moment, into effects: inout [CoreEffect]
    ) {
        counters.reportsUnmatched += 1
        switch report.outcome {
        case .accepted, .unknown:
            caughtUp(report, slot)
            if report.outcome == .accepted { noteServed(report, slot) }
        case .failed: noteServed(report, slot)
        case .stale, .overloaded:
            // A token of an earlier instance may still be owed its end, which was resent to all while it was the
            // newest.
            let owesEnd =
                tokens[report.destination].map { $0.isBehind && $0.instance != slots[slot].instance } ?? false
            guard owesEnd || slots[slot].destinations(of: slots[slot].record).contains(report.destination)
            else { return }
            // For a channel, retry only a re-assertion of the newest version. For a token any version causes a retry.
            guard report.destination.kind != .channel || slots[slot].record?.version.sequence == report.sequence else {
                return
            }
            again(report.destination, slot, stale: owesEnd && report.outcome == .stale, now: now)
        case .superseded, .expired, .gone, .deferred: break
        }
    }

    /// Clears the unsent mark once APNs has accepted or finally refused the state that was resent after a channel's
    /// loss.
    private mutating func noteServed(_ report: LaneReport, _ slot: Int) {
        guard report.destination.kind == .channel, report.sequence == slots[slot].record?.version.sequence else {
            return
        }
        slots[slot].unsentSinceMilliseconds = nil
    }

    /// Clears `isBehind`: the token has had a state since it registered, or will get none. If the answer was lost and
    /// there is a newer record, that record's report decides instead.
    private mutating func caughtUp(_ report: LaneReport, _ slot: Int) {
        let destination = report.destination
        guard let token = tokens[destination], token.isBehind else { return }
        if report.outcome == .unknown, token.slot == slot, let record = slots[slot].record,
            record.instance == token.instance, report.sequence < record.version.sequence
        {
            return
        }
        tokens[destination]!.isBehind = false
        write(token.slot, .behind, tokenKey(destination), nil)
        clearServedEnd(token.slot)
    }

    /// Whether APNs reports a token dead as of a time before its registration. The answer and the registration may have
    /// crossed, so the token is tried once more. A second such answer counts for the event, but the token stays,
    /// because the app's registration is more recent.
    private mutating func isOutlived(_ report: LaneReport, _ slot: Int) -> Bool {
        guard case .gone(_, _, let since?) = report.outcome else { return false }
        if report.destination.kind == .token {
            guard let token = tokens[report.destination], token.slot == slot, token.registeredAtMilliseconds > since,
                token.disputedSequence == 0 || report.sequence <= token.disputedSequence
            else { return false }
            if token.disputedSequence == 0 {
                tokens[report.destination]!.disputedSequence = slots[slot].lastSequence
            }
            return true
        }
        guard let token = deviceTable.token(report.destination), report.destination.kind == .startToken,
            token.registeredAtMilliseconds > since, !token.isDisputed
        else { return false }
        deviceTable.dispute(report.destination)
        return true
    }

    /// Takes a dead destination out of use, unless the token was registered after the time that APNs gives for its
    /// death.
    private mutating func noteDeath(
        _ report: LaneReport, _ slot: Int, now: Moment, into effects: inout [CoreEffect]
    ) {
        guard case .gone(let status, let reason, let since) = report.outcome else { return }
        guard report.destination.kind != .channel else {
            guard slots[slot].follows(report.destination) else { return }
            return effects.append(.channelLost(slots[slot].key))
        }
        let registeredAt =
            report.destination.kind == .token
            ? tokens[report.destination]?.registeredAtMilliseconds
            : deviceTable.token(report.destination)?.registeredAtMilliseconds
        guard let registeredAt, since.map({ registeredAt <= $0 }) ?? true else { return }
        if let fault = TokenFault(status: status, reason: reason) {
            return quarantine(report.destination, fault, reason, now: now, into: &effects)
        }
        counters.tokensGone += 1
        if reason == "ExpiredToken" { counters.tokensExpired += 1 }
        if reason == "Unregistered" { counters.tokensUnregistered += 1 }
        if report.destination.kind == .token {
            bury(report.destination, now: now, into: &effects)
        } else {
            refused(report.destination, .dead, now: now, into: &effects)
        }
        effects.append(.notice(.tokenGone(app: report.destination.app, status: status, reason: reason)))
    }
}

extension KeySlot {
    mutating func destinations(of record: Record?) -> [Destination] {
        guard let record else { return [] }
        return destinations(of: record)
    }
}

extension RecentEvents {
    /// Whether the event of this version is known and not settled.
    func isPending(_ sequence: UInt64) -> Bool {
        guard let outcome = outcome(ofSequence: sequence) else { return false }
        return !outcome.isFinal
    }
}
