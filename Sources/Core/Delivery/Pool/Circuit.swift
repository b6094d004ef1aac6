import CarillonPrimitives
internal import CarillonRandomness

/// A circuit breaker for the credentials of one `ConnectionPool`. A refusal affects all requests, so after a few the
/// pool stops and sends only occasional trials: repeated requests with wrong credentials look like an attack.
struct Circuit: Sendable {
    enum State: Sendable, Equatable {
        /// Requests are sent; `refusals` counts consecutive refusals.
        case closed(refusals: Int)
        /// Nothing is sent until this time.
        case open(untilMilliseconds: BootTime)
        /// One request at a time tests the credentials.
        case trying
    }

    private(set) var state = State.closed(refusals: 0)
    /// How many times the breaker has stopped sending since the credentials were last accepted, which sets the backoff.
    private var openings = 0

    var isOpen: Bool { if case .open = state { true } else { false } }
    var isTrying: Bool { state == .trying }
    var deadline: BootTime? { if case .open(let until) = state { until } else { nil } }

    /// Notes that APNs refused the credentials. If that stops sending, returns for how many milliseconds; else nil.
    /// With `once`, sending stops without waiting for `refusalsMax` refusals.
    mutating func refused(_ now: Moment, at once: Bool, settings: PoolSettings, random: inout SplitMix64) -> Int64? {
        switch state {
        case .open: return nil
        case .closed(let refusals) where !once && refusals + 1 < settings.refusalsMax:
            state = .closed(refusals: refusals + 1)
            return nil
        case .closed, .trying:
            openings = min(openings + 1, 64)
            let wait = settings.circuit.delay(failures: openings, random: &random)
            state = .open(untilMilliseconds: now.boot + wait)
            return wait
        }
    }

    /// Notes that APNs accepted the credentials. Returns true if that ends the `trying` state, so that sending resumes.
    mutating func noteAccepted() -> Bool {
        // A response to a request that was sent before sending stopped does not show that the credentials work now.
        guard !isOpen else { return false }
        let ended = isTrying
        state = .closed(refusals: 0)
        openings = 0
        return ended
    }

    /// Allows test requests (`trying`) once the pause after a refusal is over.
    mutating func tick(_ now: Moment) {
        if let deadline, deadline <= now.boot { state = .trying }
    }

    /// Ends the pause after a refusal and allows test requests (`trying`) at once, because the credentials have
    /// changed.
    mutating func renew() {
        if isOpen { state = .trying }
    }
}
