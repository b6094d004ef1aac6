import CarillonPrimitives

/// Why a connection is replaced although it is still open.
public enum Degradation: UInt8, Hashable, Sendable, CaseIterable {
    /// It responds with server errors (5xx).
    case serverErrors
    /// It resets the streams of its requests.
    case resets
    /// It answers PING, but not its requests, or much too slowly.
    case late
    /// The peer has set MAX_CONCURRENT_STREAMS to 0 while requests wait.
    case noStreams

    /// A description for operators.
    public var text: String {
        switch self {
        case .serverErrors: "it returned only server errors"
        case .resets: "its streams were reset"
        case .late: "its requests timed out"
        case .noStreams: "it allowed no stream"
        }
    }

    /// The `PoolProblem.reason` that operators see for this degradation.
    var problem: String {
        switch self {
        case .serverErrors: "APNs returns server errors"
        case .resets: "APNs resets request streams"
        case .late: "APNs requests time out"
        case .noStreams: "APNs allows no stream"
        }
    }

    /// A one-word label for metrics.
    public var word: String {
        switch self {
        case .serverErrors: "server-errors"
        case .resets: "resets"
        case .late: "late"
        case .noStreams: "no-streams"
        }
    }
}

/// Judges a connection by the recent outcomes of its requests, because a degraded one may still answer every PING.
struct ConnectionHealth: Sendable {
    /// How many requests in a row have failed with a server error, a reset or a timeout.
    private(set) var failures = 0
    private var failedSince: BootTime = .zero
    /// How many requests were served (`Verdict.isServed`) since the last failure.
    private(set) var servedInARow = 0
    private var cause = Degradation.serverErrors
    /// How many more stream resets are excused because the peer lowered its stream limit (Docs/APNs.md 1.3).
    private var expectedResets = 0

    // Late requests are detected without a timestamp per request. Time is divided into laps. If more requests had
    // started before the previous lap than have ended by now, at least that many have waited longer than a lap.
    private var lapEndsAt: BootTime
    private var started = Marked()
    private var served = Marked()
    private var failed = Marked()
    private var ended = 0

    /// A counter, with its values at the start of this lap and of the previous one. A lap is a period of
    /// `lateAfterMilliseconds`.
    private struct Marked: Sendable {
        var now = 0
        var before = 0
        var longBefore = 0

        var recent: Int { now - longBefore }

        mutating func mark(skipping: Bool) {
            longBefore = skipping ? now : before
            before = now
        }
    }

    init(now: Moment, settings: PoolSettings) {
        lapEndsAt = now.boot + settings.lateAfterMilliseconds
    }

    private mutating func turn(_ now: Moment, _ settings: PoolSettings) {
        guard now.boot >= lapEndsAt else { return }
        let skipping = now.boot - lapEndsAt >= settings.lateAfterMilliseconds
        started.mark(skipping: skipping)
        served.mark(skipping: skipping)
        failed.mark(skipping: skipping)
        lapEndsAt = now.boot + settings.lateAfterMilliseconds
    }

    /// How many requests the connection has served since it was opened.
    var servedCount: Int { served.now }

    /// A lower bound on the number of open requests that have waited longer than `lateAfterMilliseconds`.
    private var late: Int { max(0, started.longBefore - ended) }

    mutating func start(_ now: Moment, _ settings: PoolSettings) {
        turn(now, settings)
        started.now += 1
    }

    /// Counts a request as ended, but neither as served nor as failed.
    mutating func end(_ now: Moment, _ settings: PoolSettings) {
        turn(now, settings)
        ended += 1
    }

    /// Notes a served request; returns true if no other request is late.
    mutating func serve(_ now: Moment, _ settings: PoolSettings) -> Bool {
        end(now, settings)
        served.now += 1
        servedInARow += 1
        failures = 0
        return late == 0
    }

    mutating func fail(_ degradation: Degradation, _ now: Moment, _ settings: PoolSettings) {
        end(now, settings)
        if degradation == .resets, expectedResets > 0 { return expectedResets -= 1 }
        if failures == 0 { failedSince = now.boot }
        failures += 1
        failed.now += 1
        servedInARow = 0
        cause = degradation
    }

    /// Excuses the next `resets` stream resets, because the peer lowered its limit below the number of open streams.
    mutating func expectResets(_ resets: Int) { expectedResets = max(0, resets) }

    /// What is wrong with the connection, if anything.
    mutating func diagnose(_ now: Moment, _ settings: PoolSettings) -> Degradation? {
        turn(now, settings)
        if failures >= settings.failuresMax { return cause }
        if failures > 1, failedSince + settings.failingMilliseconds <= now.boot { return cause }
        // Occasional failures are tolerated, but not a third of all recent requests.
        if failed.recent >= 2 * settings.failuresMax, failed.recent * 2 >= served.recent { return cause }
        return late > 0 && late * 4 >= served.recent ? .late : nil
    }

    /// When to call `diagnose` again even if no request ends; nil if there is no need.
    func deadline(_ settings: PoolSettings) -> BootTime? {
        let lateness = started.now > ended ? lapEndsAt : nil
        guard failures > 1 else { return lateness }
        let failing = failedSince + settings.failingMilliseconds
        return lateness.map { min($0, failing) } ?? failing
    }
}
