import CarillonPrimitives
internal import Codes
internal import Loops

/// Deduplicates recurring faults into one notice per change of state.
///
/// Threads: any.
final class Reporter: Sendable {
    /// What a notice is about. Each app has at most one raised fault for each `Topic`.
    enum Topic: UInt8, Sendable, Hashable {
        case connection
        case management
        case token
        /// The file of the provider key.
        case keyFile
        case environment
        /// Large requests that get lost.
        case size

        /// The least time between two notices with the same code. Every success clears `token` and `environment`, so a
        /// mix of successes and refusals would otherwise flood the log.
        var pauseMilliseconds: Int64 { self == .token || self == .environment ? 300_000 : 0 }
    }

    private struct Subject: Hashable {
        var topic: Topic
        var app: UInt16?
    }

    private struct State {
        var raised: [Subject: Code] = [:]
        /// The code and time of each subject's last notice, in milliseconds since boot.
        var said: [Subject: (code: Code, at: Int64)] = [:]
        var skew = ClockSkew()
    }

    private let state = Lock(State())
    private let sink: @Sendable (ProviderNotice) -> Void

    private let clock: @Sendable () -> Int64

    /// Creates a reporter that passes its notices to `sink`. `clock` returns the milliseconds since boot.
    init(
        clock: @escaping @Sendable () -> Int64 = { Clock.bootMilliseconds() },
        _ sink: @escaping @Sendable (ProviderNotice) -> Void
    ) {
        self.clock = clock
        self.sink = sink
    }

    /// Returns a reporter for the apps' second APNs environments. It has its own state, and turns errors into warnings.
    func forOtherEnvironments() -> Reporter {
        Reporter(clock: clock) { [sink] in
            sink(ProviderNotice($0.level == .info ? .info : .warning, $0.fault, app: $0.app))
        }
    }

    /// Reports `fault`, unless its code is already raised for this topic and app.
    func raise(_ topic: Topic, _ level: ProviderNotice.Level, _ fault: Fault, app: UInt16?) {
        let subject = Subject(topic: topic, app: app)
        let now = clock()
        let isNews = state.withLock { state in
            guard state.raised[subject] != fault.code else { return false }
            // Leave the fault unraised during the pause, so that it is reported if it recurs afterwards.
            if let said = state.said[subject], said.code == fault.code, now - said.at < topic.pauseMilliseconds {
                return false
            }
            state.raised[subject] = fault.code
            if topic.pauseMilliseconds > 0 { state.said[subject] = (fault.code, now) }
            return true
        }
        if isNews { sink(ProviderNotice(level, fault, app: app)) }
    }

    /// Clears an app's refusals after APNs accepted a request, so that a later refusal is reported again.
    func served(app: UInt16) {
        clear(.token, saying: Fault(.apnsReachable, "APNs accepts the app's requests again"), app: app)
        clear(.environment, saying: nil, app: app)
    }

    /// Reports a fault without deduplication; for rare events.
    func emit(_ level: ProviderNotice.Level, _ fault: Fault, app: UInt16?) {
        sink(ProviderNotice(level, fault, app: app))
    }

    /// Clears an app's fault for this `Topic` and, if it was raised, reports `fault` as the notice of recovery.
    func clear(_ topic: Topic, saying fault: Fault?, app: UInt16?) {
        let subject = Subject(topic: topic, app: app)
        let changed = state.withLock { $0.raised.removeValue(forKey: subject) != nil }
        if changed, let fault { sink(ProviderNotice(.info, fault, app: app)) }
    }

    /// Compares a `Date` header with our clock. Cheap, but there is no need to call it for every response.
    func observe(date: some Collection<UInt8>, wallMilliseconds: WallTime) {
        guard let server = HTTPDate.seconds(date) else { return }
        let change = state.withLock {
            $0.skew.observe(serverSeconds: server, wallSeconds: wallMilliseconds.milliseconds / 1000)
        }
        switch change {
        case nil: break
        case .agrees: sink(ProviderNotice(.info, Fault(.clockAgrees)))
        case .skewed(let seconds):
            let side = seconds > 0 ? "behind" : "ahead"
            let detail = "the clock is \(abs(seconds)) s \(side) by the Date header"
            sink(ProviderNotice(.error, Fault(.clockSkew, detail)))
        }
    }

    /// Seconds that our clock is behind APNs, as last reported; 0 when it agrees.
    var skewSeconds: Int64 { state.withLock { $0.skew.reportedSeconds } }
}
