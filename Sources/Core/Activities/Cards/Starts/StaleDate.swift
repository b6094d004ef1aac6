import CarillonActivityTypes
import CarillonPrimitives
import LiveActivity
import Wire

/// Keeps a card from being stale when it appears.
enum StaleDate {
    /// The event's payload with its `stale-date` adjusted for a start that is sent now; nil if it needs no change. A
    /// date from `stale_after_s` counts from now. One that the producer set stays until it has passed, and is then left
    /// out.
    static func refreshed(in record: EventRecord, now: Moment) -> [UInt8]? {
        guard !hasDefault(record) else {
            let time = WallTime(seconds: now.wallSeconds)
            return time > record.dueAtMilliseconds ? payload(of: record, countingFrom: time) : nil
        }
        guard var root = RawObject(Array(record.payload)), var aps = RawObject(root["aps"] ?? []),
            let date = aps["stale-date"].flatMap({ Double(String(decoding: $0, as: UTF8.self)) }),
            date <= Double(now.wallSeconds)
        else { return nil }
        aps["stale-date"] = nil
        root["aps"] = aps.bytes
        return root.bytes
    }

    /// The payload with the date that `stale_after_s` gives an event that is due at `time`. Its layout stays valid.
    static func payload(of record: EventRecord, countingFrom time: WallTime) -> [UInt8] {
        var payload: [UInt8] = Array(record.payload)
        guard hasDefault(record), let aps = range(of: "aps", in: payload, within: payload.indices),
            let digits = range(of: "stale-date", in: payload, within: aps),
            let date = Int64(String(decoding: payload[digits], as: UTF8.self))
        else { return payload }
        let delay: Int64 = time.secondsRoundedUp - record.dueAtMilliseconds.secondsRoundedUp
        let moved: [UInt8] = Array(String(Moment.bounded(seconds: date) + delay).utf8)
        if moved.count == digits.count { payload.replaceSubrange(digits, with: moved) }
        return payload
    }

    /// Whether Carillon has added a default, such as the stale date, to the published payload.
    private static func hasDefault(_ record: EventRecord) -> Bool {
        record.lifecycle.map { $0.payloadHash != RecentEvents.content(of: Array(record.payload), record.layout) }
            ?? false
    }

    private static func range(of name: StaticString, in json: [UInt8], within bounds: Range<Int>) -> Range<Int>? {
        let object: [UInt8] = Array(json[bounds])
        var found: Range<Int>?
        try? JSONScanner.forEachMember(object.span) { if $0.isNamed(name, in: object.span) { found = $0.value } }
        return found.map { bounds.lowerBound + $0.lowerBound..<bounds.lowerBound + $0.upperBound }
    }
}
