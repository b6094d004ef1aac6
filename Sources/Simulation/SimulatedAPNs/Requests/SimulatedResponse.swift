/// A response as it goes on the wire.
package struct SimulatedResponse: Hashable, Sendable {
    /// One header field.
    package struct Field: Hashable, Sendable {
        /// Lower-case name.
        package var name: String
        /// Value.
        package var value: String

        /// Makes a field.
        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// HTTP status.
    package var status: Int
    /// Fields after `:status`.
    package var fields: [Field]
    /// Body, empty for most.
    package var body: [UInt8]

    /// Makes an answer from its parts.
    package init(status: Int, fields: [Field] = [], body: [UInt8] = []) {
        self.status = status
        self.fields = fields
        self.body = body
    }

    /// The value of a field, nil when absent.
    package func value(of name: String) -> String? { fields.first { $0.name == name }?.value }

    /// An error answer: `{"reason":…}`, with `timestamp` in milliseconds for 410 only (Docs/APNs.md 3.1).
    static func failure(_ refusal: SimulatedRefusal, fields: [Field]) -> SimulatedResponse {
        var text = "{\"reason\":\"\(refusal.reason.rawValue)\""
        if let since = refusal.sinceMilliseconds { text += ",\"timestamp\":\(since)" }
        text += "}"
        var fields = fields + [Field("content-type", "application/json")]
        if let seconds = refusal.retryAfterSeconds { fields.append(Field("retry-after", String(seconds))) }
        return SimulatedResponse(status: refusal.reason.status, fields: fields, body: Array(text.utf8))
    }
}

/// Why a request is refused and, for a dead token, since when it has been invalid.
struct SimulatedRefusal: Error, Hashable, Sendable {
    var reason: SimulatedReason
    var sinceMilliseconds: Int64?
    var retryAfterSeconds: Int?
    /// Whether an injected fault caused the refusal, in which case the request may have been valid.
    var isOrdered: Bool

    /// Whether APNs counts it against the connection: 410 does not (Docs/APNs.md 1.3).
    var countsAgainstConnection: Bool { !isOrdered && (400..<500).contains(reason.status) && reason.status != 410 }

    init(
        _ reason: SimulatedReason, sinceMilliseconds: Int64? = nil, retryAfterSeconds: Int? = nil,
        isOrdered: Bool = false
    ) {
        self.reason = reason
        self.sinceMilliseconds = sinceMilliseconds
        self.retryAfterSeconds = retryAfterSeconds
        self.isOrdered = isOrdered
    }
}
