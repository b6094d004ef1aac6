internal import Codes
package import LiveActivity

/// Reads the plain JSON body of a `put` or `end`, which is the same over HTTP and ZeroMQ.
package struct PutBody {
    package static let ignoredKeysMax: Int = 64
    static let limits = JSONLimits(bytesMax: PutCall.bodyBytesMax)

    private static let contentFields: [String] = [
        "state", "alert", "alert_id", "relevance_score", "priority", "fallback", "notification", "dismiss_after_s",
    ]
    private static let runningFields: [String] = ["stale_after_s", "stale_from_event", "end_after_idle_s"]
    package static let entryFields: [String] = contentFields + runningFields + ["at_ms", "end"]
    private static let callFields: [String] = contentFields + ["run", "id", "revision"]
    package static let endFields: [String] = callFields + ["allow_reopen"]
    package static let putFields: [String] =
        callFields + runningFields + [
            "revision_is_clock", "ignore_changes", "timeline", "topics", "users", "devices", "channel_storage",
            "attributes_type", "attributes", "start_expiration_s", "stale_at_ms", "channel", "start_at_ms",
            "min_interval_s",
        ]
    /// Stands in for the ID of a call that has none, until the owner names its event.
    private static let missingID = EventID(checked: Array("put".utf8))

    private var fields: HeaderReader
    private var event: Publish
    private var digest = PutDigest()
    private let content: PutContent
    private var notes: [WireFinding] = []

    /// Decodes a body into the update or end that it stands for.
    package static func decode(_ body: [UInt8], as kind: EventKind, for target: Target) throws(WireFault) -> Publish {
        do throws(WireFault) {
            var reader = try PutBody(body, kind, target)
            return try kind == .end ? reader.end() : reader.put()
        } catch {
            var fault: WireFault = error
            fault.subject = RequestSubject(invalid: body, as: kind, for: target)
            throw fault
        }
    }

    /// The body, or `{}` for any spelling of an empty one.
    package static func filled(_ body: [UInt8]) -> [UInt8] {
        let text: ArraySlice<UInt8> = body.dropFirst(body.starts(with: TextDecoder.mark) ? TextDecoder.mark.count : 0)
        return JSONSpelling.isEmpty(text) ? Array("{}".utf8) : body
    }

    /// Reads the fields that both commands have.
    private init(_ body: [UInt8], _ kind: EventKind, _ target: Target) throws(WireFault) {
        fields = try HeaderReader(body: kind == .end ? Self.filled(body) : body, limits: Self.limits)
        try fields.refuseMembers(outside: kind == .end ? Self.endFields : Self.putFields)
        content = try PutContent(&fields)
        digest.hasID = fields.has("id")
        let alert: [UInt8]? = content.alert ?? content.blankAlert
        event = Publish(
            target: target, id: digest.hasID ? try fields.requireEventID() : Self.missingID,
            payload: content.payload(of: kind, alert: alert), event: kind, priority: try fields.priority(),
            revision: try fields.integer("revision", in: Int64.min...Int64.max), fallback: try fields.flag("fallback"),
            lifecycle: try LifecycleOptions(&fields))
        digest.run = StableHash.of(try fields.label("run"))
        digest.alert = content.blankAlert.map { StableHash.of(json: $0) } ?? content.alertHash.written
        digest.hasBlankAlert = content.blankAlert != nil
        digest.alertID = alert == nil ? 0 : StableHash.of(content.alertID)
        digest.options = try RunOptions(&fields)
        noteNotification(of: content, at: "notification")
    }

    private mutating func noteNotification(of content: PutContent, at path: String) {
        if content.sentNotification != nil { digest.options.hasNotification = true }
        guard notes.isEmpty, let text = content.notificationNote else { return }
        notes = [WireFinding(rule: "notification-ignored", severity: .info, path: path, text: text, line: 0, column: 0)]
    }

    private mutating func end() throws(WireFault) -> Publish {
        digest.allowsReopen = try fields.flag("allow_reopen")
        noteOtherSpelling(shownContent: 0)
        event.put = PutCall(body: fields.bytes, digest: digest, start: [], attributesType: [], notes: notes)
        return event
    }

    private mutating func put() throws(WireFault) -> Publish {
        guard content.state != nil else { throw fields.fault("state", "missing") }
        digest.hasClockRevision = try fields.flag("revision_is_clock")
        if content.staleDate != nil {
            guard event.lifecycle.staleAfterSeconds == nil else {
                throw fields.fault("stale_at_ms", "cannot be combined with `stale_after_s`")
            }
            // No refresh can move the date, so the app's `stale_after_s` must cause none.
            event.lifecycle.staleAfterSeconds = 0
        }
        let ignored: [String] = try fields.strings("ignore_changes", entries: Self.ignoredKeysMax)
        digest.ignoresNestedKey = content.nests(anyOf: ignored)
        let timeline: AlertHash = try readTimeline(ignoring: ignored)
        let own: AlertHash = content.hash(ignoring: ignored)
        var lifecycle: UInt64 = event.lifecycle.stableHash
        // A call without the interval keeps the hash that earlier releases have stored for it.
        if digest.options.minIntervalSeconds > 0 {
            lifecycle = StableHash.of(words: lifecycle, UInt64(digest.options.minIntervalSeconds))
        }
        digest.content = StableHash.of(words: own.written, lifecycle, timeline.written)
        noteOtherSpelling(shownContent: StableHash.of(words: own.shown, lifecycle, timeline.shown))
        let (type, start): (String, [UInt8]) = try readAudience()
        try checkStartTime()
        event.put = PutCall(
            body: fields.bytes, digest: digest, start: start, attributesType: Array(type.utf8), notes: notes)
        return event
    }

    private mutating func checkStartTime() throws(WireFault) {
        guard let time = digest.options.startAtMilliseconds else { return }
        guard fields.has("attributes_type") else {
            throw fields.fault("start_at_ms", "needs `attributes_type`, because the call starts no cards without it")
        }
        if let last = event.timeline?.last, last.atMilliseconds <= time, last.summary.event == .end {
            throw fields.fault("start_at_ms", "must be before the timeline's end")
        }
    }

    private mutating func noteOtherSpelling(shownContent: UInt64) {
        let shown = PutDigest.Spelling(
            content: shownContent, alert: content.alert == nil ? digest.alert : content.alertHash.shown)
        if shown != digest.spelling { digest.otherSpelling = shown }
    }

    /// Returns the attributes type and the start's payload, which are empty if the call starts no cards.
    private mutating func readAudience() throws(WireFault) -> (type: String, start: [UInt8]) {
        event.audience = try Audience.read(&fields)
        let type: String = try fields.text("attributes_type", limit: ProducerProtocol.attributesTypeBytesMax)
        let attributes: [UInt8]? = try fields.object("attributes")
        guard let audience = event.audience else {
            // With a type, the call says that its audience is empty.
            digest.audience = StableHash.of(type)
            return ("", [])
        }
        digest.audience = StableHash.of(words: audience.stableHash, StableHash.of(type))
        guard !type.isEmpty else {
            guard audience.topics.isEmpty, attributes == nil else {
                throw fields.fault("attributes_type", "is needed to start cards for `topics` or with `attributes`")
            }
            return ("", [])
        }
        let given: [UInt8] = attributes ?? Array("{}".utf8)
        digest.attributesType = StableHash.of(type)
        digest.attributes = StableHash.of(json: given)
        return (type, content.startPayload(type: type, attributes: given))
    }

    /// Returns the hash of the entries.
    private mutating func readTimeline(ignoring keys: [String]) throws(WireFault) -> AlertHash {
        var written = StableHash()
        var shown = StableHash()
        var index: Int = -1
        var contents: [PutContent] = []
        let entries: [TimelineEntry] = try fields.objects(
            "timeline", entries: TimelineEntry.countMax, limits: Self.limits
        ) { fields throws(WireFault) in
            index += 1
            do throws(WireFault) {
                try fields.refuseMembers(outside: Self.entryFields)
                let content = try PutContent(&fields)
                let isEnd: Bool = try fields.flag("end")
                var entry = try TimelineEntry(&fields)
                entry.payload = content.payload(of: isEnd ? .end : .update, alert: content.alert)
                if content.blankAlert != nil { entry.alertID = "" }
                var hash: AlertHash = content.hash(ignoring: keys)
                // Other keys must replace those of a stored entry.
                if let sent = content.sentNotification {
                    hash = hash.map { StableHash.of(words: $0, StableHash.of(json: sent)) }
                }
                contents.append(content)
                written.add(entry, content: hash.written, isEnd: isEnd)
                shown.add(entry, content: hash.shown, isEnd: isEnd)
                return entry
            } catch {
                throw WireFault(error.code, error.detail, field: TimelineEntry.path(index, error.field))
            }
        }
        for (index, content) in contents.enumerated() where content.notification != nil {
            noteNotification(of: content, at: TimelineEntry.path(index, "notification"))
        }
        event.timeline = entries.isEmpty ? nil : entries
        return AlertHash(written: written.value, shown: shown.value)
    }
}

extension StableHash {
    fileprivate mutating func add(_ entry: TimelineEntry, content: UInt64, isEnd: Bool) {
        add(entry.atMilliseconds)
        add(content)
        add(StableHash.of(words: isEnd ? 1 : 0, entry.fallback ? 1 : 0, entry.lifecycle.stableHash))
    }
}

extension LifecycleOptions {
    fileprivate var stableHash: UInt64 {
        var hash = StableHash()
        hash.add(staleAfterSeconds)
        hash.add(dismissAfterSeconds)
        hash.add(endAfterIdleSeconds)
        hash.add(isStaleFromEvent ? 1 : 0 as UInt64)
        return hash.value
    }
}

extension Audience {
    /// A sum, so that the order of the names does not matter.
    fileprivate var stableHash: UInt64 {
        var sum: UInt64 = 0
        for topic in topics { sum &+= StableHash.of(words: 1, StableHash.of(topic)) }
        for user in users { sum &+= StableHash.of(words: 2, StableHash.of(user)) }
        for entry in devices { sum &+= StableHash.of(words: 3, StableHash.of(entry.user), StableHash.of(entry.device)) }
        return sum
    }
}
