import CarillonPrimitives
import Wire

/// Finds members whose wall clocks are wrong. The times in their lease requests are measured against this node's boot
/// clock, which cannot be set. A delayed request makes its sender's clock look slow, but a delay beyond the clock
/// tolerance would not yield a useful lease anyway.
struct ClockWatch: Sendable {
    enum Judgment: Hashable {
        /// Too few clocks are known to say what is right.
        case unknown
        case right
        /// The clock is too far from the median: this many milliseconds ahead, or behind if negative.
        case off(Int64)
    }

    /// How long a member's clock is remembered after its last lease request, in milliseconds.
    private static let memoryMilliseconds: Int64 = 10_000

    /// How long to wait for more clocks before guessing, in milliseconds, when the known ones disagree, no group of
    /// them has a majority, and none has had a lease.
    private static let timeoutMilliseconds: Int64 = 5_000

    /// The widest spread of clocks at which the right time is guessed after `timeoutMilliseconds`. A wrong guess about
    /// a wider one would leave timestamps far ahead, so no node gets a lease until another clock is known or one is
    /// fixed.
    private static let guessMillisecondsMax: Int64 = 60_000

    /// Reported times are clamped to this, so that sums cannot overflow.
    private static let wallMost: Int64 = 1 << 60

    private struct Clock {
        /// The member's wall clock minus this node's boot clock.
        var milliseconds: Int64
        var seenAt: BootTime
        var isProven: Bool
        var offset: Int64 = 0
        /// When the clock was first judged to be off; nil while it is right.
        var offSince: BootTime?
    }

    private let me: NodeID
    private let offMaxMilliseconds: Int64
    private var clocks: [NodeID: Clock] = [:]
    private var firstSeenAt: BootTime?

    init(settings: CoordinatorSettings, me: NodeID) {
        self.me = me
        offMaxMilliseconds = settings.clockOffMaxMilliseconds
    }

    /// Records the wall time in a member's lease request. `isProven` means that the member has had a lease with this
    /// clock.
    mutating func record(_ node: NodeID, wallMilliseconds: WallTime, isProven: Bool, now: BootTime) {
        let bounded: WallTime = min(max(wallMilliseconds, .zero - Self.wallMost), .zero + Self.wallMost)
        let shown: Int64 = Moment(wall: bounded, boot: now).clockMilliseconds
        firstSeenAt = firstSeenAt ?? now
        clocks = clocks.filter { now - $0.value.seenAt <= Self.memoryMilliseconds }
        var clock = clocks[node] ?? Clock(milliseconds: shown, seenAt: now, isProven: isProven)
        clock.milliseconds = shown
        clock.seenAt = now
        clock.isProven = isProven
        clocks[node] = clock
    }

    /// Records and judges a member's time. A verdict needs the clocks of a majority of the voters; otherwise the only
    /// known clock could be the wrong one.
    mutating func judge(
        _ node: NodeID, wallMilliseconds: WallTime, isProven: Bool, voters: [NodeID], now: BootTime
    ) -> Judgment {
        record(node, wallMilliseconds: wallMilliseconds, isProven: isProven, now: now)
        guard voters.count(where: { clocks[$0] != nil }) * 2 > voters.count, let median = median(now: now),
            var clock = clocks[node]
        else { return .unknown }
        clock.offset = clock.milliseconds - median
        let isOff = clock.offset.magnitude > offMaxMilliseconds.magnitude
        clock.offSince = isOff ? clock.offSince ?? now : nil
        clocks[node] = clock
        return isOff ? .off(clock.offset) : .right
    }

    /// The median of the largest group of clocks that agree, as wall time minus this node's boot clock. Ties go to the
    /// group with more proven clocks (those that have had a lease), then to the one with this node's clock.
    ///
    /// If that group has neither a proven clock nor a majority, the result is nil until `timeoutMilliseconds` have
    /// passed. It stays nil while the clocks are more than `guessMillisecondsMax` apart.
    private func median(now: BootTime) -> Int64? {
        let sorted = clocks.sorted { $0.value.milliseconds < $1.value.milliseconds }
        var best = (first: 0, count: 0, proven: 0, isOwn: false)
        var first = 0
        var proven = 0
        var own = Int.min
        for last in sorted.indices {
            if sorted[last].value.isProven { proven += 1 }
            if sorted[last].key == me { own = last }
            while sorted[last].value.milliseconds - sorted[first].value.milliseconds > offMaxMilliseconds {
                if sorted[first].value.isProven { proven -= 1 }
                first += 1
            }
            let group = (first: first, count: last - first + 1, proven: proven, isOwn: own >= first)
            guard (best.count, best.proven, best.isOwn ? 1 : 0) < (group.count, group.proven, group.isOwn ? 1 : 0)
            else { continue }
            best = group
        }
        let spread = (sorted.last?.value.milliseconds ?? 0) - (sorted.first?.value.milliseconds ?? 0)
        let mayGuess = hasTimedOut(now) && spread <= Self.guessMillisecondsMax
        // This node's own clock may decide the majority, so wait for it before relying on proven clocks.
        let isProven = best.proven > 0 && (clocks[me] != nil || hasTimedOut(now))
        guard isProven || best.count * 2 > sorted.count || mayGuess else { return nil }
        return sorted[best.first + best.count / 2].value.milliseconds
    }

    private func hasTimedOut(_ now: BootTime) -> Bool {
        firstSeenAt.map { now - $0 > Self.timeoutMilliseconds } ?? false
    }

    /// The latest verdict on a member's clock; nil if it has not asked for a lease within `memoryMilliseconds`.
    func clock(of node: NodeID, now: BootTime) -> MemberClock? {
        guard let clock = clocks[node], now - clock.seenAt <= Self.memoryMilliseconds else { return nil }
        return MemberClock(offsetMilliseconds: clock.offset, offForMilliseconds: clock.offSince.map { now - $0 })
    }
}

/// What the coordinator knows of a member's wall clock.
package struct MemberClock: Hashable, Sendable {
    /// How far the clock is ahead of the median of the members' clocks, in milliseconds; negative if it is behind.
    package var offsetMilliseconds: Int64
    /// How long the clock has been too far off for a lease, in milliseconds; nil while it is close enough.
    package var offForMilliseconds: Int64?
}
