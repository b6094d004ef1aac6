internal import CarillonConfiguration
internal import CarillonHTTPClient
internal import CarillonTelemetry
internal import Codes
internal import Loops

/// Sends one receiver's webhooks. Each receiver has its own thread, because libcurl can block on a DNS lookup.
///
/// Threads: any.
final class WebhookSender: Sendable {
    private typealias Queue = WebhookQueue<WebhookMessage>

    private static let requestsMax: Int = 16
    /// The longest time for which a stopping node keeps sending its queued webhooks.
    static let flushMilliseconds: Int64 = 500
    private static let logMilliseconds: Int64 = 10_000

    let settings: WebhookSettings
    private let target: PostTarget
    private let keys: [[UInt8]]
    private let log: Logger
    private let run = String(UInt64.random(in: .min ... .max), radix: 36)
    private let queue: Lock<Queue>
    private let stoppedAt = Lock<Int64?>(nil)
    private let thread = LoopThread(name: "webhook")
    private let ended = Latch()

    init(_ settings: WebhookSettings, _ network: NetworkSettings, log: Logger) throws(Fault) {
        keys = try settings.loadKeys()
        self.settings = settings
        self.log = log.with("webhook", ["webhook": .string(settings.name)])
        var target = PostTarget(
            url: settings.url, caFile: settings.caFile, timeoutMilliseconds: settings.timeoutMilliseconds)
        if let proxy = settings.proxy(network) {
            target.useProxy(host: proxy.host, port: proxy.port, credentials: proxy.credentials?.bytes)
        }
        self.target = target
        queue = Lock(Queue(capacity: settings.queueSize, lifetimeMilliseconds: Int64(settings.retryMilliseconds)))
    }

    var counters: WebhookCounters { queue.withLock { $0.counters } }

    func start() {
        thread.start { [self] in
            sendUntilStopped()
            ended.open()
        }
    }

    func add(_ message: WebhookMessage, now: Int64) {
        if queue.withLock({ $0.add(message, now: now) }) { thread.wakeup.signal() }
    }

    func beginStop(now: Int64) {
        stoppedAt.withLock { $0 = now }
        thread.wakeup.signal()
    }

    /// Waits for the sender's thread to end, and logs how many messages stay unsent. A thread that is still blocked at
    /// `deadline` is left to end by itself.
    func finishStop(by deadline: Int64) {
        if ended.wait(milliseconds: max(0, deadline - Clock.bootMilliseconds())) { thread.join() }
        let unsent: Int = counters.queued
        if unsent > 0 { log.warning("webhook messages dropped at shutdown", ["count": .count(unsent)]) }
    }

    private func sendUntilStopped() {
        let posts = ConcurrentPosts<Queue.Entry>(target)
        var logged: WebhookCounters = counters
        var logAt: Int64 = 0
        var lastError: String = ""
        while true {
            let stop: Int64? = stoppedAt.withLock { $0 }
            let now: Int64 = Clock.bootMilliseconds()
            startDue(posts, now: now)
            var wakeAt: Int64 = now + 1_000
            if posts.count < Self.requestsMax { wakeAt = min(wakeAt, queue.withLock { $0.nextAttempt } ?? .max) }
            if let stop {
                // While stopping, exit once nothing is in flight, or `flushMilliseconds` after the stop or the start of
                // the oldest open request, whichever was earlier.
                guard let oldest = posts.oldestStart, now < min(oldest, stop) + Self.flushMilliseconds else { return }
                wakeAt = min(wakeAt, min(oldest, stop) + Self.flushMilliseconds)
            }
            for (entry, result) in posts.wait(milliseconds: wakeAt - now, wakeup: thread.wakeup) {
                let time: Int64 = Clock.bootMilliseconds()
                let isSent: Bool = queue.withLock {
                    $0.finish(
                        entry, status: result.status, retryAfterSeconds: result.retryAfterSeconds, now: time,
                        random: .random(in: .min ... .max))
                }
                if !isSent { lastError = result.summary }
            }
            if now >= logAt, logProblems(since: &logged, lastError) { logAt = now + Self.logMilliseconds }
        }
    }

    private func startDue(_ posts: ConcurrentPosts<Queue.Entry>, now: Int64) {
        while posts.count < Self.requestsMax, let entry = queue.withLock({ $0.removeDue(now: now) }) {
            let request = entry.message.request(run: run, keys: keys, nowSeconds: Clock.wallMilliseconds() / 1000)
            posts.start(request.body, headers: request.headers, tag: entry)
        }
    }

    /// Logs the failures and dropped messages since the counters in `logged`, and updates those. Returns whether there
    /// were any.
    private func logProblems(since logged: inout WebhookCounters, _ lastError: String) -> Bool {
        let current: WebhookCounters = counters
        let failed: Int = current.failed - logged.failed
        let full: Int = current.overflowed - logged.overflowed
        let expired: Int = current.expired - logged.expired
        logged = current
        if failed > 0 {
            log.warning("webhook requests failed", ["count": .count(failed), "error": .string(lastError)])
        }
        if full + expired > 0 {
            let advice: LogValue = "check the receiver, or raise the webhook's queue_size or retry_for_ms"
            log.error(
                "webhook messages dropped", ["queue_full": .count(full), "expired": .count(expired), "text": advice])
        }
        return failed + full + expired > 0
    }
}
