import CarillonPrimitives

/// A budget with a part set aside for `end` and important events.
///
/// Two buckets divide one refill rate. The shared bucket serves all events in queue order. The reserve serves only
/// urgent events, and overflows into the shared bucket when it is full. So neither class of events can starve the
/// other, and none of the rate is wasted.
struct ReservedBucket: Hashable, Sendable {
    private(set) var shared: TokenBucket
    private(set) var reserve: TokenBucket
    private let rate: Int64
    private(set) var filledAt: BootTime

    /// Creates a full budget. The reserve gets `reservePermille` thousandths (0 to 900) of its capacity and rate.
    init(_ budget: Budget, reservePermille: Int, at bootMilliseconds: BootTime) {
        let permille = Int64(min(max(reservePermille, 0), 900))
        let capacity = Int64(budget.capacity) * TokenBucket.unit
        rate = Int64(budget.refillMillitokensPerSecond)
        let reserved = capacity / 1000 * permille
        let reservedRate = rate * permille / 1000
        reserve = TokenBucket(capacity: reserved, rate: reservedRate, at: bootMilliseconds)
        shared = TokenBucket(capacity: capacity - reserved, rate: rate - reservedRate, at: bootMilliseconds)
        filledAt = bootMilliseconds
    }

    var isFull: Bool { shared.missing <= 0 && reserve.missing <= 0 }

    var hasReserve: Bool { reserve.capacity > 0 }

    mutating func refill(bootMilliseconds: BootTime) {
        guard bootMilliseconds > filledAt else { return }
        let elapsed = shared.elapse(to: bootMilliseconds)
        _ = reserve.elapse(to: bootMilliseconds)
        filledAt = bootMilliseconds
        let missing = shared.missing + reserve.missing
        // Capping the time keeps the products below from overflowing. Both buckets are full by then anyway.
        let useful = min(elapsed, TokenBucket.ceiling(missing, rate))
        let earned = useful * shared.rate + reserve.add(useful * reserve.rate)
        _ = reserve.add(shared.add(earned))
    }

    /// When the combined refill rate will have added `amount` millionths of a token.
    func earnsAt(_ amount: Int64) -> BootTime { filledAt + TokenBucket.ceiling(amount, rate) }

    /// Whether the shared bucket can pay `cost` now.
    func sharedHolds(_ cost: Int) -> Bool { shared.holds(cost) }

    /// Whether the reserve can pay `cost` now, for an end or an important event.
    func reserveHolds(_ cost: Int) -> Bool { hasReserve && reserve.holds(cost) }

    func holds(_ cost: Int, urgent: Bool) -> Bool { sharedHolds(cost) || urgent && reserveHolds(cost) }

    mutating func takeShared(_ cost: Int) {
        shared.debit(cost)
    }

    mutating func takeReserve(_ cost: Int) {
        reserve.debit(cost)
    }

    /// Debits `cost` from the shared bucket if that can pay or there is no reserve, and otherwise from the reserve.
    mutating func debit(_ cost: Int) {
        if sharedHolds(cost) || !hasReserve { takeShared(cost) } else { takeReserve(cost) }
    }

    /// When the budget can pay `cost`, if nothing else is taken until then. Only an `urgent` request may use the
    /// reserve.
    func availableAt(_ cost: Int, urgent: Bool) -> BootTime {
        min(filledAt + sharedWait(cost), urgent ? reserveAvailableAt(cost) : .distantFuture)
    }

    /// When the reserve alone holds `cost`; `.distantFuture` if there is no reserve.
    func reserveAvailableAt(_ cost: Int) -> BootTime { hasReserve ? filledAt + reserve.wait(cost) : .distantFuture }

    /// When the shared bucket and the reserve will both be full.
    var fullAt: BootTime { earnsAt(shared.missing + reserve.missing) }

    private func sharedWait(_ cost: Int) -> Int64 {
        let lacking = shared.need(cost) - shared.level
        guard lacking > 0 else { return 0 }
        guard reserve.rate > 0 || reserve.missing <= 0 else { return TokenBucket.ceiling(lacking, shared.rate) }
        // The shared bucket refills at its own rate until the reserve is full, and then at their combined rate.
        let alone = reserve.rate > 0 ? TokenBucket.ceiling(reserve.missing, reserve.rate) : 0
        let simple = TokenBucket.ceiling(lacking, shared.rate)
        guard simple > alone else { return simple }
        return alone + TokenBucket.ceiling(lacking - alone * shared.rate, rate)
    }
}
