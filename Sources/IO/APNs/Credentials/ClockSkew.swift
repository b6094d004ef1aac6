/// Compares our clock with the `Date` header of APNs' responses, and reports each change of state once. Pure.
struct ClockSkew: Sendable, Equatable {
    enum Change: Sendable, Equatable {
        /// Our clock differs from that of APNs by this many seconds, which are positive if ours is behind.
        case skewed(seconds: Int64)
        /// The clock agrees with that of APNs again.
        case agrees
    }

    /// The least skew that is reported. HTTP dates have whole seconds, and a response may take seconds to arrive.
    static let skewSecondsMin: Int64 = 30
    /// A reported skew is cleared once the clocks differ by at most this many seconds.
    static let agreementSecondsMax: Int64 = 10

    private static let skewSecondsMax: Int64 = 100 * 366 * 86_400

    /// The skew last reported, in seconds; 0 when the clock agrees.
    private(set) var reportedSeconds: Int64 = 0

    /// Notes a server date; returns the change to report, if any.
    mutating func observe(serverSeconds: Int64, wallSeconds: Int64) -> Change? {
        let (difference, overflow) = serverSeconds.subtractingReportingOverflow(wallSeconds)
        // The server's date is untrusted, so clamp the skew to a century to prevent overflow below.
        guard !overflow else { return nil }
        let skew = min(max(difference, -Self.skewSecondsMax), Self.skewSecondsMax)
        if abs(skew) >= Self.skewSecondsMin {
            // Report a known skew again only if it has changed substantially.
            let moved = abs(skew - reportedSeconds) >= max(Self.skewSecondsMin, abs(reportedSeconds) / 2)
            guard reportedSeconds == 0 || moved else { return nil }
            reportedSeconds = skew
            return .skewed(seconds: skew)
        }
        guard reportedSeconds != 0, abs(skew) <= Self.agreementSecondsMax else { return nil }
        reportedSeconds = 0
        return .agrees
    }
}
