import CoreTypes
import Delivery
import LiveActivity
import Wire

/// Settle: what lanes report becomes the outcome of events.
extension OwnerCore {
    func settle(_ report: LaneReport) {
        counters.reports += 1
        guard let name = names[ticket: report.ticket] else { return counters.reportsUnmatched += 1 }
        watchStragglers(report, name)
        var report = report
        // The destination still lacks the record. Reporting it as stale resends it as a new version.
        if disputeDeath(report, name) { report.outcome = .stale }
        let token = report.destination.kind == .token ? tokens[report.destination, likelyOf: name] : nil
        if report.outcome == .accepted { noteServed(report.destination, token) }
        guard report.destination.kind != .ordinaryToken else {
            noteDeath(report, name)
            return fallbacks.settle(report)
        }
        let follower = follower(of: report, token, name)
        if name.isReplayRecalled(report, from: follower, now: now) {
            (report.outcome, report.mayHaveArrived) = (.superseded, true)
        }
        if mutant == .givenBackForgotten, report.isGivenBack { follower?.has = report.offer.event }
        let sending = name.take(report, from: follower, now: now)
        if let follower { noteAnswer(report, of: follower, name) }
        noteDeath(report, name)
        if let follower, let sending, sending.isStart { noteStart(report, on: follower, sending, name) }
        if let sending, !sending.isSettled {
            advance(sending, by: report, name)
        } else {
            counters.reportsUnmatched += 1
        }
        if let follower, sending?.isPassedOn == true { noteUnrung(follower, of: name) }
        putBack(name)
        review(name)
    }

    /// The follower that an offer was made to; nil if it has left since, even if its destination has come back.
    private func follower(of report: LaneReport, _ token: TokenEntry?, _ name: Name) -> Follower? {
        let follower: Follower? =
            switch report.destination.kind {
            case .channel: name.followers.channel(report.destination)
            case .token: token.flatMap { $0.name === name ? $0 : nil }
            case .startToken, .ordinaryToken:
                name.sending(born: report.offer.event)?.devices.first { $0.destination == report.destination }
            }
        return follower.flatMap { $0.since < report.offer.number ? $0 : nil }
    }

    /// What a report means for its event, whose tally has counted it already.
    private func advance(_ sending: Sending, by report: LaneReport, _ name: Name) {
        switch report.outcome {
        case .deferred(let reason) where report.offer.counts: noteDeferred(sending, reason, name)
        case .failed(let status, let reason) where report.offer.counts && sending.tally.failed == 1:
            effects.append(.notice(.refused(app: report.destination.app, status: status, reason: reason)))
        // Otherwise an event that found only tokens that were replaced since would not count as sent.
        case .accepted where !report.offer.counts && sending.tally.accepted == 0:
            sending.tally.offered += 1
            sending.tally.accepted += 1
        default: break
        }
        if name.maySettle(sending) { conclude(sending, of: name, sending.outcome) }
    }

    private func noteDeferred(_ sending: Sending, _ reason: String, _ name: Name) {
        let isKnown = sending.isDeferred
        sending.deferral = reason
        // Only the first is noted: thousands of tokens would push all other events out of the trace.
        guard !isKnown else { return }
        if settings.traces { effects.append(.stage(TraceID(sending, of: name), .retried(reason: reason))) }
        if sending.wantsReceipts { effects.append(.receipt(name.receipt(for: sending, .deferred))) }
    }

    /// What an answer means for the follower's row and for the name's status, whether or not it counts for a receipt.
    private func noteAnswer(_ report: LaneReport, of follower: Follower, _ name: Name) {
        let isNewest = report.offer.event == name.newest?.born
        switch report.outcome {
        case .accepted:
            misses.clear(name, upTo: report.sequence)
            if isNewest { misses.unmarkTokenless(name) }
            // An event that failed because APNs did not know its channel is sent again when there is one.
            guard name.isChannel else { break }
            // The event may have got a new version for another channel while this request was out.
            let sequence = name.sending(born: report.offer.event)?.sequence ?? report.sequence
            guard name.recent.outcome(ofSequence: sequence)?.isFailure == true else { break }
            name.recent.settle(sequence, .apnsAccepted)
            touchSettlement(name)
        case .failed(_, let reason) where !report.offer.counts:
            noteOutcome(name, report.sequence, .failed(reason: reason))
        // The answer was lost, so the report on the newer record decides.
        case .unknown where !isNewest && follower.instance == name.instance: return
        case .gone where name.isChannel: return
        case .failed, .unknown, .expired, .gone: break
        case .superseded, .stale, .overloaded, .deferred: return
        }
        // An event may be settled before it reaches the devices, as while APNs does not know their channel.
        if isNewest, name.newest?.isSettled == true { name.unsentSinceMilliseconds = nil }
        // The row may say that the token lacks a passed-on alert, which an answer about an older event does not change.
        if follower.isBehind, !name.hasPassedOn(after: report.offer.event) {
            name.followers.setBehind(follower, false)
            write(name, .behind, tokenKey(follower.destination), nil)
        }
        if isNewest { noteTokensBehind(name) }
    }

    // MARK: Outcomes

    /// Draws the consequences of whatever has changed in a name: settles events, frees the place beside the newest,
    /// and asks for the next turn.
    func review(_ name: Name) {
        guard name.isUsed else { return }
        settleWhatIsOver(name)
        requestTurn(name)
    }

    func settleWhatIsOver(_ name: Name) {
        if !name.unsettled.isEmpty {
            if let beside = name.beside, !beside.isReleased, beside.isExpired(now: now) {
                dropBeside(name, as: .expired)
            }
            if let beside = name.beside { settleIfOver(beside, of: name) }
            if let newest = name.newest { settleIfOver(newest, of: name) }
        }
        if let beside = name.beside, !beside.stands, !name.isAwaited(beside) { dropBeside(name) }
    }

    private func settleIfOver(_ sending: Sending, of name: Name) {
        if name.maySettle(sending) { conclude(sending, of: name, sending.outcome) }
        if sending.isExpired(now: now) { giveUp(sending, of: name, as: .expired) }
    }

    /// Offers an event to nobody any more. It is settled once the lanes have reported on the offers that they have.
    func giveUp(_ sending: Sending, of name: Name, as outcome: EventOutcome) {
        guard !sending.isSettled else { return }
        guard !sending.isUnoffered, !sending.isDeserted else { return conclude(sending, of: name, outcome) }
        if sending.isStart { giveUpStarts(of: sending, name, as: outcome) }
        sending.giveUpWaiting(as: outcome)
        if sending.isAnswered { conclude(sending, of: name, sending.outcome) }
    }

    /// Gives up the record beside the newest, and deletes its row.
    func dropBeside(_ name: Name, as outcome: EventOutcome = .superseded) {
        guard let beside = name.beside else { return }
        giveUp(beside, of: name, as: outcome)
        name.clearBeside(now: now)
        guard beside.isStored else { return }
        writeNamed(name, .beside, nil)
        // From now on the newest record gets no intent, so it must not leave while a restart would still find this row.
        name.queueOffer(after: openBatch.number)
    }

    /// Settles an event.
    func conclude(_ sending: Sending, of name: Name, _ found: EventOutcome) {
        let outcome = name.allowingForLostAnswers(found, of: sending)
        name.settle(sending, outcome)
        // Devices may lack a state that has expired or failed, whatever its producer is told.
        noteOutcome(name, sending.sequence, found, isRefusal: sending.tally.failed > 0)
        if outcome == .apnsAccepted { notePartialMiss(name, sending) }
        touchSettlement(name)
        if sending.wantsReceipts, mutant != .receiptWithheld || outcome != .superseded {
            let told = mutant == .receiptUntrue && sending !== name.newest ? .superseded : outcome
            let receipt = OwnerEffect.receipt(name.receipt(for: sending, told))
            // Until such an outcome is committed, the next owner could send the event after all.
            if outcome.deniesArrival, sending.origin != nil {
                afterWrites(of: name, receipt)
            } else {
                effects.append(receipt)
            }
        }
        if settings.traces { effects.append(.stage(TraceID(sending, of: name), .settled(outcome))) }
        // The devices go on waiting for the event that replaces this one, whatever its producer is told.
        switch name.clearUnsent(after: sending, found == .superseded ? found : outcome) {
        case .unchanged: break
        case .newestIsPending(let since):
            noteUnsent(name, since: since)
            keepLateForStragglers(name, after: sending)
        case .cleared:
            stragglers.removeValue(forKey: name)
        }
    }

    // MARK: Dead destinations

    /// Whether APNs reports a token dead as of a time before its registration. The answer and the registration may have
    /// crossed, so the token is tried once more. A second such answer counts for the event, but the token stays,
    /// because the app's registration is more recent.
    private func disputeDeath(_ report: LaneReport, _ name: Name) -> Bool {
        guard case .gone(_, _, let since?) = report.outcome else { return false }
        if report.destination.kind == .token {
            guard let token = tokens[report.destination], token.name === name, token.registeredAtMilliseconds > since,
                token.disputedSequence == 0 || report.sequence <= token.disputedSequence
            else { return false }
            if token.disputedSequence == 0 { token.disputedSequence = name.lastSequence }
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
    private func noteDeath(_ report: LaneReport, _ name: Name) {
        guard case .gone(let status, let reason, let since) = report.outcome else { return }
        guard report.destination.kind != .channel else {
            guard name.followers.channel(report.destination) != nil else { return }
            channels.watch.noteDoubted(report.destination, of: name.key, now: now.bootMilliseconds)
            return effects.append(.channelLost(name.key))
        }
        let registeredAt =
            report.destination.kind == .token
            ? tokens[report.destination]?.registeredAtMilliseconds
            : deviceTable.token(report.destination)?.registeredAtMilliseconds
        guard let registeredAt else { return }
        // A registration that a fast clock has dated would outweigh every answer. Its time is not rewritten, because
        // the present clock may be the wrong one, and the time also decides between rows in two shards.
        if let since, registeredAt > since, !now.isFarBefore(stored: registeredAt) { return }
        if let fault = TokenFault(status: status, reason: reason) {
            return putInQuarantine(report.destination, fault, reason)
        }
        counters.tokensGone += 1
        if reason == "ExpiredToken" { counters.tokensExpired += 1 }
        if reason == "Unregistered" { counters.tokensUnregistered += 1 }
        if report.destination.kind == .token {
            handleDeadToken(report.destination)
        } else {
            refused(report.destination, .dead)
        }
        effects.append(.notice(.tokenGone(app: report.destination.app, status: status, reason: reason)))
    }
}
