import CarillonPrimitives
import Wire

/// The request rate limit of one caller. It is a class because all sessions of the caller share it.
final class Allowance {
    static let commandsPerSecond = 100
    static let commandsAtOnce = 2_000

    /// How many of the caller's events were acknowledged since `Gateway.takeAccepted`, and the last of them.
    var accepted: (count: Int, sample: RequestSubject)?
    private var limits: CallerLimits
    private var requests: RateLimit
    /// Limits the commands that the audit log records, so that the log is bounded without leaving any of them out.
    private var commands = RateLimit(commandsPerSecond, inMilliseconds: 1000, burst: commandsAtOnce)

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

    /// Charges one request; false if that would exceed the rate.
    func charge(now bootMilliseconds: BootTime) -> Bool {
        limits.requestsPerSecond == .max || requests.charge(now: bootMilliseconds)
    }

    /// Charges the remaining `weight - 1` of a request that `charge` has charged as one; false if that exceeds the
    /// rate. The charge is capped at half a second's worth, or a caller with a low rate could never afford the request.
    func takeRest(ofWeight weight: Int, now bootMilliseconds: BootTime) -> Bool {
        limits.requestsPerSecond == .max
            || requests.charge(min(weight - 1, limits.requestsPerSecond / 2), now: bootMilliseconds)
    }

    /// Charges a command that the audit log records; false if there were too many.
    func takeCommand(now bootMilliseconds: BootTime) -> Bool {
        limits.requestsPerSecond == .max || commands.charge(now: bootMilliseconds)
    }
}
