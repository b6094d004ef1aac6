package import CarillonPrimitives

/// Measures how long small pushes wait for their commit, so that bulk work can yield to them. That wait includes the
/// turns of the core, the mesh and the store on the owner and its replicas.
///
/// One push is timed at a time. It is compared with the fastest recent one, so a disk or network that is always slow
/// causes no delay here.
package struct CommitDelay {
    /// How much longer than the fastest commit a small push may wait.
    private static let targetMilliseconds: Int64 = 50
    /// Bulk work keeps at least this percentage of its window.
    private static let percentMin: Int = 50
    /// The steps of that percentage after a late and a timely push. They balance when one push in six is late.
    private static let percentDown: Int = 10
    private static let percentUp: Int = 2
    /// Bulk work gets its whole window back after this long without a small push.
    private static let memoryMilliseconds: Int64 = 10_000
    /// The fastest commit is remembered for one to two periods of this length.
    private static let periodMilliseconds: Int64 = 60_000
    /// A push is no longer timed after this long, because its shard may be stuck or gone.
    private static let patienceMilliseconds: Int64 = 2_000

    /// How long the push that was timed last has waited, in milliseconds.
    package private(set) var lastMilliseconds: Int64 = 0
    private var timed: (shard: UInt16, batch: UInt64, since: BootTime)?
    private var fastest: (current: Int64, previous: Int64) = (patienceMilliseconds, patienceMilliseconds)
    private var periodEnd: BootTime = .distantPast
    private var percent: Int = 100
    private var measuredAt: BootTime = .distantPast
    private var lateAt: BootTime = .distantPast

    package init() {}

    private var allowedMilliseconds: Int64 { min(fastest.current, fastest.previous) + Self.targetMilliseconds }

    /// The percentage of its largest window that a start for a large audience may use.
    package func windowPercent(now: BootTime) -> Int { now < measuredAt + Self.memoryMilliseconds ? percent : 100 }

    /// Whether large audiences should pass through the loops in small pieces. That lasts a whole period after a late
    /// push, because the pieces cost little and the delay would return with the next large event.
    package func needsShortTurns(now: BootTime) -> Bool { now < lateAt + Self.periodMilliseconds }

    /// Whether the push that is being timed has already waited too long.
    package func isOverdue(now: BootTime) -> Bool {
        timed.map { now - $0.since > allowedMilliseconds && now - $0.since < Self.patienceMilliseconds } ?? false
    }

    /// Notes that a small push begins to wait for a batch of its shard.
    package mutating func noteWait(for batch: UInt64, of shard: UInt16, now: BootTime) {
        if let timed, now - timed.since < Self.patienceMilliseconds { return }
        timed = (shard, batch, now)
    }

    package mutating func noteCommit(of shard: UInt16, upTo batch: UInt64, now: BootTime) {
        guard let push = timed, push.shard == shard, push.batch <= batch else { return }
        timed = nil
        lastMilliseconds = now - push.since
        if now >= periodEnd {
            fastest = (Self.patienceMilliseconds, fastest.current)
            periodEnd = now + Self.periodMilliseconds
        }
        fastest.current = min(fastest.current, lastMilliseconds)
        let isLate: Bool = lastMilliseconds > allowedMilliseconds
        if isLate { lateAt = now }
        let step: Int = isLate ? -Self.percentDown : Self.percentUp
        percent = max(Self.percentMin, min(100, windowPercent(now: now) + step))
        measuredAt = now
    }
}
