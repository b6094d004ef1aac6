import Delivery
import LiveActivity
import Wire

/// Settle: what lanes report becomes the outcome of events.
extension OwnerCore {
    mutating func settle(_ report: LaneReport, now: Moment, into effects: inout [CoreEffect]) {
        counters.reports += 1
        let slot = Int(report.ticket & 0xffff_ffff)
        guard slot < slots.count, slots[slot].isUsed, slots[slot].tickets.covers(report.ticket) else {
            counters.reportsUnmatched += 1
            return
        }
        watchStragglers(report, slot, now: now)
        var report = report
        // The destination still lacks the record. Reporting it as stale resends it as a new version.
        if disputeDeath(report, slot) { report.outcome = .stale }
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
            return settleUntracked(report, slot, now: now, into: &effects)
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
        if case .failed(let status, let reason) = report.outcome, slots[slot].active[active].refusal.isEmpty {
            effects.append(.notice(.refused(app: report.destination.app, status: status, reason: reason)))
        }
        slots[slot].active[active].count(report.outcome)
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
        let sequence = slots[slot].active[active].sequence
        let stale = report.outcome == .stale ? report.sequence : nil
        if slots[slot].record?.version.sequence == sequence {
            let target = target(report, slot, handedAt: slots[slot].handedAtMilliseconds)
            catchUps[slot, default: CatchUp()].newest.add(target, stale: stale)
        } else if let place = importants[slot], place.record.version.sequence == sequence {
            let target = target(report, slot, handedAt: place.handedAtMilliseconds)
            catchUps[slot, default: CatchUp()].important.add(target, stale: stale)
        } else {
            slots[slot].active[active].skip(1, as: .superseded)
            return concludeIfAnswered(slot, active, into: &effects)
        }
        requestRelease(slot, now: now)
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
        effects.append(.receipt(slots[slot].receipt(for: slots[slot].active[active], .deferred)))
    }

    // MARK: Outcomes

    mutating func concludeIfAnswered(_ slot: Int, _ active: Int, into effects: inout [CoreEffect]) {
        guard slots[slot].active[active].isAnswered else { return }
        conclude(slot, active, slots[slot].active[active].outcome, afterWrites: false, into: &effects)
    }

    /// Counts destinations that will not be sent a version after all, and settles its event if they were the last.
    mutating func skip(
        _ count: Int, as reason: ActiveEvent.SkipReason, _ slot: Int, sequence: UInt64?,
        into effects: inout [CoreEffect]
    ) {
        guard count > 0, let sequence, let active = slots[slot].active.index(of: sequence) else { return }
        slots[slot].active[active].skip(count, as: reason)
        concludeIfAnswered(slot, active, into: &effects)
    }

    /// Settles a record's event, unless it is settled already.
    mutating func conclude(
        _ slot: Int, eventOf record: Record, _ outcome: EventOutcome, afterWrites: Bool,
        into effects: inout [CoreEffect]
    ) {
        guard let active = slots[slot].active.index(of: record.version.sequence) else { return }
        conclude(slot, active, outcome, afterWrites: afterWrites, into: &effects)
    }

    /// Settles the event. `afterWrites` holds the receipt back until the shard's pending writes are committed.
    mutating func conclude(
        _ slot: Int, _ active: Int, _ outcome: EventOutcome, afterWrites: Bool, into effects: inout [CoreEffect]
    ) {
        let event = slots[slot].settle(at: active, outcome)
        noteOutcome(slot, event.sequence, outcome, isRefusal: event.tally.failed > 0)
        if outcome == .apnsAccepted { notePartialMiss(slot, event) }
        touchSettlement(slot)
        if event.wantsReceipts {
            let receipt = CoreEffect.receipt(slots[slot].receipt(for: event, outcome))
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
        switch slots[slot].clearUnsent(after: event, outcome) {
        case .unchanged: break
        case .newestIsPending(let since):
            noteUnsent(slot, since: since)
            keepLateForStragglers(slot, after: event)
        case .cleared:
            if !stragglers.isEmpty { stragglers[slot] = nil }
        }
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
        case .stale, .overloaded: resendState(report.destination, slot, stale: report.outcome == .stale, now: now)
        case .accepted, .unknown, .failed, .expired, .gone:
            caughtUp(report, slot)
            settleWithFirstToken(slot, report, into: &effects)
        case .superseded: break
        }
        newcomers.remove(newcomer)
        settleUnofferedEnd(slot, into: &effects)
        return true
    }

    private mutating func resendState(_ destination: Destination, _ slot: Int, stale: Bool, now: Moment) {
        if destination.kind == .token, let end = importants[slot]?.record, tokens[destination]?.slot == slot,
            tokens[destination]?.instance == end.instance, slots[slot].isFormerEnd(end)
        {
            offerEndAgain(to: destination, slot, stale: stale ? end.version.sequence : nil)
            return requestRelease(slot, now: now)
        }
        guard let record = slots[slot].record, record.event != .start else { return }
        // A newer record that has not left yet will go to this token as well.
        guard slots[slot].isHanded else {
            guard tokens[destination]?.slot == slot, tokens[destination]?.instance == record.instance else { return }
            return offerStanding(to: destination, slot, isStale: stale, now: now)
        }
        if destination.kind == .channel {
            guard slots[slot].followers.hasChannel(destination) else { return }
        } else {
            guard tokens[destination]?.slot == slot, tokens[destination]?.instance == record.instance else { return }
        }
        let staleSequence = stale ? record.version.sequence : nil
        catchUps[slot, default: CatchUp()].newest.add(.stateOnly(destination), stale: staleSequence)
        requestRelease(slot, now: now)
    }

    /// Settles an event that was released without followers, once APNs accepts it for the first token that registers.
    private mutating func settleWithFirstToken(_ slot: Int, _ report: LaneReport, into effects: inout [CoreEffect]) {
        // After a restart the event may still be waiting to go to all other tokens.
        let othersWait = catchUps[slot].map { $0.newest.isForAll || $0.important.isForAll } ?? false
        guard report.outcome == .accepted, !othersWait,
            let active = slots[slot].active.index(ofUnoffered: report.sequence)
        else { return }
        slots[slot].active[active].tally.offered = 1
        slots[slot].active[active].tally.accepted = 1
        conclude(slot, active, .apnsAccepted, afterWrites: false, into: &effects)
    }

    /// Handles a report on an event that is settled or no longer tracked. It still updates the destination's state.
    private mutating func settleUntracked(
        _ report: LaneReport, _ slot: Int, now: Moment, into effects: inout [CoreEffect]
    ) {
        counters.reportsUnmatched += 1
        switch report.outcome {
        case .accepted, .unknown:
            caughtUp(report, slot)
            if report.outcome == .accepted { slots[slot].clearUnsent(afterResend: report) }
        case .failed: slots[slot].clearUnsent(afterResend: report)
        case .stale, .overloaded:
            // A token of an earlier instance may still be owed its end, which was resent to all while it was the
            // newest.
            let owesEnd =
                tokens[report.destination].map { $0.isBehind && $0.instance != slots[slot].instance } ?? false
            guard owesEnd || slots[slot].newestGoes(to: report.destination) else { return }
            // For a channel, retry only a re-assertion of the newest version. For a token any version causes a retry.
            guard report.destination.kind != .channel || slots[slot].record?.version.sequence == report.sequence else {
                return
            }
            resendState(report.destination, slot, stale: owesEnd && report.outcome == .stale, now: now)
        case .superseded, .expired, .gone, .deferred: break
        }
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
    private mutating func disputeDeath(_ report: LaneReport, _ slot: Int) -> Bool {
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
            guard slots[slot].followers.hasChannel(report.destination) else { return }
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
            handleDeadToken(report.destination, now: now, into: &effects)
        } else {
            refused(report.destination, .dead, now: now, into: &effects)
        }
        effects.append(.notice(.tokenGone(app: report.destination.app, status: status, reason: reason)))
    }
}
