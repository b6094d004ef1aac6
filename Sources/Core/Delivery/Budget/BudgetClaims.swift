import CarillonPrimitives

/// The `LaneGroup`s (groups of lanes) that wait for one app's budget, on all sending threads. Scarce budget is reserved
/// for them in turn, so a lane group with a large audience cannot take it all by asking first.
struct BudgetClaims: Sendable {
    /// The budget that one `LaneGroup` (group of lanes) of one sending thread asks for.
    struct Claim: Sendable {
        let claimant: Int
        /// How many requests the `LaneGroup` (group of lanes) could send now, given the room on its connections.
        var wanted: Int
        /// How many requests the `LaneGroup` (group of lanes) has ready, whether or not its connections have room.
        var waiting: Int
        /// How many of the `waiting` requests are alerts, ends or important events.
        var urgent: Int = 0
        /// How many of the `waiting` requests are Android starts.
        var starts: Int = 0
    }

    private struct Entry: Sendable {
        var claim: Claim
        var reserved: Int = 0
        var askedAt: BootTime
    }

    /// A claim that is not renewed for this long is dropped, so a stalled thread reserves no budget.
    private static let lifeMilliseconds: Int64 = 250

    /// Ordered round-robin: an entry moves to the end when budget is reserved for it.
    private var entries: [Entry] = []

    var waiting: Int { entries.reduce(0) { $0 + $1.claim.waiting } }
    var urgent: Int { entries.reduce(0) { $0 + min($1.claim.urgent, $1.claim.waiting) } }
    var starts: Int { entries.reduce(0) { $0 + min($1.claim.starts, $1.claim.waiting) } }

    /// Returns how many of the `available` requests the claim may send now. If that is fewer than it wanted, the claim
    /// stays queued for the rest.
    mutating func serve(_ claim: Claim, available: Int, now: BootTime) -> Int {
        if entries.isEmpty, available >= claim.wanted { return claim.wanted }
        if let known = position(of: claim.claimant) {
            entries[known].claim = claim
            entries[known].askedAt = now
        } else {
            entries.append(Entry(claim: claim, askedAt: now))
        }
        reserve(entries.reduce(available) { $0 - $1.reserved })
        guard let own = position(of: claim.claimant) else { return 0 }
        let count = min(entries[own].reserved, claim.wanted, available)
        entries[own].reserved = 0
        entries[own].claim.wanted -= count
        entries[own].claim.waiting -= count
        if count == claim.wanted { entries.remove(at: own) }
        return count
    }

    mutating func remove(_ claimant: Int) { entries.removeAll { $0.claim.claimant == claimant } }

    mutating func expire(now: BootTime) {
        if !entries.isEmpty { entries.removeAll { now - $0.askedAt > Self.lifeMilliseconds } }
    }

    private func position(of claimant: Int) -> Int? { entries.firstIndex { $0.claim.claimant == claimant } }

    private mutating func reserve(_ tokens: Int) {
        var left = tokens
        let portion = max(1, tokens / entries.count)
        while left > 0, let next = entries.firstIndex(where: { $0.reserved < $0.claim.wanted }) {
            var entry = entries.remove(at: next)
            let count = min(portion, left, entry.claim.wanted - entry.reserved)
            entry.reserved += count
            left -= count
            entries.append(entry)
        }
    }
}
