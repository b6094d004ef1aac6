package import CarillonActivityTypes
import CarillonDelivery
package import CarillonPrimitives
import LiveActivity

/// Decides which record occupies the protected slot, `KeyState.protected`.
extension KeyState {
    /// For how long after its acceptance an end cannot be displaced from the protected slot, even if all tokens have
    /// it, so that tokens which register late still get it. In milliseconds.
    private static let lateTokensMilliseconds: Int64 = 60_000

    /// Whether subscribers still need the event: it is unreleased, its offers lack results, or it is an end and tokens
    /// of its instance have had no state yet.
    package func isAwaited(_ event: StoredEvent) -> Bool {
        guard event.isReleased else { return true }
        let lacksResults: Bool = !event.isSettled && event.tally.outstanding > 0
        return lacksResults || event.isEnd && subscribers.hasTokensBehind(event.record.instance)
    }

    /// The latest update with an alert, if it is to be protected and its subscribers still need it.
    package var awaitedAlert: StoredEvent? {
        guard let event = newest?.record.layout.hasAlert == true ? newest : protected else { return nil }
        let isAlert: Bool = event.record.event == .update && event.record.layout.hasAlert
        return isAlert && event.needsProtectedSlot && !event.isSettled && isAwaited(event) ? event : nil
    }

    /// The record that is the current state while the newest one waits for its `not_before_ms`.
    package var participation: StoredEvent? { protected?.stands == true ? protected : nil }

    /// Makes the `participation` record an ordinary protected one, and returns it; nil if there is none.
    package func endStanding() -> StoredEvent? {
        defer { protected?.stands = false }
        return participation
    }

    /// The record that devices are to show now.
    package var current: StoredEvent? { participation ?? newest }

    /// Whether `protected` is an end that must not be displaced yet.
    private func holdsEnd(now: Moment) -> Bool {
        guard let protected, protected.isEnd else { return false }
        return protected.isUnsent || protected.inLanes > 0 || isPendingForLateTokens(protected, now: now)
            || now.isWithin(Self.lateTokensMilliseconds, ofStored: protected.record.acceptedAtMilliseconds)
    }

    /// Whether an end has yet to reach tokens that registered too late to count for its receipt.
    ///
    /// Once the next instance has ended too, it is enough that their lanes have it. Otherwise one token could block
    /// every further instance.
    private func isPendingForLateTokens(_ end: StoredEvent, now: Moment) -> Bool {
        guard subscribers.hasTokensBehind(end.record.instance) else { return false }
        return end.heldSubscribers > 0 && !hasEnded || pendingSubscribers.contains { next(for: $0, now: now) === end }
    }

    /// Whether `protected` is unexpired and has yet to be handed to the lane of some subscriber.
    private func holdsUnsent(now: Moment) -> Bool {
        guard let protected, !protected.isExpired(now: now) else { return false }
        return protected.isUnsent
    }

    /// Whether `protected` has reached all subscribers of one provider (APNs or FCM), and waits at most in the other's
    /// lanes. It then gives up its slot, so that a slow provider does not cost the other an event.
    private func waitsForOneProvider(now: Moment) -> Bool {
        guard let protected, !holdsUnsent(now: now) else { return false }
        var isDone: ByProvider<Bool?> = ByProvider { _ in nil }
        for subscriber in audience(of: protected) where isDone[subscriber.destination.provider] != false {
            isDone[subscriber.destination.provider] = !subscriber.hasUnderWay(protected)
        }
        return PushProvider.allCases.contains { isDone[$0] == true }
            && PushProvider.allCases.allSatisfy { isDone[$0] != nil }
    }

    /// What becomes of the newest record when another event arrives.
    package enum Fate {
        case replaced
        /// The record moves to the protected slot until its subscribers have it.
        case kept
        /// The record moves to the protected slot until the new event is due.
        case stands
    }

    /// Decides what becomes of the newest record when `next` arrives. It moves to the protected slot if subscribers
    /// still wait for it and it is important, an end or an alert (`kept`), or if it is an update that stays current
    /// because `next` is scheduled for later (`stands`).
    ///
    /// It is dropped if the slot is not available. An end holds the slot until its tokens have it, and for at least a
    /// minute after it was accepted. Another record holds it until the lanes have it, but yields at once to an end. A
    /// mere alert yields to all of these, and to a newer alert.
    package func fateOfNewest(before next: PublishInput, now: Moment) -> Fate {
        guard let old = newest, !old.isExpired(now: now) else { return .replaced }
        if isOvertaken(by: next, now: now) { return .replaced }
        // An event that is not due yet is dropped, except an end: a new instance follows it, so it is sent early.
        guard old.isReleased || old.isDue(now: now) || old.isEnd else { return .replaced }
        let stands = next.waits(now) && old.record.event == .update && next.audience == nil
        guard stands || old.needsProtectedSlot && isAwaited(old) else { return .replaced }
        if old.yieldsProtectedSlot, !stands,
            next.replacesAlert(old, now) || protected?.isImportant == true && !waitsForOneProvider(now: now)
        {
            return .replaced
        }
        if let protected, !protected.yieldsProtectedSlot {
            let takesSlot = old.isEnd || !holdsUnsent(now: now) && (stands || old.isUnsent)
            guard takesSlot, !holdsEnd(now: now) else { return .replaced }
        }
        return stands ? .stands : .kept
    }

    /// Moves the newest record to the protected slot, which must be empty.
    package func moveAside(stands: Bool) {
        guard let old = newest else { return }
        old.stands = stands
        // A released record needs no row, since it is of no use after a restart. The exceptions are a standing state,
        // an end, and an alert that can be repeated or is in a backoff.
        old.isStored = old.isStored || !old.isReleased || stands || old.isEnd || isWorthRepeating(old)
        protected = old
    }

    /// Empties the protected slot, and marks the subscribers that were waiting behind its record as pending.
    package func clearProtected(now: Moment) {
        let held = heldCount > 0 ? protected : nil
        protected = nil
        guard let held else { return }
        for subscriber in audience(of: held) { markPending(subscriber, now: now) }
    }

    /// Why the event must be refused for now; nil if it can be accepted.
    ///
    /// It is refused if it would displace a newest record that must be kept, while `protected` holds another that must
    /// be too. `hasNoCards` means that no phone can have a card of the newest instance, which so needs no end.
    package func protectedSlotConflict(
        for event: PublishInput, beginsInstance: Bool, hasNoCards: @autoclosure () -> Bool, now: Moment
    ) -> String? {
        guard let protected, !protected.yieldsProtectedSlot, let newest else { return nil }
        if beginsInstance {
            guard holdsEnd(now: now), isAwaited(newest), !hasNoCards() else { return nil }
            return "the ends of two instances are still being sent"
        }
        let newestNeedsSlot: Bool = event.waits(now) && newest.record.event == .update && newest.isDue(now: now)
        guard newestNeedsSlot, !protected.stands else { return nil }
        var isStillSent: Bool {
            isAwaited(protected) && !protected.isExpired(now: now) && !waitsForOneProvider(now: now)
        }
        guard holdsEnd(now: now) || isStillSent else { return nil }
        return "an event cannot be scheduled while two earlier ones are waiting to be sent"
    }
}

extension PublishInput {
    /// Whether the event is an update that only its alert protects from conflation: it is not `important`, and
    /// `conflates` is off.
    var keepsAlert: Bool { event == .update && layout.hasAlert && !important && !conflates }

    /// Whether this event's alert replaces that of `older`, which is protected only by its alert. Offers of `older`
    /// that are already in lanes are still sent, unless they come back from a backoff first.
    package func replacesAlert(_ older: StoredEvent, _ now: Moment) -> Bool {
        keepsAlert && !waits(now) && older.yieldsProtectedSlot
    }

    /// Whether the event is scheduled for a time after `now`.
    package func waits(_ now: Moment) -> Bool { (notBeforeMilliseconds ?? .distantPast) > now.wall }
}
