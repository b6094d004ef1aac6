/// One of a key's last events.
package struct RecentEventReport: TypedReport, Equatable {
    package var instance: Int64 = 0
    package var outcome: String = ""
    package var reason: String = ""
    package var record = RecordReport()
    package var publishedAt: Int64?
    package var settledAt: Int64?
    /// Rises with each event of the key, and so orders those whose time is no longer known.
    package var sequence: Int64?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("instance", &instance)
        fields.field("outcome", &outcome)
        fields.field("reason", &reason)
        record.code(&fields)
        fields.field("first_ms", &publishedAt)
        fields.field("settled_ms", &settledAt)
        fields.field("sequence", &sequence)
    }
}

/// What a producer has published.
package struct RecordReport: TypedReport, Equatable {
    /// Nil if the owner no longer has the record, and then the other fields are absent too.
    package var id: String?
    package var producer: String = ""
    package var event: String = ""
    package var hasAlert: Bool = false
    package var timestampSeconds: Int64 = 0
    package var isImportant: Bool = false
    package var priority: Int64?
    package var payloadBytes: Int64?
    package var notBefore: Int64?
    package var expiresAt: Int64?
    /// The instance's highest revision, up to this event.
    package var revision: Int64?
    /// Nil unless the caller may see payloads.
    package var payload: ReportedPayload?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("id", &id)
        guard id != nil else { return }
        fields.field("producer", &producer)
        fields.field("event", &event)
        fields.field("has_alert", &hasAlert)
        fields.field("stamp_s", &timestampSeconds)
        fields.field("important", &isImportant)
        fields.field("priority", &priority)
        fields.field("payload_bytes", &payloadBytes)
        fields.field("not_before_ms", &notBefore)
        fields.field("expires_at_ms", &expiresAt)
        fields.field("payload", &payload)
        fields.field("revision", &revision)
    }
}
