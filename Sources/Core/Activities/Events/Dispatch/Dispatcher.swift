import CarillonActivityTypes
import CarillonDelivery
package import CarillonKeys
import CarillonPrimitives
import CarillonRows
import Codes
import LiveActivity
import Wire

/// When a key's turn comes, offers each subscriber the record that it lacks.
package final class Dispatcher {
    private let context: OwnerContext
    private let keys: KeyStore
    private let monitor: DeliveryMonitor
    private let scheduler: SendScheduler
    private let settler: Settler
    private let offers: OfferBuilder
    private let conflation: Conflation

    init(
        context: OwnerContext, keys: KeyStore, monitor: DeliveryMonitor, scheduler: SendScheduler, settler: Settler,
        offers: OfferBuilder
    ) {
        self.context = context
        self.keys = keys
        self.monitor = monitor
        self.scheduler = scheduler
        self.settler = settler
        self.offers = offers
        conflation = Conflation(context: context, writer: keys.writer, settler: settler)
    }

    private var now: Moment { context.now }

    /// Holds back the key's due event if its producer has lost the right to publish it, and fails the event if the hold
    /// lasts too long. Returns true while it is held. An event that was already sent is not affected.
    private func withhold(_ keyState: KeyState) -> Bool {
        guard context.rights != nil else { return false }
        // Usually the record was accepted on this node under the current rights, and needs no second look.
        guard let waiting = keyState.waiting, let newest = keyState.newest,
            waiting.acceptedHereAt ?? .distantPast <= context.rightsSince,
            waiting !== newest || newest.isDue(now: now), !context.mayLeave(waiting.record, keyState)
        else {
            scheduler.holds.endHold(of: keyState)
            return false
        }
        let since = scheduler.holds.beginHold(of: keyState, now: now)
        // Give up after the time limit, or at once if a permitted newer state waits behind the withheld record.
        let newestIsDue = !newest.isReleased && newest.isDue(now: now)
        let newestMayLeave = newestIsDue && context.mayLeave(newest.record, keyState)
        guard newestMayLeave || now.boot - since >= KeyHolds.withheldMilliseconds else { return true }
        scheduler.holds.endHold(of: keyState)
        let refusal = EventOutcome.failed(reason: Code.notAllowed.slug)
        if waiting !== newest { settler.dropProtected(keyState, as: refusal) }
        guard newestIsDue, !newestMayLeave else { return false }
        // The record stays stored but expires, so that tokens that register later do not get it.
        newest.apply(.closed)
        keys.writer.touchRecord(keyState)
        settler.giveUp(newest, of: keyState, as: refusal)
        return false
    }

    /// Runs when `Admission` lets a key send, and offers already released events to the subscribers that lack them, at
    /// most one each. Returns the unreleased event that is due, if any; the caller must then call `release` and
    /// `Settler.review`.
    package func takeTurn(_ keyState: KeyState) -> StoredEvent? {
        // The budgets were charged only for what the key asked to send. An event that has become due since then must
        // ask again.
        let releases: Bool = keyState.takeAskedTurn()?.releases == true
        guard !context.holdsEvents(of: keyState) else {
            scheduler.paused.add(keyState)
            return nil
        }
        guard !context.shards[keyState.shard].isPaused else {
            finishGivenBack(keyState)
            return nil
        }
        context.outbox.counters.released += 1
        settler.settleWhatIsOver(keyState)
        if keyState.holdsEndForOldAlert(now: now) { settler.dropProtected(keyState) }
        guard !withhold(keyState), let due = serve(keyState, waiting: releases ? keyState.waiting : nil) else {
            settler.review(keyState)
            return nil
        }
        let count: Int = keyState.subscribers.count(of: due.record.instance)
        // Sending to a large audience takes seconds, so start with a fresh timestamp that will not go stale midway.
        if count > OfferBuilder.smallAudienceMax, due.record.timestampSeconds < now.wallSeconds - 1 {
            due.requireFreshTimestamp()
        }
        // Without an audience the timestamp may stay stale, which saves a failover from rewriting every such record.
        if count > 0 { refreshTimestamp(due, of: keyState) }
        return due
    }

    /// Offers released events to the subscribers that still lack them. Returns `waiting`, the key's next unreleased
    /// event, if that is to be released now.
    private func serve(_ keyState: KeyState, waiting: StoredEvent?) -> StoredEvent? {
        if let waiting, waiting === keyState.protected { return waiting }
        if context.isAppPaused(keyState), keyState.newest?.isAdminEnd == false {
            // The turn is for an admin's end, after which the backend has reopened the name.
            if let end = keyState.protected { servePendingSubscribers(end, of: keyState) }
            return nil
        }
        let releasesNewest = waiting?.isDue(now: now) == true
        if releasesNewest {
            conflation.endStanding(keyState)
            if let protected = keyState.protected, keyState.isOvertakenByEnd(protected) {
                settler.dropProtected(keyState)
            }
        }
        if let protected = keyState.protected { servePendingSubscribers(protected, of: keyState) }
        guard let newest = keyState.newest else { return nil }
        if releasesNewest, keyState.waiting === newest { return newest }
        servePendingSubscribers(newest, of: keyState)
        return nil
    }

    /// Offers a record to its whole audience, for the first time.
    package func release(_ event: StoredEvent, of keyState: KeyState, awaitsStart: @autoclosure () -> Bool) {
        let isBulk: Bool = keyState.subscribers.count(of: event.record.instance) > OfferBuilder.smallAudienceMax
        let subscribers = keyState.release(event, now: now)
        if !event.isUnoffered { scheduler.chargePriority(event, of: keyState) }
        offers.offer(event, of: keyState, to: isBulk ? subscribers.furthestBehindFirst : subscribers, isRelease: true)
        guard event.isUnoffered else { return }
        if event.record.expiresAtMilliseconds != nil { settler.watchExpiry(of: keyState) }
        guard event === keyState.newest else { return }
        // An update without subscribers is not reported as tokenless if a start that will carry its state is pending.
        if event.record.event == .update, !awaitsStart() { monitor.noteTokenless(keyState) }
        if !keys.channels.isAwaited(by: keyState) { keyState.clearUnsent() }
    }

    private func servePendingSubscribers(_ event: StoredEvent, of keyState: KeyState) {
        let subscribers = keyState.takePendingSubscribers(event, now: now)
        guard !subscribers.isEmpty else { return }
        // An event that found no subscriber is settled by the responses for the first ones that join.
        if event.isUnoffered { keyState.release(event, now: now) }
        if !keyState.keepsTimestamp(event, for: subscribers) { refreshTimestamp(event, of: keyState) }
        offers.offer(event, of: keyState, to: subscribers)
    }

    /// Gives an event a fresh timestamp if its own is too old (rule S2 in Architecture.md). If that is the protected
    /// event, the newest event of the same instance gets one too, so that its timestamp stays higher.
    private func refreshTimestamp(_ event: StoredEvent, of keyState: KeyState) {
        guard event.isTooOld || TimestampRules.isStale(event.record.timestampSeconds, clockSeconds: now.wallSeconds),
            let newest = keyState.newest
        else { return }
        guard !keyState.isApart(event) else { return renewTimestamp(event, of: keyState, by: .next) }
        renewTimestamp(event, of: keyState, by: KeyTimestamps.Rule(unused: newest.unusedTimestamp))
        if event !== newest { renewTimestamp(newest, of: keyState, by: .reusing(event.record.timestampSeconds + 1)) }
    }

    private func renewTimestamp(_ event: StoredEvent, of keyState: KeyState, by rule: KeyTimestamps.Rule) {
        context.outbox.counters.timestampRenewed += 1
        let former = event.sequence
        keyState.renewTimestamp(event, by: rule, epoch: context.shards[keyState.shard].epoch, now: now)
        monitor.renumberMiss(former, to: event.sequence, of: keyState)
        if event === keyState.newest { keys.writer.touchRecord(keyState) } else { keys.writer.writeProtected(keyState) }
    }

    /// During a handoff, offers again an event that the lanes have given back, if it may have reached some device and
    /// so cannot be left to the next owner as unsent.
    private func finishGivenBack(_ keyState: KeyState) {
        guard keyState.recordToPutBack == nil, let event = keyState.pendingBeforeHandoff, !withhold(keyState) else {
            return
        }
        servePendingSubscribers(event, of: keyState)
    }
}
