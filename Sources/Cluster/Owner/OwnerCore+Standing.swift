import Delivery
import LiveActivity
import Wire

/// Events with a `not_before_ms`. Until that time the previous state *stands*: it keeps the place beside the newest,
/// and goes to destinations that lack it and to tokens that register meanwhile.
extension OwnerCore {
    /// Whether the time of the newest record has come; true for one without a time.
    func isTime(_ slot: Int, _ now: Moment) -> Bool {
        (slots[slot].record?.notBeforeMilliseconds ?? .min) <= now.wallMilliseconds
    }

    /// Whether the current state could not stand beside a scheduled event, because the place beside the newest is
    /// taken.
    func hasStateWithoutPlace(_ slot: Int, now: Moment) -> Bool {
        guard !importants.isEmpty, let held = importants[slot], !held.stands, isTime(slot, now),
            slots[slot].record?.event == .update
        else { return false }
        return holdsEnd(slot, now: now)
            || isAwaited(held.record, slot) && !held.record.isExpired(atMilliseconds: now.wallMilliseconds)
    }

    /// The newest record's stamp if it was certainly never sent, so that another record may reuse it. A record loaded
    /// from rows may have been sent by a former owner.
    func unhandedStamp(_ slot: Int) -> Int64? {
        slots[slot].isHanded || slots[slot].acceptedHereAt == nil ? nil : slots[slot].record?.stampSeconds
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
        let active = slots[slot].active.index(of: place.record.version.sequence)
        let isOffered = active.map { slots[slot].active[$0].tally.offered > 0 } ?? false
        let isOnItsWay = !place.isHanded || isOffered || catchUps[slot]?.wantsImportant == true
        // An important record keeps its place until it has reached its destinations.
        if place.record.important, active != nil, isOnItsWay { return nil }
        leavePlace(slot, place, into: &effects)
        // The record was released without followers, so no lane will report on it.
        if !isOffered, let left = slots[slot].active.index(of: place.record.version.sequence) {
            conclude(slot, left, .superseded, afterWrites: true, into: &effects)
        }
        return place.isHanded ? nil : place.record.stampSeconds
    }

    /// Queues the standing state, without its alert, for a newly registered token, unless it goes to all tokens anyway.
    /// `isStale` means that the token's lane found the last version too old.
    mutating func offerStanding(to destination: Destination, _ slot: Int, isStale: Bool = false, now: Moment) {
        guard let place = importants[slot], place.stands, place.isHanded, catchUps[slot]?.wholeImportant != true,
            !place.record.isExpired(atMilliseconds: now.wallMilliseconds)
        else { return }
        catchUps[slot, default: CatchUp()].important.append(
            CatchUp.Target(destination: destination, isQuiet: true, isCounted: false))
        if isStale || slots[slot].mayHaveLeft(destination) {
            catchUps[slot]!.staleImportant = place.record.version.sequence
        }
        ask(slot, now: now)
    }

    // MARK: After a take-over

    /// Whether an adopted name's newest record is still unsent because it is not yet due.
    func isStillToCome(_ slot: Int, now: Moment) -> Bool {
        guard !isTime(slot, now), settings.mutant != .timesForgotten,
            let version = slots[slot].record?.version, let born = slots[slot].record?.born
        else { return false }
        return slots[slot].recent.isPending(version.sequence) && slots[slot].intended < born
    }

    /// Resends the standing state if it was not settled, or if a former owner may have sent an older one after it. The
    /// alert is left out if it may have rung.
    mutating func resumeStanding(_ slot: Int, _ isReassertion: Bool) {
        guard let place = importants[slot] else { return }
        importants[slot]!.stands = true
        let isSettled = slots[slot].recent.outcome(ofSequence: place.record.version.sequence)?.isFinal ?? true
        guard !isSettled || isReassertion else { return }
        if isSettled || slots[slot].intended >= place.record.born, settings.mutant != .reassertionRings {
            importants[slot]!.record.quiet = true
        }
        if !isSettled { followAgain(slot, place.record) }
        catchUps[slot, default: CatchUp()].wholeImportant = true
    }
}

extension PublishInput {
    /// Whether it is not to be sent yet.
    func waits(_ now: Moment) -> Bool { (notBeforeMilliseconds ?? .min) > now.wallMilliseconds }
}

extension KeySlot {
    /// Whether a registering token may have been removed while events were in flight. Such a token needs a new version:
    /// its lane may still hold the current one, and would give only one report for both offers.
    func mayHaveLeft(_ destination: Destination) -> Bool {
        departed.count == Self.departedMax || departed.contains(destination)
    }
}
