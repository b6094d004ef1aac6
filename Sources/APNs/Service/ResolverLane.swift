internal import Loops

/// The pending lookups for one host, and the thread that performs them.
///
/// A lookup may outlast the connect time-out. Its result therefore also goes to callers that asked while it ran;
/// otherwise a slow result would only ever reach callers that have given up.
final class ResolverLane: Sendable {
    /// Questions that may wait; each connection being opened asks one.
    private static let questionsMax = 4096

    let questions: Mailbox<Resolver.Answer>
    private let endpoint: APNsEndpoint
    private let lookUp: Resolver.LookUp
    private let thread: LoopThread
    private let stopped = Lock(false)

    /// Nil when the process has no descriptor left.
    init?(_ endpoint: APNsEndpoint, _ lookUp: @escaping Resolver.LookUp) {
        guard let wakeup = Wakeup.ifPossible() else { return nil }
        thread = LoopThread(name: "apns-resolver", wakeup: wakeup)
        self.endpoint = endpoint
        self.lookUp = lookUp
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
        var waiting: [Resolver.Answer] = []
        questions.take(into: &waiting)
        guard !waiting.isEmpty else { return }
        let result = lookUp(endpoint)
        var late: [Resolver.Answer] = []
        questions.take(into: &late)
        for answer in waiting + late { answer(result) }
    }

    /// Ends the thread after the question at hand; not waited for.
    func stop() {
        stopped.withLock { $0 = true }
        questions.close()
        thread.wakeup.signal()
    }
}
