import Codes
import LiveActivity
import Wire

/// Writes the JSON body of a `put` or an `end`, or one of its timeline entries. Absent values are left out.
struct PutWriter {
    private var writer = JSONWriter()

    init() { writer.beginObject() }

    private var bytes: [UInt8] { writer.bytes + "}".utf8 }

    /// The entries as a JSON array; nil if there are none.
    static func timeline(_ entries: [PutRequest.Entry]) throws(Fault) -> [UInt8]? {
        var array = JSONWriter()
        array.beginArray()
        for (index, entry) in entries.enumerated() {
            var fields = PutWriter()
            fields.integer("at_ms", entry.atMilliseconds)
            fields.flag("end", entry.isEnd)
            do throws(Fault) {
                try fields.content(state: entry.state, alert: entry.alert, alertID: entry.alertID, entry.options)
            } catch {
                throw Fault(error.code, error.detail, at: TimelineEntry.path(index, error.place))
            }
            array.raw(fields.bytes)
        }
        array.endArray()
        return entries.isEmpty ? nil : array.bytes
    }

    mutating func content(
        state: [UInt8]?, alert: JSONValue?, alertID: String?, _ options: DeliveryOptions
    ) throws(Fault) {
        try json("state", state)
        value("alert", alert)
        text("alert_id", alertID)
        integer("priority", options.priority)
        value("relevance_score", options.relevanceScore.map(JSONValue.decimal))
        flag("fallback", options.fallback)
        value("notification", options.notification)
        integer("stale_after_s", options.lifecycle.staleAfterSeconds)
        flag("stale_from_event", options.lifecycle.isStaleFromEvent)
        integer("dismiss_after_s", options.lifecycle.dismissAfterSeconds)
        integer("end_after_idle_s", options.lifecycle.endAfterIdleSeconds)
        integer("start_expiration_s", options.lifecycle.startExpirationSeconds)
    }

    mutating func identity(run: String?, id: EventID?, revision: Int64?) {
        text("run", run)
        text("id", id?.description)
        integer("revision", revision)
    }

    mutating func audience(_ audience: Audience) {
        texts("topics", audience.topics)
        texts("users", audience.users)
        let devices: [JSONValue] = audience.devices.map { entry in
            let device: JSONValue = .string(entry.device)
            return entry.user.isEmpty ? ["device": device] : ["user": .string(entry.user), "device": device]
        }
        value("devices", devices.isEmpty ? nil : JSONValue.array(devices))
        text("channel_storage", audience.channelStorage?.word)
    }

    /// Copies the caller's JSON, which must be one value, or it could add fields to the body.
    mutating func json(_ name: String, _ bytes: [UInt8]?) throws(Fault) {
        guard let bytes else { return }
        if let fault = JSONScanner.validate(bytes.span, limits: JSONLimits(bytesMax: PutCall.bodyBytesMax)) {
            throw Fault(fault.code, fault.explanation(in: bytes.span), at: name)
        }
        writer.name(name)
        writer.raw(bytes)
    }

    mutating func text(_ name: String, _ text: String?) { value(name, text.map(JSONValue.string)) }

    mutating func texts(_ name: String, _ texts: [String]) {
        value(name, texts.isEmpty ? nil : JSONValue.array(texts.map(JSONValue.string)))
    }

    mutating func flag(_ name: String, _ isSet: Bool) { if isSet { writer.member(name, true) } }

    /// The event that is sent as this body.
    func event(_ kind: EventKind, for activity: Target) throws(Fault) -> Publish {
        guard activity.name.kind == .activity, activity.instance == nil else {
            let detail: String = "`put`, and `end` with `run` or `missingOK`, take no channel and no instance"
            throw Fault(.badField, detail, at: "activity")
        }
        return try decoded(kind, for: activity)
    }

    /// The event that a node reads from this body.
    func decoded(_ kind: EventKind, for target: Target) throws(Fault) -> Publish {
        do throws(WireFault) { return try PutBody.decode(bytes, as: kind, for: target) } catch { throw error.fault }
    }

    mutating func integer(_ name: String, _ number: (some BinaryInteger)?) {
        if let number { writer.member(name, Int64(number)) }
    }

    private mutating func value(_ name: String, _ value: JSONValue?) {
        guard let value else { return }
        writer.name(name)
        writer.value(value)
    }
}
