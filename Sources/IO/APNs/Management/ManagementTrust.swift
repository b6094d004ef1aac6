/// Decides when the management connection is pinged, counts as dead, and may be replaced. Pure.
///
/// Management requests are rare, so one failure is reason enough to replace it. Apple treats many short connections as
/// an attack, so the wait between replacements grows with each recent one.
struct ManagementTrust: Sendable, Equatable {
    /// How long a connection with jobs may be silent before a PING, and how long the PING may stay unanswered.
    static let silenceMilliseconds: Int64 = 2_000
    /// The wait between replacements of the connection resets after this long without one.
    private static let memoryMilliseconds: Int64 = 60_000
    private static let pauseMillisecondsMin: Int64 = 1_000

    private var givenUp = 0
    private var lastGivenUpAt = Int64.min
    /// When the peer last responded, in milliseconds since boot.
    private(set) var heardAt = Int64.min
    /// When the unanswered PING was sent, in milliseconds since boot; nil if there is none.
    private(set) var askedAt: Int64?

    /// Whether the peer has responded recently enough to send a request without a PING first.
    func isAwake(_ now: Int64) -> Bool { askedAt == nil && now < heardAt + Self.silenceMilliseconds }

    /// Whether a PING is due.
    func wantsPing(_ now: Int64) -> Bool { askedAt == nil && !isAwake(now) }

    /// Whether a PING was not answered: the connection is dead.
    func isDead(_ now: Int64) -> Bool { askedAt.map { now >= $0 + Self.silenceMilliseconds } ?? false }

    /// When the passing of time next changes `isAwake`, `wantsPing` or `isDead`, in milliseconds since boot.
    var nextDeadline: Int64 { (askedAt ?? heardAt) + Self.silenceMilliseconds }

    mutating func heard(_ now: Int64) {
        heardAt = now
        askedAt = nil
    }

    mutating func asked(_ now: Int64) { askedAt = now }

    /// When another connection may be opened in place of one that does not serve, in milliseconds since boot.
    func mayReplaceAt(_ now: Int64) -> Int64 {
        guard givenUp > 0, now < lastGivenUpAt + Self.memoryMilliseconds else { return now }
        return max(now, lastGivenUpAt + Self.pauseMillisecondsMin << Int64(min(givenUp - 1, 5)))
    }

    /// Notes that a connection was replaced.
    mutating func gaveUp(_ now: Int64) {
        givenUp = givenUp > 0 && now < lastGivenUpAt + Self.memoryMilliseconds ? givenUp + 1 : 1
        lastGivenUpAt = now
    }
}
