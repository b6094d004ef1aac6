import CarillonPrimitives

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
    private var lastGivenUpAt = BootTime.distantPast
    /// When the peer last responded.
    private(set) var heardAt = BootTime.distantPast
    /// When the unanswered PING was sent; nil if there is none.
    private(set) var askedAt: BootTime?

    /// Whether the peer has responded recently enough to send a request without a PING first.
    func isAwake(_ now: BootTime) -> Bool { askedAt == nil && now < heardAt + Self.silenceMilliseconds }

    /// Whether a PING is due.
    func wantsPing(_ now: BootTime) -> Bool { askedAt == nil && !isAwake(now) }

    /// Whether a PING was not answered: the connection is dead.
    func isDead(_ now: BootTime) -> Bool { askedAt.map { now >= $0 + Self.silenceMilliseconds } ?? false }

    /// When the passing of time next changes `isAwake`, `wantsPing` or `isDead`.
    var nextDeadline: BootTime { (askedAt ?? heardAt) + Self.silenceMilliseconds }

    mutating func noteReceived(_ now: BootTime) {
        heardAt = now
        askedAt = nil
    }

    mutating func asked(_ now: BootTime) { askedAt = now }

    /// When another connection may be opened in place of one that does not serve.
    func mayReplaceAt(_ now: BootTime) -> BootTime {
        guard givenUp > 0, now < lastGivenUpAt + Self.memoryMilliseconds else { return now }
        return max(now, lastGivenUpAt + Self.pauseMillisecondsMin << Int64(min(givenUp - 1, 5)))
    }

    /// Notes that a connection was replaced.
    mutating func gaveUp(_ now: BootTime) {
        givenUp = givenUp > 0 && now < lastGivenUpAt + Self.memoryMilliseconds ? givenUp + 1 : 1
        lastGivenUpAt = now
    }
}
