package import Codes
internal import LiveActivity
package import Wire

/// Converts the `payload` and `timeline` of an HTTP event into a header field and frames of the producer protocol.
package enum EventBody {
    /// The largest body of a single event. It fits a payload and a full timeline, even as indented JSON.
    package static let bytesMax: Int = 262_144

    /// The fields of a timeline entry besides `payload`.
    static let entryMembers: [RouteMember] =
        [
            RouteMember.time("at_ms", "When the entry is due, in milliseconds since 1970.").required,
            .integer("priority", 5...10, "`apns-priority`, 5 or 10. Default: 10."),
            .text(
                "alert_id", TimelineEntry.alertIDBytesMax, "Your name for the alert, which is then sent once per run."),
        ]
        + Route.eventMembers.filter {
            ["fallback", "stale_after_s", "stale_from_event", "dismiss_after_s", "end_after_idle_s"].contains($0.name)
        }

    /// Whether the body of a single event has the form `{"payload":…,"timeline":…}`, recognized by a top-level
    /// `timeline` without `aps`. Otherwise the body is the APNs payload itself.
    static func isWrapped(_ body: [UInt8]) -> Bool {
        if body.starts(with: #"{"aps""#.utf8) { return false }
        var hasAps: Bool = false
        var hasTimeline: Bool = false
        try? JSONScanner.forEachMember(body.span, limits: JSONLimits(bytesMax: bytesMax)) { member in
            if member.isNamed("aps", in: body.span) { hasAps = true }
            if member.isNamed("timeline", in: body.span) { hasTimeline = true }
        }
        return hasTimeline && !hasAps
    }

    /// Copies the event's `known` fields and its timeline into the publish header `json`. Returns the unchanged
    /// payloads as frames: first the event's, then one for each timeline entry. Fields for which `skips` holds are
    /// left out.
    static func frames(
        of event: [UInt8], _ known: [RouteMember], into json: inout JSONWriter, skips: (String) -> Bool = { _ in false }
    ) throws(APIRequest.Refused) -> [[UInt8]] {
        var payload: [UInt8]? = nil
        var timeline: [UInt8]? = nil
        let refusal = ObjectBody.copy(event, known, bytesMax: bytesMax, into: &json) { name, value in
            if name == "payload" { payload = value }
            if name == "timeline" { timeline = value }
            return name == "payload" || name == "timeline" || skips(name)
        }
        if let refusal { throw APIRequest.Refused(refusal) }
        do throws(Fault) {
            guard let payload else { throw Fault(.badField, "is required", at: "payload") }
            guard let timeline, !timeline.elementsEqual("null".utf8) else { return [payload] }
            guard timeline.first == UInt8(ascii: "["), let entries = try? BatchBody.events(in: timeline) else {
                throw Fault(.badField, "must be an array", at: "timeline")
            }
            return [payload] + (try frames(ofEntries: entries.map { Array($0) }, into: &json))
        } catch {
            let text: String = "`\(error.place)` \(error.detail)"
            throw APIRequest.Refused(HTTPResponse(refusing: error.code, text, field: error.place))
        }
    }

    /// Parses and validates timeline entries, each a JSON object as in the `timeline` array of an HTTP request.
    package static func timeline(of entries: [[UInt8]]) throws(Fault) -> [TimelineEntry] {
        var json = JSONWriter()
        json.beginObject()
        let payloads: [[UInt8]] = try frames(ofEntries: entries, into: &json)
        json.endObject()
        return try TimelineEntry.read(header: json.bytes, payloads: payloads[...]).mapError(\.fault).get()
    }

    private static func frames(ofEntries entries: [[UInt8]], into json: inout JSONWriter) throws(Fault) -> [[UInt8]] {
        guard entries.count <= TimelineEntry.countMax else {
            throw Fault(.badField, "must have at most \(TimelineEntry.countMax) entries", at: "timeline")
        }
        var frames: [[UInt8]] = []
        json.name("timeline")
        json.beginArray()
        for (index, entry) in entries.enumerated() { frames.append(try frame(of: entry, index, into: &json)) }
        json.endArray()
        return frames
    }

    private static func frame(of entry: [UInt8], _ index: Int, into json: inout JSONWriter) throws(Fault) -> [UInt8] {
        guard var fields = RawObject(entry, limits: JSONLimits(bytesMax: bytesMax)) else {
            throw Fault(.badField, "must be an object", at: TimelineEntry.path(index))
        }
        let payload: [UInt8]? = fields["payload"]
        fields["payload"] = nil
        let known: [String] = entryMembers.map(\.name)
        if let name = fields.names.first(where: { !known.contains($0) }) {
            let guess: String = Suggestion.phrase(for: name, among: known + ["payload"])
            let path: String = TimelineEntry.path(index, String(name.prefix(64)))
            throw Fault(.badField, "is not a field of an entry\(guess)", at: path)
        }
        guard let payload else { throw Fault(.badField, "is required", at: TimelineEntry.path(index, "payload")) }
        json.raw(fields.bytes)
        return payload
    }
}
