import CarillonCoreTypes
import CarillonPrimitives

/// Orders the node's writes and holds the effects that must wait for them. The rows of a turn are one batch, batches
/// are written in order, and a failed batch is written again before anything newer.
///
/// While the disk takes no writes, only the newest value of each row and a limited number of messages are kept. Further
/// messages are dropped, since peers repeat unanswered requests.
///
/// Invariants:
/// - Batch numbers only increase, and `durableBatch` is below `openBatch`. A number may be skipped but is never reused,
///   so retried rows go into a new batch.
/// - No row is dropped before it is durable, unless a newer value of the same row replaces it.
/// - Held effects are released in order, and only once all rows written before them are durable.
struct Disk: Sendable {
    private struct Held: Sendable {
        var batch: UInt64
        var effect: NodeEffect
    }

    /// Most messages that are held while the disk takes no writes.
    private static let heldMax = 1_024
    /// Bytes of waiting rows above which the node ignores replication messages that need a write.
    private static let waitingBytesMax = 32 << 20
    /// How often to check for a hanging batch, in milliseconds. Each check adds at most this much to `waited`, because
    /// a longer gap may mean that the process itself was paused.
    private static let pollMilliseconds: Int64 = 500
    /// How many times the delay between retries may double.
    private static let doublingsMax = 2
    /// Rows of one batch beyond this many, as in a copy of the device registry, get time of their own.
    private static let ordinaryRowsMax: Int = 20_000
    /// The rate at which a sound disk takes such rows even if the node is short of CPU.
    private static let slowestRowsPerMillisecond: Int = 10

    /// The number of the batch that new rows go into.
    private(set) var openBatch: UInt64 = 1
    /// All batches up to this one are durable.
    private(set) var durableBatch: UInt64 = 0
    private var open: [StoreWrite] = []
    /// Whether the rows from `waiting` were moved into the open batch.
    private var openHoldsWaiting = false
    /// Whether a batch has failed and its rows have not been resubmitted yet. The batch that resubmits them is flagged
    /// `isRetry`, which makes the store accept batches again. Rows that only waited behind a slow batch get no flag.
    private var hasLost = false
    private var underWay: [(batch: UInt64, writes: [StoreWrite])] = []
    private var held = FIFO<Held>()
    private var marks: [(batch: UInt64, mark: UInt64)] = []
    private var waiting = WaitingRows()
    /// The batch in flight that contains the rows from `waiting`.
    private var retryBatch: UInt64?
    private(set) var retryAt: BootTime?
    private var failures = 0
    /// How long the oldest batch has been in flight, in milliseconds, as of `polledAt`.
    private(set) var waited: Int64 = 0
    private var polledAt = BootTime.distantPast
    private(set) var isHanging = false
    private let retryMilliseconds: Int64
    private let hangMilliseconds: Int64
    private let mutant: Mutant?

    init(retryMilliseconds: Int64, hangMilliseconds: Int64, mutant: Mutant? = nil) {
        self.retryMilliseconds = retryMilliseconds
        self.hangMilliseconds = hangMilliseconds
        self.mutant = mutant
    }

    /// Whether a write hangs, or rows delayed by a failure or a hang are not durable yet.
    var hasProblem: Bool { isHanging || !waiting.isEmpty || openHoldsWaiting || retryBatch != nil }
    /// Whether so many rows are waiting that the node should accept no more from peers.
    var isCongested: Bool { waiting.byteCount > Self.waitingBytesMax }
    /// The number of effects that wait for the disk.
    var heldCount: Int { held.count }
    /// The batch that must be durable for everything written so far to be durable. It need not be `openBatch - 1`,
    /// because that number may have been skipped and would then never become durable.
    private var lastBatch: UInt64 { open.isEmpty && waiting.isEmpty ? lastSubmitted : openBatch }
    private var lastSubmitted: UInt64 { underWay.last?.batch ?? durableBatch }

    /// When `retry` or `check` is due.
    var nextDeadline: BootTime? {
        if isHanging { return nil }
        if let retryAt, mayRetry { return retryAt }
        return underWay.isEmpty || polledAt == .distantPast ? nil : polledAt + Self.pollMilliseconds
    }

    /// Whether the waiting rows may be resubmitted: no write hangs, and after a failure no batch is still in flight.
    /// Such a batch may fail too, and the retry must include its rows.
    private var mayRetry: Bool { !isHanging && (!hasLost || underWay.isEmpty || mutant.injectsBug(.retryLacksRows)) }

    /// Raises `openBatch` to at least `batch`. Batch numbers may be skipped but are never reused.
    mutating func open(batch: UInt64) { openBatch = max(openBatch, batch) }

    mutating func write(_ writes: [StoreWrite]) {
        if open.isEmpty { open = writes } else { open += writes }
    }

    /// Records that the saves of `Consensus` up to number `mark` are in the open batch or an earlier one. `takeMark`
    /// returns that number once they are durable.
    mutating func record(mark: UInt64) {
        // All rows not yet submitted will go in one batch, so only the newest of their marks is needed.
        while let last = marks.last, last.batch > lastSubmitted { marks.removeLast() }
        marks.append((lastBatch, mark))
    }

    /// Emits an effect once everything written so far is durable. While the disk has a problem, the effect is dropped
    /// if `heldMax` others are waiting.
    mutating func after(_ effect: NodeEffect, into effects: inout [NodeEffect]) {
        let batch = lastBatch
        if batch <= durableBatch, heldCount == 0 {
            effects.append(effect)
        } else if !hasProblem || heldCount < Self.heldMax {
            held.append(Held(batch: batch, effect: effect))
        }
    }

    /// Closes the open batch and submits it. While a retry is pending or a write hangs, its rows join the waiting ones
    /// instead, because they must not overtake older values of the same rows.
    mutating func close(into effects: inout [NodeEffect]) {
        guard !open.isEmpty else { return }
        let writes = open
        open = []
        defer { openBatch += 1 }
        guard retryAt == nil, !isHanging else { return waiting.add(writes) }
        let isRetry: Bool = openHoldsWaiting && (hasLost || mutant.injectsBug(.retryLacksRows))
        effects.append(.store(batch: openBatch, writes: writes, isRetry: isRetry))
        if openHoldsWaiting {
            retryBatch = openBatch
            hasLost = false
        }
        openHoldsWaiting = false
        underWay.append((openBatch, writes))
    }

    /// Records that all batches up to `batch` are durable, and emits the effects that waited for them. Returns false if
    /// none of these batches was in flight.
    mutating func stored(upTo batch: UInt64, now: BootTime, into effects: inout [NodeEffect]) -> Bool {
        guard let last = underWay.last(where: { $0.batch <= batch })?.batch, last > durableBatch else { return false }
        underWay.removeAll { $0.batch <= last }
        durableBatch = last
        waited = 0
        if isHanging {
            isHanging = false
            if !waiting.isEmpty { retryAt = now }
        }
        if let retryBatch, retryBatch <= last { self.retryBatch = nil }
        if !hasProblem { failures = 0 }
        while let next = held.first, next.batch <= durableBatch {
            effects.append(next.effect)
            held.removeFirst()
        }
        return true
    }

    /// Returns the number of the latest `Consensus` save that has become durable since the last call; nil if none has.
    mutating func takeMark() -> UInt64? {
        let done = marks.prefix { $0.batch <= durableBatch }
        guard let mark = done.last?.mark else { return nil }
        marks.removeFirst(done.count)
        return mark
    }

    /// Queues the rows of a failed batch, and of all later ones, for a retry. Returns false if none was in flight.
    mutating func failed(_ batch: UInt64, now: BootTime) -> Bool {
        let given = underWay.filter { $0.batch >= batch }
        guard !given.isEmpty else { return false }
        underWay.removeAll { $0.batch >= batch }
        waiting.add(earlier: given.flatMap(\.writes))
        retryBatch = nil
        hasLost = true
        if underWay.isEmpty {
            waited = 0
            isHanging = false
        }
        retryAt = now + retryMilliseconds << Int64(min(failures, Self.doublingsMax))
        failures += 1
        return true
    }

    /// When a retry is due, merges the waiting rows into the open batch, whose newer values win.
    mutating func retry(now: BootTime) {
        guard let retryAt, retryAt <= now, mayRetry else { return }
        waiting.add(open)
        open = waiting.writes
        waiting = WaitingRows()
        self.retryAt = nil
        openHoldsWaiting = true
    }

    /// The extra time for the largest batch in flight, which may share a transaction with the oldest.
    private var bulkMilliseconds: Int64 {
        let rows: Int = underWay.reduce(0) { max($0, $1.writes.count - Self.ordinaryRowsMax) }
        return Int64(rows / Self.slowestRowsPerMillisecond)
    }

    /// Checks whether the oldest batch has been in flight for too long. Returns true when it first counts as hanging.
    mutating func check(now: BootTime) -> Bool {
        defer { polledAt = now }
        guard !underWay.isEmpty, !isHanging, polledAt != .distantPast else { return false }
        waited += min(max(0, now - polledAt), Self.pollMilliseconds)
        guard waited >= hangMilliseconds, waited >= hangMilliseconds + bulkMilliseconds else { return false }
        isHanging = true
        return true
    }
}
