package import CarillonCoreTypes
public import CarillonPrimitives
public import LiveActivity
package import Wire

/// Whether an instance still takes events.
package enum InstanceState: UInt8, Sendable, CaseIterable {
    /// The instance takes events.
    case live = 1
    /// The instance's `end` was accepted; this state is final.
    case ended = 2
}

/// An event of a key, in the form that is stored, replicated and sent to devices.
///
/// A record keeps only its encoded form (`EventRecordFields`) and reads its fields from that. Once it is written, it
/// shares those bytes with its row in the shard's table, so they are in memory only once. Times are clamped when read,
/// because producers may send any number, and disks and replicas hold what they sent.
///
/// Invariants:
/// - The bytes are always well-formed, because they were either encoded here or validated by `decode`. The accessors
///   rely on that.
/// - `decode` accepts a row only if `instance > 0` and `originalSequence <= version.sequence <= Version.sequenceMax`.
@usableFromInline package struct EventRecord: Hashable, Sendable {
    /// The bytes of the record's row. The encoded record begins at `start`, after the row's key if it has one.
    @usableFromInline private(set) var bytes: [UInt8]
    @usableFromInline private(set) var start: UInt16
    /// The size of the optional fields that follow the `RecentEvents` at the end of `bytes`: the length-prefixed
    /// audience, and perhaps the run and the lifecycle. 0 if there are none.
    @usableFromInline let tailCount: UInt16

    /// The record's version. A fresh timestamp makes a new version of the same event.
    @inlinable @inline(__always) package var version: Version {
        Version(epoch: number(at: position(.epoch)), sequence: number(at: position(.sequence)))
    }
    /// The sequence of this event's first version. It stays the same when the event gets a fresh timestamp, so it
    /// identifies the event, for example in an alert's intent row.
    @inlinable package var originalSequence: UInt64 { number(at: position(.originalSequence)) }
    /// The instance of the key that the event belongs to, counted from 1.
    @inlinable package var instance: UInt32 { number(at: position(.instance)) }
    /// `aps.timestamp` in seconds since 1970.
    @inlinable @inline(__always) package var timestampSeconds: Int64 {
        Moment.bounded(seconds: number(at: position(.timestamp)))
    }
    @inlinable package var event: EventKind { EventKind(rawValue: bytes[position(.event)]) ?? .update }
    /// Whether the event is protected from conflation until it is sent or expires.
    @inlinable package var important: Bool { bytes[position(.important)] == 1 }
    @inlinable package var flags: EventRecordFields.Flags { EventRecordFields.Flags(rawValue: bytes[position(.flags)]) }
    /// `apns-priority`: 5 or 10.
    @inlinable package var priority: UInt8 { bytes[position(.priority)] }
    /// Highest revision that a producer gave for this instance; nil when none did.
    @inlinable package var revision: Int64? { optional(at: position(.revision)) }
    /// The earliest time at which the event may be sent.
    @inlinable @inline(__always) package var notBeforeMilliseconds: WallTime? {
        optional(at: notBeforePosition).map(WallTime.init(clamping:))
    }
    /// When the event expires.
    @inlinable @inline(__always) package var expiresAtMilliseconds: WallTime? {
        optional(at: expiryPosition).map(WallTime.init(clamping:))
    }
    /// When the event was accepted.
    @inlinable @inline(__always) package var acceptedAtMilliseconds: WallTime {
        WallTime(clamping: number(at: acceptedPosition))
    }
    /// When the event becomes due: its `not_before`, but no earlier than its acceptance.
    package var dueAtMilliseconds: WallTime { max(acceptedAtMilliseconds, notBeforeMilliseconds ?? .distantPast) }
    /// The event's `end_after_idle_s`; nil if it has no automatic end.
    package var idleSeconds: Int64? {
        guard let lifecycle, lifecycle.idleEndSeconds > 0 else { return nil }
        if let idle = lifecycle.idleTime { return Int64(idle.seconds) }
        return max(1, lifecycle.idleEndSeconds - dueAtMilliseconds.secondsRoundedUp)
    }
    /// A copy of the caller's event ID, 1…255 bytes.
    package var eventID: [UInt8] { Array(bytes[eventIDRange]) }
    /// The 64-bit hash of the event ID (`EventID.mark`).
    package var eventMark: UInt64 { EventID.mark(ofPart: bytes[eventIDRange]) }
    /// The hash of the payload as its producer wrote it, before a default date was added.
    package var publishedHash: UInt16 { lifecycle?.payloadHash ?? RecentEvents.content(of: Array(payload), layout) }
    /// A copy of the producer's name, for its receipts.
    package var producer: [UInt8] { Array(bytes[producerRange]) }
    /// The payload as the producer wrote it.
    package var payload: ArraySlice<UInt8> { bytes[payloadRange] }
    package var payloadCopy: [UInt8] {
        bytes.withUnsafeBytes { Array(UnsafeRawBufferPointer(rebasing: $0[payloadRange])) }
    }
    /// The packed `StartAudience` of an activity's start; empty for other events.
    package var audience: [UInt8] { tailCount == 0 ? [] : Array(bytes[counted(at: tailRange.lowerBound)]) }

    @inlinable package var hasAudience: Bool { tailCount > 0 && !counted(at: tailRange.lowerBound).isEmpty }
    /// The lifecycle settings stored with the event, such as its automatic end. Nil if none applied when it was
    /// accepted.
    package var lifecycle: StoredLifecycle? {
        let form: UInt8 = bytes[Int(start)]
        guard form >= EventRecordFields.lifecycleLayoutVersion else { return nil }
        // Skips the run, and the byte that says whether a lifecycle follows.
        let first: Int = audienceEnd + (form == EventRecordFields.runLayoutVersion ? 9 : 0)
        guard first < bytes.count else { return nil }
        var lifecycle = StoredLifecycle()
        _ = Coder.decode(part: bytes[first...]) { lifecycle.code(row: &$0) }
        return lifecycle
    }
    /// The hash of the `run` that the event is of. Nil if that had no name when the event was accepted, or if nodes of
    /// 0.10 remained.
    package var run: UInt64? {
        bytes[Int(start)] == EventRecordFields.runLayoutVersion ? number(at: audienceEnd) as UInt64 : nil
    }

    /// Whether the event and a card both name their runs, and those differ.
    package func isOfOtherRun(than cardsRun: UInt64?) -> Bool {
        guard let cardsRun, let run else { return false }
        return run != cardsRun
    }

    /// The positions of the timestamp and the alert in the payload.
    package var layout: PayloadLayout {
        var layout = PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .replace)
        bytes.withUnsafeBytes { bytes in
            var coder = Coder(reading: UnsafeRawBufferPointer(rebasing: bytes[producerRange.upperBound...]))
            layout.code(&coder)
        }
        return layout
    }

    /// `ended` if the event is an `end`, and otherwise `live`.
    package var state: InstanceState { event == .end ? .ended : .live }

    /// Copies of all fields. Setting them encodes the record again.
    package var fields: EventRecordFields {
        get {
            EventRecordFields(
                version: version, originalSequence: originalSequence, instance: instance,
                timestampSeconds: timestampSeconds, event: event,
                important: important, flags: flags, priority: priority, revision: revision,
                notBeforeMilliseconds: notBeforeMilliseconds, expiresAtMilliseconds: expiresAtMilliseconds,
                acceptedAtMilliseconds: acceptedAtMilliseconds, eventID: eventID, producer: producer,
                audience: audience, layout: layout, payload: Array(payload), lifecycle: lifecycle, run: run)
        }
        set { self = EventRecord(newValue) }
    }

    /// Records compare by their fields, whichever row stores them.
    @usableFromInline package static func == (left: Self, right: Self) -> Bool { left.fields == right.fields }
    /// Hashes the version alone.
    @usableFromInline package func hash(into hasher: inout Hasher) { hasher.combine(version) }

    // MARK: Field offsets

    @inlinable func position(_ offset: EventRecordFields.Offset) -> Int { Int(start) + offset.rawValue }
    @inlinable @inline(__always) var notBeforePosition: Int { end(ofOptional: position(.revision)) }
    @inlinable @inline(__always) var expiryPosition: Int { end(ofOptional: notBeforePosition) }
    @inlinable @inline(__always) var acceptedPosition: Int { end(ofOptional: expiryPosition) }
    private var audienceEnd: Int { counted(at: tailRange.lowerBound).upperBound }
    private var eventIDRange: Range<Int> { counted(at: acceptedPosition + 8) }
    private var producerRange: Range<Int> { counted(at: eventIDRange.upperBound) }
    private var payloadRange: Range<Int> { counted(at: producerRange.upperBound + EventRecordFields.layoutBytes) }
    @inlinable var tailRange: Range<Int> { bytes.count - Int(tailCount)..<bytes.count }

    @inlinable @inline(__always) func optional(at position: Int) -> Int64? {
        bytes[position] == 0 ? nil : number(at: position + 1) as Int64
    }
    @inlinable func end(ofOptional position: Int) -> Int { position + (bytes[position] == 0 ? 1 : 9) }
    @inlinable @inline(__always) func counted(at position: Int) -> Range<Int> {
        position + 2..<position + 2 + Int(number(at: position) as UInt16)
    }

    @inlinable @inline(__always) func number<Number: FixedWidthInteger & BitwiseCopyable>(at position: Int) -> Number {
        // With a `Span`, the getters are not inlined.
        precondition(position >= 0 && position + MemoryLayout<Number>.size <= bytes.count)
        return Number(bigEndian: bytes.withUnsafeBytes { $0.loadUnaligned(fromByteOffset: position, as: Number.self) })
    }
}

/// Converts a record from its fields or its row, and into a row.
extension EventRecord {
    package init(_ fields: consuming EventRecordFields) {
        assert(fields.instance > 0 && fields.originalSequence <= fields.version.sequence, "`decode` would refuse it")
        var recent = 0..<0
        // The capacity is an estimate. If it is too small, encoding only takes a second pass.
        let bytes = Coder.encode(capacity: fields.payload.count + 256) { recent = fields.code(&$0) }
        self.init(bytes: bytes, start: 0, tailCount: UInt16(bytes.count - recent.upperBound))
    }

    /// Reads a record and its key's recent events from a row, without copying the bytes. Returns nil if the row is
    /// malformed.
    package static func decode(_ row: RowContent) -> (record: EventRecord, recent: RecentEvents)? {
        var fields = EventRecordFields()
        var position = 0..<0
        guard Coder.decode(part: row.bytes[row.keyCount...], { position = fields.code(&$0) }) else { return nil }
        let tailCount = UInt16(row.bytes.count - row.keyCount - position.upperBound)
        let record = EventRecord(bytes: row.bytes, start: UInt16(row.keyCount), tailCount: tailCount)
        return (record, record.recent)
    }

    /// Builds the record's row. From then on, the record and `recent` share that row's storage.
    package mutating func moveIntoRow(_ kind: StoredKind, key: ArraySlice<UInt8>, recent: inout RecentEvents)
        -> RowContent
    {
        let head = Int(start)..<payloadRange.upperBound
        var row: [UInt8] = []
        row.reserveCapacity(key.count + head.count + recent.stored.count + tailRange.count)
        key.withUnsafeBytes { row += $0 }
        bytes.withUnsafeBytes { row += UnsafeRawBufferPointer(rebasing: $0[head]) }
        row += recent.stored
        if tailCount > 0 { row += bytes[tailRange] }
        bytes = row
        start = UInt16(key.count)
        recent = self.recent
        return RowContent(kind: kind.rawValue, bytes: row, keyCount: key.count)
    }

    /// The key's recent events, as stored in this record's row. Empty until the record has a row.
    package var recent: RecentEvents {
        RecentEvents(checked: payloadRange.upperBound..<tailRange.lowerBound, of: bytes)
    }
}
