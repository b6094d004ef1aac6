import Delivery
import LiveActivity
import Wire

/// The stored form of a record and of the event IDs kept with it.
///
/// Byte 0 is the layout's version; a reader refuses versions it does not know. All integers are big-endian. The
/// decoder is total: any bytes give a record or nil.
enum RecordCodec {
    /// Version of the layout.
    static let layoutVersion: UInt8 = 5
    /// The same with the audience of a start at the end.
    static let startLayoutVersion: UInt8 = 6
    /// Longest payload that is read back, in bytes.
    static let payloadBytesMax = 32_768
    /// Longest event ID and producer name that are read back, in bytes.
    static let nameBytesMax = 255
    /// What the fields of a fixed size and the lengths of the others take in every row.
    private static let fixedBytes = 67

    /// Writes a record with its recent events.
    static func encode(_ record: Record, recent: RecentEvents) -> [UInt8] {
        var record = record
        return encode(sharing: &record, recent: recent)
    }

    /// The same, and from then on the record's payload lies in the bytes returned.
    static func encode(sharing record: inout Record, recent: RecentEvents) -> [UInt8] {
        var recent = recent
        var place = 0..<0
        // The row stays in memory, so the guess is tight. One that is too small only costs a second pass.
        let capacity = size(of: record) + recent.usualBytes
        let bytes = Coder.encode(capacity: capacity) { place = code(&record, &recent, &$0) }
        record.storedPayload = SharedBytes(place, of: bytes)
        return bytes
    }

    /// How many bytes a record takes without its recent events.
    private static func size(of record: Record) -> Int {
        func size(_ number: Int64?) -> Int { number == nil ? 0 : 8 }
        let numbers = size(record.revision) + size(record.notBeforeMilliseconds) + size(record.expiresAtMilliseconds)
        let audience = record.audience.isEmpty ? 0 : 2 + record.audience.count
        return fixedBytes + numbers + audience + record.payload.count + record.eventID.count + record.producer.count
    }

    /// Reads a record; nil when the bytes are no record of this version.
    static func decode(_ bytes: [UInt8]) -> (record: Record, recent: RecentEvents)? {
        var record = Record(
            version: Version(epoch: 0, sequence: 0), born: 0, instance: 0, stampSeconds: 0, event: .update,
            important: false, priority: 0, revision: nil, notBeforeMilliseconds: nil,
            expiresAtMilliseconds: nil, acceptedAtMilliseconds: 0, eventID: [], producer: [],
            layout: PayloadLayout(stampOffset: 0, stampLength: 0, stampInsertion: .replace), payload: [])
        var recent = RecentEvents()
        var place = 0..<0
        guard Coder.decode(bytes, { place = code(&record, &recent, &$0) }) else { return nil }
        record.storedPayload = SharedBytes(place, of: bytes)
        return (record, recent)
    }

    /// Returns where the payload lies.
    private static func code(_ record: inout Record, _ recent: inout RecentEvents, _ coder: inout Coder) -> Range<Int> {
        var form = record.audience.isEmpty ? layoutVersion : startLayoutVersion
        coder.field(&form)
        coder.require(form == layoutVersion || form == startLayoutVersion)
        coder.field(&record.version.epoch)
        coder.field(&record.version.sequence)
        coder.field(&record.born)
        coder.require(record.born <= record.version.sequence && record.version.sequence <= Version.sequenceMax)
        coder.field(&record.instance)
        coder.require(record.instance > 0)
        coder.field(&record.stampSeconds)
        if coder.isReading { record.stampSeconds = Moment.bounded(seconds: record.stampSeconds) }
        coder.choice(&record.event)
        coder.field(&record.important)
        // A later release may put flags here that this one can do without.
        var flags: UInt8 = 0
        coder.field(&flags)
        coder.field(&record.priority)
        coder.optional(&record.revision)
        coder.optional(&record.notBeforeMilliseconds, blank: 0) { $1.time(&$0) }
        coder.optional(&record.expiresAtMilliseconds, blank: 0) { $1.time(&$0) }
        coder.time(&record.acceptedAtMilliseconds)
        coder.bytes(&record.eventID, limit: nameBytesMax)
        coder.bytes(&record.producer, limit: nameBytesMax)
        record.layout.code(&coder)
        let payload = coder.place(of: record.payload, limit: payloadBytesMax)
        coder.require(record.layout.fits(payloadBytes: payload.count))
        recent.code(&coder)
        guard form == startLayoutVersion else { return payload }
        coder.bytes(&record.audience, limit: StartAudience.bytesMax)
        coder.require(StartAudience(packed: record.audience) != nil)
        return payload
    }
}
