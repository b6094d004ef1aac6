/// The request rate limit of one user. It is a class because all sessions of the user share it.
final class Allowance {
    private var limits: CallerLimits
    private var requests: RateLimit

    init(_ limits: CallerLimits) {
        self.limits = limits
        requests = Self.rate(limits)
    }

    private static func rate(_ limits: CallerLimits) -> RateLimit {
        RateLimit(limits.requestsPerSecond, inMilliseconds: 1000, burst: limits.requestsPerSecond)
    }

    /// Applies new limits. If they differ, the usage so far is reset.
    func use(_ limits: CallerLimits) {
        guard limits != self.limits else { return }
        self.limits = limits
        requests = Self.rate(limits)
    }

    /// Charges `weight` requests; false if that would exceed the rate.
    func take(weight: Int = 1, now bootMilliseconds: Int64) -> Bool {
        limits.requestsPerSecond == .max || requests.take(weight, now: bootMilliseconds)
    }
}
