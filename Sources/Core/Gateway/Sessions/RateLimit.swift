package import CarillonPrimitives

/// A rate limiter that allows bursts. Its only state is the time at which all requests so far will have been paid off
/// at the steady rate.
package struct RateLimit: Sendable {
    private let costNanoseconds: Int64
    private let windowNanoseconds: Int64
    private var paidUntil: Int64 = 0

    /// Allows `count` requests per `milliseconds` on average, and up to `burst` at once.
    package init(_ count: Int, inMilliseconds milliseconds: Int64, burst: Int) {
        costNanoseconds = max(1, milliseconds * 1_000_000 / Int64(max(1, count)))
        windowNanoseconds = costNanoseconds.multipliedReportingOverflow(by: Int64(max(1, burst))).partialValue
    }

    /// Charges `count` requests, capped at one burst. Returns false and charges nothing if that would exceed the limit.
    package mutating func charge(_ count: Int = 1, now time: BootTime) -> Bool {
        let now = time.milliseconds * 1_000_000
        let cost = min(costNanoseconds.multipliedReportingOverflow(by: Int64(count)).partialValue, windowNanoseconds)
        let paid = max(paidUntil, now) + cost
        guard paid - now <= windowNanoseconds else { return false }
        paidUntil = paid
        return true
    }
}
