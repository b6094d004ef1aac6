package import LiveActivity
package import Wire

/// The last 16 events of a key, with their versions and outcomes, for deduplication and status queries.
///
/// Only a 64-bit hash of each event ID is kept: the list is replicated with every record, and sixteen full IDs would be
/// half of a record's size. Two of 16 IDs collide about once in 10^17 events; the later event would then be treated as
/// a repeat of the earlier one. The list is kept in its encoded form, and shares its record's row until it changes.
///
/// Invariants:
/// - Events are in the order in which they were appended, oldest first.
/// - The list has at most `countMax` published events and as many timeline entries. The two are counted
///   separately, so an entry never displaces an ID that a producer may repeat.
/// - Only a failed event has a reason.
package struct RecentEvents: Equatable, Sendable {
    /// How many events are remembered for each key.
    package static let countMax = 16
    /// The most items in the list, including timeline entries.
    package static let storedMax = 2 * countMax
    /// The longest failure reason that is stored, in bytes.
    package static let reasonBytesMax = 64

    /// A decoded event with only fixed-size fields, so that reading it allocates nothing.
    package struct Item {
        package var mark: UInt64
        package var sequence: UInt64
        package var instance: UInt32
        package var code: UInt8
        /// The payload's hash from `content(of:_:)`.
        package var content: UInt16
        /// The range of `RecentEvents.stored` that holds a failed event's reason; empty if there is none.
        var reason = 0..<0
        package var isEntry: Bool = false

        package init(
            mark: UInt64, sequence: UInt64, instance: UInt32, code: UInt8, content: UInt16, reason: Range<Int> = 0..<0
        ) {
            self.mark = mark
            self.sequence = sequence
            self.instance = instance
            self.code = code
            self.content = content
            self.reason = reason
        }

        var isFinal: Bool { code != EventOutcome.accepted.code }
        var isFailure: Bool { code == EventOutcome.failed(reason: "").code }
    }

    /// One remembered event.
    package struct Entry: Hashable {
        /// The `Version.sequence` of the event's newest version.
        package var sequence: UInt64
        package var instance: UInt32
        package var outcome: EventOutcome
        /// The payload's hash from `content(of:_:)`.
        package var content: UInt16

        package init(sequence: UInt64, instance: UInt32, outcome: EventOutcome, content: UInt16) {
            self.sequence = sequence
            self.instance = instance
            self.outcome = outcome
            self.content = content
        }
    }

    /// The buffer that contains the encoded list, usually a record's row. The list starts `fromEnd` bytes before the
    /// buffer's end, so that the offset fits 16 bits whatever the row's size.
    private var bytes: [UInt8] = [0]
    private var fromEnd: UInt16 = 1
    private var length: UInt16 = 1

    package init() {}

    /// Wraps the encoded list at `part` of `row` without validating it. It must have passed `check`, or be a copy of
    /// `stored`.
    package init(checked part: Range<Int>, of row: [UInt8]) {
        bytes = row
        fromEnd = UInt16(row.count - part.lowerBound)
        length = UInt16(part.count)
    }

    private init(_ list: [UInt8]) { self.init(checked: list.indices, of: list) }

    private var part: Range<Int> { bytes.count - Int(fromEnd)..<bytes.count - Int(fromEnd - length) }
    var stored: ArraySlice<UInt8> { bytes[part] }
    var count: Int { Int(bytes[part.lowerBound]) }

    package static func == (left: Self, right: Self) -> Bool { left.stored == right.stored }

    /// The decoded events, oldest first.
    package var items: [Item] {
        var items: [Item] = []
        guard count > 0 else { return items }
        items.reserveCapacity(Self.countMax)
        withStored { bytes in
            var coder = Coder(reading: bytes)
            Self.read(&coder) { items.append($0) }
        }
        return items
    }

    @inline(__always) func withStored<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[part])) }
    }

    @inline(__always) private func last(where holds: (Item) -> Bool) -> Item? {
        withEven { .some($0.last(where: holds)) } ?? items.last(where: holds)
    }

    /// A short hash of a payload without its timestamp, which a producer may renew when it sends an event again. One
    /// payload in 32,768 is mistaken for another one.
    package static func content(of payload: [UInt8], _ layout: PayloadLayout) -> UInt16 {
        let timestamp = min(Int(layout.stampOffset), payload.count)
        let rest = min(timestamp + Int(layout.stampLength), payload.count)
        let hash = payload.withUnsafeBytes { mix(mix(0x9E37_79B9_7F4A_7C15, $0[..<timestamp]), $0[rest...]) }
        return UInt16(truncatingIfNeeded: hash >> 48)
    }

    /// A 16-bit hash of the timeline that an event carries.
    package static func content(of timeline: [TimelineEntry]) -> UInt16 {
        var entries: [TimelineEntry] = timeline
        let bytes: [UInt8] = Coder.encode { $0.timeline(&entries) }
        return UInt16(truncatingIfNeeded: bytes.withUnsafeBytes { mix(0x9E37_79B9_7F4A_7C15, $0[...]) } >> 48)
    }

    /// A fast, non-cryptographic hash of `bytes`. It takes eight bytes at a time, because it runs for every event.
    static func mix(_ seed: UInt64, _ bytes: Slice<UnsafeRawBufferPointer>) -> UInt64 {
        var hash = seed ^ UInt64(bytes.count)
        let start = bytes.startIndex
        let whole = bytes.count & ~7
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

    /// The latest event with this ID, or nil. If `instance` is given, only events of that instance match.
    package func find(id: [UInt8], instance: UInt32? = nil) -> Entry? {
        let mark = EventID.mark(of: id)
        return last { $0.mark == mark && (instance == nil || $0.instance == instance) }.map(entry)
    }

    /// Why an event has failed; nil if it has not, or no reason was given.
    @inline(__always) package func reason(of item: Item) -> [UInt8]? {
        item.reason.isEmpty ? nil : Array(stored.dropFirst(item.reason.lowerBound).prefix(item.reason.count))
    }

    private func entry(_ item: Item) -> Entry {
        Entry(
            sequence: item.sequence, instance: item.instance,
            outcome: EventOutcome(code: item.code, reason: reason(of: item) ?? []) ?? .unknown, content: item.content)
    }

    /// All remembered events, oldest first.
    package var entries: [Entry] { items.map(entry) }

    /// What became of the event whose newest version is `sequence`; nil when it is no longer remembered.
    package func outcome(ofSequence sequence: UInt64) -> EventOutcome? {
        last { $0.sequence == sequence }.map { entry($0).outcome }
    }

    /// Whether the event whose newest version is `sequence` is remembered and has no final outcome.
    package func isPending(_ sequence: UInt64) -> Bool { outcome(ofSequence: sequence)?.isFinal == false }

    /// The settled events whose outcomes the list `earlier` may lack: those that differ from the event at the same
    /// index there, and those whose sequence is above `sequence`. Reasons are not compared, so failed events are always
    /// included.
    package func outcomes(missingFrom earlier: Self, orAbove sequence: UInt64) -> [Item] {
        func missing(_ items: some Sequence<Item>, _ known: some Sequence<Item>) -> [Item] {
            var known = known.makeIterator()
            return items.filter { item in
                let isAlike = known.next().map { $0.sequence == item.sequence && $0.code == item.code } ?? false
                return item.isFinal && (!isAlike || item.isFailure || item.sequence > sequence)
            }
        }
        return withEven { own in earlier.withEven { missing(own, $0) } } ?? missing(items, earlier.items)
    }

    /// The latest event.
    package var last: Entry? { last { _ in true }.map(entry) }

    /// Whether APNs has accepted an event whose sequence satisfies `isIncluded`.
    package func hasAccepted(where isIncluded: (UInt64) -> Bool) -> Bool {
        last { isIncluded($0.sequence) && $0.code == EventOutcome.apnsAccepted.code } != nil
    }

    /// The reason for the latest failure; empty if APNs has accepted an event since.
    package var lastFailure: String {
        for event in entries.reversed() {
            if case .failed(let reason) = event.outcome { return reason }
            if event.outcome == .apnsAccepted { break }
        }
        return ""
    }

    /// Remembers a new event, and forgets the oldest once there are more than `countMax`. Timeline entries (`isEntry`)
    /// are counted separately.
    package mutating func append(
        id: [UInt8], content: UInt16 = 0, sequence: UInt64, instance: UInt32, isEntry: Bool = false
    ) {
        defer { assert(count <= Self.storedMax, "too many recent events") }
        var item = Item(
            mark: EventID.mark(of: id), sequence: sequence, instance: instance, code: EventOutcome.accepted.code,
            content: content)
        if !isEntry, let list = withEven({ $0.appending(item) }) { return self = Self(list) }
        item.isEntry = isEntry
        var kept: [Item] = items + [item]
        while kept.count(where: { !$0.isEntry }) > Self.countMax { kept.removeFirst() }
        while kept.count(where: \.isEntry) > Self.countMax, let oldest = kept.firstIndex(where: \.isEntry) {
            kept.remove(at: oldest)
        }
        store(kept, reasons: stored)
    }

    /// Records the outcome of the event whose newest version is `sequence`. Returns false if that event is no longer
    /// remembered.
    @discardableResult package mutating func settle(_ sequence: UInt64, _ outcome: EventOutcome) -> Bool {
        let patched: Self? = withEven { list in
            guard !outcome.isFailure, let index = list.lastIndex(where: { $0.sequence == sequence }) else { return nil }
            // An outcome loaded at a restart may be in the record's row already. The list then keeps sharing that row.
            return list[index].code == outcome.code ? self : Self(list.setting(code: outcome.code, at: index))
        }
        if let patched {
            self = patched
            return true
        }
        var items = items
        var reasons = stored
        guard let index = items.lastIndex(where: { $0.sequence == sequence }) else { return false }
        if case .failed(let reason) = outcome { reasons += reason.utf8.prefix(Self.reasonBytesMax) }
        items[index].code = outcome.code
        items[index].reason = Int(length)..<reasons.count
        store(items, reasons: reasons)
        return true
    }

    /// Changes an event's sequence from `sequence` to `newSequence`, after it has got a fresh timestamp.
    package mutating func renumber(_ sequence: UInt64, to newSequence: UInt64) {
        var items = items
        guard let index = items.lastIndex(where: { $0.sequence == sequence }) else { return }
        items[index].sequence = newSequence
        store(items, reasons: stored)
    }

    /// Replaces the hash of the latest event's payload.
    package mutating func setLastContent(_ content: UInt16) {
        var items: [Item] = items
        guard let last = items.indices.last else { return }
        items[last].content = content
        store(items, reasons: stored)
    }

    /// Frees all IDs for new events. The outcomes stay, under a mark that is no ID's hash.
    package mutating func forgetIDs() {
        var items: [Item] = items
        for index in items.indices { items[index].mark = items[index].sequence }
        store(items, reasons: stored)
    }

    private mutating func store(_ items: [Item], reasons: ArraySlice<UInt8>) {
        self = Self(reasons.withUnsafeBytes { Self.encode(items, reasons: $0) })
    }
}
