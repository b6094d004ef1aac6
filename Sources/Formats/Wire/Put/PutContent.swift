internal import LiveActivity

/// What a card shows, as the body of a `put` or `end`, or one of its timeline entries, states it. Values are JSON.
struct PutContent {
    /// The alert of a start without one, because ActivityKit requires an alert in every start.
    private static let silence: String = #","alert":\#(UnsetAlert.plainForm),"interruption-level":"passive""#

    let state: [UInt8]?
    /// Nil unless it has text or sound.
    let alert: [UInt8]?
    /// An alert that has neither. It is never sent, but still decides the call's priority.
    let blankAlert: [UInt8]?
    let alertHash: AlertHash
    let alertID: String
    /// In seconds since 1970, as APNs takes it.
    let staleDate: Int64?
    let notification: NotificationKeys?
    private let wantsFallback: Bool
    private let relevanceScore: [UInt8]?

    init(_ fields: inout HeaderReader) throws(WireFault) {
        state = try fields.object("state")
        let written: [UInt8]? = fields.isUnset("alert") ? nil : try fields.object("alert")
        blankAlert = written.flatMap(UnsetAlert.normalized)
        alert = blankAlert == nil ? written : nil
        alertHash = AlertHash(of: alert)
        alertID = fields.isUnset("alert_id") ? "" : try fields.label("alert_id")
        relevanceScore = try fields.number("relevance_score")
        staleDate = try fields.time("stale_at_ms").map { ($0 + 999) / 1_000 }
        notification = try NotificationKeys(&fields)
        wantsFallback = try fields.flag("fallback")
    }

    /// The keys that the payload carries, which are of use only with a fallback.
    var sentNotification: [UInt8]? { alert != nil && wantsFallback ? notification?.json : nil }

    /// What the caller should know about its `notification`; nil if nothing.
    var notificationNote: String? {
        guard let notification, alert != nil else { return nil }
        guard wantsFallback else { return "No notification is sent, because `fallback` is not set." }
        return notification.misspelling.map {
            "`\($0.written)` is sent as one of your app's own keys. For Apple's, write `\($0.meant)`."
        }
    }

    func hash(ignoring keys: [String]) -> AlertHash {
        var stateHash: UInt64 = StableHash.of(json: state, ignoring: keys)
        // A call without the date keeps the hash that earlier releases have stored for it.
        if let staleDate { stateHash = StableHash.of(words: stateHash, UInt64(staleDate)) }
        let idHash: UInt64 = alert == nil ? 0 : StableHash.of(alertID)
        let scoreHash: UInt64 = StableHash.of(json: relevanceScore)
        return alertHash.map { StableHash.of(words: stateHash, $0, idHash, scoreHash) }
    }

    /// Whether one of `keys` is not a key of the state, but names something inside one of its values.
    func nests(anyOf keys: [String]) -> Bool {
        guard !keys.isEmpty, let state else { return false }
        let members: [HeaderMember] = HeaderScanner.parts(of: state.indices, in: state, limits: PutBody.limits)
        let names: [String] = members.map { JSONText.string(state.span, $0.name) }
        return keys.filter { !names.contains($0) }.contains { key in
            let leaf: Substring = key.split { $0 == "." || $0 == "/" }.last ?? ""
            let quoted: [UInt8] = Array("\"\(leaf)\"".utf8)
            return members.contains { member in
                let text: [UInt8] = JSONText.bytes(state.span, member.value)
                return text.indices.contains { text[$0] == quoted[0] && text[$0...].starts(with: quoted) }
            }
        }
    }

    /// The APNs payload of an update or end.
    func payload(of event: EventKind, alert: [UInt8]?) -> [UInt8] {
        closing(fields(of: event, alert: alert))
    }

    /// The APNs payload of a start, which is silent if there is no alert.
    func startPayload(type: String, attributes: [UInt8]) -> [UInt8] {
        var payload: [UInt8] = fields(of: .start, alert: alert)
        if alert == nil { payload += Self.silence.utf8 }
        payload += #","attributes-type":\#(JSONValue.string(type).line),"attributes":"#.utf8
        return closing(payload + attributes)
    }

    private func closing(_ payload: consuming [UInt8]) -> [UInt8] {
        payload.append(UInt8(ascii: "}"))
        if let keys = sentNotification { payload += #","\#(NotificationKeys.payloadField)":"#.utf8 + keys }
        payload.append(UInt8(ascii: "}"))
        return payload
    }

    private func fields(of event: EventKind, alert: [UInt8]?) -> [UInt8] {
        var payload: [UInt8] = []
        payload.reserveCapacity(160 + (state?.count ?? 0) + (alert?.count ?? 0))
        payload += #"{"aps":{"event":""#.utf8
        payload += event.name.utf8
        payload.append(UInt8(ascii: "\""))
        func append(_ prefix: String, _ value: [UInt8]?) {
            guard let value else { return }
            payload += prefix.utf8
            payload += value
        }
        append(#","content-state":"#, state)
        append(#","alert":"#, alert)
        append(#","relevance-score":"#, relevanceScore)
        append(#","stale-date":"#, staleDate.map { Array(String($0).utf8) })
        return payload
    }
}
