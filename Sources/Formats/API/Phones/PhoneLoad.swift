import Codes

/// Bounds the phones' requests that wait for the cluster, and spreads the retries of those that it refuses.
/// Times are in milliseconds since boot.
package struct PhoneLoad: Sendable {
    /// Each refusal lengthens the period over which retries are spread by this much. The period shrinks as time passes.
    private static let retryMillisecondsEach: Int64 = 1
    private static let retryMillisecondsMin: Int64 = 1_000
    /// iOS gives an app about 30 s in the background, and CarillonKit may add half to the delay.
    private static let spreadMilliseconds: ClosedRange<Int64> = 3_000...15_000

    private let waitingMax: Int
    private var waiting: Int = 0
    private var retriesEnd: Int64 = 0

    /// The bound is below the listener's `connections`, at which a phone would get no response at all.
    package init(connections: Int) { waitingMax = min(2_000, max(48, connections * 3 / 4)) }

    /// Counts a request until `end`; false if there is no room. The last third is kept for those that cannot wait.
    package mutating func begin(mayWait: Bool) -> Bool {
        guard waiting < (mayWait ? waitingMax * 2 / 3 : waitingMax) else { return false }
        waiting += 1
        return true
    }

    package mutating func end() { waiting -= 1 }

    /// The 503 for one phone.
    package mutating func refusal(now: Int64, using random: inout some RandomNumberGenerator) -> HTTPResponse {
        retriesEnd = min(max(retriesEnd, now) + Self.retryMillisecondsEach, now + Self.spreadMilliseconds.upperBound)
        let spread: Int64 = max(Self.spreadMilliseconds.lowerBound, retriesEnd - now)
        return HTTPResponse(
            refusing: .overloaded, "Too many requests of phones are waiting",
            retryMilliseconds: Self.retryMillisecondsMin + Int64(random.next(upperBound: UInt64(spread + 1))))
    }
}
