public import Codes
public import Loops

/// Resolves host names on dedicated threads. libzmq would resolve them on its I/O thread, where a slow look-up blocks
/// every connection of the context.
///
/// The system resolver blocks for many seconds when a name server does not respond, which often affects only the name
/// of a node that is gone. So each host has one look-up at a time, on a thread of its own, and concurrent requests for
/// that host share its result.
///
/// Threads: `ask` and `take` from one owner.
public final class NameResolver: Sendable {
    /// Returns the IP addresses of a host in the order in which to try them, or none if the name is unknown. Throws if
    /// the look-up fails. It may block, and may be called on several threads at once.
    public typealias LookUp = @Sendable (_ host: String) throws(Fault) -> [String]

    /// The result of one call of `ask`.
    public struct Answer: Sendable {
        /// The number that was passed to `ask`.
        public let number: UInt64
        /// The addresses that `LookUp` returned, each with the port of the requested endpoint.
        public let result: Result<[Endpoint], Fault>
    }

    /// The most look-ups that run at once, each on its own thread. Further hosts wait in a queue.
    static let threadsMax = 64
    /// The most calls of `ask` that may be pending. Each link of the mesh has at most one, and a peer has two links.
    private static let questionsMax = 2 * MeshPort.peersMax
    /// Most addresses of a name that are tried.
    private static let addressesMax = 16

    /// Becomes readable when results are ready. The owner clears it before `take`.
    public let wakeup: Wakeup
    private let pool: LookupPool<String, Result<[String], Fault>>
    private let answers: Mailbox<Answer>
    /// The number of requests whose result has not been taken yet.
    private let pending = Lock<Int>(0)

    /// Creates a resolver that uses `lookUp`. Threads are started only when `ask` needs them.
    public init(_ lookUp: @escaping LookUp, wakeup: Wakeup = Wakeup()) {
        pool = LookupPool(
            threadName: "zmq-resolver", threadsMax: Self.threadsMax, waitersPerKeyMax: Self.questionsMax, wakeup: wakeup
        ) { host in Result { () throws(Fault) in Array(try lookUp(host).prefix(Self.addressesMax)) } }
        self.wakeup = wakeup
        answers = Mailbox(capacity: Self.questionsMax, wakeup: wakeup)
    }

    /// Starts a look-up of `endpoint`. Returns false if too many are pending or no thread can be started.
    public func ask(_ endpoint: Endpoint, number: UInt64) -> Bool {
        guard pending.withLock({ $0 }) < Self.questionsMax else { return false }
        let isSubmitted = pool.submit(endpoint.host) { [answers] found in
            let result = found.map { hosts in hosts.map { endpoint.at($0) } }
            answers.post(Answer(number: number, result: result))
        }
        if isSubmitted { pending.withLock { $0 += 1 } }
        return isSubmitted
    }

    /// Moves the results that are ready into `batch`.
    public func take(into batch: inout [Answer]) {
        answers.take(into: &batch)
        let count = batch.count
        if count > 0 { pending.withLock { $0 -= count } }
    }

    /// Cancels the queued look-ups. It does not wait for running ones, which may block for half a minute.
    public func stop() {
        answers.close()
        pool.cancelQueued()
    }

    // MARK: The system's resolver

    /// The `LookUp` that asks the system's resolver.
    public static func addresses(of host: String) throws(Fault) -> [String] {
        do throws(SystemResolver.Failure) {
            let found = try SystemResolver.addresses(of: host)
            var seen: Set<String> = []
            return found.compactMap(SystemResolver.numericHost).filter { seen.insert($0).inserted }
        } catch {
            if error.isUnknownHost { return [] }
            throw Fault(.resolveFailed, error.message, at: host)
        }
    }
}
