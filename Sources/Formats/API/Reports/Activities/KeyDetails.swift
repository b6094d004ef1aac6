package import LiveActivity
package import Wire

/// The fields that a `KeyReport` has only in a search and on the key's own page. In a list, all are absent.
package struct KeyDetails: TypedReport {
    package var eventID: String?
    package var priority: Int64?
    /// The starts by state, and their total as `known`.
    package var startCounts: ReportMap<Int64>?
    /// Whether the key's starts tell the app which activity they belong to.
    package var identifiesCards: Bool = true
    package var topics: [TopicReport]?
    /// Empty for a mixed audience.
    package var platform: String?
    package var tokenFaults: ReportMap<Int64>?
    package var startRefusals: ReportMap<Int64>?
    package var typeMismatch: TypeMismatchReport?
    package var isChannelLost: Bool = false
    package var frozen: [FrozenCards] = []
    package var noChannelReason: String?
    package var idOfEarlierRun: String?
    package var staleAt: Int64?
    /// The backend's own channel that a `put` has named.
    package var namedChannel: String?
    /// The backend's own channel that a start has put its cards on. They get only the events that are published to it.
    package var followedChannel: String?
    package var priority10Count: Int64?
    package var priority10PerHour: Int64?
    /// How many devices get plain updates at priority 5, because their own allowance is used up.
    package var loweredDeviceCount: Int64?
    package var timeline: TimelineView?
    /// The names of `PhoneDoubt`s.
    package var notes: [String] = []
    /// One of `tokenFaults`, for releases that lack those.
    package var quarantine: String = ""
    package var isInputChannelUnknown: Bool = false
    package var hasAutomaticChannel: Bool = false
    package var isStartSuperseded: Bool = false
    /// The key's attributes type in the app's schema.
    package var typeName: String = ""
    /// Why that type cannot decode the newest state.
    package var undecodable: String = ""
    /// JSON as text, because readers limit the depth of a document and clamp its numbers.
    package var contentState: String?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("event_id", &eventID)
        fields.field("priority", &priority)
        fields.field("start_counts", &startCounts)
        fields.field("identifies_cards", &identifiesCards, omitting: true)
        fields.field("topics", &topics)
        fields.field("platform", &platform)
        fields.field("token_faults", &tokenFaults)
        fields.field("start_refusals", &startRefusals)
        fields.field("type_mismatch", &typeMismatch)
        fields.field("is_channel_lost", &isChannelLost, omitting: false)
        fields.field("frozen", &frozen, omitting: [])
        fields.field("no_channel", &noChannelReason)
        fields.field("id_of_earlier_run", &idOfEarlierRun)
        fields.field("stale_at_ms", &staleAt)
        fields.field("named_channel", &namedChannel)
        fields.field("followed_channel", &followedChannel)
        fields.field("priority_10_count", &priority10Count)
        fields.field("priority_10_per_hour", &priority10PerHour)
        fields.field("priority_lowered_devices", &loweredDeviceCount)
        fields.field("timeline", &timeline)
        fields.field("notes", &notes, omitting: [])
        fields.field("quarantine", &quarantine, omitting: "")
        fields.field("is_input_channel_unknown", &isInputChannelUnknown, omitting: false)
        fields.field("has_automatic_channel", &hasAutomaticChannel, omitting: false)
        fields.field("is_start_superseded", &isStartSuperseded, omitting: false)
        fields.field("type", &typeName, omitting: "")
        fields.field("undecodable", &undecodable, omitting: "")
        fields.field("content_state", &contentState)
    }
}

/// A start whose attributes type differs from those of the push-to-start tokens.
package struct TypeMismatchReport: TypedReport {
    package var started: String = ""
    package var registered: [String] = []
    package var deviceCount: Int64 = 0

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("started", &started)
        fields.field("registered", &registered)
        fields.field("device_count", &deviceCount)
    }
}

extension TimelineView: ReportValue {
    package init?(reported json: JSONValue) { self.init(json) }

    package func write(to writer: inout JSONWriter) { writer.value(json) }
}

extension FrozenCards: ReportValue {
    package init?(reported json: JSONValue) { self.init(json) }

    package func write(to writer: inout JSONWriter) { writer.value(json) }
}
