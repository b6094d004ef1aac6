import CarillonAPI
import CarillonPrimitives
import Loops
import Wire

/// What the threads of the phone listener share: keys, limits, refusals, and one queue to the core.
///
/// Threads: any.
final class PhoneIntake: Sendable {
    private struct Queue {
        var batching: Batching
        var requests: [ListenerRequest] = []
        /// Whether the core's mailbox had no room for `requests`.
        var isBlocked: Bool = false
    }

    let threads: Int
    /// While requests are batched, the longest that a response waits to be sent, and that a batch which is due waits
    /// for the requests that are still being read. It is 0 if batching is off.
    let stepMilliseconds: Int64
    let keys = Lock<PhoneKeys>(PhoneKeys(byApp: [:]))
    let quotas: Lock<PhoneQuotas>
    let load: Lock<PhoneLoad>
    let refusals = Lock<PhoneRefusals>(PhoneRefusals())
    private let queue: Lock<Queue>
    private let core: Mailbox<ListenerRequest>

    init(_ settings: WebSettings.Phones, connections: Int, core: Mailbox<ListenerRequest>) {
        threads = settings.threads
        quotas = Lock(PhoneQuotas(requestsPerMinute: settings.requestsPerMinute, tokensPerDay: settings.tokensPerDay))
        load = Lock(PhoneLoad(connections: connections, delayMillisecondsMax: settings.delayMillisecondsMax))
        let window: Int64 = settings.gatherMilliseconds
        stepMilliseconds = min(10, window)
        queue = Lock(Queue(batching: Batching(milliseconds: window, measureMilliseconds: 10 * window)))
        self.core = core
    }

    /// Queues a request for the core until the next `flush`, and starts to measure its delay in `load`. Returns false,
    /// and drops the request, if the core's mailbox was full at the last `flush`.
    func add(_ message: ProducerMessage, from caller: HTTPCaller, now: Int64) -> Bool {
        queue.withLock { queue in
            guard !queue.isBlocked else { return false }
            queue.requests.append(.message(message, caller))
            load.withLock { $0.noteSubmitted(mayWait: caller.mayWait, now: now) }
            return true
        }
    }

    /// Posts the queued requests to the core. Returns when the next batch is due, in milliseconds since boot, which is
    /// `now` unless requests are being batched.
    func flush(now: Int64) -> Int64 {
        queue.withLock { queue in
            guard !queue.requests.isEmpty else { return max(now, queue.batching.until.milliseconds) }
            // Posting under the lock keeps the batches in order, and is safe because it never waits for room.
            queue.isBlocked = !core.post(queue.requests)
            guard !queue.isBlocked else { return now }
            queue.batching.took(queue.requests.count, isAll: true, now: BootTime(milliseconds: now))
            queue.requests.removeAll(keepingCapacity: true)
            return max(now, queue.batching.until.milliseconds)
        }
    }
}
