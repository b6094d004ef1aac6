import CarillonPrimitives

/// What became of the messages for one webhook receiver.
struct WebhookCounters: Sendable {
    fileprivate(set) var sent: Int = 0
    /// The number of failed attempts. One message can count several times.
    fileprivate(set) var failed: Int = 0
    fileprivate(set) var overflowed: Int = 0
    fileprivate(set) var expired: Int = 0
    /// The number of messages that were dropped because the receiver responded with HTTP 410.
    fileprivate(set) var gone: Int = 0
    /// Messages that wait or are in flight.
    fileprivate(set) var queued: Int = 0
}

/// The unsent messages of one webhook receiver, and when to try each. Times are in milliseconds since boot.
///
/// Invariants:
/// - `counters.queued` counts the entries in `levels` plus those that were taken and not yet finished. It never exceeds
///   `capacity`.
/// - All entries of one level have the same backoff, so each level is ordered by due time. Level 0 holds the new
///   messages.
/// - A message leaves for good exactly once, and is then counted as `sent`, `gone` or `expired`. One that did not fit
///   is counted as `overflowed`.
struct WebhookQueue<Message> {
    struct Entry {
        let message: Message
        fileprivate let expiresAt: Int64
        fileprivate var dueAt: Int64
        fileprivate var failures: Int = 0
    }

    /// The backoff in milliseconds before a message's next attempt, indexed by its failures so far. The last one
    /// repeats.
    private let pauses: [Int64] = [0, 1_000, 5_000, 30_000, 120_000, 600_000]
    /// Each pause is lengthened by one of these percentages, so that messages that failed together spread out.
    private let jitters: [Int64] = [0, 3, 6, 9, 12, 15, 18, 21]
    /// After this many attempts in a row got HTTP 429, 5xx or no response, the receiver gets one request a second.
    private let errorsMax: Int = 16
    private let retryAfterSecondsMax: Int = 600

    private let capacity: Int
    private let lifetime: Int64
    /// The waiting messages, in one FIFO for each combination of `pauses` and `jitters`, so each is ordered by due
    /// time.
    private var levels: [FIFO<Entry>]
    private var errorsInARow: Int = 0
    private var lastAttemptAt: Int64 = 0
    private var pausedUntil: Int64 = 0
    private(set) var counters = WebhookCounters()

    init(capacity: Int, lifetimeMilliseconds: Int64) {
        self.capacity = capacity
        lifetime = lifetimeMilliseconds
        levels = Array(repeating: FIFO(), count: pauses.count * jitters.count)
    }

    /// The earliest time at which a message is due to be sent, in milliseconds since boot; nil if none waits.
    var nextAttempt: Int64? { levels.compactMap { $0.first?.dueAt }.min().map { max($0, opensAt) } }

    private var opensAt: Int64 { max(pausedUntil, errorsInARow >= errorsMax ? lastAttemptAt + 1_000 : 0) }

    /// Adds a message, or drops it if the queue is full. Returns whether `nextAttempt` may have changed.
    mutating func add(_ message: Message, now: Int64) -> Bool {
        guard counters.queued < capacity else {
            counters.overflowed += 1
            return false
        }
        counters.queued += 1
        levels[0].append(Entry(message: message, expiresAt: now + lifetime, dueAt: now))
        return levels[0].count == 1
    }

    /// Removes and returns a message that is due, new ones before retries; nil if none may be sent now. Pass it to
    /// `finish` after the attempt.
    mutating func removeDue(now: Int64) -> Entry? {
        dropExpired(now: now)
        guard now >= opensAt else { return nil }
        for level in levels.indices {
            guard let entry = levels[level].first, entry.dueAt <= now, entry.expiresAt > now else { continue }
            lastAttemptAt = now
            return levels[level].removeFirst()
        }
        return nil
    }

    /// Records the HTTP status of an attempt, 0 for no response, and queues a retry unless it is 2xx or 410. Returns
    /// whether the message was delivered.
    mutating func finish(
        _ entry: Entry, status: Int, retryAfterSeconds: Int, now: Int64, random: UInt8 = 0
    ) -> Bool {
        errorsInARow = status == 0 || status == 429 || status >= 500 ? errorsInARow + 1 : 0
        if (200..<300).contains(status) {
            counters.sent += 1
            counters.queued -= 1
            return true
        }
        counters.failed += 1
        guard status != 410 else {
            counters.gone += 1
            counters.queued -= 1
            return false
        }
        pausedUntil = max(pausedUntil, now + Int64(min(max(retryAfterSeconds, 0), retryAfterSecondsMax)) * 1_000)
        var retry: Entry = entry
        retry.failures = min(entry.failures + 1, pauses.count - 1)
        let jitter = Int(random) % jitters.count
        retry.dueAt = now + pauses[retry.failures] * (100 + jitters[jitter]) / 100
        levels[retry.failures * jitters.count + jitter].append(retry)
        return false
    }

    /// Drops messages that are past their lifetime, at most 1,000 from each FIFO of `levels`, because the core thread
    /// may be waiting for the queue's lock.
    private mutating func dropExpired(now: Int64) {
        for level in levels.indices {
            for _ in 0..<1_000 {
                guard let entry = levels[level].first, entry.expiresAt <= now else { break }
                levels[level].removeFirst()
                counters.expired += 1
                counters.queued -= 1
            }
        }
    }
}
