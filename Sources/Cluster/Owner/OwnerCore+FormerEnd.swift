import Delivery
import LiveActivity
import Wire

/// Delivers an instance's end after the next instance has begun. The end stays beside the newest record, also on disk,
/// until every token of its instance has been sent it. A token that has just registered has no other state to show, and
/// would otherwise miss the end after a take-over.
extension OwnerCore {
    /// How long a settled end keeps its place for tokens that registered late. This is a safety bound, so that no name
    /// is blocked for ever.
    static let lateTokensMilliseconds: Int64 = 60_000

    /// Whether the record is unsettled, or is an end that some tokens have not been sent yet.
    func isAwaited(_ record: Record, _ slot: Int) -> Bool {
        slots[slot].isUnsettled(record) || record.event == .end && hasTokensBehind(slot, record.instance)
    }

    /// Whether the place beside the newest is held by an end that may not yield it.
    func holdsEnd(_ slot: Int, now: Moment) -> Bool {
        guard let held = importants[slot]?.record, held.event == .end else { return false }
        return slots[slot].isUnsettled(held)
            || now.isWithin(Self.lateTokensMilliseconds, ofStored: held.acceptedAtMilliseconds)
    }

    /// Whether tokens of an instance have registered and not been sent the state.
    func hasTokensBehind(_ slot: Int, _ instance: UInt32) -> Bool {
        slots[slot].followers.tokens(of: instance).contains { tokens[$0]?.isBehind == true }
    }

    /// Frees the place of an end that is settled and that no token waits for any more.
    mutating func clearServedEnd(_ slot: Int) {
        guard !importants.isEmpty, let held = importants[slot]?.record, slots[slot].isFormerEnd(held),
            !isAwaited(held, slot)
        else { return }
        clearImportant(slot)
    }

    /// Settles an end beside the newest that was never offered and that no token waits for. No lane will report on it,
    /// so it would otherwise keep its place and block further instances for ever.
    mutating func settleUnofferedEnd(_ slot: Int, into effects: inout [CoreEffect]) {
        guard !importants.isEmpty, let place = importants[slot], place.isHanded, slots[slot].isFormerEnd(place.record),
            catchUps[slot]?.wantsImportant != true, !hasTokensBehind(slot, place.record.instance),
            let active = slots[slot].active.index(ofUnoffered: place.record.version.sequence)
        else { return }
        conclude(slot, active, .superseded, afterWrites: true, into: &effects)
    }

    /// Queues the end for one token of its instance, unless it goes to all tokens anyway. `stale` is the version that
    /// the token's lane found too old.
    mutating func offerEndAgain(to destination: Destination, _ slot: Int, stale: UInt64?) {
        guard catchUps[slot]?.important.isForAll != true else { return }
        catchUps[slot, default: CatchUp()].important.add(.stateOnly(destination), stale: stale)
    }
}
