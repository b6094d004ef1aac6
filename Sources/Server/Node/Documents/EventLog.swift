internal import CarillonActivityTypes
internal import CarillonDelivery
internal import Wire

/// The events that this node accepted most recently, with their payloads, for a key's recent events and the busiest
/// keys.
///
/// Invariants:
/// - The entries numbered `oldest..<next` are present, each at its number modulo `capacity`. All other slots are nil.
/// - `bytes` is the total size of those entries. It exceeds `bytesMax` only if the newest entry alone does.
/// - Every entry counts at least `overhead` bytes, so the size limit evicts an entry before its slot is reused.
///
/// Threads: the core's.
struct EventLog {
    private struct Entry {
        let id: TraceID
        let ticket: UInt64
        let atMilliseconds: Int64
        let bytes: Int
        let record: EventRecord
    }

    /// The approximate memory of an entry without its payload.
    private static let overhead: Int = 320

    private let bytesMax: Int
    /// A ring buffer from `oldest` to `next`. Evicted entries are nil, which frees their payloads at once.
    private var entries: [Entry?] = []
    private let capacity: Int
    private var oldest: Int = 0
    private var next: Int = 0
    private var bytes: Int = 0
    /// The time of the last evicted event. The log is complete from then on.
    private var evictedAt: Int64 = 0

    init(bytesMax: Int = 4 << 20) { (self.bytesMax, capacity) = (bytesMax, bytesMax / Self.overhead + 1) }

    mutating func add(_ record: EventRecord, id: TraceID, ticket: UInt64, at milliseconds: Int64) {
        let size = record.payload.count + Self.overhead
        bytes += size
        while bytes > bytesMax, oldest < next, let old = entries[oldest % capacity].take() {
            bytes -= old.bytes
            evictedAt = old.atMilliseconds
            oldest += 1
        }
        let entry = Entry(id: id, ticket: ticket, atMilliseconds: milliseconds, bytes: size, record: record)
        if entries.count < capacity { entries.append(entry) } else { entries[next % capacity] = entry }
        next += 1
    }

    /// The last `count` records of a key, newest first.
    func records(of key: Key, atMost count: Int) -> [EventRecord] {
        let hash = TraceID.hash(key.nameBytes)
        var found: [EventRecord] = []
        for number in (oldest..<next).reversed() where found.count < count {
            if let entry = entries[number % capacity], entry.id.key == hash { found.append(entry.record) }
        }
        return found
    }

    /// Event counts by ticket, highest first. The window is one minute, or less if the log does not reach that far.
    func busiest(now: Int64) -> (windowMilliseconds: Int64, counts: [(key: UInt64, value: Int)]) {
        let since = max(evictedAt, now - 60_000)
        var counts: [UInt64: Int] = [:]
        for case let entry? in entries where entry.atMilliseconds >= since { counts[entry.ticket, default: 0] += 1 }
        return (max(1, now - since), counts.sorted { ($0.value, $1.key) > ($1.value, $0.key) })
    }
}
