package import LiveActivity

/// A key's timeline: what comes next, and what became of the earlier entries.
public struct TimelineView: Hashable, Sendable {
    /// One entry, without its payload.
    public struct Entry: Hashable, Sendable {
        /// The `result` of an entry that is still to come.
        package static let pending: String = "pending"

        /// The event ID under which the entry is published when it is due.
        public let id: String
        /// When the entry is due, in milliseconds since 1970.
        public let atMilliseconds: Int64
        /// `update` or `end`.
        public let event: String
        /// Whether the producer gave the entry an alert, even if it was later published without it.
        public let hasAlert: Bool
        /// `pending`, `published`, `alert_late`, `alert_too_large`, `skipped`, `missed`, `no_state` or `not_allowed`.
        public let result: String
        /// When the entry was published or dropped, in milliseconds since 1970; nil while it is pending.
        public let handledAtMilliseconds: Int64?

        package init(
            id: String, atMilliseconds: Int64, event: String, hasAlert: Bool, result: String = pending,
            handledAtMilliseconds: Int64? = nil
        ) {
            self.id = id
            self.atMilliseconds = atMilliseconds
            self.event = event
            self.hasAlert = hasAlert
            self.result = result
            self.handledAtMilliseconds = handledAtMilliseconds
        }

        fileprivate var json: JSONValue {
            var fields: [JSONValue.Member] = [
                .init("id", .string(id)), .init("at_ms", .integer(atMilliseconds)), .init("event", .string(event)),
                .init("alert", .bool(hasAlert)), .init("result", .string(result)),
            ]
            if let handledAtMilliseconds { fields.append(.init("handled_at_ms", .integer(handledAtMilliseconds))) }
            return .object(fields)
        }
    }

    /// The ID of the event that carried the timeline.
    public let id: String
    /// All the timeline's entries, the earliest first.
    public let entries: [Entry]

    /// The first entry that is still to come.
    public var next: Entry? { entries.first { $0.result == Entry.pending } }

    package init(id: String, entries: [Entry]) {
        self.id = id
        self.entries = entries
    }

    package init(_ json: JSONValue) {
        id = json.word("id")
        entries = (json["entries"]?.array ?? []).map {
            Entry(
                id: $0.word("id"), atMilliseconds: $0["at_ms"]?.integer ?? 0, event: $0.word("event"),
                hasAlert: $0["alert"] == .bool(true), result: $0.word("result"),
                handledAtMilliseconds: $0["handled_at_ms"]?.integer)
        }
    }

    package var json: JSONValue { ["id": .string(id), "entries": .array(entries.map(\.json))] }
}
