import CarillonPrimitives

/// What a pool knows about one connection.
struct PooledConnection: Sendable {
    enum Phase: Sendable, Equatable {
        case connecting(deadline: BootTime)
        case open
        /// Takes no more requests; closed when the last has ended.
        case draining(deadline: BootTime)
        /// The pool has emitted `close` and waits for `closed`.
        case closing

        fileprivate var order: Int {
            switch self {
            case .connecting: 0
            case .open: 1
            case .draining: 2
            case .closing: 3
            }
        }
    }

    let id: ConnectionID
    var phase: Phase {
        willSet { assert(newValue.order > phase.order, "a connection goes from \(phase) to \(newValue)") }
    }
    /// The peer's MAX_CONCURRENT_STREAMS; nil until it is known (RFC 9113 6.5.2: then there is no limit).
    private var peerLimit: Int?
    /// Whether APNs has accepted the provider token here. Until then only one stream is used (Docs/APNs.md 1.3).
    var isProven = false
    var inUse = 0
    private(set) var started = 0
    private var heardAt: BootTime
    var pingedAt: BootTime?
    /// Whether the connection was idle for `quietAfterMilliseconds`. It then takes no request until the peer is heard.
    private var isQuiet = false
    /// Since when a request has waited for this quiet connection to answer a PING.
    private(set) var wokenAt: BootTime?
    private(set) var starvedSince: BootTime?
    /// A score that error responses raise and successes lower, never below 0. At `penaltyMax`, `isDistrusted` is set.
    var penalty = 0
    var isDistrusted = false
    var health: ConnectionHealth
    /// Why the connection is unhealthy. The pool uses it only while no healthy one exists.
    var degradation: Degradation?
    /// Whether `claimRefund` has already succeeded for this connection.
    private var isRewarded = false
    /// When the pool began to drain it because it is degraded.
    var givenUpAt: BootTime?

    init(id: ConnectionID, deadline: BootTime, now: Moment, settings: PoolSettings) {
        self.id = id
        phase = .connecting(deadline: deadline)
        heardAt = now.boot
        health = ConnectionHealth(now: now, settings: settings)
    }

    var isOpen: Bool { phase == .open }
    var isConnecting: Bool { if case .connecting = phase { true } else { false } }
    var isDraining: Bool { if case .draining = phase { true } else { false } }
    /// Whether the connection is draining and its last request has ended, so that it can be closed.
    var isDrained: Bool { isDraining && inUse == 0 }
    /// Whether the connection is open or being opened, and so counts against `connectionsMax`.
    var isLive: Bool { isOpen || isConnecting }

    /// The most concurrent requests that the connection may carry now.
    func allowed(_ settings: PoolSettings) -> Int {
        guard isOpen else { return 0 }
        var limit = settings.streamsMax
        if let peerLimit { limit = min(limit, peerLimit) }
        if !isProven || degradation != nil { limit = min(limit, 1) }
        if isDistrusted { limit = min(limit, max(1, limit / 4)) }
        return limit
    }

    func room(_ settings: PoolSettings) -> Int { isQuiet ? 0 : max(0, allowed(settings) - inUse) }

    /// Whether the connection is open and has carried as many requests as one connection may.
    func isWornOut(_ settings: PoolSettings) -> Bool { started >= settings.requestsPerConnectionMax && isOpen }

    mutating func startRequest(_ now: Moment, _ settings: PoolSettings) {
        // Silence counts from here: an idle connection may have been quiet for long.
        if inUse == 0 { heardAt = max(heardAt, now.boot) }
        inUse += 1
        started += 1
        health.start(now, settings)
    }

    /// Stores the peer's MAX_CONCURRENT_STREAMS; `limit` is nil if the peer sets no limit.
    mutating func setLimit(_ limit: Int?, _ now: Moment) {
        if let limit, limit < inUse { health.expectResets(inUse - limit) }
        peerLimit = limit.map { max(0, $0) }
        let isStarved = peerLimit == 0
        starvedSince = isStarved ? starvedSince ?? now.boot : nil
        if !isStarved, degradation == .noStreams { degradation = nil }
    }

    mutating func drain(_ now: Moment, _ settings: PoolSettings) {
        phase = .draining(deadline: now.boot + settings.drainTimeoutMilliseconds)
    }

    // MARK: Signs of life

    mutating func noteReceived(_ now: Moment) {
        heardAt = max(heardAt, now.boot)
        pingedAt = nil
        isQuiet = false
        wokenAt = nil
    }

    /// Marks an open connection without requests as quiet if the peer has been silent for long.
    mutating func noteSilence(_ now: Moment, _ settings: PoolSettings) {
        guard isOpen, inUse == 0 else { return }
        isQuiet = now.boot - heardAt >= settings.quietAfterMilliseconds
    }

    /// Begins to wait for a sign of life if the connection `isQuiet`; returns true if a PING has to be sent for that.
    mutating func wake(_ now: Moment) -> Bool {
        guard isQuiet, wokenAt == nil else { return false }
        wokenAt = now.boot
        return pingedAt == nil
    }

    /// When to send a PING or, if one is outstanding, to close the connection.
    func lifeDeadline(_ settings: PoolSettings) -> BootTime? {
        guard isOpen || isDraining else { return nil }
        if let wokenAt { return wokenAt + settings.wakeTimeoutMilliseconds }
        if let pingedAt { return pingedAt + settings.pongTimeoutMilliseconds }
        return heardAt + (inUse > 0 ? settings.pingAfterSilenceMilliseconds : settings.pingAfterIdleMilliseconds)
    }

    // MARK: Health and trust

    /// Notes a served request. If the connection is open and has no late request, clears `degradation` and returns
    /// true.
    mutating func serve(_ now: Moment, _ settings: PoolSettings) -> Bool {
        let isInTime = health.serve(now, settings)
        guard isOpen, isInTime else { return false }
        degradation = nil
        return true
    }

    /// Updates the degradation from the recent requests and returns it. An earlier degradation stays if none is found.
    mutating func diagnose(_ now: Moment, _ settings: PoolSettings) -> Degradation? {
        if let found = health.diagnose(now, settings) { degradation = found }
        return degradation
    }

    /// Returns true, only once, when the connection has served `proofOfHealth` requests. The pool may then refund what
    /// opening it cost in `PoolSettings.churn`.
    mutating func claimRefund(_ settings: PoolSettings) -> Bool {
        guard !isRewarded, health.servedCount >= settings.proofOfHealth else { return false }
        isRewarded = true
        return true
    }

    /// Updates the penalty from a response. Returns false if that limits the connection to a quarter of its streams
    /// (`isDistrusted`), true if it lifts that limit, and otherwise nil.
    mutating func weigh(_ verdict: Verdict, penaltyMax: Int) -> Bool? {
        switch verdict.burden {
        case .heavy: penalty += 4
        case .error: penalty += 1
        case .none: penalty -= verdict.isAccepted ? 1 : 0
        }
        // Cap the penalty so that the connection recovers quickly even after a long run of errors.
        penalty = min(max(penalty, 0), 2 * penaltyMax)
        if !isDistrusted, penalty >= penaltyMax {
            isDistrusted = true
            return false
        }
        if isDistrusted, penalty <= penaltyMax / 4 {
            isDistrusted = false
            return true
        }
        return nil
    }
}
