import Codes

/// Limits how many phone requests may wait for the cluster's response at once, and for how long, and spreads the
/// retries of the refused ones over time. Times are in milliseconds since boot.
///
/// Like CoDel, it judges a queue by its fastest requests. One that was overtaken, such as a request for a shard in a
/// failover, says nothing about how long a new one would wait.
package struct PhoneLoad: Sendable {
    /// The delay at which requests that can be delayed are refused. It is longer than a failover or a push to a large
    /// audience usually takes, and shorter than the time after which the gateway times a request out.
    package static let delayMillisecondsMax: Int64 = 4_000
    /// How many requests in a row must be late. Fewer may all be for one slow shard.
    private static let lateRequestsMin: Int = 8
    /// Each refusal adds this much to the period over which refused phones are told to spread their retries.
    private static let retryMillisecondsEach: Int64 = 1
    private static let retryMillisecondsMin: Int64 = 1_000
    /// The shortest and longest period over which retries are spread. iOS gives an app about 30 s in the background,
    /// and CarillonKit may wait up to 50% longer than it is told to.
    private static let spreadMilliseconds: ClosedRange<Int64> = 3_000...15_000

    private let waitingMax: Int
    private let delayMax: Int64
    private var waiting: Int = 0
    /// When each request was submitted that has neither been answered nor overtaken, oldest first, by `mayWait`.
    private var queues: [Bool: [Int64]] = [:]
    private var retriesEnd: Int64 = 0

    /// Lets three quarters of the phone listener's `connections` wait, but at least 48 and at most 2,000. The margin
    /// matters because a listener without a free connection cannot even send a refusal.
    package init(connections: Int, delayMillisecondsMax: Int64 = Self.delayMillisecondsMax) {
        waitingMax = min(2_000, max(48, connections * 3 / 4))
        delayMax = delayMillisecondsMax
    }

    /// Whether a new request of this kind should be refused, because those before it have waited too long. Urgent
    /// requests have a queue of their own, which may be half as long again.
    package func isSlow(mayWait: Bool, now: Int64) -> Bool {
        guard let since = queues[mayWait]?.dropFirst(Self.lateRequestsMin - 1).first else { return false }
        return now - since >= (mayWait ? delayMax : delayMax * 3 / 2)
    }

    /// Records that a request has been passed to the core. `noteResponse` must follow, also after a time-out.
    package mutating func noteSubmitted(mayWait: Bool, now: Int64) { queues[mayWait, default: []].append(now) }

    package mutating func noteResponse(mayWait: Bool, submittedAt: Int64) {
        let passed: Int = queues[mayWait]?.prefix { $0 <= submittedAt }.count ?? 0
        queues[mayWait]?.removeFirst(passed)
    }

    /// Counts a request as waiting until `end()` is called. Returns false, without counting it, if there is no room.
    /// Requests that can be delayed (`mayWait`) get only two thirds of `waitingMax`, so that urgent ones find room.
    package mutating func begin(mayWait: Bool) -> Bool {
        guard waiting < (mayWait ? waitingMax * 2 / 3 : waitingMax) else { return false }
        waiting += 1
        return true
    }

    package mutating func end() { waiting -= 1 }

    /// Returns a 503 `overloaded` response with a random retry delay, whose range grows with recent refusals.
    package mutating func refusal(now: Int64, using random: inout some RandomNumberGenerator) -> HTTPResponse {
        retriesEnd = min(max(retriesEnd, now) + Self.retryMillisecondsEach, now + Self.spreadMilliseconds.upperBound)
        let spread: Int64 = max(Self.spreadMilliseconds.lowerBound, retriesEnd - now)
        return HTTPResponse(
            refusing: .overloaded, "Too many requests of phones are waiting",
            retryMilliseconds: Self.retryMillisecondsMin + Int64(random.next(upperBound: UInt64(spread + 1))))
    }
}
