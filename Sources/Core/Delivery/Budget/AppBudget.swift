import CarillonPrimitives

/// One app's rate limits on one node. A request must pass all three: the `per_second` setting, the node's share of
/// `cluster_per_second`, and the reduced rate after 429 responses.
struct AppBudget: Sendable {
    /// How many requests may leave now, and when to ask again if that is fewer than were wanted.
    struct Grant: Sendable {
        var count: Int
        var retryAt: BootTime?
    }

    /// The shortest and longest wait before a sender that lacked budget asks again, which also renews its entry in
    /// `BudgetClaims`.
    private static let retryMilliseconds: ClosedRange<Int64> = 2...100
    /// The shortest period over which demand is measured.
    private static let demandMilliseconds: Int64 = 200

    private let burst: Double
    private var node: TokenBucket
    private var cluster: TokenBucket?
    private var leaseEnd: BootTime = .distantPast
    private var throttled: TokenBucket?
    private var throttle: Throttle
    private var pausedUntil: BootTime = .distantPast
    private var claims = BudgetClaims()
    private var recent: (since: BootTime, sent: Int, perSecond: Double)

    init(_ budget: Budget, now: BootTime) {
        burst = Double(budget.capacity)
        node = TokenBucket(perSecond: Double(budget.refillMillitokensPerSecond) / 1000, burst: burst, at: now)
        throttle = Throttle(now: now)
        recent = (now, 0, 0)
    }

    /// Charges as many of the claimed requests as may leave now.
    mutating func charge(_ claim: BudgetClaims.Claim, now: BootTime) -> Grant {
        advance(now)
        guard now >= pausedUntil else {
            _ = claims.serve(claim, available: 0, now: now)
            return Grant(count: 0, retryAt: min(pausedUntil, now + Self.retryMilliseconds.upperBound))
        }
        let available = Int(min(node.tokens, cluster?.tokens ?? .max, throttled?.tokens ?? .max))
        let count = claims.serve(claim, available: available, now: now)
        node.debit(count)
        cluster?.debit(count)
        throttled?.debit(count)
        noteSent(count)
        guard count < claim.wanted else { return Grant(count: count) }
        // The budget that is still available is reserved for other claims, so wait until it allows one more request.
        let next = available - count + 1
        let wait = max(node.wait(next), cluster?.wait(next) ?? 0, throttled?.wait(next) ?? 0)
        let bounds = Self.retryMilliseconds
        return Grant(count: count, retryAt: now + min(max(wait, bounds.lowerBound), bounds.upperBound))
    }

    /// Returns `count` granted but unused requests to the budget, and stops reserving budget for `claimant`.
    mutating func refund(_ count: Int, from claimant: Int) {
        let amount = TokenBucket.micro(count)
        _ = (node.add(amount), cluster?.add(amount), throttled?.add(amount))
        noteSent(-count)
        claims.remove(claimant)
    }

    /// Grants nothing until `time`, because the provider has reported that the whole quota is used up.
    mutating func pause(until time: BootTime) { pausedUntil = max(pausedUntil, time) }

    mutating func noteThrottled(_ destination: Destination, now: BootTime) {
        advance(now)
        throttle.noteThrottled(destination)
    }

    /// Sets this node's share of `cluster_per_second` (nil for no limit), valid until the lease ends at `end`. The
    /// burst is divided among the nodes like the rate, and is at most one second of the share.
    mutating func use(_ share: CeilingShare?, until end: BootTime, now: BootTime) {
        advance(now)
        leaseEnd = end
        cluster = share.map { share in
            TokenBucket(perSecond: share.perSecond, burst: min(burst * share.fraction, share.perSecond), at: now)
                .holding(atMost: cluster?.level ?? TokenBucket.unit)
        }
    }

    /// Estimates the rate that the app could use on this node: 1.25 times its recent rate, plus the rate that would
    /// clear its backlog in a third of a second, capped at the node's own limit.
    mutating func measureDemand(now: BootTime) -> SendDemand {
        advance(now)
        if now - recent.since >= Self.demandMilliseconds {
            recent = (now, 0, Double(max(0, recent.sent)) * 1000 / Double(now - recent.since))
        }
        return SendDemand(
            perSecond: min(1.25 * recent.perSecond + 3 * Double(claims.waiting), localPerSecond),
            urgentPerSecond: min(3 * Double(claims.urgent), localPerSecond),
            startsPerSecond: min(3 * Double(claims.starts), localPerSecond))
    }

    mutating func usage(now: BootTime) -> BudgetUsage {
        advance(now)
        var usage = BudgetUsage()
        usage.sharePerSecond = cluster.map { now < leaseEnd ? $0.perSecond : 0 }
        usage.throttledPerSecond = throttle.perSecond
        usage.limitPerSecond = min(localPerSecond, usage.sharePerSecond ?? .infinity)
        usage.usedPerSecond = throttle.sentLastSecond
        usage.waiting = claims.waiting
        usage.slowdowns = throttle.slowdowns
        return usage
    }

    private var localPerSecond: Double { min(node.perSecond, throttle.perSecond ?? .infinity) }

    private mutating func noteSent(_ count: Int) {
        recent.sent += count
        throttle.noteSent(count)
    }

    private mutating func advance(_ now: BootTime) {
        node.refill(bootMilliseconds: now)
        cluster?.refill(bootMilliseconds: now)
        throttled?.refill(bootMilliseconds: now)
        // After the lease has expired, other nodes may have this node's share, so save up for at most one request.
        if now >= leaseEnd { cluster = cluster?.holding(atMost: TokenBucket.unit) }
        claims.expire(now: now)
        guard throttle.advance(now: now, limit: node.perSecond) else { return }
        throttled = throttle.perSecond.map { rate in
            TokenBucket(perSecond: rate, burst: rate / 10, at: now).holding(atMost: throttled?.level ?? 0)
        }
    }
}

extension TokenBucket {
    /// A full bucket. It holds at least one request plus 20 ms of its rate, or a sender that wakes late would lose
    /// rate.
    fileprivate init(perSecond: Double, burst: Double, at now: BootTime) {
        self.init(
            capacity: Int64(max(burst, 1 + perSecond / 50) * Double(Self.unit)),
            rate: max(1, Int64((perSecond * 1000).rounded())), at: now)
    }

    fileprivate var perSecond: Double { Double(rate) / 1000 }
}
