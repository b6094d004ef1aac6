internal import LiveActivity

/// What a card shows, as the body of a `put` or `end`, or one of its timeline entries, states it. Values are JSON.
struct PutContent {
    /// The alert of a start without one, because ActivityKit requires an alert in every start.
    private static let silence: String = #","alert":{"title":"","body":""},"interruption-level":"passive""#

    let state: [UInt8]?
    let alert: [UInt8]?
    let alertID: String
    private let relevanceScore: [UInt8]?

    init(_ fields: inout HeaderReader) throws(WireFault) {
        state = try fields.object("state")
        alert = try fields.object("alert")
        alertID = try fields.label("alert_id")
        relevanceScore = try fields.number("relevance_score")
    }

    func hash(ignoring keys: [String]) -> UInt64 {
        StableHash.of(
            words: StableHash.of(json: state, ignoring: keys), StableHash.of(json: alert),
            alert == nil ? 0 : StableHash.of(alertID), StableHash.of(json: relevanceScore))
    }

    /// The APNs payload of an update or end.
    func payload(of event: EventKind) -> [UInt8] {
        var payload: [UInt8] = fields(of: event)
        payload += "}}".utf8
        return payload
    }

    /// The APNs payload of a start, which is silent if there is no alert.
    func startPayload(type: String, attributes: [UInt8]) -> [UInt8] {
        var payload: [UInt8] = fields(of: .start)
        if alert == nil { payload += Self.silence.utf8 }
        payload += #","attributes-type":\#(JSONValue.string(type).line),"attributes":"#.utf8
        return payload + attributes + "}}".utf8
    }

    private func fields(of event: EventKind) -> [UInt8] {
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
        return payload
    }
}
