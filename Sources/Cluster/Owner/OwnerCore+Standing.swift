import Delivery
import LiveActivity
import Wire

/// Events with a `not_before_ms`. Until that time the previous state *stands*: it keeps the place beside the newest,
/// and goes to destinations that lack it and to tokens that register meanwhile.
extension OwnerCore {
    /// Whether the current state could not stand beside a scheduled event, because the place beside the newest is
    /// taken.
    func hasStateWithoutPlace(_ slot: Int, now: Moment) -> Bool {
        guard !importants.isEmpty, let held = importants[slot], !held.stands, slots[slot].isDue(now: now),
            slots[slot].record?.event == .update
        else { return false }
        return holdsEnd(slot, now: now)
            || isAwaited(held.record, slot) && !held.record.isExpired(atMilliseconds: now.wallMilliseconds)
    }

    /// The record that stands while the newest one waits for its time.
    func standing(_ slot: Int) -> Record? {
        guard !importants.isEmpty, let place = importants[slot], place.stands else { return nil }
        return place.record
    }

    /// Ends the standing state, because the newest record is due or an unscheduled one replaces it. Returns the
    /// standing record's stamp for reuse if the record is dropped unsent.
    @discardableResult
    mutating func endStanding(_ slot: Int, into effects: inout [CoreEffect]) -> Int64? {
        guard !importants.isEmpty, let place = importants[slot], place.stands else { return nil }
        importants[slot]!.stands = false
        let isUnsettled = slots[slot].isUnsettled(place.record)
        let isOffered = isUnsettled && !slots[slot].isUnoffered(place.record)
        let isOnItsWay = !place.isHanded || isOffered || catchUps[slot]?.wantsImportant == true
        // An important record keeps its place until it has reached its destinations.
        if place.record.important, isUnsettled, isOnItsWay { return nil }
        leavePlace(slot, place, into: &effects)
        // The record was released without followers, so no lane will report on it.
        if !isOffered { conclude(slot, eventOf: place.record, .superseded, afterWrites: true, into: &effects) }
        return place.isHanded ? nil : place.record.stampSeconds
    }

    /// Queues the standing state, without its alert, for a newly registered token, unless it goes to all tokens anyway.
    /// `isStale` means that the token's lane found the last version too old.
    mutating func offerStanding(to destination: Destination, _ slot: Int, isStale: Bool = false, now: Moment) {
        guard let place = importants[slot], place.stands, place.isHanded, catchUps[slot]?.important.isForAll != true,
            !place.record.isExpired(atMilliseconds: now.wallMilliseconds)
        else { return }
        let stale = isStale || slots[slot].followers.mayHaveLeft(destination) ? place.record.version.sequence : nil
        catchUps[slot, default: CatchUp()].important.add(.stateOnly(destination), stale: stale)
        requestRelease(slot, now: now)
    }

    // MARK: After a take-over

    /// Whether an adopted name's newest record is still unsent because it is not yet due.
    func isStillToCome(_ slot: Int, now: Moment) -> Bool {
        settings.mutant != .timesForgotten && slots[slot].isStillToCome(now: now)
    }

    /// Resends the standing state if it was not settled, or if a former owner may have sent an older one after it. The
    /// alert is left out if it may have rung.
    mutating func resumeStanding(_ slot: Int, _ isReassertion: Bool) {
        guard let place = importants[slot] else { return }
        importants[slot]!.stands = true
        let isSettled = slots[slot].recent.outcome(ofSequence: place.record.version.sequence)?.isFinal ?? true
        guard !isSettled || isReassertion else { return }
        if isSettled || slots[slot].hasIntent(for: place.record), settings.mutant != .reassertionRings {
            importants[slot]!.record.quiet = true
        }
        if !isSettled { slots[slot].trackAgain(place.record) }
        catchUps[slot, default: CatchUp()].important.isForAll = true
    }
}

extension PublishInput {
    /// Whether it is not to be sent yet.
    func waits(_ now: Moment) -> Bool { (notBeforeMilliseconds ?? .min) > now.wallMilliseconds }
}
