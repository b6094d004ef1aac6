package import Codes
package import LiveActivity

/// A future update or end, which the cluster publishes when its time comes.
public struct TimelineEntry: Hashable, Sendable {
    /// Most entries of a timeline.
    public static let countMax: Int = 64
    /// Most bytes that the payloads of a timeline may have together.
    public static let totalBytesMax: Int = 131_072
    package static let alertIDBytesMax: Int = 255

    /// When the entry is due, in milliseconds since 1970. One in the past is due at once, or is skipped if
    /// it is no later than the previous event.
    public var atMilliseconds: Int64
    /// An APNs payload whose `aps.event` is `update` or, in the last entry, `end`. Without `content-state`, it takes
    /// the state that is the newest when it is due.
    public var payload: [UInt8]
    /// `apns-priority`, 5 or 10.
    public var priority: UInt8
    /// Sends the alert as an ordinary notification to the devices that have no card.
    public var fallback: Bool
    /// Overrides the lifecycle options of the event that carries the timeline.
    public var lifecycle: LifecycleOptions
    /// Your name for the entry's alert, which is then sent once per run, wherever the entry moves. Empty for none.
    public var alertID: String = ""

    /// Creates an entry.
    public init(
        atMilliseconds: Int64, payload: [UInt8], priority: UInt8 = 10, fallback: Bool = false,
        lifecycle: LifecycleOptions = LifecycleOptions()
    ) {
        self.atMilliseconds = atMilliseconds
        self.payload = payload
        self.priority = priority
        self.fallback = fallback
        self.lifecycle = lifecycle
    }

    /// The entry's event kind, and whether it has an alert and a state. Each access parses the payload.
    package var summary: TimelinePayload.Summary { TimelinePayload.Summary(payload) }

    /// How messages name an entry or one of its fields, such as `timeline[2].at_ms`.
    package static func path(_ index: Int, _ field: String = "") -> String {
        "timeline[\(index)]" + (field.isEmpty ? "" : ".\(field)")
    }
}

/// The rules for the order of a timeline.
extension TimelineEntry {
    private static let aheadMillisecondsMax: Int64 = 366 * 24 * 3_600_000

    /// The start of 2001, from which Apple's `Date` counts.
    private static let referenceMilliseconds: Int64 = 978_307_200_000

    /// Returns a fault if an entry's time is implausible, or is not after both `notBefore` and the previous entry, or
    /// if an end is not last. Otherwise nil. Past times are allowed, because a retry may arrive after its first entry
    /// is due.
    package static func orderFault(in entries: [TimelineEntry], notBefore: Int64?, now: Int64) -> Fault? {
        for (index, entry) in entries.enumerated() {
            func fault(_ detail: String) -> Fault { Fault(.badField, detail, at: path(index, "at_ms")) }
            let time: Int64 = entry.atMilliseconds
            if time < now / 100 { return fault("looks like seconds or a duration; expected milliseconds since 1970") }
            if abs(min(time, now) + referenceMilliseconds - now) < aheadMillisecondsMax {
                return fault("looks like milliseconds since 2001; expected milliseconds since 1970")
            }
            if time - now > aheadMillisecondsMax {
                return fault("is more than a year ahead; expected milliseconds since 1970")
            }
            if let notBefore, time <= notBefore { return fault("must be later than not_before_ms") }
            guard index > 0 else { continue }
            if time <= entries[index - 1].atMilliseconds { return fault("must be later than \(path(index - 1))") }
            if entries[index - 1].summary.event == .end {
                return Fault(.badField, "is an end, but only the last entry may be one", at: path(index - 1))
            }
        }
        return nil
    }
}

/// The encoding of a timeline in a `publish`: the entries' options are in the header, and each payload is a frame.
extension TimelineEntry {
    /// Reads the `timeline` entries of a publish header, with empty payloads for `fill` to set. Nil if there is no such
    /// field.
    static func read(_ header: inout HeaderReader) throws(WireFault) -> [TimelineEntry]? {
        guard header.has("timeline") else { return nil }
        let isStrict: Bool = try header.flag("strict")
        var index: Int = -1
        return try header.objects("timeline", entries: countMax) { fields throws(WireFault) in
            index += 1
            do throws(WireFault) {
                let entry = try TimelineEntry(&fields)
                if isStrict { try fields.refuseUnreadMembers() }
                return entry
            } catch {
                throw WireFault(error.code, error.detail, field: path(index, error.field), sequence: error.sequence)
            }
        }
    }

    /// Gives the entries their payloads, which are the frames after the event's own.
    static func fill(_ entries: inout [TimelineEntry]?, from frames: ArraySlice<[UInt8]>, sequence: Int64?)
        throws(WireFault)
    {
        let count: Int = entries?.count ?? 0
        guard frames.count == count else {
            let detail: String = "\(frames.count) frames follow the payload, but the timeline has \(count) entries"
            throw WireFault(.malformed, detail, sequence: sequence)
        }
        for (index, frame) in frames.enumerated() {
            guard frame.count <= ProducerProtocol.payloadBytesMax else {
                throw WireFault(
                    .tooLarge, "the payload has \(frame.count) bytes", field: path(index), sequence: sequence)
            }
            entries?[index].payload = frame
        }
    }

    /// Decodes a timeline on its own, from a JSON header with only a `timeline` field and one payload for each entry.
    package static func read(header: [UInt8], payloads: ArraySlice<[UInt8]>) -> Result<[TimelineEntry], WireFault> {
        Result { () throws(WireFault) in
            var reader = HeaderReader(bytes: header, members: try HeaderScanner.members(ofHeader: header))
            var entries: [TimelineEntry]? = try read(&reader)
            try fill(&entries, from: payloads, sequence: nil)
            return entries ?? []
        }
    }

    init(_ header: inout HeaderReader) throws(WireFault) {
        atMilliseconds = try header.require("at_ms", in: 0...Int64.max)
        priority = try header.priority() ?? 10
        fallback = try header.flag("fallback")
        lifecycle = try LifecycleOptions(&header)
        alertID = header.isUnset("alert_id") ? "" : try header.label("alert_id")
        payload = []
    }

    func write(_ header: inout HeaderWriter) {
        header.integer("at_ms", atMilliseconds)
        if priority != 10 { header.integer("priority", Int64(priority)) }
        header.flag("fallback", fallback)
        lifecycle.write(&header)
        header.text("alert_id", alertID)
    }
}

/// The binary form, for the mesh and for stored rows.
extension TimelineEntry {
    package static var blank: TimelineEntry { TimelineEntry(atMilliseconds: 0, payload: []) }

    package mutating func code(_ coder: inout Coder) {
        coder.field(&atMilliseconds)
        coder.field(&priority)
        coder.require(atMilliseconds >= 0 && (priority == 5 || priority == 10))
        coder.field(&fallback)
        var parts: UInt8 = (lifecycle.isEmpty ? 0 : 1) | (alertID.isEmpty ? 0 : 2)
        coder.field(&parts)
        coder.require(parts < 4)
        if parts & 1 != 0 { lifecycle.code(&coder) }
        if parts & 2 != 0 {
            coder.text(&alertID, limit: Self.alertIDBytesMax)
            coder.require(!alertID.isEmpty)
        }
        coder.bytes(&payload, limit: ProducerProtocol.payloadBytesMax)
    }
}

extension Coder {
    package mutating func timeline(_ entries: inout [TimelineEntry]) {
        list(&entries, limit: TimelineEntry.countMax, smallest: 13, prefix: .oneByte, blank: .blank) { $0.code(&$1) }
    }
}

extension Publish {
    /// The capability in `ready` of a node that knows `timeline`.
    package static let timelineCapability: String = "timelines"
    /// The capability in `ready` of a node that knows `replace`.
    package static let replaceCapability: String = "replace"

    /// The payloads of the event and of its timeline, as they follow the header.
    package var payloadFrames: [[UInt8]] { [payload] + (timeline ?? []).map(\.payload) }
}
