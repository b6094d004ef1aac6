import CarillonActivityTypes
package import CarillonDelivery
package import CarillonPrimitives
import LiveActivity

/// Decides which records each subscriber lacks.
///
/// The cause is not recorded. A newly registered token, an offer that a lane gave back, a restart and a channel that
/// was created late are all handled alike (Docs/Decisions/0014).
extension KeyState {
    /// The event to offer the subscriber at the key's next turn; nil if it lacks none, or must wait for its lane.
    func next(for subscriber: Subscriber, now: Moment) -> StoredEvent? {
        if let protected, isWanted(protected, by: subscriber, now: now) {
            guard subscriber.hasUnderWay(protected) else { return protected }
            if holdsBack(protected), subscriber.isHeld(by: protected) { return nil }
        }
        guard let newest, isWanted(newest, by: subscriber, now: now), !subscriber.hasUnderWay(newest) else {
            return nil
        }
        return subscriber.isHeldByLateAlert && waitsForLateAlert(newest) ? nil : newest
    }

    /// Whether the newest record waits for the lanes that have the `LateAlert`, as it would for a protected alert.
    private func waitsForLateAlert(_ newest: StoredEvent) -> Bool {
        lateAlert != nil && !newest.record.layout.hasAlert && (!newest.isEnd || hasFinishedJob)
    }

    /// Whether a subscriber still needs `event`, which must be released, unexpired, and either `newest` or `protected`.
    ///
    /// A subscriber that joined after the protected record's release skips that record, unless it is the standing state
    /// or the last state of an earlier instance.
    func isWanted(_ event: StoredEvent, by subscriber: Subscriber, now: Moment) -> Bool {
        guard event.isReleased, subscriber.lacks(event), !event.isExpired(now: now) else { return false }
        if event === newest { return true }
        return event === protected && (event.counts(subscriber) || event.stands || isApart(event))
    }

    /// Whether `older` belongs to an earlier instance of an activity, and so goes to other tokens than the newest
    /// record does.
    package func isApart(_ older: StoredEvent) -> Bool { !isChannel && older.record.instance != instance }

    /// Whether the newest record is an end that does not wait for the older record of its instance. It waits only for
    /// an alert, and only if it is a backend's end without one of its own.
    package func isOvertakenByEnd(_ older: StoredEvent) -> Bool {
        guard let end = newest, end.isEnd, older.record.instance == instance else { return false }
        let isAlert: Bool = older.record.event == .update && older.record.layout.hasAlert
        return !isAlert || end.record.layout.hasAlert || !hasBackendsEnd
    }

    /// Whether the protected event is an alert that a due end has followed, and that is no news any more.
    package func holdsEndForOldAlert(now: Moment) -> Bool {
        guard hasEnded, let alert = protected, holdsBack(alert), newest?.isDue(now: now) == true else { return false }
        return !now.isWithin(LateAlert.freshMilliseconds, ofStored: alert.record.dueAtMilliseconds)
    }

    /// Whether each subscriber is offered the newest record only after its lane has delivered `older`.
    ///
    /// A lane holds only one waiting item, so the newest record would replace `older`.
    func holdsBack(_ older: StoredEvent) -> Bool {
        older.needsProtectedSlot && !isApart(older) && !isOvertakenByEnd(older)
    }

    /// Whether an update with an alert that `precedes` the start `event` still waits for its release. A card that
    /// joined now would get that alert.
    package func hasUnreleasedAlert(before event: StoredEvent) -> Bool {
        [protected, newest].contains {
            guard let update = $0, !update.isReleased, update.dueAtMilliseconds == .distantPast else { return false }
            return update.record.layout.hasAlert && update.precedes(start: event)
        }
    }

    /// Whether the activity's channel has yet to broadcast an alert that was accepted before `start`. That broadcast
    /// could arrive after the start, and ring its card.
    package func isBroadcastingAlert(before start: StoredEvent, now: Moment) -> Bool {
        guard let channel = channel(of: instance, isMuted: false) else { return false }
        return [channel.underWay, protected, newest].contains {
            guard let update = $0, update.isDue(now: now), !update.isExpired(now: now) else { return false }
            return update.precedes(start: start) && channel.awaitsAlert(of: update)
        }
    }

    /// The subscribers that a record is meant for.
    package func audience(of event: StoredEvent) -> [Subscriber] {
        event.isStart ? [] : subscribers.of(event.record.instance)
    }

    // MARK: Turns

    /// A key's request to `Admission` for permission to send.
    package struct Turn: Hashable {
        /// The earliest time for the turn; nil if it may come at once.
        package var notBefore: WallTime?
        /// Whether the turn releases a record to its whole audience, instead of only serving `pendingSubscribers`.
        package var releases: Bool
        /// Whether the turn may use the part of the budgets that is reserved for important events.
        package var isUrgent: Bool
        package var charge: ChannelCharge = .broadcast
        /// How many requests to APNs the turn causes.
        package var cost: Int32
    }

    /// The event to release next; nil if there is none. `newest` is not released while all its subscribers still wait
    /// for their lanes to deliver `protected`, so that it keeps conflating and costs no budget.
    package var waiting: StoredEvent? {
        if let protected, !protected.isReleased { return protected }
        guard let newest, !newest.isReleased else { return nil }
        return heldCount > 0 && takerCount(of: newest) == 0 ? nil : newest
    }

    /// How many subscribers cannot be offered `newest` yet, because their lanes must first deliver `protected`.
    var heldCount: Int { protected.map { holdsBack($0) ? Int($0.heldSubscribers) : 0 } ?? 0 }

    /// How many subscribers could be offered `event` now.
    private func takerCount(of event: StoredEvent) -> Int {
        let count = subscribers.count(of: event.record.instance)
        return event === newest ? max(0, count - heldCount) : count
    }

    private var pendingSubscriberCount: Int { pendingSubscribers.count - dismissedCount }

    private var newestIsUrgent: Bool { newest.map { !$0.isReleased && ($0.record.important || $0.isEnd) } ?? false }

    /// What the key must request from `Admission` in order to send; nil if it has nothing to send.
    package func nextTurn(now: Moment) -> Turn? {
        guard let waiting, pendingSubscribers.isEmpty || waiting === protected || waiting.releaseTime <= now.wall
        else {
            return turnForPendingSubscribers
        }
        let takers = takerCount(of: waiting)
        let isNewest = waiting === newest
        return Turn(
            notBefore: isNewest && waiting.releaseTime > .distantPast ? waiting.releaseTime : nil,
            releases: true,
            isUrgent: !isNewest && waiting.isImportant || newestIsUrgent,
            cost: Int32(clamping: isNewest && !isChannel ? takers + pendingSubscriberCount : takers))
    }

    /// Remembers the turn that is requested from `Admission`. Returns false if the same request is already pending.
    package func ask(for turn: Turn) -> Bool {
        guard turn != asked else { return false }
        asked = turn
        return true
    }

    package func takeAskedTurn() -> Turn? { asked.take() }

    /// Changes the budgets that the key's turns are charged to.
    package func charge(to budgets: Account) { account = budgets }

    /// The turn that serves the subscribers in `pendingSubscribers`; nil if there are none.
    var turnForPendingSubscribers: Turn? {
        guard !pendingSubscribers.isEmpty else { return nil }
        let isUrgent = [protected, newest].contains { $0.map { $0.isImportant && $0.waitingCount > 0 } ?? false }
        return Turn(notBefore: nil, releases: false, isUrgent: isUrgent, cost: Int32(clamping: pendingSubscriberCount))
    }

    /// Marks an event as released, and returns the subscribers that can be offered it now. The others must first get
    /// `protected` or an alert, and are added to `pendingSubscribers` once their lanes have reported.
    @discardableResult package func release(_ event: StoredEvent, now: Moment) -> [Subscriber] {
        var lacking = audience(of: event)
        if !lacking.allSatisfy({ $0.lacks(event) }) { lacking.removeAll { !$0.lacks(event) } }
        offerCount += 1
        stateBeforePause = nil
        event.markReleased(as: offerCount, to: lacking.count)
        if event === newest { releasedAtMilliseconds = now.wall }
        return protected == nil && lateAlert == nil ? lacking : lacking.filter { next(for: $0, now: now) === event }
    }

    /// Removes and returns the pending subscribers whose next record is `event`. Those that lack nothing are removed
    /// too.
    @discardableResult package func takePendingSubscribers(_ event: StoredEvent?, now: Moment) -> [Subscriber] {
        guard !pendingSubscribers.isEmpty else { return [] }
        dismissedCount = 0
        var taken: [Subscriber] = []
        pendingSubscribers = pendingSubscribers.filter { subscriber in
            let next = next(for: subscriber, now: now)
            if next != nil, next === event { taken.append(subscriber) }
            subscriber.isPending = next != nil && next !== event
            return subscriber.isPending
        }
        return taken
    }

    // MARK: Reports

    /// Applies a lane's report to the subscriber's progress and the event's tally. `subscriber` is nil if the
    /// destination has left since the offer. Returns the event that the report is about, or nil if that is settled and
    /// replaced.
    package func applyReport(_ report: LaneReport, from subscriber: Subscriber?, now: Moment) -> StoredEvent? {
        let event = storedEvent(originalSequence: report.offer.event)
        let awaiting = subscriber?.awaits(report.offer) == true ? subscriber : nil
        defer { if let subscriber { markPending(subscriber, now: now) } }
        if report.mayHaveArrived { event?.mayHaveArrived = true }
        guard report.isFinal else {
            if report.givesWay { awaiting?.giveWay() }
            return event
        }
        awaiting?.finishOffer(mayHaveArrived: report.mayHaveArrived || !report.isGivenBack)
        let counted = report.offer.counts && event?.isSettled == false ? event : nil
        if awaiting?.isOwedLateAlert == true { liftPace() }
        if let counted { counted.inLanes -= min(1, counted.inLanes) }
        if report.outcome == .stale, !report.isParked, event?.sequence == report.sequence { event?.isTooOld = true }
        // A subscriber whose offer was given back still lacks the record, and nothing is counted yet.
        if report.isGivenBack, let awaiting, let event, isWanted(event, by: awaiting, now: now) { return event }
        if let subscriber { subscriber.settledThrough = max(subscriber.settledThrough, report.offer.event) }
        if report.isGivenBack, subscriber?.hasLeft ?? true {
            counted?.tally.gone += 1
            return event
        }
        counted?.count(report.isGivenBack && counted?.isExpired(now: now) == true ? .expired : report.outcome)
        return event
    }

    /// Does what `applyReport` does for an accepted offer that counts for the unsettled `event`. Returns false, and
    /// changes nothing, if the token does not await that offer or has a `behind` row to delete.
    package func takeAcceptance(of offer: Offer, _ event: StoredEvent, from token: TokenEntry, now: Moment) -> Bool {
        guard token.keyState === self, token.awaits(offer), !token.isBehind else { return false }
        token.finishOffer(mayHaveArrived: true)
        token.settledThrough = max(token.settledThrough, offer.event)
        event.inLanes -= min(1, event.inLanes)
        event.count(.accepted)
        if event !== newest { markPending(token, now: now) }
        return true
    }

    /// Finds an event by its `originalSequence` in `newest`, `protected` and `unsettled`; nil if it is settled and
    /// replaced.
    package func storedEvent(originalSequence: UInt64) -> StoredEvent? {
        if newest?.originalSequence == originalSequence { return newest }
        return protected?.originalSequence == originalSequence
            ? protected : unsettled.first { $0.originalSequence == originalSequence }
    }
}

extension LaneReport {
    /// Whether the lane returned the offer without a final response from APNs, so that it can be offered again.
    package var isGivenBack: Bool {
        switch outcome {
        case .stale, .overloaded, .superseded: true
        default: false
        }
    }
}
