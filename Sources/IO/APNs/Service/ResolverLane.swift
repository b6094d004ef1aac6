internal import Codes
internal import HTTP2
internal import Loops

/// The pending lookups for one host, and the thread that performs them.
///
/// A lookup may outlast the connect time-out. Its result therefore also goes to callers that asked while it ran;
/// otherwise a slow result would only ever reach callers that have given up.
///
/// Once addresses are known, a second thread does the lookup, so that the first can hand them out if it hangs.
final class ResolverLane: Sendable {
    private typealias Outcome = Result<[SocketAddress], Fault>

    /// The last good answer, which stands in for a lookup that fails.
    private struct Known {
        private(set) var addresses: [SocketAddress] = []
        private var hasWarned = false

        /// Returns what callers are told, and a warning at the beginning of an outage. A late answer ends no outage, or
        /// a slow name server would cause a warning for every connection.
        mutating func take(_ outcome: Outcome, isLate: Bool) -> (Outcome, warning: Fault?) {
            switch outcome {
            case .success(let fresh):
                addresses = fresh
                if !isLate { hasWarned = false }
                return (outcome, nil)
            case .failure(let fault):
                guard !addresses.isEmpty else { return (outcome, nil) }
                defer { hasWarned = true }
                let warning = Fault(fault.code, "\(fault.detail); using the last known addresses", at: fault.place)
                return (.success(addresses), hasWarned ? nil : warning)
            }
        }
    }

    /// Questions that may wait; each connection being opened asks one.
    private static let questionsMax = 4096

    let questions: Mailbox<Resolver.Answer>
    private let endpoint: APNsEndpoint
    private let lookUp: Resolver.LookUp
    private let fallback: Resolver.Fallback
    private let known = Lock(Known())
    private let thread: LoopThread
    private let stopped = Lock(false)

    /// Nil when the process has no descriptor left.
    init?(_ endpoint: APNsEndpoint, _ lookUp: @escaping Resolver.LookUp, _ fallback: Resolver.Fallback) {
        guard let wakeup = Wakeup.ifPossible() else { return nil }
        thread = LoopThread(name: "apns-resolver", wakeup: wakeup)
        self.endpoint = endpoint
        self.lookUp = lookUp
        self.fallback = fallback
        questions = Mailbox(capacity: Self.questionsMax, wakeup: thread.wakeup)
    }

    /// Returns false if the machine allows no more threads.
    func start() -> Bool {
        thread.startIfPossible { [self] in
            while !stopped.withLock({ $0 }) {
                thread.wakeup.wait()
                thread.wakeup.clear()
                answerAll()
            }
        }
    }

    private func answerAll() {
        guard questions.count > 0 else { return }
        let outcome = Lock<Outcome?>(nil)
        let isBeside =
            known.withLock { !$0.addresses.isEmpty }
            && LoopThread(name: "apns-resolver", wakeup: thread.wakeup).startIfPossible { [self] in
                let result = lookUp(endpoint)
                outcome.withLock { $0 = result }
                thread.wakeup.signal()
            }
        guard isBeside else { return answer(lookUp(endpoint), isLate: false) }
        let dueAt = Clock.bootMilliseconds() + fallback.patienceMilliseconds
        var isLate = false
        while !stopped.withLock({ $0 }) {
            if let result = outcome.withLock({ $0 }) { return answer(result, isLate: isLate) }
            let left = dueAt - Clock.bootMilliseconds()
            isLate = left <= 0
            if isLate {
                answer(.failure(Fault(.resolveFailed, "the DNS lookup timed out", at: endpoint.host)), isLate: true)
            }
            thread.wakeup.wait(milliseconds: isLate ? .max : left)
            thread.wakeup.clear()
        }
    }

    private func answer(_ outcome: Outcome, isLate: Bool) {
        let (result, warning) = known.withLock { $0.take(outcome, isLate: isLate) }
        if let warning { fallback.warn(warning) }
        var waiting: [Resolver.Answer] = []
        questions.take(into: &waiting)
        for answer in waiting { answer(result) }
    }

    /// Ends the thread after the question at hand; not waited for.
    func stop() {
        stopped.withLock { $0 = true }
        questions.close()
        thread.wakeup.signal()
    }
}
