import CarillonPrimitives
internal import CarillonRandomness

/// Decides when a `ConnectionPool` may open or replace a connection. New connections are limited in rate, and back off
/// after failures, because many unused connections look like an attack to APNs.
struct ConnectPacer: Sendable {
    /// How many connections in a row opened but ended before their first response, or with ENHANCE_YOUR_CALM.
    private var failures: Int = 0
    /// Consecutive attempts that failed to connect at all.
    private var misses: Int = 0
    private var connectNotBefore = BootTime.distantPast
    /// The rate limit on new connections.
    private var churn: TokenBucket
    private var nextRefundAt = BootTime.distantPast
    private var isChurnReported: Bool = false
    /// The number of replacements since a connection last proved healthy, which sets the backoff between them.
    private var replacementsSinceHealthy: Int = 0
    private var replaceNotBefore = BootTime.distantPast

    init(settings: PoolSettings, now: Moment) {
        churn = TokenBucket(settings.churn, bootMilliseconds: now.boot)
    }

    // MARK: Opening

    /// Whether the latest attempt failed to connect at all.
    var hasMissed: Bool { misses > 0 }
    var hasFailed: Bool { failures > 0 || hasMissed }
    /// When the backoff and the rate limit allow a new connection.
    var mayConnectAt: BootTime { max(connectNotBefore, churn.nextTokenAt) }

    /// Returns whether a connection may be opened now, and if so counts it against the rate limit.
    mutating func admit(now: Moment, effects: inout [PoolEffect]) -> Bool {
        guard now.boot >= connectNotBefore else { return false }
        guard isWithinRate(now: now) else {
            if !isChurnReported { effects.append(.report(.churnLimited)) }
            isChurnReported = true
            return false
        }
        isChurnReported = false
        charge()
        return true
    }

    /// Whether the rate limit allows one more connection.
    mutating func isWithinRate(now: Moment) -> Bool {
        churn.refill(bootMilliseconds: now.boot)
        return churn.holds(1)
    }

    /// Counts a connection against the rate limit.
    mutating func charge() {
        assert(churn.holds(1), "the pool opens connections too fast")
        churn.debit(1)
    }

    /// Takes back the charge for a connection that was put to use, unless another was refunded just before.
    mutating func refund(now: Moment, settings: PoolSettings) {
        guard now.boot >= nextRefundAt else { return }
        nextRefundAt = now.boot + settings.refundIntervalMilliseconds
        churn.refill(bootMilliseconds: now.boot)
        churn.give()
    }

    /// How long the next attempt may take, in milliseconds. Each miss doubles it.
    func connectTimeout(_ settings: PoolSettings) -> Int64 {
        min(settings.firstConnectTimeoutMilliseconds << Int64(min(misses, 10)), settings.connectTimeoutMilliseconds)
    }

    mutating func noteOpened() { misses = 0 }

    mutating func noteProven() { failures = 0 }

    mutating func noteFailure(isReached: Bool, now: Moment, settings: PoolSettings, random: inout SplitMix64) {
        // Count `failures` and `misses` apart, so that the first failure after a long outage gets a short backoff.
        if isReached { failures = min(failures + 1, 64) } else { misses = min(misses + 1, 64) }
        var wait: Int64 = settings.connect.delay(failures: isReached ? failures : misses, random: &random)
        if !isReached { wait = min(wait, settings.unreachableWaitMilliseconds) }
        connectNotBefore = max(connectNotBefore, now.boot + wait)
    }

    /// Ends the backoff after failed connections.
    mutating func forgetFailures() {
        failures = 0
        misses = 0
        connectNotBefore = .distantPast
    }

    // MARK: Replacing

    /// When a degraded connection may be replaced. A poor connection is better than none, so the rate limit must allow
    /// two new connections: the replacement and one more.
    var mayReplaceAt: BootTime { max(replaceNotBefore, connectNotBefore, churn.nextAt(2)) }

    mutating func mayReplace(now: Moment) -> Bool {
        churn.refill(bootMilliseconds: now.boot)
        return mayReplaceAt <= now.boot
    }

    func isReplacementPaused(now: Moment) -> Bool { now.boot < replaceNotBefore }

    mutating func pauseReplacement(now: Moment, settings: PoolSettings, random: inout SplitMix64) {
        replacementsSinceHealthy = min(replacementsSinceHealthy + 1, 64)
        replaceNotBefore =
            now.boot + settings.replacement.delay(failures: replacementsSinceHealthy, random: &random)
    }

    /// Ends the backoff between replacements, because a connection has proved healthy.
    mutating func noteHealthy() {
        replacementsSinceHealthy = 0
        replaceNotBefore = .distantPast
    }
}
