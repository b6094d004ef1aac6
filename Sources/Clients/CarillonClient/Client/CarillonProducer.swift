public import Codes
import Loops
public import Messaging
public import Wire

/// A producer's connection to a Carillon cluster: publishes, asks, registers; also what the command line administers
/// with.
///
/// It has a thread of its own that owns the socket. It keeps a session with one node at a time, honors its credit,
/// sends again what was not answered, under the same event ID, and never lets a repeated event follow a newer one of
/// the same key. Changes of one token keep the order in which they were handed over, and so do a `forget` and the
/// other changes of its name.
///
/// Two ways to publish: `publish(_:)` is async, one call an event; `submit(_:)` takes batches with tags and hands
/// results to a closure in batches, without a task or continuation for each. Threads: any.
public final class CarillonProducer: Sendable {
    private let settings: ProducerSettings
    private let shared: ClientShared
    private let thread: LoopThread?
    private let transport: Transport?

    /// Sends one request and returns its response, in place of a ZeroMQ session.
    package typealias Transport = @Sendable (ProducerMessage) async throws(Refusal) -> GatewayMessage

    /// Starts connecting. Throws when an endpoint cannot be parsed or a node with a server key is named without a
    /// certificate, and `out-of-resources` when the process has too few descriptors or threads left.
    ///
    /// - Parameters:
    ///   - settings: The nodes to connect to, and the time-outs.
    ///   - context: A context to share; by default its own.
    ///   - onResults: Called on the client's thread with results of `submit`; must return soon and may call `submit`.
    public init(
        _ settings: ProducerSettings, context: MessagingContext? = nil,
        onResults: (@Sendable ([PublishResult]) -> Void)? = nil
    ) throws(Fault) {
        guard !settings.nodes.isEmpty else { throw Fault(.badEndpoint, "the settings list no nodes") }
        try Headroom.check()
        guard let wakeup = Wakeup.ifPossible(), let context = context ?? MessagingContext.ifPossible() else {
            throw Headroom.noDescriptors
        }
        for node in settings.nodes {
            let trial = try Socket(.dealer, context: context, options: try ClientLoop.options(settings, node))
            // libzmq judges an endpoint only by dialing it, so it gets only the unusual ones. The node would log a
            // broken handshake, and a name would be resolved on the thread that carries all connections.
            if (try? Endpoint(peer: node.endpoint)) == nil { try trial.connect(node.endpoint) }
            trial.close()
        }
        let shared = ClientShared(settings, wakeup: wakeup, onResults: onResults)
        let thread = LoopThread(name: "carillon-client", wakeup: wakeup)
        guard thread.startIfPossible({ ClientLoop(context: context, settings: settings, shared: shared).run() }) else {
            throw Headroom.noThreads
        }
        self.settings = settings
        self.shared = shared
        self.thread = thread
        transport = nil
    }

    /// A client without a session. It takes no batches through `submit` and gets no receipts.
    package init(transport: @escaping Transport) {
        settings = ProducerSettings(nodes: [])
        shared = ClientShared(settings, wakeup: Wakeup(), onResults: nil)
        shared.end(ProducerStatistics())
        thread = nil
        self.transport = transport
    }

    deinit {
        shared.end(by: 0)
        if let thread, !thread.isCurrent { thread.join() }
    }

    /// The node's `ready` message for the latest session; nil before the first session.
    public var ready: Ready? { shared.waiters.ready }

    /// What the client has done so far, at most a twentieth of a second old.
    public var statistics: ProducerStatistics { shared.currentStatistics }

    /// Receipts in batches, for publishes that asked for them. One reader; ends when the client closes. What is not
    /// read in time is dropped and counted.
    public var receipts: AsyncStream<[EventReport]> { shared.receipts }

    // MARK: Publishing

    /// Publishes one event and waits for its answer.
    public func publish(_ event: Publish) async throws(Refusal) -> Ack {
        if let transport {
            let response = try await transport(.publish(event))
            guard case .ack(let ack) = response else { throw unexpected(response) }
            return ack
        }
        let deadline = deadline()
        let result = await withCheckedContinuation { continuation in
            let waiter = shared.waiters.add(publish: continuation)
            if !shared.mailbox.post(.publish(event, .waiter(waiter), deadline: deadline)) {
                shared.waiters.settle(waiter, .failure(notTaken))
            }
        }
        return try result.get()
    }

    /// Hands over a batch of events, each with a tag that comes back with its result. False when the client's queue has
    /// no room for all of them or the client is closed: then none is taken.
    public func submit(_ batch: [(tag: UInt64, event: Publish)]) -> Bool {
        let deadline = deadline()
        return shared.mailbox.post(
            batch.map { ClientCommand.publish($0.event, .tag($0.tag), deadline: deadline) })
    }

    private func deadline() -> Int64 { Clock.bootMilliseconds() + settings.answerMilliseconds }

    private var notTaken: Refusal { Refusal(Fault(.overloaded, "the client's queue is full or the client is closed")) }

    // MARK: Other requests

    /// Sends a request and waits for its answer; `make` builds it with its number. A cancelled task gets
    /// `no-answer` at once. Its request goes on, so that a sign-out is not lost with the task that began it.
    func ask(_ make: @escaping @Sendable (Int64) -> ProducerMessage) async throws(Refusal) -> GatewayMessage {
        if let transport { return try await transport(make(1)) }
        let deadline = deadline()
        let number = Lock<UInt64?>(nil)
        let result = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let waiter = shared.waiters.add(request: continuation)
                number.withLock { $0 = waiter }
                if !shared.mailbox.post(.request(waiter, deadline: deadline, make)) {
                    shared.waiters.respond(waiter, .failure(notTaken))
                }
                // The handler may have run before it could know the number.
                if Task.isCancelled { shared.waiters.respond(waiter, .failure(.cancelled)) }
            }
        } onCancel: {
            if let waiter = number.withLock({ $0 }) { shared.waiters.respond(waiter, .failure(.cancelled)) }
        }
        return try result.get()
    }

    /// Takes no more, waits at most `flushMilliseconds` for the results of everything handed over, says `bye` and ends.
    public func close(flushMilliseconds: Int64 = 5000) async {
        shared.end(by: Clock.bootMilliseconds() + flushMilliseconds)
        await shared.waiters.waitForEnd()
    }
}
