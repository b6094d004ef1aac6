import CarillonActivityTypes
import CarillonPrimitives
import LiveActivity
import Wire

/// Reads and changes the `stale-date` of a state.
///
/// iOS drops a start that is stale when it arrives, so a start is *postdated*: it turns stale only after it has
/// expired. The true date follows in an update (`StaleDateSender`).
enum StaleDate {
    /// When the event's state turns stale; nil if it never does.
    static func time(in record: EventRecord) -> WallTime? {
        guard let date = text(in: record), let seconds = Double(String(decoding: date, as: UTF8.self)) else {
            return nil
        }
        return Int64(exactly: (seconds * 1_000).rounded()).map(WallTime.init(milliseconds:))
    }

    /// The earliest stale date of a start that APNs stores until `expiry`.
    static func earliest(forStartExpiringAt expiry: WallTime) -> WallTime { expiry + Tolerance.staleMargin }

    /// The event's payload with the stale date `time`; nil if its own is no earlier, or it has none.
    static func postdating(_ record: EventRecord, to time: WallTime) -> [UInt8]? {
        guard Self.time(in: record) ?? .distantFuture < time else { return nil }
        return setting(Array(String(time.secondsRoundedUp).utf8), in: record)
    }

    /// The event's payload without the date of `stale_after_s`; nil if it has no such date.
    static func removingDefault(from record: EventRecord) -> [UInt8]? {
        hasDefault(record) ? setting(nil, in: record) : nil
    }

    /// An update with the state and the true stale date of a start; nil if that has no date.
    static func update(following start: EventRecord) -> TimelinePayload? {
        guard let date = text(in: start) else { return nil }
        let entry: [UInt8] = Array(#"{"aps":{"event":"update","stale-date":"#.utf8) + date + Array("}}".utf8)
        return TimelinePayload(entry: entry, newest: Array(start.payload), kind: .device)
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

    private static func text(in record: EventRecord) -> [UInt8]? {
        let payload: [UInt8] = Array(record.payload)
        guard let aps = range(of: "aps", in: payload, within: payload.indices) else { return nil }
        return range(of: "stale-date", in: payload, within: aps).map { Array(payload[$0]) }
    }

    private static func setting(_ date: [UInt8]?, in record: EventRecord) -> [UInt8]? {
        guard var root = RawObject(Array(record.payload)), var aps = RawObject(root["aps"] ?? []) else { return nil }
        aps["stale-date"] = date
        root["aps"] = aps.bytes
        return root.bytes
    }

    private static func range(of name: StaticString, in json: [UInt8], within bounds: Range<Int>) -> Range<Int>? {
        let object: [UInt8] = Array(json[bounds])
        var found: Range<Int>?
        try? JSONScanner.forEachMember(object.span) { if $0.isNamed(name, in: object.span) { found = $0.value } }
        return found.map { bounds.lowerBound + $0.lowerBound..<bounds.lowerBound + $0.upperBound }
    }
}
