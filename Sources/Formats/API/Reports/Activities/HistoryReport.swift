/// What a key's owner knows of the past of its newest instance, besides the recent events.
package struct HistoryReport: TypedReport {
    /// Something that has happened to one device's card.
    package struct Step: TypedReport, Equatable {
        package var time: Int64 = 0
        /// A word such as `start`, `token` or `swipe`.
        package var kind: String = ""
        package var user: String = ""
        package var device: String = ""
        /// Why a start has failed, or why a token is in quarantine now.
        package var reason: String = ""

        package init() {}

        package mutating func code(_ fields: inout ReportCoder) {
            fields.field("at_ms", &time)
            fields.field("kind", &kind)
            fields.field("user", &user)
            fields.field("device", &device)
            fields.field("reason", &reason)
        }
    }

    /// The opening call and the starts, unless they are among the recent events.
    package var otherEvents: [RecentEventReport] = []
    package var steps: [Step] = []
    /// Whether `steps` leaves out some devices.
    package var hasMoreDevices: Bool = false
    package var revision: Int64?
    package var attributesType: String?
    /// Nil unless the caller may see payloads.
    package var attributes: ReportedPayload?

    package init() {}

    package mutating func code(_ fields: inout ReportCoder) {
        fields.field("other_events", &otherEvents)
        fields.field("steps", &steps)
        fields.field("has_more_devices", &hasMoreDevices)
        fields.field("revision", &revision)
        fields.field("attributes_type", &attributesType)
        fields.field("attributes", &attributes)
    }
}
