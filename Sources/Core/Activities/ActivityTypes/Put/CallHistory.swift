package import CarillonPrimitives
package import Wire

/// What the owner keeps in memory about a name's latest calls, if they were unusual.
package struct CallHistory {
    /// Refusals without an accepted call between them.
    private struct Streak {
        let firstAt: WallTime
        var lastAt: WallTime
        var count: Int = 1
        var longestGap: Int64 = 0
    }

    private static let minute: Int64 = 60_000
    private static let lockoutMilliseconds: Int64 = 5 * minute
    /// Fewer refusals, or ones that lie further apart, are single late calls.
    private static let lockoutCountMin: Int = 3
    private static let gapMax: Int64 = 20 * minute

    package private(set) var dispute: Dispute?
    /// The `run` of the last call that was disputed as no straggler.
    package var disputedRun: UInt64?
    /// The sequence of the event that opened the run, if that has kept the cards of an earlier one.
    package var runBeganAt: UInt64 = 0
    /// The last comparison of a call with the cards, and a hash of what it depended on.
    package var comparison: (basis: UInt64, difference: Dispute.Cause?)?
    private var streak: Streak?
    /// How many late calls have followed `dispute` without taking its place.
    private var hiddenCount: Int = 0
    private var retry: (id: UInt64, firstAt: WallTime)?
    private var warnedAt: WallTime?

    package init() {}

    /// An `end` that has left the cards running. Its backend may never call again, so only an end settles it.
    package var unappliedEnd: Dispute? { dispute.flatMap { $0.repair == .end && !$0.isRoutine ? $0 : nil } }

    /// Records a call. Nil means that it was carried out as stated. `isOvertaken` means that it is a `put` with a lower
    /// revision than the open run's, which counts as late until such refusals persist.
    package mutating func record(_ latest: Dispute?, isOvertaken: Bool = false, now: WallTime) {
        let earlier: Int = dispute.flatMap { $0.cause == latest?.cause ? $0.count : nil } ?? 0
        if latest?.cause != .retry { retry = nil }
        // A straggler must not hide that the backend's current calls are refused.
        let isRefusing: Bool = streak.map { now - $0.lastAt <= Self.gapMax } ?? false
        if latest?.isLate == true, isRefusing || hidesStraggler(now: now) { return hiddenCount += 1 }
        hiddenCount = 0
        let followsLastingDispute: Bool = dispute?.isRoutine == false
        dispute = latest
        dispute?.count = earlier + 1
        if isOvertaken, !followsLastingDispute, earlier + 1 < Dispute.lastingRefusalsMin { dispute?.isLate = true }
        dispute?.lastAt = now.milliseconds
        guard let latest, latest.cause.refusal != nil, !latest.isRoutine else { return streak = nil }
        guard var longer = streak, now - longer.lastAt <= Self.gapMax else {
            return streak = Streak(firstAt: now, lastAt: now)
        }
        longer.longestGap = max(longer.longestGap, now - longer.lastAt)
        longer.lastAt = now
        longer.count += 1
        streak = longer
    }

    /// Whether an end that has left the cards running stays in view. If calls for a run go on long after its end, their
    /// backend was not done with it after all.
    private func hidesStraggler(now: WallTime) -> Bool {
        guard let end = unappliedEnd else { return false }
        let goesOn: Bool =
            hiddenCount + 1 >= Dispute.lastingRefusalsMin
            && now - WallTime(milliseconds: end.lastAt) >= Self.lockoutMilliseconds
        return end.cause != .otherRun || !goesOn
    }

    /// Whether calls have been refused for five minutes, and still come at their pace.
    package func isLockedOut(now: WallTime) -> Bool {
        guard let streak, streak.count >= Self.lockoutCountMin else { return false }
        return streak.lastAt - streak.firstAt >= Self.lockoutMilliseconds
            && now - streak.lastAt <= max(Self.minute, 2 * streak.longestGap)
    }

    /// Records a retry. Returns whether the backend has sent nothing else for a minute, and so means it.
    package mutating func insists(onID id: UInt64, now: WallTime) -> Bool {
        if let retry, retry.id == id { return now - retry.firstAt >= Self.minute }
        retry = (id, now)
        return false
    }

    /// Whether an ack may have warnings now. Clients log each, so a name gets them once a minute.
    package mutating func admitsWarnings(now: WallTime) -> Bool {
        if let warnedAt, abs(now - warnedAt) < Self.minute { return false }
        warnedAt = now
        return true
    }
}
