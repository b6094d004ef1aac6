internal import CLinux
public import Codes
public import Loops

/// Resolves host names on dedicated threads. libzmq would resolve them on its I/O thread, where a slow look-up blocks
/// every connection of the context.
///
/// The system resolver blocks for many seconds when a name server does not answer, which often affects only the name of
/// a node that is gone. So each host has one look-up at a time, on a thread of its own, and all who ask meanwhile share
/// its answer.
///
/// Threads: `ask` and `take` from one owner.
public final class NameResolver: Sendable {
    /// Finds the addresses of a host, numeric ones in the order in which they are to be tried; none when the name is
    /// unknown. Throws when it cannot tell. May block. Called on any thread, also on several at a time.
    public typealias LookUp = @Sendable (_ host: String) throws(Fault) -> [String]

    /// The outcome of one question.
    public struct Answer: Sendable {
        /// The number that the question was asked with.
        public let number: UInt64
        /// The addresses with the port of the question, as `LookUp` tells them.
        public let result: Result<[TCPEndpoint], Fault>
    }

    private struct State {
        /// The questions about each host that is queued or being looked up.
        var questions: [String: [(number: UInt64, port: UInt16)]] = [:]
        /// The hosts that no thread has taken yet.
        var queue: [String] = []
        /// How many questions have an answer still to come or to be taken.
        var open = 0
        var threads = 0
    }

    /// Most look-ups at a time; further hosts wait for their turn.
    static let threadsMax = 64
    /// Each link of the mesh asks one question at a time.
    private static let questionsMax = 2 * MeshPort.peersMax
    /// Most addresses of a name that are tried.
    private static let addressesMax = 16

    /// Becomes readable when answers wait; the owner clears it before `take`.
    public let wakeup: Wakeup
    private let lookUp: LookUp
    private let answers: Mailbox<Answer>
    private let state = Lock(State())

    /// Starts no thread yet: an owner whose endpoints are addresses needs none.
    public init(_ lookUp: @escaping LookUp, wakeup: Wakeup = Wakeup()) {
        self.lookUp = lookUp
        self.wakeup = wakeup
        answers = Mailbox(capacity: Self.questionsMax, wakeup: wakeup)
    }

    /// Asks for the addresses of `endpoint`; false when too many questions wait or no thread can be had.
    public func ask(_ endpoint: TCPEndpoint, number: UInt64) -> Bool {
        state.withLock { state in
            guard state.open < Self.questionsMax else { return false }
            if state.questions[endpoint.host] == nil {
                let thread = LoopThread(name: "zmq-resolver", wakeup: wakeup)
                if state.threads < Self.threadsMax, thread.startIfPossible({ [self] in run() }) { state.threads += 1 }
                guard state.threads > 0 else { return false }
                state.queue.append(endpoint.host)
            }
            state.questions[endpoint.host, default: []].append((number, endpoint.port))
            state.open += 1
            return true
        }
    }

    /// Hands over the answers that wait.
    public func take(into batch: inout [Answer]) {
        answers.take(into: &batch)
        let count = batch.count
        if count > 0 { state.withLock { $0.open -= count } }
    }

    /// Ends the threads after the look-ups at hand. Not waited for: the system's resolver may block for half a minute.
    public func stop() {
        answers.close()
        state.withLock { $0.queue = [] }
    }

    private func run() {
        while let host = nextHost() {
            let found = Result { () throws(Fault) in try lookUp(host).prefix(Self.addressesMax) }
            let questions = state.withLock { $0.questions.removeValue(forKey: host) }
            for question in questions ?? [] {
                let result = found.map { hosts in hosts.map { TCPEndpoint(host: $0, port: question.port) } }
                answers.post(Answer(number: question.number, result: result))
            }
        }
    }

    /// Takes a host from the queue. If there is none, the calling thread no longer counts and must end.
    private func nextHost() -> String? {
        state.withLock { state in
            guard state.queue.isEmpty else { return state.queue.removeFirst() }
            state.threads -= 1
            return nil
        }
    }

    // MARK: The system's resolver

    /// The `LookUp` that asks the system's resolver.
    public static func addresses(of host: String) throws(Fault) -> [String] {
        var hints = addrinfo()
        hints.ai_family = AF_UNSPEC
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let result = getaddrinfo(host, nil, &hints, &list)
        if result == EAI_NONAME || result == EAI_NODATA { return [] }
        guard result == 0 else { throw Fault(.resolveFailed, String(cString: gai_strerror(result)), at: host) }
        defer { freeaddrinfo(list) }
        var found: [String] = []
        var entry = list
        while let each = entry {
            if let address = text(each.pointee), !found.contains(address) { found.append(address) }
            entry = each.pointee.ai_next
        }
        return found
    }

    private static func text(_ entry: addrinfo) -> String? {
        var buffer = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let result = getnameinfo(
            entry.ai_addr, entry.ai_addrlen, &buffer, socklen_t(buffer.count), nil, 0, NI_NUMERICHOST)
        guard result == 0 else { return nil }
        return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
