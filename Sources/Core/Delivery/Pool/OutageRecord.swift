import CarillonPrimitives

/// Remembers since when a `ConnectionPool` has had no connection, and why its attempts fail.
struct OutageRecord: Sendable {
    /// The reason of the problem while connecting fails.
    static let unreachable: String = "no connection can be made"

    /// Since when and why all attempts have failed; nil while the pool is healthy.
    private(set) var problem: PoolProblem?
    /// Since when there is no connection that is open; nil while there is one.
    private var lostAt: BootTime?
    /// Since when connecting has failed while requests waited or after an earlier connection had opened. Nil once a
    /// connection opens.
    private var missedAt: BootTime?
    private var hasBeenOpen: Bool = false

    /// `Reach.lost` with its times; nil while a connection is open, and before the first attempt.
    var loss: Reach? { lostAt.map { .lost(since: $0, missedSince: missedAt) } }

    /// Notes that no connection has been open since `time`.
    mutating func noteLoss(since time: BootTime) {
        if lostAt == nil { lostAt = time }
    }

    /// Notes that connecting has failed. That counts if requests wait or the host was reachable before. The latter
    /// makes idle nodes report an outage of APNs too, so that nodes do not pass shards back and forth.
    mutating func noteMissed(hasWaiting: Bool, now: Moment) {
        guard missedAt == nil, lostAt != nil, hasWaiting || hasBeenOpen else { return }
        missedAt = now.boot
    }

    mutating func noteProblem(_ reason: String, now: Moment, metRequests: Bool = true) {
        let former: PoolProblem? = problem.flatMap { $0.isRecent(bootMilliseconds: now.boot) ? $0 : nil }
        problem = PoolProblem(
            sinceBootMilliseconds: former?.sinceBootMilliseconds ?? now.boot, reason: reason,
            lastBootMilliseconds: now.boot, metRequests: metRequests || former?.metRequests == true)
    }

    mutating func noteOpened() {
        lostAt = nil
        missedAt = nil
        hasBeenOpen = true
        noteAlive()
        if problem?.reason == Self.unreachable { problem = nil }
    }

    /// Clears `problem` if it affected no request. An idle pool might otherwise wait hours for a success to clear it.
    mutating func noteAlive() {
        if problem?.metRequests == false { problem = nil }
    }

    mutating func noteServed() {
        if problem != nil { problem = nil }
    }
}
