import LiveActivity
import Wire

/// The last 16 events of a name with their versions and outcomes.
///
/// Only a 64-bit hash of each event ID is kept: the list is replicated with every record, and sixteen full IDs would be
/// half of a record's size. Two of 16 IDs collide about once in 10^17 events; the later event would then be treated as
/// a repeat of the earlier one.
struct RecentEvents: Hashable, Sendable {
    /// How many events are remembered for each name.
    static let countMax = 16
    /// Longest reason kept, in bytes.
    static let reasonBytesMax = 64

    /// The compact form of an event. Every name has up to sixteen, so it holds only numbers and an array needs one
    /// allocation.
    struct Item: Hashable {
        var mark: UInt64
        var sequence: UInt64
        var instance: UInt32
        var code: UInt8
        /// The payload's hash from `content(of:_:)`. Two bytes fit into the item's padding.
        var content: UInt16

        var isFinal: Bool { code != EventOutcome.accepted.code }
    }

    /// Why an event failed.
    struct Reason: Hashable {
        var sequence: UInt64
        var text: [UInt8]
    }

    /// One remembered event.
    struct Entry: Hashable {
        /// Sequence of its newest version.
        var sequence: UInt64
        var instance: UInt32
        var outcome: EventOutcome
        /// The payload's hash from `content(of:_:)`.
        var content: UInt16
    }

    /// Oldest first.
    private(set) var items: [Item] = []
    /// The reasons of failed events; usually empty.
    private(set) var reasons: [Reason] = []

    init() {}

    /// Validates the values decoded from a row; nil if they are inconsistent.
    init?(items: [Item], reasons: [Reason]) {
        let failed = EventOutcome.failed(reason: "").code
        guard items.count <= Self.countMax, items.allSatisfy({ EventOutcome(code: $0.code, reason: []) != nil }),
            reasons.allSatisfy({ reason in
                reason.text.count <= Self.reasonBytesMax
                    && items.contains { $0.sequence == reason.sequence && $0.code == failed }
            })
        else { return nil }
        self.items = items
        self.reasons = reasons
    }

    var count: Int { items.count }

    /// A short hash of a payload without its timestamp, which a producer may renew when it sends an event again. One
    /// payload in 65,536 is taken for another one.
    static func content(of payload: [UInt8], _ layout: PayloadLayout) -> UInt16 {
        let stamp = min(Int(layout.stampOffset), payload.count)
        let rest = min(stamp + Int(layout.stampLength), payload.count)
        let hash = payload.withUnsafeBytes { mix(mix(0x9E37_79B9_7F4A_7C15, $0[..<stamp]), $0[rest...]) }
        return UInt16(truncatingIfNeeded: hash >> 48)
    }

    /// Hashes eight bytes at a time, because this runs for every event.
    private static func mix(_ seed: UInt64, _ bytes: Slice<UnsafeRawBufferPointer>) -> UInt64 {
        var hash = seed ^ UInt64(bytes.count)
        let (start, whole) = (bytes.startIndex, bytes.count & ~7)
        func add(_ word: UInt64) {
            hash = (hash ^ word) &* 0xD6E8_FEB8_6659_FD93
            hash ^= hash >> 32
        }
        for offset in stride(from: 0, to: whole, by: 8) {
            add(bytes.base.loadUnaligned(fromByteOffset: start + offset, as: UInt64.self).littleEndian)
        }
        add(bytes[(start + whole)...].reduce(0) { $0 << 8 | UInt64($1) })
        return hash
    }

    /// Finds the latest event with the caller's ID; of one instance, if that is named.
    func find(id: [UInt8], instance: UInt32? = nil) -> Entry? {
        let mark = EventID.mark(of: id)
        return items.last { $0.mark == mark && (instance == nil || $0.instance == instance) }.map(entry)
    }

    /// Why an event has failed; nil if it has not, or no reason was given.
    @inline(__always) func reason(of item: Item) -> [UInt8]? {
        reasons.isEmpty ? nil : reasons.first { $0.sequence == item.sequence }?.text
    }

    private func entry(_ item: Item) -> Entry {
        Entry(
            sequence: item.sequence, instance: item.instance,
            outcome: EventOutcome(code: item.code, reason: reason(of: item) ?? []) ?? .unknown, content: item.content)
    }

    /// Every entry, oldest first.
    var entries: [Entry] { items.map(entry) }

    private func place(of sequence: UInt64) -> Int? { items.lastIndex { $0.sequence == sequence } }

    /// What became of the event whose newest version is `sequence`; nil when it is no longer remembered.
    func outcome(ofSequence sequence: UInt64) -> EventOutcome? { place(of: sequence).map { entry(items[$0]).outcome } }

    /// Whether the event of this version is known and not settled.
    func isPending(_ sequence: UInt64) -> Bool { outcome(ofSequence: sequence)?.isFinal == false }

    /// The latest event.
    var last: Entry? { items.last.map(entry) }

    /// Whether APNs has accepted an event whose sequence satisfies `isIncluded`.
    func hasAccepted(where isIncluded: (UInt64) -> Bool) -> Bool {
        items.contains { isIncluded($0.sequence) && $0.code == EventOutcome.apnsAccepted.code }
    }

    /// The reason for the latest failure; empty if APNs has accepted an event since.
    var lastFailure: String {
        for event in entries.reversed() {
            if case .failed(let reason) = event.outcome { return reason }
            if event.outcome == .apnsAccepted { break }
        }
        return ""
    }

    /// Remembers a new event and forgets the oldest above 16.
    mutating func append(id: [UInt8], content: UInt16 = 0, sequence: UInt64, instance: UInt32) {
        if items.count == Self.countMax {
            forgetReason(items[0].sequence)
            items.removeFirst()
        }
        items.append(
            Item(
                mark: EventID.mark(of: id), sequence: sequence, instance: instance, code: EventOutcome.accepted.code,
                content: content))
    }

    private mutating func forgetReason(_ sequence: UInt64) {
        guard !reasons.isEmpty else { return }
        reasons.removeAll { $0.sequence == sequence }
    }

    /// Records the outcome of the event whose newest version is `sequence`; false when it is no longer remembered.
    @discardableResult mutating func settle(_ sequence: UInt64, _ outcome: EventOutcome) -> Bool {
        guard let place = place(of: sequence) else { return false }
        forgetReason(sequence)
        items[place].code = outcome.code
        if case .failed(let reason) = outcome, !reason.isEmpty {
            reasons.append(Reason(sequence: sequence, text: Array(reason.utf8.prefix(Self.reasonBytesMax))))
        }
        return true
    }

    /// Gives the event of `sequence` a new version.
    mutating func renumber(_ sequence: UInt64, to newSequence: UInt64) {
        guard let place = place(of: sequence) else { return }
        items[place].sequence = newSequence
        for index in reasons.indices where reasons[index].sequence == sequence {
            reasons[index].sequence = newSequence
        }
    }
}
