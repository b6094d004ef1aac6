package import LiveActivity
package import Wire

/// The response to a `name` query: one key with its states, recent events and a page of its subscribers.
package struct KeyPageReport: TypedReport {
    /// A field of the content state, as the app's type declares it.
    package struct StateField: TypedReport {
        package var name: String = ""
        package var isDate: Bool = false

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("name", &name)
            fields.field("is_date", &isDate)
        }
    }

    /// A state that APNs or FCM accepted.
    package struct SentState: TypedReport {
        package var sentAt: Int64?
        package var payload: ReportedPayload?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("at_ms", &sentAt)
            fields.field("payload", &payload)
        }
    }

    /// A channel's limit on broadcasts.
    package struct Budget: TypedReport {
        package var left: Int64?
        package var capacity: Int64?
        package var refillPer1000Seconds: Int64?

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("left", &left)
            fields.field("capacity", &capacity)
            fields.field("per_1000_s", &refillPer1000Seconds)
        }
    }

    package var node: String = ""
    /// Nil if the owner does not know the key.
    package var key: KeyReport?
    /// Nil unless the app's schema has exactly one type for the key.
    package var stateFields: [StateField]?
    package var startCounts = ReportMap<Int64>()
    package var newest: RecordReport?
    package var showsPayloads: Bool = false
    /// The last state that APNs or FCM accepted.
    package var accepted: SentState?
    /// When each remembered state was sent, oldest first.
    package var stateTimes: [Int64] = []
    /// The state at the time that the query names.
    package var earlier: SentState?
    package var events: [RecentEventReport] = []
    package var tokenCount: Int64?
    package var hasQuarantined: Bool = false
    package var starts: [StartReport] = []
    package var funnel: FunnelView?
    package var subscribers: [TokenReport] = []
    package var next: Int?
    package var channelID: String?
    package var budget: Budget?
    /// Nil from an owner before 0.10, and for a channel without events.
    package var history: HistoryReport?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("node", &node)
        fields.field("name", &key)
        guard key != nil else { return }
        fields.field("state_members", &stateFields)
        fields.field("start_counts", &startCounts)
        fields.field("newest", &newest)
        fields.field("shows_payloads", &showsPayloads)
        fields.field("taken", &accepted)
        fields.field("states", &stateTimes)
        fields.field("showed", &earlier)
        fields.field("events", &events)
        fields.field("tokens", &tokenCount)
        fields.field("has_quarantined", &hasQuarantined)
        fields.field("starts", &starts)
        fields.field("funnel", &funnel)
        fields.field("followers", &subscribers)
        fields.field("next", &next)
        fields.field("channel_id", &channelID)
        fields.field("budget", &budget)
        fields.field("history", &history)
    }
}

extension FunnelView: ReportValue {
    package init?(reported json: JSONValue) { self.init(json: json) }

    package func write(to writer: inout JSONWriter) { writer.value(json) }
}
