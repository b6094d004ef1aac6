package import CarillonPrimitives

/// A token bucket in whole millionths of a token: over any time it gives exactly its rate, without rounding drift,
/// because one thousandth of a token per second is one millionth per millisecond.
///
/// A cost above the capacity is allowed once the bucket is full; the level then goes below zero and the debt is
/// worked off, so that no cost is locked out.
package struct TokenBucket: Hashable, Sendable {
    static let unit: Int64 = 1_000_000
    /// Largest cost of one take, in tokens; larger ones count as this.
    static let costMax = 1_000_000_000

    let capacity: Int64
    let rate: Int64
    private(set) var level: Int64
    private var filledAt: BootTime

    /// A full bucket at `bootMilliseconds`.
    package init(_ budget: Budget, bootMilliseconds: BootTime) {
        self.init(
            capacity: Int64(budget.capacity) * Self.unit, rate: Int64(budget.refillMillitokensPerSecond),
            at: bootMilliseconds)
    }

    init(capacity: Int64, rate: Int64, at bootMilliseconds: BootTime) {
        self.capacity = capacity
        self.rate = rate
        level = capacity
        filledAt = bootMilliseconds
    }

    /// Whole tokens in the bucket; negative while it works off a debt.
    package var tokens: Int64 { level / Self.unit }

    /// Adds the tokens earned since the last call. If time goes backwards, nothing is added until it has caught up.
    package mutating func refill(bootMilliseconds: BootTime) {
        _ = add(milliseconds: elapse(to: bootMilliseconds), ratePerMillisecond: rate)
    }

    /// Whether `cost` tokens may be taken now, after `refill`.
    package func holds(_ cost: Int) -> Bool { level >= need(cost) }

    /// Takes `cost` tokens. The caller must have checked `holds`.
    package mutating func debit(_ cost: Int) {
        level -= Self.micro(cost)
    }

    /// Returns a copy of the bucket whose level is capped at `amount` millionths of a token.
    func holding(atMost amount: Int64) -> TokenBucket {
        var bucket = self
        bucket.level = min(level, amount)
        return bucket
    }

    /// Gives one token back, if it fits.
    mutating func give() { _ = add(Self.unit) }

    /// Milliseconds from the last refill until `holds(cost)`; 0 when it does already.
    package func wait(_ cost: Int) -> Int64 {
        Self.ceiling(need(cost) - level, rate)
    }

    /// When there will be a token again.
    var nextTokenAt: BootTime { nextAt(1) }

    /// When it will hold `cost` tokens.
    func nextAt(_ cost: Int) -> BootTime { filledAt + wait(cost) }

    var missing: Int64 { capacity - level }

    func need(_ cost: Int) -> Int64 { min(Self.micro(cost), capacity) }

    static func micro(_ cost: Int) -> Int64 { Int64(min(max(cost, 0), costMax)) * unit }

    /// `amount` divided by `rate`, rounded up; 0 if `amount` is not positive.
    static func ceiling(_ amount: Int64, _ rate: Int64) -> Int64 {
        amount <= 0 ? 0 : (amount - 1) / max(rate, 1) + 1
    }

    mutating func elapse(to bootMilliseconds: BootTime) -> Int64 {
        guard bootMilliseconds > filledAt else { return 0 }
        let (elapsed, overflow) = bootMilliseconds.milliseconds.subtractingReportingOverflow(filledAt.milliseconds)
        filledAt = bootMilliseconds
        return overflow ? .max : elapsed
    }

    /// Adds what the rate earns in `milliseconds`, and returns the millionths of a token that did not fit. To avoid
    /// overflow, time after the bucket is full is ignored.
    mutating func add(milliseconds: Int64, ratePerMillisecond: Int64) -> Int64 {
        let useful = min(milliseconds, Self.ceiling(missing, ratePerMillisecond))
        return add(useful * ratePerMillisecond)
    }

    /// Adds millionths of a token and returns what did not fit.
    mutating func add(_ amount: Int64) -> Int64 {
        let taken = min(amount, max(missing, 0))
        level += taken
        return amount - taken
    }
}
