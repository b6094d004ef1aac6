import Loops

/// Resolves the peers' host names on dedicated threads. libzmq would resolve them on its I/O thread, where a slow
/// look-up blocks every connection of the node.
///
/// The system resolver blocks for many seconds when a name server does not answer, which often affects only the name of
/// a node that is gone. So there are several threads, and each look-up goes to the least busy one.
///
/// Threads: `ask` and `take` from the owner of the port.
final class MeshResolver: Sendable {
    struct Question: Sendable {
        let link: UInt64
        let endpoint: MeshEndpoint
    }

    struct Answer: Sendable {
        let link: UInt64
        let addresses: [MeshEndpoint]
    }

    /// A thread with the questions that were given to it.
    private final class Lane: Sendable {
        let thread = LoopThread(name: "mesh-resolver")
        let questions: Mailbox<Question>
        let state = Lock((isStarted: false, unanswered: 0))

        init() { questions = Mailbox(capacity: MeshResolver.questionsMax, wakeup: thread.wakeup) }
    }

    private static let lanesMax = 4
    /// Each link asks one question at a time.
    private static let questionsMax = 2 * MeshPort.peersMax

    /// Becomes readable when answers wait.
    let wakeup = Wakeup()
    private let lookUp: MeshSettings.LookUp
    private let lanes: [Lane]
    private let answers: Mailbox<Answer>
    private let stopped = Lock(false)

    /// `lookUp` blocks until it has the addresses of a host.
    init(_ lookUp: @escaping MeshSettings.LookUp) {
        self.lookUp = lookUp
        lanes = (0..<Self.lanesMax).map { _ in Lane() }
        answers = Mailbox(capacity: Self.questionsMax, wakeup: wakeup)
    }

    /// Asks for the addresses of `endpoint`; false when too many questions wait. Threads are started as they are
    /// needed: a cluster whose endpoints are addresses needs none.
    func ask(_ question: Question) -> Bool {
        let loads = lanes.map { lane in lane.state.withLock { $0.unanswered } }
        let byLoad = zip(loads, lanes).sorted { $0.0 < $1.0 }.map(\.1)
        guard let lane = byLoad.first(where: start), lane.questions.post(question) else { return false }
        lane.state.withLock { $0.unanswered += 1 }
        return true
    }

    /// Starts the lane's thread unless it runs. Returns false if the machine allows no more threads.
    private func start(_ lane: Lane) -> Bool {
        lane.state.withLock { state in
            if !state.isStarted { state.isStarted = lane.thread.startIfPossible { [self] in run(lane) } }
            return state.isStarted
        }
    }

    /// Hands over the answers that wait.
    func take(into batch: inout [Answer]) {
        wakeup.clear()
        answers.take(into: &batch)
    }

    /// Ends the threads after the questions at hand. Not waited for: the system's resolver may block for half a minute.
    func stop() {
        stopped.withLock { $0 = true }
        for lane in lanes {
            lane.questions.close()
            lane.thread.wakeup.signal()
        }
    }

    private func run(_ lane: Lane) {
        var batch: [Question] = []
        while !stopped.withLock({ $0 }) {
            lane.thread.wakeup.wait()
            lane.thread.wakeup.clear()
            lane.questions.take(into: &batch)
            for question in batch where !stopped.withLock({ $0 }) {
                let addresses = lookUp(question.endpoint.host).map {
                    MeshEndpoint(host: $0, port: question.endpoint.port)
                }
                answers.post(Answer(link: question.link, addresses: addresses))
                lane.state.withLock { $0.unanswered -= 1 }
            }
        }
    }
}
