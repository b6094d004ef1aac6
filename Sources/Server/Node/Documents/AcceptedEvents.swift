internal import CarillonActivityTypes
internal import CarillonDelivery
import CarillonPrimitives
internal import Wire

/// The events that this node accepted most recently, with their payloads. The console lists a key's recent events and
/// the busiest keys from it.
///
/// Invariants:
/// - The entries numbered `oldest..<next` are present, each at its number modulo `capacity`. All other slots are nil.
/// - `bytes` is the total size of those entries. It exceeds `bytesMax` only if the newest entry alone does.
/// - Every entry counts at least `overhead` bytes, so the size limit evicts an entry before its slot is reused.
///
/// Use it only on the core thread.
struct AcceptedEvents {
    private struct Entry {
        let id: TraceID
        let keyHandle: UInt64
        let atMilliseconds: WallTime
        let bytes: Int
        let record: EventRecord
    }

    /// The approximate bytes of memory that an entry takes in addition to its payload.
    private static let overhead: Int = 320

    private let bytesMax: Int
    /// A ring buffer from `oldest` to `next`. Evicted entries are nil, which frees their payloads at once.
    private var entries: [Entry?] = []
    private let capacity: Int
    private var oldest: Int = 0
    private var next: Int = 0
    private var bytes: Int = 0
    /// When the most recently evicted event was accepted. No later event is missing.
    private var evictedAt: WallTime = .zero

    init(bytesMax: Int = 4 << 20) {
        self.bytesMax = bytesMax
        capacity = bytesMax / Self.overhead + 1
    }

    mutating func add(_ record: EventRecord, id: TraceID, keyHandle: UInt64, at milliseconds: WallTime) {
        let size = record.payload.count + Self.overhead
        bytes += size
        while bytes > bytesMax, oldest < next, let old = entries[oldest % capacity].take() {
            bytes -= old.bytes
            evictedAt = old.atMilliseconds
            oldest += 1
        }
        let entry = Entry(id: id, keyHandle: keyHandle, atMilliseconds: milliseconds, bytes: size, record: record)
        if entries.count < capacity { entries.append(entry) } else { entries[next % capacity] = entry }
        next += 1
    }

    /// The events of `key` whose IDs have one of these hashes (`EventID.mark`), newest first.
    func records(of key: Key, marks: Set<UInt64>) -> [EventRecord] {
        let hash = TraceID.hash(key.nameBytes)
        return (oldest..<next).reversed().compactMap { number in
            guard let entry = entries[number % capacity], entry.id.key == hash else { return nil }
            return marks.contains(entry.id.event) ? entry.record : nil
        }
    }

    /// The oldest event of an instance that is still in this log. It goes by the key's handle, because the name may
    /// have belonged to an activity that was forgotten or erased.
    func oldestRecord(keyHandle: UInt64, instance: UInt32) -> EventRecord? {
        for number in oldest..<next {
            guard let entry = entries[number % capacity], entry.keyHandle == keyHandle else { continue }
            if entry.record.instance == instance { return entry.record }
        }
        return nil
    }

    /// How many events each key had, by its handle (the number that stands for the key in the lanes) and highest count
    /// first, with the length of the period counted. That is the last minute, or less if older events have been
    /// evicted.
    func busiest(now: WallTime) -> (windowMilliseconds: Int64, counts: [(key: UInt64, value: Int)]) {
        let since = max(evictedAt, now - 60_000)
        var counts: [UInt64: Int] = [:]
        for case let entry? in entries where entry.atMilliseconds >= since { counts[entry.keyHandle, default: 0] += 1 }
        return (max(1, now - since), counts.sorted { ($0.value, $1.key) > ($1.value, $0.key) })
    }
}
